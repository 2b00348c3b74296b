/** The phrases of a presenter's notices, by their English. */

export default {
  "Choose which results to keep": "Elige qué resultados conservar",
  "Results were set aside": "Se han apartado resultados",
  "Changes were set aside": "Se han apartado cambios",
  "Some answers need a look": "Hay respuestas que revisar",
  "Phones have lost this laptop": "Hay móviles que han perdido este portátil",
  "A laptop needs a restart": "Hay que reiniciar un portátil",
  "Results differ from the signed answers": "Los resultados difieren de las respuestas firmadas",
  "A notice": "Un aviso",
  Later: "Más tarde",
  Cancel: "Cancelar",
  Dismiss: "Descartar",
  "Keep these results": "Conservar estos resultados",
  "Keep these, and set the other results aside?":
    "¿Conservar estos y apartar los otros resultados?",
  "Yes, keep these": "Sí, conservar estos",
  "Waiting for the laptops. Keep them all running.":
    "Esperando a los portátiles. Déjalos todos en marcha.",
  "Take these results": "Tomar estos resultados",
  "Replace the phone’s results with those that the signed answers give?":
    "¿Sustituir los resultados del móvil por los de las respuestas firmadas?",
  "Yes, take these": "Sí, tomar estos",
  "Waiting for the laptop. Keep it running.": "Esperando al portátil. Déjalo en marcha.",
  "Leave them as they are": "Dejarlos como están",
  "Leave the phone’s results, although they differ from the signed answers?":
    "¿Dejar los resultados del móvil, aunque difieren de las respuestas firmadas?",
  "Yes, leave them": "Sí, dejarlos",
  "To look at it, run this in a terminal on that laptop:":
    "Para verlo, ejecuta esto en un terminal de ese portátil:",
  "The laptops were used apart, and have different results.":
    "Los portátiles se usaron por separado y tienen resultados distintos.",
  "Nothing changes until you choose which to keep, and you can teach meanwhile.":
    "Nada cambia hasta que elijas, y mientras tanto puedes dar clase.",
  "The other results are set aside, not deleted.": "Los otros resultados se apartan, no se borran.",
  "This laptop, {}, has": "Este portátil, {}, tiene",
  "Another laptop, {}, has": "Otro portátil, {}, tiene",
  "1 change of its own": "1 cambio propio",
  "{n} changes of its own": "{n} cambios propios",
  "changes of its own": "cambios propios",
  "since {d}": "desde el {d}",
  "the last on {d}": "el último el {d}",
  "another version": "otra versión",
  "and 1 more": "y 1 más",
  "and {n} more": "y {n} más",
  "The data of {} was set aside. It has": "Se han apartado los datos de {}. Contienen",
  "Phones had a class that {} lacks, so it was set aside there. It has":
    "Los móviles tenían una clase que falta en {}, así que se ha apartado allí. Contiene",
  "They are not in the present results.": "No están en los resultados actuales.",
  "That is not in the present results.": "Eso no está en los resultados actuales.",
  "The app finds nothing in it that the present results lack.":
    "La aplicación no encuentra ahí nada que falte en los resultados actuales.",
  "They were added to the present results as far as possible.":
    "Se han añadido a los resultados actuales en lo posible.",
  "Its database and uploads are on that laptop, in {} and {}.":
    "Su base de datos y sus archivos están en ese portátil, en {} y {}.",
  "Its database and uploads are on that laptop, in {}.":
    "Su base de datos y sus archivos están en ese portátil, en {}.",
  "The network was split, and both sides went on.": "La red se dividió y ambos lados siguieron.",
  "1 change from the side of {} could not be merged safely":
    "1 cambio del lado de {} no se pudo unir con seguridad",
  "{n} changes from the side of {} could not be merged safely":
    "{n} cambios del lado de {} no se pudieron unir con seguridad",
  "People who logged in there may have to log in or sign up again.":
    "Quien inició sesión allí quizá tenga que iniciarla o registrarse de nuevo.",
  "That side's data is on that laptop, in {} and {}.":
    "Los datos de ese lado están en ese portátil, en {} y {}.",
  "That side's data is on that laptop, in {}.":
    "Los datos de ese lado están en ese portátil, en {}.",
  "When devices met again,": "Al reencontrarse los dispositivos,",
  "1 request could not be added to the results": "1 petición no se pudo añadir a los resultados",
  "{n} requests could not be added to the results":
    "{n} peticiones no se pudieron añadir a los resultados",
  "1 request got a different answer": "1 petición recibió otra respuesta",
  "{n} requests got a different answer": "{n} peticiones recibieron otra respuesta",
  "and 1 request got a different answer": "y 1 petición recibió otra respuesta",
  "and {n} requests got a different answer": "y {n} peticiones recibieron otra respuesta",
  "sent on {d} or earlier": "envío: el {d} o antes",
  "sent on {d}": "envío: el {d}",
  "sent from {d} to {d}": "envío: del {d} al {d}",
  "There was no room to list {n} more.": "No hubo sitio en la lista para {n} más.",
  "The list is kept on {}, until {n} days after you dismiss this.":
    "La lista se guarda en {} hasta {n} días después de descartar este aviso.",
  "The list is kept on {}.": "La lista se guarda en {}.",
  "{} has another version of the app than {}, so its pages may not work.":
    "{} tiene otra versión de la aplicación que {}, así que sus páginas pueden fallar.",
  "Stop ftweb on {}, and start it with the `ftweb bridge` command that {} shows.":
    "Detén ftweb en {} e inícialo con la orden «ftweb bridge» que muestra {}.",
  "No data is lost.": "No se pierde ningún dato.",
  "This laptop's address has changed, and {n} of {n} devices have not found it.":
    "La dirección de este portátil ha cambiado. Dispositivos que no lo han encontrado: {n} de {n}.",
  "Chrome does not let pages follow from a public address to a private one.":
    "Chrome no deja que las páginas pasen de una dirección pública a una privada.",
  "Have students scan the QR code again, and leave their old pages open.":
    "Pide a la clase que vuelva a escanear el código QR y deje abiertas las páginas anteriores.",
  "Keep their pages open, and type this as the laptop's address on one of them:":
    "Deja sus páginas abiertas y escribe esto como dirección del portátil en uno de ellos:",
  "The phone {} gave": "El móvil {} dio",
  "The phones {} gave": "Los móviles {} dieron",
  "One of your own devices gave": "Uno de tus dispositivos dio",
  "A phone that hosted while this laptop was away gave":
    "Un móvil que llevó la clase sin este portátil dio",
  "a result that differs from what this laptop computes.":
    "un resultado distinto del que calcula este portátil.",
  "{n} results that differ from what this laptop computes.":
    "{n} resultados distintos de los que calcula este portátil.",
  "The first is {}.": "El primero es {}.",
  "That phone hosts no more.": "Ese móvil ya no lleva la clase.",
  "These phones host no more.": "Esos móviles ya no llevan la clase.",
  "Most likely one of the app's handlers is not repeatable.":
    "Lo más probable es que un manejador de la aplicación no sea repetible.",
  "The app's handler {} ({}) is not repeatable, so its results cannot be checked. No phone is to blame. The terminal names the likely cause.":
    "El manejador {} ({}) de la aplicación no es repetible, así que sus resultados no se pueden comprobar. Ningún móvil tiene la culpa. La terminal indica la causa probable.",
  "To keep it from hosting, let only your own devices run the class.":
    "Para evitarlo, haz que solo tus dispositivos lleven la clase.",
  "The results of the signed answers can no longer be taken: the results were edited since, or the laptop has missed a part of what followed.":
    "Ya no se pueden tomar los resultados de las respuestas firmadas: los resultados se han editado, o el portátil se perdió parte de lo que siguió.",
  "The results that the signed answers give. Nothing that you did since is lost.":
    "Los resultados de las respuestas firmadas. No se pierde nada de lo que has hecho después.",
  "The results as they are now. They stay marked as differing.":
    "Los resultados tal como están. Siguen marcados como distintos.",
};
