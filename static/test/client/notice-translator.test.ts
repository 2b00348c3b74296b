/** Notices in the page's language. tests/bridge/notices/test_notice_words.py has all wordings. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { createNoticeTranslator } from "../../src/client/notice-translator";

/** Return a function that translates to one string, with what is isolated in ‹›. */
function createWriter(language: string, own?: object): (text: string, phrase?: unknown) => string {
  const { translate } = createNoticeTranslator(language, own);
  return (text, phrase) =>
    translate({ text, phrase })
      .map((piece) => (typeof piece === "string" ? piece : `‹${piece.isolated}›`))
      .join("");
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
  assert.equal(write("", phrase), "ohne Titel, the soup ‹A›, constructor");
});

test("only an app's plain string is searched for phrases, and a match ends with it", () => {
  const write = createWriter("de", { "the soup {} is cold": "die Suppe {} ist kalt" });
  const plain = say("{}; {}", { english: "the soup A is cold" }, "4 March");
  assert.equal(write("", plain), "die Suppe A ist kalt; ‹4 March›");
  assert.equal(write("", say("{} is cold", { english: "the soup A" })), "the soup A is cold");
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
