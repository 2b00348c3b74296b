export default {
  en: {},
  ar: {},
  de: {},
  es: {},
  fr: {},
};
