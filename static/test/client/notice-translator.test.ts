/** Notices in the page's language. tests/bridge/notices/test_notice_words.py has all wordings. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { createNoticeTranslator } from "../../src/client/notice-translator";
import { NOTICE_WORDS } from "../../src/client/notice-words";

const listGaps = (text: string): string[] => text.match(/\{[nd]?\}/g) ?? [];

test("each translation has the gaps of its English, in their order", () => {
  for (const [english, all] of Object.entries(NOTICE_WORDS))
    for (const text of Object.values(all))
      assert.deepEqual(listGaps(text), listGaps(english), text);
});

test("numbers and dates take the language's form, and names stay", () => {
  const { translate } = createNoticeTranslator("de-AT");
  assert.equal(
    translate(
      "This laptop, home (192.0.2.7:8765), has 1,200 changes of its own since Tue 04 Mar 2025, 10:15.",
    ),
    "Dieser Laptop, home (192.0.2.7:8765), hat 1.200 eigene Änderungen seit dem 4. März 2025, 10:15.",
  );
});

test("an app adds phrases and replaces ftweb's, and what nobody knows stays", () => {
  const own = { "the recipe {}": "das Rezept {}", Later: "Nachher", title: "Titel" };
  const { translate } = createNoticeTranslator("de", own);
  assert.equal(
    translate("the recipe Eggs for Later (another version); title, 4 March. No data is lost."),
    "das Rezept Eggs for Later (andere Fassung); title, 4. März. Es gehen keine Daten verloren.",
  );
  assert.equal(translate("Later"), "Nachher");
});

test("Arabic runs from the right, and a language without words gets the English", () => {
  const { direction, translate } = createNoticeTranslator("ar");
  assert.equal(direction, "rtl");
  assert.match(translate("The phone 482 913 gave"), /\u2068482 913\u2069/);
  assert.match(translate("9b, Waves, 2 January"), /^9b, Waves, \u2068[2٢] يناير\u2069$/);
  const other = createNoticeTranslator("he");
  assert.deepEqual([other.language, other.direction], ["en", "ltr"]);
  assert.equal(other.translate("4 March"), "4 March");
});
