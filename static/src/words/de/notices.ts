/** The phrases of a presenter's notices, by their English. */

export default {
  "Choose which results to keep": "Wähle, welche Ergebnisse bleiben",
  "Results were set aside": "Ergebnisse wurden beiseitegelegt",
  "Changes were set aside": "Änderungen wurden beiseitegelegt",
  "Some answers need a look": "Sieh dir einige Antworten an",
  "Phones have lost this laptop": "Handys haben diesen Laptop verloren",
  "A laptop needs a restart": "Ein Laptop braucht einen Neustart",
  "Results differ from the signed answers": "Ergebnisse weichen von den signierten Antworten ab",
  "A notice": "Ein Hinweis",
  Later: "Später",
  Cancel: "Abbrechen",
  Dismiss: "Ausblenden",
  "Keep these results": "Diese Ergebnisse behalten",
  "Keep these, and set the other results aside?":
    "Diese behalten und die anderen Ergebnisse beiseitelegen?",
  "Yes, keep these": "Ja, diese behalten",
  "Waiting for the laptops. Keep them all running.": "Warte auf die Laptops. Lass alle laufen.",
  "Take these results": "Diese Ergebnisse übernehmen",
  "Replace the phone’s results with those that the signed answers give?":
    "Die Ergebnisse des Handys durch die aus den signierten Antworten ersetzen?",
  "Yes, take these": "Ja, diese übernehmen",
  "Waiting for the laptop. Keep it running.": "Warte auf den Laptop. Lass ihn laufen.",
  "Leave them as they are": "So lassen, wie sie sind",
  "Leave the phone’s results, although they differ from the signed answers?":
    "Die Ergebnisse des Handys lassen, obwohl sie von den signierten Antworten abweichen?",
  "Yes, leave them": "Ja, so lassen",
  "To look at it, run this in a terminal on that laptop:":
    "Zum Ansehen führe dies auf jenem Laptop in einem Terminal aus:",
  "The laptops were used apart, and have different results.":
    "Die Laptops wurden getrennt benutzt und haben verschiedene Ergebnisse.",
  "Nothing changes until you choose which to keep, and you can teach meanwhile.":
    "Bis du wählst, ändert sich nichts, und du kannst weiter unterrichten.",
  "The other results are set aside, not deleted.":
    "Die anderen Ergebnisse werden beiseitegelegt, nicht gelöscht.",
  "This laptop, {}, has": "Dieser Laptop, {}, hat",
  "Another laptop, {}, has": "Ein anderer Laptop, {}, hat",
  "1 change of its own": "1 eigene Änderung",
  "{n} changes of its own": "{n} eigene Änderungen",
  "changes of its own": "eigene Änderungen",
  "since {d}": "seit dem {d}",
  "the last on {d}": "die letzte am {d}",
  "another version": "andere Fassung",
  "and 1 more": "und 1 weitere",
  "and {n} more": "und {n} weitere",
  "The data of {} was set aside. It has": "Die Daten von {} wurden beiseitegelegt. Sie enthalten",
  "Phones had a class that {} lacks, so it was set aside there. It has":
    "Handys hatten eine Stunde, die {} fehlt. Sie wurde dort beiseitegelegt und enthält",
  "They are not in the present results.": "Sie fehlen in den jetzigen Ergebnissen.",
  "That is not in the present results.": "Das fehlt in den jetzigen Ergebnissen.",
  "The app finds nothing in it that the present results lack.":
    "Die App findet darin nichts, was den jetzigen Ergebnissen fehlt.",
  "They were added to the present results as far as possible.":
    "Sie wurden so weit wie möglich in die jetzigen Ergebnisse übernommen.",
  "Its database and uploads are on that laptop, in {} and {}.":
    "Datenbank und Uploads liegen auf jenem Laptop, in {} und {}.",
  "Its database and uploads are on that laptop, in {}.":
    "Datenbank und Uploads liegen auf jenem Laptop, in {}.",
  "The network was split, and both sides went on.":
    "Das Netz war geteilt, und beide Seiten haben weitergemacht.",
  "1 change from the side of {} could not be merged safely":
    "1 Änderung von der Seite von {} ließ sich nicht sicher übernehmen",
  "{n} changes from the side of {} could not be merged safely":
    "{n} Änderungen von der Seite von {} ließen sich nicht sicher übernehmen",
  "People who logged in there may have to log in or sign up again.":
    "Wer sich dort angemeldet hat, muss sich vielleicht neu anmelden oder registrieren.",
  "That side's data is on that laptop, in {} and {}.":
    "Die Daten jener Seite liegen auf jenem Laptop, in {} und {}.",
  "That side's data is on that laptop, in {}.":
    "Die Daten jener Seite liegen auf jenem Laptop, in {}.",
  "When devices met again,": "Geräte haben sich wiedergefunden:",
  "1 request could not be added to the results":
    "1 Anfrage ließ sich nicht in die Ergebnisse übernehmen",
  "{n} requests could not be added to the results":
    "{n} Anfragen ließen sich nicht in die Ergebnisse übernehmen",
  "1 request got a different answer": "1 Anfrage bekam eine andere Antwort",
  "{n} requests got a different answer": "{n} Anfragen bekamen eine andere Antwort",
  "and 1 request got a different answer": "und 1 Anfrage bekam eine andere Antwort",
  "and {n} requests got a different answer": "und {n} Anfragen bekamen eine andere Antwort",
  "sent on {d} or earlier": "gesendet am {d} oder früher",
  "sent on {d}": "gesendet am {d}",
  "sent from {d} to {d}": "gesendet vom {d} bis zum {d}",
  "There was no room to list {n} more.": "Für {n} weitere war in der Liste kein Platz.",
  "The list is kept on {}, until {n} days after you dismiss this.":
    "Die Liste bleibt auf {}, bis {n} Tage nachdem du dies ausblendest.",
  "The list is kept on {}.": "Die Liste bleibt auf {}.",
  "{} has another version of the app than {}, so its pages may not work.":
    "{} hat eine andere Version der App als {}, daher funktionieren seine Seiten vielleicht nicht.",
  "Stop ftweb on {}, and start it with the `ftweb bridge` command that {} shows.":
    "Beende ftweb auf {} und starte es mit dem Befehl „ftweb bridge“, den {} anzeigt.",
  "No data is lost.": "Es gehen keine Daten verloren.",
  "This laptop's address has changed, and {n} of {n} devices have not found it.":
    "Die Adresse dieses Laptops hat sich geändert. Geräte, die ihn nicht gefunden haben: {n} von {n}.",
  "Chrome does not let pages follow from a public address to a private one.":
    "Chrome lässt Seiten nicht von einer öffentlichen Adresse zu einer privaten folgen.",
  "Have students scan the QR code again, and leave their old pages open.":
    "Lass die Klasse den QR-Code noch einmal scannen und die alten Seiten offen lassen.",
  "Keep their pages open, and type this as the laptop's address on one of them:":
    "Lass ihre Seiten offen und gib auf einem davon dies als Adresse des Laptops ein:",
  "The phone {} gave": "Das Handy {} lieferte",
  "The phones {} gave": "Die Handys {} lieferten",
  "One of your own devices gave": "Eines deiner eigenen Geräte lieferte",
  "A phone that hosted while this laptop was away gave":
    "Ein Handy, das die Stunde ohne diesen Laptop führte, lieferte",
  "a result that differs from what this laptop computes.":
    "ein Ergebnis, das von der Rechnung dieses Laptops abweicht.",
  "{n} results that differ from what this laptop computes.":
    "{n} Ergebnisse, die von der Rechnung dieses Laptops abweichen.",
  "The first is {}.": "Das erste ist {}.",
  "That phone hosts no more.": "Dieses Handy führt die Stunde nicht mehr.",
  "These phones host no more.": "Diese Handys führen die Stunde nicht mehr.",
  "Most likely one of the app's handlers is not repeatable.":
    "Wahrscheinlich ist ein Handler der App nicht wiederholbar.",
  "The app's handler {} ({}) is not repeatable, so its results cannot be checked. No phone is to blame. The terminal names the likely cause.":
    "Der Handler {} ({}) der App ist nicht wiederholbar, daher lassen sich seine Ergebnisse nicht prüfen. Kein Handy ist schuld. Das Terminal nennt die wahrscheinliche Ursache.",
  "To keep it from hosting, let only your own devices run the class.":
    "Um das zu verhindern, lass nur deine eigenen Geräte die Stunde führen.",
  "The results of the signed answers can no longer be taken: the results were edited since, or the laptop has missed a part of what followed.":
    "Die Ergebnisse der signierten Antworten lassen sich nicht mehr übernehmen: Die Ergebnisse wurden seither bearbeitet, oder der Laptop hat danach etwas verpasst.",
  "The results that the signed answers give. Nothing that you did since is lost.":
    "Die Ergebnisse aus den signierten Antworten. Nichts, was du seither getan hast, geht verloren.",
  "The results as they are now. They stay marked as differing.":
    "Die Ergebnisse, wie sie jetzt sind. Sie bleiben als abweichend markiert.",
};
