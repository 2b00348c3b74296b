/** Typed answers, pairs, orders and explanations in GIFT, Moodle XML and QTI, and what Moodle gets of ours. */

import assert from "node:assert/strict";
import { test } from "node:test";

import gift from "gift-pegjs";

import { exportNotes } from "../../../src/questions/export/moodle-warnings";
import { WRITERS } from "../../../src/questions/export/writers";
import type { Draft } from "../../../src/questions/model";
import { assertFirstQuestion } from "../assertions";
import { readDoubts, readSummaries } from "../summaries";
import { brief, codes, read, zip } from "../support";

const PAIRS = { options: "Dog > barks | Cat > purrs", distractors: ["sings"], partial: true };

test("GIFT: typed answers", () => {
  assertFirstQuestion("A {=dog =hound ####It guards.} barks.", {
    question: "A ___ barks.",
    accepted: ["dog", "hound"],
    explanation: "It guards.",
  });
  assertFirstQuestion("Who? {=dog* =%50%wolf}", { accepted: ["dog"] }, "partialCredit", "wildcard");
  assertFirstQuestion("Which? {=a\\*b}", { accepted: ["a*b"] });
  assertFirstQuestion("Solve it {=x=1}", {}, "twoReadings");
  assertFirstQuestion(
    "How many? {#\n=9,81:0.05\n=0.1..0.3\n=6e23\n~#No\n}",
    { accepted: ["9.81±0.05", "0.2±0.1", "6e23"] },
    "feedback",
  );
  assertFirstQuestion("How many? {#1,000}", { accepted: undefined }, "noAnswer");
  assertFirstQuestion("A {1:SAC:=Dog} barks.", { accepted: ["Dog"], strict: true });
  assertFirstQuestion("A {=dog} and a {=cat}.", {}, "otherKind");
});

test("GIFT: pairs, orders and marks", () => {
  assertFirstQuestion("Match {=Dog -> barks =Cat -> purrs = -> sings}", PAIRS);
  assertFirstQuestion("Sort {>2 ALL VERTICAL ALL_OR_NOTHING\nHen\n1\n}", {
    kind: "ordering",
    options: "Hen | 1",
    partial: undefined,
  });
  for (const answers of ["~Cat~=Dog", "\n~Cat\n~ = Dog\n", "\n~Cat\n~\n=Dog\n"])
    assertFirstQuestion(`Which? {${answers}}`, { options: "Cat | +Dog" });
  assertFirstQuestion("Which? {\n~Cat =Dog\n~Hen\n}", { options: "Cat | +Dog | Hen" });
  const { source } = read("// Pets\n::a::\nWhich? {\n~Cat\n=Dog\n}\n\nOpen {~a\n=b");
  assert.deepEqual(source.map(({ fate }) => fate[0]).join(""), "fqqqqqss");
});

test("gaps do not make a typed quiz GIFT", () => {
  const choices = ["A) Pine\nB) Oak\nAnswer: B", "a) Pine\n*b) Oak", "- [ ] Pine\n- [x] Oak"];
  for (const choice of choices)
    for (const gap of ["{1:SHORTANSWER:=water}", "{:SA:=water}", "{=water}"])
      for (const between of ["\n", "\n\n"]) {
        const gaps = [2, 3, 4].map((number) => `${number}. Roots take up ${gap}.`);
        assert.deepEqual(
          readSummaries([`1. Which has acorns?\n${choice}`, ...gaps].join(between)),
          [
            "Which has acorns? | Pine | +Oak",
            ...gaps.map(() => "short: Roots take up ___. | =water"),
          ],
        );
      }
  assert.deepEqual(readSummaries("1. Roots take up {1:SA:=water}.\n2. Why are leaves green?"), [
    "short: Roots take up ___. | =water",
    "Why are leaves green?",
  ]);
  assert.equal(read("1. Which? {~Pine =Oak}\n\n2. Ferns bloom. {F}").format, "GIFT");
  assert.deepEqual(
    readDoubts("::a:: Which? {~Pine =Oak}\n\n::b:: Or? {T}\n\nAnd?\na) Pine\nb) Oak"),
    ["", "", "noOptions"],
  );
});

const text = (name: string, inside: string, more = "") =>
  `<${name}><text>${inside}</text>${more}</${name}>`;
const answer = (inside: string, fraction = 100, more = "") =>
  text("answer", inside, more).replace(">", ` fraction="${fraction}">`);
const moodle = (type: string, body: string, stem = "Which?") =>
  `<quiz><question type="${type}">${text("questiontext", stem)}${body}</question></quiz>`;
const unit = (name: string, times: number) =>
  `<unit><multiplier>${times}</multiplier><unit_name>${name}</unit_name></unit>`;
const pair = (left: string, right: string) => text("subquestion", left, text("answer", right));

test("Moodle XML: each kind", () => {
  assertFirstQuestion(
    moodle(
      "shortanswer",
      `<usecase>1</usecase>${answer("&lt;b>")}${answer("*", 0)}${text("generalfeedback", "Bold.")}`,
    ),
    { accepted: ["<b>"], strict: true, explanation: "Bold." },
  );
  assertFirstQuestion(
    moodle(
      "numerical",
      answer("1.250", 100, "<tolerance>0.1</tolerance>") + unit("m", 1) + unit("cm", 100),
    ),
    { accepted: ["1.25±0.1"], unit: "m" },
    "unit",
  );
  assertFirstQuestion(
    moodle("matching", pair("Dog", "barks") + pair("Cat", "purrs") + pair("", "sings")),
    PAIRS,
  );
  assertFirstQuestion(moodle("ordering", answer("Egg", 1) + answer("Hen", 2)), {
    kind: "ordering",
    options: "Egg | Hen",
  });
  assertFirstQuestion(moodle("order", pair("Hen", "2") + pair("Egg", "1")), {}, "twoReadings");
  assertFirstQuestion(moodle("cloze", "", "It has {:NM:=4:1} legs."), {
    question: "It has ___ legs.",
    accepted: ["4±1"],
  });
  assertFirstQuestion(moodle("cloze", "", "A {1:MCS:cat~=dog} barks."), {
    options: "cat | +dog",
    shuffled: true,
  });
  assertFirstQuestion(moodle("cloze", "", "{1:SA:=a} {1:SA:=b}"), {}, "otherKind");
  assertFirstQuestion(
    moodle(
      "gapselect",
      text("selectoption", "cat") + text("selectoption", "dog"),
      "A [[2]] barks.",
    ),
    { question: "A _____ barks.", options: "cat | +dog" },
  );
  assertFirstQuestion(moodle("truefalse", answer("false") + answer("true", 0)), {
    options: "True | +False",
  });
  assertFirstQuestion(moodle("calculated", answer("{a}+{b}")), {}, "otherKind");
});

test("options that refer to places are not shuffled", () => {
  for (const other of ["Cat", "None of the above", "A and B", "Todas las anteriores", "以上都对"])
    assertFirstQuestion(
      moodle(
        "multichoice",
        `<shuffleanswers>1</shuffleanswers>${answer("Dog")}${answer(other, 0)}`,
      ),
      { shuffled: other === "Cat" || undefined },
    );
});

test("no item of an XML file vanishes", () => {
  const open = `<question type="essay">${text("questiontext", "Why?")}`;
  const { source } = read(`<quiz>${text("questoin", "How?")}\n${open}${open}</question></quiz>`);
  assert.deepEqual(
    source.map((one) => `${one.line} ${one.fate} ${one.text}`),
    ["1 unused How?", "2 question Why?", "3 question Why?"],
  );
});

const material = (inside: string) => `<material><mattext>${inside}</mattext></material>`;
const lid = (id: string, labels: string[], more = "") =>
  `<response_lid ident="response_${id}" ${more}>${material(id)}${labels.map((one) => `<response_label ident="${one}">${material(one)}</response_label>`).join("")}</response_lid>`;
const equal = (value: string, id = "") =>
  `<varequal respident="response_${id}">${value}</varequal>`;
const canvas = (type: string, responses: string, tests: string, stem = "Which?") =>
  `<questestinterop><assessment title="Pets"><item><qtimetadatafield><fieldlabel>question_type</fieldlabel><fieldentry>${type}_question</fieldentry></qtimetadatafield><presentation>${material(stem)}${responses}</presentation><respcondition>${tests}<setvar>100</setvar></respcondition><itemfeedback ident="general_fb">${material("Because.")}</itemfeedback></item></assessment></questestinterop>`;

test("QTI 1.2: each kind", () => {
  assertFirstQuestion(canvas("short_answer", "<response_str/>", equal("dog") + equal("hound")), {
    accepted: ["dog", "hound"],
    explanation: "Because.",
  });
  assertFirstQuestion(
    canvas(
      "numerical",
      "<response_str/>",
      `${equal("9.81")}<vargte>9.76</vargte><varlte>9.86</varlte>`,
    ),
    { accepted: ["9.81±0.05"] },
  );
  assertFirstQuestion(
    canvas("fill_in_multiple_blanks", lid("dog", ["dog", "hound"]), equal("dog"), "A [dog] barks."),
    { question: "A ___ barks.", options: "", accepted: ["dog", "hound"] },
  );
  const sounds = ["sings", "purrs", "barks"];
  assertFirstQuestion(
    canvas(
      "matching",
      lid("Dog", sounds) + lid("Cat", sounds),
      equal("barks", "Dog") + equal("purrs", "Cat"),
    ),
    { question: "Which?", ...PAIRS },
  );
  assertFirstQuestion(
    canvas(
      "ordering",
      lid("", ["Hen", "Egg"], 'rcardinality="Ordered"'),
      equal("Egg") + equal("Hen"),
    ),
    { kind: "ordering", options: "Egg | Hen" },
  );
});

const blackboard = (type: string, labels: string[]) =>
  `<questestinterop><item><bbmd_questiontype>${type}</bbmd_questiontype><presentation>${material("Do ferns bloom?")}${lid("", labels)}</presentation><respcondition>${equal(labels[1] ?? "")}<setvar>SCORE.max</setvar></respcondition></item></questestinterop>`;

test("Blackboard's codes become words", () => {
  for (const [code, options] of Object.entries({
    yes_no: "Yes | +No",
    true_false: "True | +False",
    right_wrong: "Right | +Wrong",
    agree_disagree: "Agree | +Disagree",
  }))
    assertFirstQuestion(blackboard("Either/Or", [`${code}.true`, `${code}.false`]), { options });
  assertFirstQuestion(blackboard("True/False", ["true", "false"]), { options: "True | +False" });
  assertFirstQuestion(blackboard("Multiple Choice", ["true", "false"]), {
    options: "true | +false",
  });
});

test("QTI's text is HTML if it looks so, and does not say otherwise", () => {
  const item = canvas("essay", "", "", "&lt;p>Why?&lt;/p>");
  assertFirstQuestion(item, { question: "Why?" });
  assertFirstQuestion(
    item.replace("<mattext>", '<mattext texttype="text/plain">'),
    {},
    "markupShown",
  );
});

test("a bank's numbers are read as a phone reads them", () => {
  for (const [written, key] of Object.entries({
    "6.02×10²³": "6.02e23",
    "1 000 000": "1000000",
    "−0,5": "-0.5",
    "1.250": "1.25",
    "٣٫٥": "3.5",
    "3/4": "3/4",
  })) {
    assertFirstQuestion(`How many? {#${written}}`, { accepted: [key] });
    assertFirstQuestion(moodle("numerical", answer(written)), { accepted: [key] });
    assertFirstQuestion(canvas("numerical", "<response_str/>", equal(written)), {
      accepted: [key],
    });
  }
});

const qti = (type: string, values: string[], body: string, more = "") =>
  `<assessmentItem><responseDeclaration identifier="R" baseType="${type}"><correctResponse><value>${values.join("</value><value>")}</value></correctResponse></responseDeclaration><itemBody>Which? ${body.replace("Interaction", 'Interaction responseIdentifier="R"')}</itemBody>${more}</assessmentItem>`;
const choices = (...names: string[]) =>
  names.map((one) => `<simpleChoice identifier="${one}">${one}</simpleChoice>`).join("");

test("QTI 2: each kind", () => {
  assertFirstQuestion(qti("string", ["dog"], "<textEntryInteraction/>"), { accepted: ["dog"] });
  assertFirstQuestion(
    qti(
      "float",
      ["50"],
      "<textEntryInteraction/>",
      '<equal toleranceMode="relative" tolerance="10 10"><variable identifier="R"/></equal>',
    ),
    { accepted: ["50±5"] },
  );
  assertFirstQuestion(
    qti(
      "identifier",
      ["Egg", "Hen"],
      `<orderInteraction>${choices("Hen", "Egg")}</orderInteraction>`,
    ),
    { kind: "ordering", options: "Egg | Hen" },
  );
  assertFirstQuestion(
    qti(
      "directedPair",
      ["Cat purrs", "Dog barks"],
      `<matchInteraction><simpleMatchSet>${choices("Dog", "Cat")}</simpleMatchSet><simpleMatchSet>${choices("sings", "purrs", "barks")}</simpleMatchSet></matchInteraction>`,
    ),
    PAIRS,
  );
});

test("a course's files are all listed, and the fuller copy of a quiz is read", () => {
  const full = canvas("multiple_choice", lid("", ["Cat", "Dog"]), equal("Dog"));
  const empty = '<questestinterop><assessment title="Pets"/></questestinterop>';
  for (const [standard, own] of [
    [empty, full],
    [full, empty],
    [full, full],
  ] as const) {
    const report = read(
      zip({
        "imsmanifest.xml": "<manifest/>",
        "a/assessment_meta.xml": "<quiz><shuffle_answers>true</shuffle_answers></quiz>",
        "a/assessment_qti.xml": standard,
        "non_cc_assessments/a.xml.qti": own,
        "page.html": "Why?",
      }),
    );
    assert.deepEqual(
      [brief(report), codes(report), report.source.length],
      [["Which? | Cat | +Dog"], ["part"], 5],
    );
    assert.ok(report.questions[0]?.draft.shuffled);
  }
});

const draft = (kind: Draft["kind"], texts: string[], more: Partial<Draft> = {}): Draft => ({
  kind,
  question: "Which: {x}?\n// two",
  options: texts.map((one, at) => ({ text: one, right: at > 0 })),
  ...more,
});

test("another parser finds the same kinds and right answers in our GIFT", () => {
  const texts = ["a = b", "{c}", "%50% #d: ~"];
  const questions = gift.parse(
    WRITERS.gift("Title", [
      draft("single", texts),
      draft("multiple", texts),
      draft("short", [], { accepted: ["a->b"], explanation: "Because." }),
      draft("number", [], { accepted: ["9.81±0.05"], unit: "m" }),
      draft("matching", [], {
        options: ["a->", "b"].map((one) => ({ text: one, match: one, right: false })),
        distractors: ["c"],
      }),
    ]),
  );
  assert.deepEqual(
    questions.map(({ type }) => type),
    ["MC", "MC", "Short", "Numerical", "Matching"],
  );
  for (const question of questions.filter((one) => one.type === "MC"))
    assert.deepEqual(
      question.choices.map((one) => ({
        text: one.text.text,
        right: one.isCorrect || Number(one.weight) > 0,
      })),
      draft("single", texts).options,
    );
});

test("our GIFT is HTML, and an edit by hand counts", () => {
  const written = WRITERS.gift("", [
    draft("multiple", ["> 5", "__init__", "List<String>", "$x^2$"], {
      question: "Look.\n\n**Which**?",
    }),
  ]);
  for (const part of ["[html]", "&gt; 5", "%__init__", "List&lt;String&gt;", "\\\\(x^2\\\\)"])
    assert.ok(written.includes(part), part);
  assertFirstQuestion(written, { question: "Look.\n\n**Which**?" });
  assertFirstQuestion(written.replace("<strong>Which", "<strong>What"), {
    question: "Look.\n**What**?",
  });
});

test("an export whose texts are not HTML, as ftweb 1.1 wrote it, keeps them as they are", () => {
  assertFirstQuestion(
    "// ftweb title: Old\n\n// ftweb: kind=single time=20 picture\n[markdown]<b>_a_</b>\\n![A](data\\:image/png;base64,AQID) {\n\t=a -> b\n\t=[markdown]%c\n}\n",
    {
      question: "<b>_a_</b>",
      options: "+a -> b | +%c",
      seconds: 20,
      picture: { alt: "A", source: "data:image/png;base64,AQID" },
    },
  );
});

test("an export warns of what Moodle refuses or reads differently", () => {
  const drafts = [10, 11, 19, 0].map((rights) =>
    draft(
      "multiple",
      Array.from({ length: rights + 1 }, (_, at) => String(at)),
    ),
  );
  assert.deepEqual(
    exportNotes("gift", drafts).map(({ line, code }) => `${line} ${code}`),
    ["2 moodleGrade", "3 moodleGrade", "4 moodleDiffers"],
  );
  assert.deepEqual(exportNotes("csv", drafts), []);
});
