import type english from "../en/refusal";

export default {
  codeOld: "Dieser Link gilt nicht mehr.",
  codeEnded: "Die Stunde, in der du warst, ist zu Ende.",
  lockedTitle: "Die Tür ist abgeschlossen",
  lockedHow: "Gerade kann niemand neu beitreten. Bitte die Lehrkraft, aufzuschließen.",
  removedTitle: "Du wurdest entfernt",
  removedHow:
    "Die Lehrkraft hat dieses Gerät aus der Stunde entfernt. War das ein Versehen, sag es ihr.",
  tryAgain: "Noch einmal versuchen",
  numberTitle: "Die Nummer dieses Geräts",
  numberHow: "Zeig sie der Lehrkraft, wenn sie danach fragt.",
} satisfies typeof english;
