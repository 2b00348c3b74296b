import type english from "../en/screen";

export default {
  screenTap: "Toca aquí para mantener la pantalla encendida. Puede parar tu música.",
  screenRefused:
    "Este móvil puede bloquearse. Desactiva el bloqueo automático o toca para reintentar.",
  screenOff: "Ahora no",
} satisfies typeof english;
