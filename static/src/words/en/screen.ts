/** The note on a presenter's phone (kit/presenter-screen.ts). */

export default {
  screenTap: "Tap here to keep this screen on. It may stop your music.",
  screenRefused: "This phone may lock itself. Turn off its auto-lock, or tap to try again.",
  screenOff: "Not now",
};
