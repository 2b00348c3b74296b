import type english from "../en/door";

export default {
  doorTitle: "Porte",
  doorLocked: "La porte est verrouillée : personne d’autre ne peut entrer",
  doorLock: "Verrouiller la porte",
  doorUnlock: "Déverrouiller la porte",
  doorLockHow: "Les nouveaux restent dehors. Ceux qui sont entrés peuvent toujours revenir.",
  doorCode: "Nouveau code",
  doorCodeHow: "L’ancien code et l’ancien lien ne fonctionnent plus. Ceux qui sont entrés restent.",
  doorCodeDone: "Le nouveau code est {}.",
  doorEnd: "Terminer le cours",
  doorEndHow: "Tout le monde sort, et le cours suivant reçoit un nouveau code.",
  doorEndSure: "Oui, faire sortir tout le monde",
  doorCall: "Afficher les appareils",
  doorCallHow: "Chaque téléphone affiche son numéro pendant une minute, pour exclure le bon.",
  doorPrivate:
    "Un élève exclu peut revenir dans une fenêtre privée, sauf si la porte est verrouillée.",
  doorNobody: "Aucun appareil n’est là.",
  doorFind: "Chercher un numéro",
  doorRemove: "Exclure",
  doorReadmit: "Réadmettre",
} satisfies typeof english;
