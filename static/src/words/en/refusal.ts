/** What the door tells a phone (client/code.ts). */

export default {
  codeOld: "This link does not work any more.",
  codeEnded: "The class that you were in has ended.",
  lockedTitle: "The door is locked",
  lockedHow: "Nobody new can join at the moment. Ask the teacher to unlock it.",
  removedTitle: "You have been removed",
  removedHow:
    "The teacher has removed this device from the class. If that is a mistake, tell them.",
  tryAgain: "Try again",
  numberTitle: "This device’s number",
  numberHow: "Show it to the teacher if you are asked.",
};
