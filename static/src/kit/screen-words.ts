/** The words of the note on a presenter's phone (presenter-screen.ts). */

const en = {
  screenTap: "Tap here to keep this screen on. It may stop your music.",
  screenRefused: "This phone may lock itself. Turn off its auto-lock, or tap to try again.",
  screenOff: "Not now",
};

export type ScreenWords = typeof en;

export const SCREEN_WORDS = {
  en,
  de: {
    screenTap: "Tippe hier, damit der Bildschirm anbleibt. Das kann deine Musik stoppen.",
    screenRefused:
      "Dieses Handy sperrt sich vielleicht. Schalte die automatische Sperre aus, oder tippe noch einmal.",
    screenOff: "Nicht jetzt",
  },
  es: {
    screenTap: "Toca aquí para mantener la pantalla encendida. Puede parar tu música.",
    screenRefused:
      "Este móvil puede bloquearse. Desactiva el bloqueo automático o toca para reintentar.",
    screenOff: "Ahora no",
  },
  fr: {
    screenTap: "Touchez ici pour garder l’écran allumé. Cela peut couper votre musique.",
    screenRefused:
      "Ce téléphone risque de se verrouiller. Désactivez le verrouillage automatique, ou touchez pour réessayer.",
    screenOff: "Pas maintenant",
  },
  ar: {
    screenTap: "المس هنا لتبقى الشاشة مضاءة. قد يوقف ذلك الموسيقى.",
    screenRefused: "قد يُقفل هذا الهاتف تلقائيًا. أوقف القفل التلقائي أو المس للمحاولة مجددًا.",
    screenOff: "ليس الآن",
  },
} satisfies Record<string, ScreenWords>;
