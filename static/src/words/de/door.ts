import type english from "../en/door";

export default {
  doorTitle: "Tür",
  doorLocked: "Die Tür ist abgeschlossen: Niemand kann neu beitreten",
  doorLock: "Tür abschließen",
  doorUnlock: "Tür aufschließen",
  doorLockHow: "Neue bleiben draußen. Wer drin ist, kann jederzeit zurückkommen.",
  doorCode: "Neuer Code",
  doorCodeHow: "Der alte Code und der alte Link gelten nicht mehr. Wer drin ist, bleibt.",
  doorCodeDone: "Der neue Code ist {}.",
  doorEnd: "Stunde beenden",
  doorEndHow: "Alle werden hinausgeschickt, und die nächste Klasse bekommt einen neuen Code.",
  doorEndSure: "Ja, alle hinausschicken",
  doorCall: "Geräte anzeigen",
  doorCallHow: "Jedes Handy zeigt eine Minute lang seine Nummer, damit du das richtige entfernst.",
  doorPrivate:
    "Wer entfernt wurde, kann in einem privaten Fenster zurückkommen, solange die Tür offen ist.",
  doorNobody: "Kein Gerät ist da.",
  doorFind: "Nummer suchen",
  doorRemove: "Entfernen",
  doorReadmit: "Wieder einlassen",
} satisfies typeof english;
