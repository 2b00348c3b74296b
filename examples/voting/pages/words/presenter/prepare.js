export default {
  en: { onProjector: "On the projector now" },
  ar: { onProjector: "على شاشة العرض الآن" },
  de: { onProjector: "Jetzt auf dem Beamer" },
  es: { onProjector: "Ahora en el proyector" },
  fr: { onProjector: "Au projecteur en ce moment" },
};
