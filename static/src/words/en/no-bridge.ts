/** The panel that pages show while they have no bridge (kit/no-bridge.ts). */

export default {
  keepPageOpen: "Keep this page open. It may hold what the laptop has not saved yet.",
  findTitle: "Type the laptop’s new address",
  findLabel: "The address that the laptop shows",
  findGo: "Connect",
  findBusy: "Looking for the laptop…",
  findDone: "Found it. Connecting…",
  findBadAddress: "That is not an address. It looks like this: {}",
  findNoAnswer:
    "Nothing answers there yet. Check the address and the Wi-Fi. This page keeps trying.",
  findBlocked:
    "Browsers such as Chrome do not let this page follow the laptop to that address. Leave it open, and scan the laptop’s QR code again.",
  findWrong: "That is not this class’s laptop. Check the address.",
  rescueTitle: "Go on with another laptop",
  rescueWarning: "The command holds the presenter’s secret. Do not let the class see it.",
  rescueShow: "Show the command",
  rescueHow:
    "Run this on a laptop in the same Wi-Fi, with the same app. If the phones do not find it, type its address above.",
};
