import type english from "../en/screen";

export default {
  screenTap: "Touchez ici pour garder l’écran allumé. Cela peut couper votre musique.",
  screenRefused:
    "Ce téléphone risque de se verrouiller. Désactivez le verrouillage automatique, ou touchez pour réessayer.",
  screenOff: "Pas maintenant",
} satisfies typeof english;
