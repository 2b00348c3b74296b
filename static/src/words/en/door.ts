/** The door in a presenter's join panel (kit/door.ts). */

export default {
  doorTitle: "Door",
  doorLocked: "The door is locked: nobody new can join",
  doorLock: "Lock the door",
  doorUnlock: "Unlock the door",
  doorLockHow: "Newcomers stay out. Those who are inside can always come back.",
  doorCode: "New code",
  doorCodeHow: "The old code and link stop working. Those who are inside stay.",
  doorCodeDone: "The new code is {}.",
  doorEnd: "End the class",
  doorEndHow: "Everybody is sent out, and the next class gets a new code.",
  doorEndSure: "Yes, send everybody out",
  doorCall: "Show the devices",
  doorCallHow: "Each phone shows its number for a minute, so that you can remove the right one.",
  doorPrivate: "A removed student can come back in a private window, unless the door is locked.",
  doorNobody: "No device is here.",
  doorFind: "Find a number",
  doorRemove: "Remove",
  doorReadmit: "Let back in",
};
