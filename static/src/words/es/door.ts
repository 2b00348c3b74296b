import type english from "../en/door";

export default {
  doorTitle: "Puerta",
  doorLocked: "La puerta está cerrada: no puede entrar nadie más",
  doorLock: "Cerrar la puerta",
  doorUnlock: "Abrir la puerta",
  doorLockHow: "Los nuevos se quedan fuera. Quien está dentro siempre puede volver.",
  doorCode: "Nuevo código",
  doorCodeHow: "El código y el enlace anteriores dejan de funcionar. Quien está dentro se queda.",
  doorCodeDone: "El nuevo código es {}.",
  doorEnd: "Terminar la clase",
  doorEndHow: "Todos salen, y la próxima clase recibe un código nuevo.",
  doorEndSure: "Sí, sacar a todos",
  doorCall: "Mostrar los dispositivos",
  doorCallHow: "Cada móvil muestra su número durante un minuto, para que saques el correcto.",
  doorPrivate:
    "Quien ha sido sacado puede volver en una ventana privada, salvo que la puerta esté cerrada.",
  doorNobody: "No hay ningún dispositivo.",
  doorFind: "Buscar un número",
  doorRemove: "Sacar",
  doorReadmit: "Dejar entrar",
} satisfies typeof english;
