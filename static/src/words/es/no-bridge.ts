import type english from "../en/no-bridge";

export default {
  keepPageOpen: "Deja esta página abierta. Puede tener datos que el portátil aún no ha guardado.",
  findTitle: "¿El portátil tiene otra dirección?",
  findLabel: "La dirección que muestra el portátil",
  findGo: "Conectar",
  findBusy: "Buscando el portátil…",
  findDone: "Encontrado. Conectando…",
  findBadAddress: "Eso no es una dirección. Tiene esta forma: {}",
  findNoAnswer:
    "Aún no hay respuesta. Revisa la dirección y el wifi. Esta página sigue intentándolo.",
  findBlocked:
    "Navegadores como Chrome no dejan que esta página siga al portátil a esa dirección. Déjala abierta y vuelve a escanear el código QR del portátil.",
  findWrong: "Ese no es el portátil de esta clase. Revisa la dirección.",
  rescueTitle: "Seguir con otro portátil",
  rescueWarning: "El comando contiene la clave secreta del docente. No dejes que la clase lo vea.",
  rescueShow: "Mostrar el comando",
  rescueHow:
    "Ejecútalo en un portátil del mismo wifi, con la misma aplicación. Si los móviles no lo encuentran, escribe arriba su dirección.",
} satisfies typeof english;
