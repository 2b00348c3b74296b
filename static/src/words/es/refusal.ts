import type english from "../en/refusal";

export default {
  codeOld: "Este enlace ya no funciona.",
  codeEnded: "La clase en la que estabas ha terminado.",
  lockedTitle: "La puerta está cerrada",
  lockedHow: "Ahora no puede entrar nadie más. Pide al docente que la abra.",
  removedTitle: "Te han sacado de la clase",
  removedHow: "El docente ha sacado este dispositivo de la clase. Si es un error, díselo.",
  tryAgain: "Volver a intentarlo",
  numberTitle: "El número de este dispositivo",
  numberHow: "Enséñaselo al docente si te lo pide.",
} satisfies typeof english;
