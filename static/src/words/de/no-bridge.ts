import type english from "../en/no-bridge";

export default {
  keepPageOpen: "Lass diese Seite offen. Sie kann enthalten, was dem Laptop noch fehlt.",
  findTitle: "Hat der Laptop eine neue Adresse?",
  findLabel: "Die Adresse, die der Laptop anzeigt",
  findGo: "Verbinden",
  findBusy: "Der Laptop wird gesucht …",
  findDone: "Gefunden. Verbinden …",
  findBadAddress: "Das ist keine Adresse. So sieht eine aus: {}",
  findNoAnswer:
    "Dort antwortet noch nichts. Prüfe Adresse und WLAN. Diese Seite versucht es weiter.",
  findBlocked:
    "Browser wie Chrome lassen diese Seite dem Laptop nicht zu dieser Adresse folgen. Lass sie offen und scanne den QR-Code des Laptops noch einmal.",
  findWrong: "Das ist nicht der Laptop dieser Klasse. Prüfe die Adresse.",
  rescueTitle: "Mit einem anderen Laptop weitermachen",
  rescueWarning:
    "Der Befehl enthält den geheimen Schlüssel der Lehrkraft. Die Klasse darf ihn nicht sehen.",
  rescueShow: "Befehl anzeigen",
  rescueHow:
    "Auf einem Laptop im selben WLAN ausführen, mit derselben App. Falls die Handys ihn nicht finden, oben seine Adresse eingeben.",
} satisfies typeof english;
