/** The phrases of a presenter's notices, by their English. */

export default {
  "Choose which results to keep": "Choisissez les résultats à garder",
  "Results were set aside": "Des résultats ont été mis de côté",
  "Changes were set aside": "Des modifications ont été mises de côté",
  "Some answers need a look": "Des réponses sont à vérifier",
  "Phones have lost this laptop": "Des téléphones ont perdu cet ordinateur",
  "A laptop needs a restart": "Un ordinateur doit être relancé",
  "Results differ from the signed answers": "Les résultats diffèrent des réponses signées",
  "A notice": "Un avis",
  Later: "Plus tard",
  Cancel: "Annuler",
  Dismiss: "Ignorer",
  "Keep these results": "Garder ces résultats",
  "Keep these, and set the other results aside?":
    "Garder ceux-ci, et mettre les autres résultats de côté ?",
  "Yes, keep these": "Oui, garder ceux-ci",
  "Waiting for the laptops. Keep them all running.":
    "En attente des ordinateurs. Laissez-les tous allumés.",
  "Take these results": "Prendre ces résultats",
  "Replace the phone’s results with those that the signed answers give?":
    "Remplacer les résultats du téléphone par ceux des réponses signées ?",
  "Yes, take these": "Oui, prendre ceux-ci",
  "Waiting for the laptop. Keep it running.": "En attente de l’ordinateur. Laissez-le allumé.",
  "Leave them as they are": "Les laisser tels quels",
  "Leave the phone’s results, although they differ from the signed answers?":
    "Laisser les résultats du téléphone, bien qu’ils diffèrent des réponses signées ?",
  "Yes, leave them": "Oui, les laisser",
  "To look at it, run this in a terminal on that laptop:":
    "Pour les consulter, lancez ceci dans un terminal de cet ordinateur :",
  "The laptops were used apart, and have different results.":
    "Les ordinateurs ont servi séparément et ont des résultats différents.",
  "Nothing changes until you choose which to keep, and you can teach meanwhile.":
    "Rien ne change avant votre choix, et vous pouvez faire cours en attendant.",
  "The other results are set aside, not deleted.":
    "Les autres résultats sont mis de côté, pas supprimés.",
  "This laptop, {}, has": "Cet ordinateur, {}, contient",
  "Another laptop, {}, has": "Un autre ordinateur, {}, contient",
  "1 change of its own": "1 modification propre",
  "{n} changes of its own": "{n} modifications propres",
  "changes of its own": "des modifications propres",
  "since {d}": "depuis le {d}",
  "the last on {d}": "la dernière le {d}",
  "another version": "autre version",
  "and 1 more": "et 1 de plus",
  "and {n} more": "et {n} de plus",
  "The data of {} was set aside. It has":
    "Les données de {} ont été mises de côté. Elles contiennent",
  "Phones had a class that {} lacks, so it was set aside there. It has":
    "Des téléphones avaient un cours qui manque à {} : il y a été mis de côté. Il contient",
  "They are not in the present results.": "Elles ne sont pas dans les résultats actuels.",
  "That is not in the present results.": "Cela n’est pas dans les résultats actuels.",
  "The app finds nothing in it that the present results lack.":
    "L’application n’y trouve rien qui manque aux résultats actuels.",
  "They were added to the present results as far as possible.":
    "Elles ont été ajoutées aux résultats actuels autant que possible.",
  "Its database and uploads are on that laptop, in {} and {}.":
    "La base de données et les fichiers sont sur cet ordinateur, dans {} et {}.",
  "Its database and uploads are on that laptop, in {}.":
    "La base de données et les fichiers sont sur cet ordinateur, dans {}.",
  "The network was split, and both sides went on.":
    "Le réseau a été coupé en deux, et les deux côtés ont continué.",
  "1 change from the side of {} could not be merged safely":
    "1 modification du côté de {} n’a pas pu être fusionnée sans risque",
  "{n} changes from the side of {} could not be merged safely":
    "{n} modifications du côté de {} n’ont pas pu être fusionnées sans risque",
  "People who logged in there may have to log in or sign up again.":
    "Les personnes connectées là-bas devront peut-être se reconnecter ou se réinscrire.",
  "That side's data is on that laptop, in {} and {}.":
    "Les données de ce côté sont sur cet ordinateur, dans {} et {}.",
  "That side's data is on that laptop, in {}.":
    "Les données de ce côté sont sur cet ordinateur, dans {}.",
  "When devices met again,": "Quand les appareils se sont retrouvés,",
  "1 request could not be added to the results": "1 requête n’a pas pu être ajoutée aux résultats",
  "{n} requests could not be added to the results":
    "{n} requêtes n’ont pas pu être ajoutées aux résultats",
  "1 request got a different answer": "1 requête a reçu une autre réponse",
  "{n} requests got a different answer": "{n} requêtes ont reçu une autre réponse",
  "and 1 request got a different answer": "et 1 requête a reçu une autre réponse",
  "and {n} requests got a different answer": "et {n} requêtes ont reçu une autre réponse",
  "sent on {d} or earlier": "envoi le {d} ou avant",
  "sent on {d}": "envoi le {d}",
  "sent from {d} to {d}": "envoi du {d} au {d}",
  "There was no room to list {n} more.": "La place a manqué pour en lister {n} de plus.",
  "The list is kept on {}, until {n} days after you dismiss this.":
    "La liste reste sur {} jusqu’à {n} jours après que vous avez ignoré cet avis.",
  "The list is kept on {}.": "La liste reste sur {}.",
  "{} has another version of the app than {}, so its pages may not work.":
    "{} a une autre version de l’application que {} : ses pages risquent de ne pas fonctionner.",
  "Stop ftweb on {}, and start it with the `ftweb bridge` command that {} shows.":
    "Arrêtez ftweb sur {}, et lancez-le avec la commande « ftweb bridge » qu’affiche {}.",
  "No data is lost.": "Aucune donnée n’est perdue.",
  "This laptop's address has changed, and {n} of {n} devices have not found it.":
    "L’adresse de cet ordinateur a changé. Appareils qui ne l’ont pas retrouvé : {n} sur {n}.",
  "Chrome does not let pages follow from a public address to a private one.":
    "Chrome ne laisse pas les pages passer d’une adresse publique à une adresse privée.",
  "Have students scan the QR code again, and leave their old pages open.":
    "Faites scanner de nouveau le code QR, en laissant les anciennes pages ouvertes.",
  "Keep their pages open, and type this as the laptop's address on one of them:":
    "Laissez leurs pages ouvertes, et saisissez ceci comme adresse de l’ordinateur sur l’un d’eux :",
  "The phone {} gave": "Le téléphone {} a donné",
  "The phones {} gave": "Les téléphones {} ont donné",
  "One of your own devices gave": "Un de vos appareils a donné",
  "A phone that hosted while this laptop was away gave":
    "Un téléphone qui faisait tourner la classe sans cet ordinateur a donné",
  "a result that differs from what this laptop computes.":
    "un résultat qui diffère du calcul de cet ordinateur.",
  "{n} results that differ from what this laptop computes.":
    "{n} résultats qui diffèrent du calcul de cet ordinateur.",
  "The first is {}.": "Le premier est {}.",
  "That phone hosts no more.": "Ce téléphone ne fait plus tourner la classe.",
  "These phones host no more.": "Ces téléphones ne font plus tourner la classe.",
  "Most likely one of the app's handlers is not repeatable.":
    "Un gestionnaire de l’application n’est sans doute pas reproductible.",
  "The app's handler {} ({}) is not repeatable, so its results cannot be checked. No phone is to blame. The terminal names the likely cause.":
    "Le gestionnaire {} ({}) de l’application n’est pas reproductible : ses résultats ne peuvent donc pas être vérifiés. Aucun téléphone n’est en cause. Le terminal indique la cause probable.",
  "To keep it from hosting, let only your own devices run the class.":
    "Pour l’en empêcher, laissez seuls vos appareils faire tourner la classe.",
  "The results of the signed answers can no longer be taken: the results were edited since, or the laptop has missed a part of what followed.":
    "Les résultats des réponses signées ne peuvent plus être pris : les résultats ont été modifiés depuis, ou l’ordinateur a manqué une partie de la suite.",
  "The results that the signed answers give. Nothing that you did since is lost.":
    "Les résultats des réponses signées. Rien de ce que vous avez fait depuis n’est perdu.",
  "The results as they are now. They stay marked as differing.":
    "Les résultats tels qu’ils sont. Ils restent signalés comme différents.",
};
