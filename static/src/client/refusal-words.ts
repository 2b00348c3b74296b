/** What the door tells a phone (code.ts). They are here, so that no app has to load them. */

const en = {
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

export type RefusalWords = typeof en;

export const REFUSAL_WORDS = {
  en,
  de: {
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
  },
  es: {
    codeOld: "Este enlace ya no funciona.",
    codeEnded: "La clase en la que estabas ha terminado.",
    lockedTitle: "La puerta está cerrada",
    lockedHow: "Ahora no puede entrar nadie más. Pide al docente que la abra.",
    removedTitle: "Te han sacado de la clase",
    removedHow: "El docente ha sacado este dispositivo de la clase. Si es un error, díselo.",
    tryAgain: "Volver a intentarlo",
    numberTitle: "El número de este dispositivo",
    numberHow: "Enséñaselo al docente si te lo pide.",
  },
  fr: {
    codeOld: "Ce lien ne fonctionne plus.",
    codeEnded: "Le cours que vous suiviez est terminé.",
    lockedTitle: "La porte est verrouillée",
    lockedHow:
      "Personne d’autre ne peut entrer pour le moment. Demandez à l’enseignant de l’ouvrir.",
    removedTitle: "Votre appareil a été exclu",
    removedHow: "L’enseignant a exclu cet appareil du cours. Si c’est une erreur, dites-le-lui.",
    tryAgain: "Réessayer",
    numberTitle: "Le numéro de cet appareil",
    numberHow: "Montrez-le à l’enseignant s’il le demande.",
  },
  ar: {
    codeOld: "هذا الرابط لم يعد يعمل.",
    codeEnded: "انتهت الحصة التي كنت فيها.",
    lockedTitle: "الباب مقفل",
    lockedHow: "لا يمكن لأحد جديد الانضمام الآن. اطلب من المعلم فتح الباب.",
    removedTitle: "تم إخراجك",
    removedHow: "أخرج المعلم هذا الجهاز من الحصة. إن كان ذلك خطأً فأخبره.",
    tryAgain: "حاول مرة أخرى",
    numberTitle: "رقم هذا الجهاز",
    numberHow: "أظهره للمعلم إذا طلبه.",
  },
};
