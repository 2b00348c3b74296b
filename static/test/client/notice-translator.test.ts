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

test("only an app's plain string is searched for phrases, and a match ends with it", () => {
  const write = createWriter("de", { "the soup {} is cold": "die Suppe {} ist kalt" });
  const plain = say("{}; {}", { english: "the soup A is cold" }, "4 March");
  assert.equal(write("", plain), "die Suppe A ist kalt; ‹4 March›");
  assert.equal(
    write("", say("{} {}", { english: "the soup A" }, "is cold")),
    "the soup A ‹is cold›",
  );
});

test("a key that matches a whole plain string takes the whole name", () => {
  const write = createWriter("de", {
    "the recipe {}": "das Rezept „{}“",
    "the recipe {} is cold": "„{}“ ist kalt",
    "It is by {}.": "Es ist von „{}“.",
  });
  for (const [english, german] of [
    ["the recipe Tomato Soup", "das Rezept „Tomato Soup“"],
    ["the recipe Eggs, 4 March (old)", "das Rezept „Eggs, 4 March (old)“"],
    ["the recipe Tomato Soup is cold", "„Tomato Soup“ ist kalt"],
    ["It is by Dr. Who.", "Es ist von „Dr. Who“."],
    ["It is by Ada. It is by Bo.", "Es ist von „Ada“. Es ist von „Bo“."],
  ])
    assert.equal(write("", say("{}", { english })), german);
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

test("gaps are filled by their type, in phrases and in plain strings", () => {
  const key = "{} has {n} eggs for {} on {d}";
  const write = createWriter("de", { [key]: "Am {d}: {n} Eier von {} für {}" });
  assert.equal(
    write("", say(key, "A", 1200, "B", MARCH)),
    "Am ‹4. März 2025›: 1.200 Eier von ‹A› für ‹B›",
  );
  assert.equal(
    write("", say("{}", { english: "A has 1,200 eggs for B on 4 March 2025" })),
    "Am 4. März 2025: 1.200 Eier von A für B",
  );
});

test("a translation with other gaps than its key is not used", () => {
  for (const wrong of ["la recette", "la recette {n}", "la recette {} {}"]) {
    const write = createWriter("fr", { "the recipe {}": wrong });
    assert.equal(write("", say("the recipe {}", "A")), "[en ltr: the recipe ‹A›]");
    assert.equal(write("", say("{}", { english: "the recipe A" })), "the recipe A");
  }
});

test("a year below 100 stays as it is", () => {
  assert.equal(createWriter("de")("", say("{d}", { ...MARCH, year: 50 })), "‹4. März 50›");
});

test("a day that no calendar has is a question mark, and an unreadable phrase is its English", () => {
  const write = createWriter("de");
  for (const day of [{ text: "an unknown day" }, { text: "", day: 1, month: 1, year: 1e9 }])
    assert.equal(write("", say("since {d}", day)), "seit dem ‹?›");
  for (const phrase of [7, {}, say("{}", { colour: "red" }), say("{}", null)])
    assert.equal(write("4 March", phrase), "‹4 March›");
});

test("in plain English, a word that begins like a month is no date", () => {
  const text = "9a, 3 Marktwirtschaft, 2 Decimals, Ada 4 May";
  assert.equal(createWriter("de")(text), text);
});

test("in plain English, numbers and dates take the language's form, and names stay", () => {
  const translate = createWriter("de-AT");
  assert.equal(
    translate(
      "This laptop, home (192.0.2.7:8765), has 1,200 changes of its own since Tue 04 Mar 2025, 10:15.",
    ),
    "Dieser Laptop, home (192.0.2.7:8765), hat 1.200 eigene Änderungen seit dem 4. März 2025, 10:15.",
  );
});

test("an app adds phrases and replaces ftweb's, and what nobody knows stays", () => {
  const own = { "the recipe {}": "das Rezept {}", Later: "Nachher", title: "Titel" };
  const translate = createWriter("de", own);
  assert.equal(
    translate("the recipe Eggs for Later (another version); title, 4 March. No data is lost."),
    "das Rezept Eggs for Later (andere Fassung); title, 4. März. Es gehen keine Daten verloren.",
  );
  assert.equal(createNoticeTranslator("de", own).lookUp("Later"), "Nachher");
});

test("Arabic runs from the right, and a language without words gets the English", () => {
  const translate = createWriter("ar");
  assert.equal(createNoticeTranslator("ar").direction, "rtl");
  assert.match(translate("The phone 482 913 gave"), /\u2068482 913\u2069/);
  assert.match(translate("9b, Waves, 2 January"), /^9b, Waves, \u2068[2٢] يناير\u2069$/);
  const other = createNoticeTranslator("he");
  assert.deepEqual([other.language, other.direction], ["en", "ltr"]);
  assert.equal(createWriter("he")("4 March"), "4 March");
});
