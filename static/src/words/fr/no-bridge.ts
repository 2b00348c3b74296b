import type english from "../en/no-bridge";

export default {
  keepPageOpen:
    "Gardez cette page ouverte. Elle peut contenir ce qui manque encore à l’ordinateur.",
  findTitle: "L’ordinateur a changé d’adresse\u00a0?",
  findLabel: "L’adresse affichée par l’ordinateur",
  findGo: "Se connecter",
  findBusy: "Recherche de l’ordinateur…",
  findDone: "Trouvé. Connexion…",
  findBadAddress: "Ce n’est pas une adresse. En voici un exemple\u00a0: {}",
  findNoAnswer:
    "Pas encore de réponse. Vérifiez l’adresse et le Wi-Fi. Cette page continue d’essayer.",
  findBlocked:
    "Les navigateurs comme Chrome ne laissent pas cette page suivre l’ordinateur à cette adresse. Laissez-la ouverte et scannez de nouveau le code QR de l’ordinateur.",
  findWrong: "Ce n’est pas l’ordinateur de cette classe. Vérifiez l’adresse.",
  rescueTitle: "Continuer avec un autre ordinateur",
  rescueWarning:
    "La commande contient la clé secrète de l’enseignant. Ne la montrez pas à la classe.",
  rescueShow: "Afficher la commande",
  rescueHow:
    "Lancez-la sur un ordinateur du même Wi-Fi, avec la même application. Si les téléphones ne le trouvent pas, saisissez son adresse ci-dessus.",
} satisfies typeof english;
