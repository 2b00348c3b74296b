import type english from "../en/refusal";

export default {
  codeOld: "Ce lien ne fonctionne plus.",
  codeEnded: "Le cours que vous suiviez est terminé.",
  lockedTitle: "La porte est verrouillée",
  lockedHow: "Personne d’autre ne peut entrer pour le moment. Demandez à l’enseignant de l’ouvrir.",
  removedTitle: "Votre appareil a été exclu",
  removedHow: "L’enseignant a exclu cet appareil du cours. Si c’est une erreur, dites-le-lui.",
  tryAgain: "Réessayer",
  numberTitle: "Le numéro de cet appareil",
  numberHow: "Montrez-le à l’enseignant s’il le demande.",
} satisfies typeof english;
