/** Reads the items of QTI 1.2, as Canvas, Blackboard, Brightspace and text2qti write them. */

import { allowShuffling } from "../answers/shuffling";
import { findAll, findChild, findChildren, getText, parseTree, type Tag } from "../files/xml";
import { convertHtml, convertPlainText, type RichText } from "../markup/convert";
import { isWrappedInHtml } from "../markup/leftovers";
import { createNote, createQuestion, type FoundQuestion } from "../model";
import {
  BLANK,
  type Pair,
  parseNumber,
  parseRangeKey,
  parseToleranceKey,
  pickBestAnswers,
  setChoices,
  setFeedback,
  setNumberKeys,
  setOrder,
  setPairs,
  setSpellings,
} from "./answers";

const RESPONSE = /^response_(lid|str|num|xy|grp)$/;

export function getMetadataField(tag: Tag, label: RegExp): string {
  const field = findAll(tag, /^qti_?metadatafield$/).find((one) =>
    label.test(getText(findChild(one, "fieldlabel"))),
  );
  return getText(findChild(field, "fieldentry")).trim();
}

/** Reads the text of the `material` elements, without those of the options. */
function readMaterial(tag: Tag | undefined, without = /^response_label$/): RichText {
  const parts = findAll(
    tag,
    new RegExp(`^mat(text|emtext|_formattedtext|image)$|${without.source}`),
  ).map((one): RichText => {
    if (without.test(one.name)) return { text: "", pictures: [] };
    if (one.name === "matimage")
      return {
        text: "",
        pictures: [{ alt: one.attributes["label"] ?? "", source: one.attributes["uri"] ?? "" }],
      };
    if (findChildren(one).length > 0) return convertHtml(one);
    const { texttype } = one.attributes;
    const html =
      one.name === "mat_formattedtext" ||
      (texttype ? /html/i.test(texttype) : isWrappedInHtml(getText(one)));
    return html
      ? convertHtml(parseTree(getText(one), "html"))
      : { text: convertPlainText(getText(one).trim()), pictures: [] };
  });
  return {
    text: parts
      .map(({ text }) => text)
      .filter(Boolean)
      .join("\n"),
    pictures: parts.flatMap(({ pictures }) => pictures),
  };
}

/** A condition that earns points, with its comparisons that are not negated. */
interface ScoringRule {
  weight: number;
  tests: Tag[];
  feedback: (string | undefined)[];
}

function readScoringRules(item: Tag): ScoringRule[] {
  const rules = findAll(item, "respcondition").map((condition): ScoringRule => {
    const feedback = findChildren(condition, "displayfeedback").map(
      (one) => one.attributes["linkrefid"],
    );
    const points = findChildren(condition, "setvar")
      .filter(
        ({ attributes: { action = "", varname = "" } }) =>
          !/subtract|incorrect/i.test(action + varname),
      )
      .map((one) => (/max/i.test(getText(one)) ? 100 : Number(getText(one)) || 0));
    // Blackboard gives a typed answer no points, only the feedback for a right one.
    const praised = !findChild(condition, "setvar") && feedback.includes("correct");
    return {
      weight: points.reduce((most, one) => Math.max(most, one), Number(praised)),
      tests: findAll(condition, /^(not$|var)/).filter(({ name }) => name !== "not"),
      feedback,
    };
  });
  return rules.filter(({ weight, tests }) => weight > 0 && tests.length > 0);
}

const getValue = (test: Tag | undefined): string => getText(test).trim();
const listValues = (rules: ScoringRule[]): string[] =>
  rules.flatMap(({ tests }) => tests.map(getValue));
const getId = ({ attributes }: Tag): string => attributes["ident"] ?? attributes["respident"] ?? "";

export function readQti1Item(item: Tag, line: number): FoundQuestion {
  const presentation = findChild(item, "presentation");
  const type =
    getMetadataField(item, /question_?type|cc_profile/) ||
    getValue(findAll(item, "bbmd_questiontype")[0]);
  const responses = findAll(presentation, RESPONSE);
  const [response] = responses;
  const [matching, gapped] = [/matching/i.test(type), /blanks_|dropdowns/.test(type)];
  // Canvas names a gap within its response, at times by the answer.
  const { text, pictures } = readMaterial(presentation, matching || gapped ? RESPONSE : undefined);
  const question = createQuestion(line, { question: text, pictures });
  const rules = readScoringRules(item);
  if (matching && responses.some((one) => readMaterial(one).text))
    readPairs(question, responses, rules);
  else if (
    responses.length > 1 ||
    /matching|categor|calculated|arithmetic|upload/i.test(type) ||
    /xy|grp/.test(response?.name ?? "")
  ) {
    question.notes.push(
      createNote("otherKind", line, type.replace(/_question$/, "") || "composite"),
    );
  } else if (response === undefined) question.kind = /essay|long/i.test(type) ? "text" : "slide";
  else if (response.name !== "response_lid") readTypedAnswers(question, response, rules, type);
  else if (gapped) readGap(question, response, rules, type);
  else readChoices(question, response, rules);
  for (const option of question.options) option.text = translateCode(option.text, type);
  const feedback = findAll(item, "itemfeedback");
  const onRight = new Set([
    ...rules.flatMap((one) => one.feedback),
    ...listValues(rules).map((id) => `${id}_fb`),
  ]);
  const texts = (test: (id: string) => boolean) =>
    feedback.filter((one) => test(getId(one))).map((one) => readMaterial(one));
  setFeedback(
    question,
    texts((id) => /^(general_fb|solution)$/.test(id) || id === item.attributes["label"]),
    texts((id) => onRight.has(id)),
    texts(() => true),
  );
  return question;
}

/**
 * Returns the word for an option that Blackboard writes as a code. `yes_no.true` is the first of its
 * two words, and `yes_no.false` the second. A true-or-false question has just `true` and `false`.
 */
function translateCode(text: string, type: string): string {
  const code = /^true.?false|^either/i.test(type)
    ? text.replace(/^(?=true$|false$)/, "true_false.")
    : text;
  const [, pair = "", side] =
    /^(yes_no|true_false|right_wrong|agree_disagree)\.(true|false)$/i.exec(code) ?? [];
  const word = pair.split("_")[Number(side?.toLowerCase() === "false")];
  return word ? word.charAt(0).toUpperCase() + word.slice(1).toLowerCase() : text;
}

function readChoices(question: FoundQuestion, response: Tag, rules: ScoringRule[]): void {
  const cardinality = response.attributes["rcardinality"]?.toLowerCase();
  const rights = new Set(
    listValues(cardinality === "multiple" ? rules : pickBestAnswers(question, rules)),
  );
  const labels = findAll(response, "response_label");
  const byId = new Map(labels.map((one) => [getId(one), one]));
  const named = [...rights].flatMap((id) => byId.get(id) ?? []);
  const ordered = cardinality === "ordered";
  if (ordered && named.length === labels.length) {
    const place = new Map(
      rules.flatMap(({ tests }) =>
        tests.map((one) => [getValue(one), Number(one.attributes["index"] ?? 0)]),
      ),
    );
    named.sort((a, b) => (place.get(getId(a)) ?? 0) - (place.get(getId(b)) ?? 0));
    setOrder(
      question,
      named.map((one) => readMaterial(one)),
    );
    return;
  }
  const answers = labels.map((one) =>
    Object.assign(readMaterial(one), { weight: Number(!ordered && rights.has(getId(one))) }),
  );
  setChoices(question, answers, false);
  if (ordered) Object.assign(question, { kind: "ranking", shuffle: true });
  if (cardinality === "multiple") question.kind = "multiple";
  const fixed = labels.some(({ attributes }) => /no/i.test(attributes["rshuffle"] ?? ""));
  if (/yes/i.test(findAll(response, "render_choice")[0]?.attributes["shuffle"] ?? "") && !fixed)
    allowShuffling(question);
}

/**
 * Reads a question with a gap in its text. Canvas lists a gap's right spellings as if they were
 * options, and gives points to the first.
 */
function readGap(question: FoundQuestion, response: Tag, rules: ScoringRule[], type: string): void {
  const name = getId(response).replace("response_", "");
  for (const one of [name, readMaterial(response).text])
    question.question = question.question.replaceAll(`[${one}]`, BLANK);
  const labels = findAll(response, "response_label");
  if (/dropdown|wordbank/i.test(labels[0]?.attributes["answer_type"] ?? type)) {
    readChoices(question, response, rules);
    return;
  }
  setSpellings(question, labels.map(getValue));
  if (/Contains|CloseEnough|Regex/.test(labels[0]?.attributes["scoring_algorithm"] ?? ""))
    question.notes.push(createNote("wildcard", question.line, getValue(labels[0])));
}

function readTypedAnswers(
  question: FoundQuestion,
  response: Tag,
  rules: ScoringRule[],
  type: string,
): void {
  const best = pickBestAnswers(question, rules);
  const tests = best.flatMap((one) => one.tests);
  const numeric =
    /num|decimal|integer|scientific/i.test(
      `${type} ${response.name} ${findAll(response, "render_fib")[0]?.attributes["fibtype"]}`,
    ) || tests.some(({ name }) => /^var[gl]t/.test(name));
  if (numeric) setNumberKeys(question, best.flatMap(readNumberKeys));
  else if (tests.length > 0 || /short_answer|fib/.test(type)) {
    const strict = tests.some(({ attributes }) => /yes/i.test(attributes["case"] ?? ""));
    setSpellings(question, listValues(best), strict);
    const loose = tests.find(({ name }) => name !== "varequal");
    if (loose) question.notes.push(createNote("wildcard", question.line, getValue(loose)));
  } else question.kind = "text";
}

/**
 * Reads the numbers and ranges that a rule accepts. Beside a range, Canvas and Blackboard also name
 * its middle, which is dropped.
 */
function readNumberKeys({ tests }: ScoringRule): (string | undefined)[] {
  const values = (start: string) =>
    tests.filter(({ name }) => name.startsWith(start)).map(getValue);
  const [lows, highs] = [values("vargt"), values("varlt")];
  if (lows.length !== highs.length) return [undefined];
  const [least, most] = [parseNumber(lows[0] ?? ""), parseNumber(highs[0] ?? "")];
  const outside = values("varequal").filter(
    (one) => !(parseNumber(one) >= least && parseNumber(one) <= most),
  );
  return [
    ...lows.map((low, at) => parseRangeKey(low, highs[at] ?? "")),
    ...outside.map((one) => parseToleranceKey(one)),
  ];
}

/**
 * Reads a matching. Each left side is a response of its own, with all right sides as its options.
 */
function readPairs(question: FoundQuestion, responses: Tag[], rules: ScoringRule[]): void {
  const rights = new Map(
    rules.flatMap(({ tests }) => tests.map((one) => [getId(one), getValue(one)])),
  );
  const pairs = responses.flatMap((response): Pair[] => {
    const labels = findAll(response, "response_label");
    const right = labels.find((one) => getId(one) === rights.get(getId(response)));
    return [
      [readMaterial(response), readMaterial(right)],
      ...labels.map((one): Pair => [{}, readMaterial(one)]),
    ];
  });
  setPairs(question, pairs);
}
