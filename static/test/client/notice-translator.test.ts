/** Notices in the page's language. tests/bridge/notices/test_notice_words.py has all wordings. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { createNoticeTranslator, type Piece } from "../../src/client/notice-translator";

/** Put what is isolated in ‹›, and a passage in [] after its language and direction. */
function writePiece(piece: Piece): string {
  if (typeof piece === "string") return piece;
  if ("isolated" in piece) return `‹${piece.isolated}›`;
  return `[${piece.language} ${piece.direction}: ${piece.pieces.map(writePiece).join("")}]`;
}

/** Return a function that translates to one string. */
function createWriter(language: string, own?: object): (text: string, phrase?: unknown) => string {
  const { translate } = createNoticeTranslator(language, own);
  return (text, phrase) => translate({ text, phrase }).map(writePiece).join("");
}

const say = (key: string, ...values: unknown[]): unknown => ({ key, values });

test("a phrase is looked up, and its values are written by their types", () => {
  const day = { text: "4 March", day: 4, month: 3 };
  const work = say("{n} changes of its own", 1200);
  const phrase = say("{} {}, {d}", say("This laptop, {}, has", "{} $& 4 March"), work, day);
  assert.equal(
    createWriter("de")("", phrase),
    "Dieser Laptop, ‹{} $& 4 March›, hat 1.200 eigene Änderungen, ‹4. März›",
  );
  assert.equal(
    createWriter("he")("", phrase),
    "This laptop, ‹{} $& 4 March›, has 1,200 changes of its own, ‹4 March›",
  );
});

test("an app's phrase may be one word, and stays English without a translation", () => {
  const phrase = say("{}, {}, {}", say("untitled"), say("the soup {}", "A"), say("constructor"));
  const write = createWriter("de", { untitled: "ohne Titel" });
  assert.equal(write("", phrase), "ohne Titel, [en ltr: the soup ‹A›], [en ltr: constructor]");
});

test("a text is never taken for a phrase or a date", () => {
  const write = createWriter("de", { "the recipe {}": "das Rezept {}" });
  for (const text of ["the recipe A", "No data is lost.", "9a, 4 March"])
    assert.equal(write("", say("{}", text)), `‹${text}›`);
});

const MARCH = { text: "4 March 2025", day: 4, month: 3, year: 2025 };

test("a phrase without a translation is English throughout, and runs from the left", () => {
  const eggs = say("{n} eggs on {}", 1_234_567, say("{d}, {n}", MARCH, 1000));
  for (const language of ["de", "ar"])
    assert.equal(
      createWriter(language)("", eggs),
      "[en ltr: 1,234,567 eggs on ‹4 March 2025›, 1,000]",
    );
  const write = createWriter("ar", { "the recipe {}": "الوصفة {}" });
  assert.equal(
    write("", say("eggs for {}", say("the recipe {}", "A"))),
    "[en ltr: eggs for [ar rtl: الوصفة ‹A›]]",
  );
});

test("gaps are filled by their type", () => {
  const key = "{} has {n} eggs for {} on {d}";
  const write = createWriter("de", { [key]: "Am {d}: {n} Eier von {} für {}" });
  assert.equal(
    write("", say(key, "A", 1200, "B", MARCH)),
    "Am ‹4. März 2025›: 1.200 Eier von ‹A› für ‹B›",
  );
});

test("a translation with other gaps than its key is not used", () => {
  for (const wrong of ["la recette", "la recette {n}", "la recette {} {}"]) {
    const write = createWriter("fr", { "the recipe {}": wrong });
    assert.equal(write("", say("the recipe {}", "A")), "[en ltr: the recipe ‹A›]");
  }
});

test("a year below 100 stays as it is", () => {
  assert.equal(createWriter("de")("", say("{d}", { ...MARCH, year: 50 })), "‹4. März 50›");
});

test("a day that no calendar has is a question mark, and an unreadable phrase is its English", () => {
  const write = createWriter("de");
  for (const day of [{ text: "an unknown day" }, { text: "", day: 1, month: 1, year: 1e9 }])
    assert.equal(write("", say("since {d}", day)), "seit dem ‹?›");
  for (const phrase of [null, 7, {}, say("{}", { colour: "red" }), say("{}", null)])
    assert.equal(write("4 March", phrase), "‹4 March›");
});

test("a regional language has the words of its language", () => {
  assert.equal(
    createWriter("de-AT")("", say("No data is lost.")),
    "Es gehen keine Daten verloren.",
  );
});

test("an app adds phrases and replaces ftweb's", () => {
  const own = { "the recipe {}": "das Rezept {}", Later: "Nachher" };
  const phrase = say("{} ({})", say("the recipe {}", "Later"), say("another version"));
  assert.equal(createWriter("de", own)("", phrase), "das Rezept ‹Later› (andere Fassung)");
  assert.equal(createNoticeTranslator("de", own).lookUp("Later"), "Nachher");
});

test("Arabic runs from the right, and a language without phrases gets the English", () => {
  assert.equal(createNoticeTranslator("ar").direction, "rtl");
  assert.match(createWriter("ar")("", say("The phone {} gave", "482 913")), /^[^a-z]*‹482 913›/);
  const other = createNoticeTranslator("he", { title: "כותרת" });
  assert.deepEqual([other.language, other.direction], ["en", "ltr"]);
  const taught = createNoticeTranslator("he", { "the recipe {}": "המתכון {}" });
  assert.deepEqual([taught.language, taught.direction], ["he", "rtl"]);
});
