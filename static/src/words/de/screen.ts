import type english from "../en/screen";

export default {
  screenTap: "Tippe hier, damit der Bildschirm anbleibt. Das kann deine Musik stoppen.",
  screenRefused:
    "Dieses Handy sperrt sich vielleicht. Schalte die automatische Sperre aus, oder tippe noch einmal.",
  screenOff: "Nicht jetzt",
} satisfies typeof english;
