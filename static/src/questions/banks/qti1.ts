/** The items of QTI 1.2, as Canvas, Blackboard, Brightspace and text2qti write them. */

import { allowShuffling } from "../answers/shuffling";
import { all, child, children, parse, type Tag, textOf } from "../files/xml";
import { fromHtml, fromPlain, type Rich } from "../markup/convert";
import { type Found, found, note } from "../model";
import {
  bestOf,
  between,
  BLANK,
  setFeedback,
  near,
  type Pair,
  setChoices,
  setKeys,
  setOrder,
  setPairs,
  setSpellings,
} from "./answers";

const RESPONSE = /^response_(lid|str|num|xy|grp)$/;

export function fieldOf(tag: Tag, label: RegExp): string {
  const field = all(tag, /^qti_?metadatafield$/).find((one) =>
    label.test(textOf(child(one, "fieldlabel"))),
  );
  return textOf(child(field, "fieldentry")).trim();
}

/** The text of the `material` elements, without those of the options. */
function material(tag: Tag | undefined, without = /^response_label$/): Rich {
  const parts = all(
    tag,
    new RegExp(`^mat(text|emtext|_formattedtext|image)$|${without.source}`),
  ).map((one): Rich => {
    if (without.test(one.name)) return { text: "", pictures: [] };
    if (one.name === "matimage")
      return {
        text: "",
        pictures: [{ alt: one.attributes["label"] ?? "", source: one.attributes["uri"] ?? "" }],
      };
    if (children(one).length > 0) return fromHtml(one);
    const html = /html/i.test(one.attributes["texttype"] ?? "") || one.name === "mat_formattedtext";
    return html
      ? fromHtml(parse(textOf(one), "html"))
      : { text: fromPlain(textOf(one).trim()), pictures: [] };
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
interface Rule {
  weight: number;
  tests: Tag[];
  feedback: (string | undefined)[];
}

function rulesOf(item: Tag): Rule[] {
  const rules = all(item, "respcondition").map((condition): Rule => {
    const feedback = children(condition, "displayfeedback").map(
      (one) => one.attributes["linkrefid"],
    );
    const points = children(condition, "setvar")
      .filter(
        ({ attributes: { action = "", varname = "" } }) =>
          !/subtract|incorrect/i.test(action + varname),
      )
      .map((one) => (/max/i.test(textOf(one)) ? 100 : Number(textOf(one)) || 0));
    // Blackboard gives a typed answer no points, only the feedback for a right one.
    const praised = !child(condition, "setvar") && feedback.includes("correct");
    return {
      weight: points.reduce((most, one) => Math.max(most, one), Number(praised)),
      tests: all(condition, /^(not$|var)/).filter(({ name }) => name !== "not"),
      feedback,
    };
  });
  return rules.filter(({ weight, tests }) => weight > 0 && tests.length > 0);
}

const valueOf = (test: Tag | undefined): string => textOf(test).trim();
const valuesOf = (rules: Rule[]): string[] => rules.flatMap(({ tests }) => tests.map(valueOf));
const idOf = ({ attributes }: Tag): string => attributes["ident"] ?? attributes["respident"] ?? "";

export function readOld(item: Tag, line: number): Found {
  const presentation = child(item, "presentation");
  const type =
    fieldOf(item, /question_?type|cc_profile/) || valueOf(all(item, "bbmd_questiontype")[0]);
  const responses = all(presentation, RESPONSE);
  const [response] = responses;
  const [matching, gapped] = [/matching/i.test(type), /blanks_|dropdowns/.test(type)];
  // Canvas names a gap within its response, at times by the answer.
  const { text, pictures } = material(presentation, matching || gapped ? RESPONSE : undefined);
  const question = found(line, { question: text, pictures });
  const rules = rulesOf(item);
  if (matching && responses.some((one) => material(one).text))
    readPairs(question, responses, rules);
  else if (
    responses.length > 1 ||
    /matching|categor|calculated|arithmetic|upload/i.test(type) ||
    /xy|grp/.test(response?.name ?? "")
  ) {
    question.notes.push(note("otherKind", line, type.replace(/_question$/, "") || "composite"));
  } else if (response === undefined) question.kind = /essay|long/i.test(type) ? "text" : "slide";
  else if (response.name !== "response_lid") readTyped(question, response, rules, type);
  else if (gapped) readGap(question, response, rules, type);
  else readChoices(question, response, rules);
  const feedback = all(item, "itemfeedback");
  const onRight = new Set([
    ...rules.flatMap((one) => one.feedback),
    ...valuesOf(rules).map((id) => `${id}_fb`),
  ]);
  const texts = (test: (id: string) => boolean) =>
    feedback.filter((one) => test(idOf(one))).map((one) => material(one));
  setFeedback(
    question,
    texts((id) => /^(general_fb|solution)$/.test(id) || id === item.attributes["label"]),
    texts((id) => onRight.has(id)),
    texts(() => true),
  );
  return question;
}

function readChoices(question: Found, response: Tag, rules: Rule[]): void {
  const cardinality = response.attributes["rcardinality"]?.toLowerCase();
  const rights = new Set(valuesOf(cardinality === "multiple" ? rules : bestOf(question, rules)));
  const labels = all(response, "response_label");
  const byId = new Map(labels.map((one) => [idOf(one), one]));
  const named = [...rights].flatMap((id) => byId.get(id) ?? []);
  const ordered = cardinality === "ordered";
  if (ordered && named.length === labels.length) {
    const place = new Map(
      rules.flatMap(({ tests }) =>
        tests.map((one) => [valueOf(one), Number(one.attributes["index"] ?? 0)]),
      ),
    );
    named.sort((a, b) => (place.get(idOf(a)) ?? 0) - (place.get(idOf(b)) ?? 0));
    setOrder(
      question,
      named.map((one) => material(one)),
    );
    return;
  }
  const answers = labels.map((one) =>
    Object.assign(material(one), { weight: Number(!ordered && rights.has(idOf(one))) }),
  );
  setChoices(question, answers, false);
  if (ordered) Object.assign(question, { kind: "ranking", shuffle: true });
  if (cardinality === "multiple") question.kind = "multiple";
  const fixed = labels.some(({ attributes }) => /no/i.test(attributes["rshuffle"] ?? ""));
  if (/yes/i.test(all(response, "render_choice")[0]?.attributes["shuffle"] ?? "") && !fixed)
    allowShuffling(question);
}

/** Canvas lists a gap's right spellings as if they were options, and gives points to the first. */
function readGap(question: Found, response: Tag, rules: Rule[], type: string): void {
  const name = idOf(response).replace("response_", "");
  for (const one of [name, material(response).text])
    question.question = question.question.replaceAll(`[${one}]`, BLANK);
  const labels = all(response, "response_label");
  if (/dropdown|wordbank/i.test(labels[0]?.attributes["answer_type"] ?? type)) {
    readChoices(question, response, rules);
    return;
  }
  setSpellings(question, labels.map(valueOf));
  if (/Contains|CloseEnough|Regex/.test(labels[0]?.attributes["scoring_algorithm"] ?? ""))
    question.notes.push(note("wildcard", question.line, valueOf(labels[0])));
}

function readTyped(question: Found, response: Tag, rules: Rule[], type: string): void {
  const best = bestOf(question, rules);
  const tests = best.flatMap((one) => one.tests);
  const numeric =
    /num|decimal|integer|scientific/i.test(
      `${type} ${response.name} ${all(response, "render_fib")[0]?.attributes["fibtype"]}`,
    ) || tests.some(({ name }) => /^var[gl]t/.test(name));
  if (numeric) setKeys(question, best.flatMap(numbersOf));
  else if (tests.length > 0 || /short_answer|fib/.test(type)) {
    const strict = tests.some(({ attributes }) => /yes/i.test(attributes["case"] ?? ""));
    setSpellings(question, valuesOf(best), strict);
    const loose = tests.find(({ name }) => name !== "varequal");
    if (loose) question.notes.push(note("wildcard", question.line, valueOf(loose)));
  } else question.kind = "text";
}

/** Beside a range, Canvas and Blackboard also name its middle. */
function numbersOf({ tests }: Rule): (string | undefined)[] {
  const values = (start: string) => tests.filter(({ name }) => name.startsWith(start)).map(valueOf);
  const [lows, highs] = [values("vargt"), values("varlt")];
  if (lows.length !== highs.length) return [undefined];
  const outside = values("varequal").filter(
    (one) => !(Number(one) >= Number(lows[0]) && Number(one) <= Number(highs[0])),
  );
  return [
    ...lows.map((low, at) => between(low, highs[at] ?? "")),
    ...outside.map((one) => near(one)),
  ];
}

/** Each left side is a response of its own, with all right sides as its options. */
function readPairs(question: Found, responses: Tag[], rules: Rule[]): void {
  const rights = new Map(
    rules.flatMap(({ tests }) => tests.map((one) => [idOf(one), valueOf(one)])),
  );
  const pairs = responses.flatMap((response): Pair[] => {
    const labels = all(response, "response_label");
    const right = labels.find((one) => idOf(one) === rights.get(idOf(response)));
    return [
      [material(response), material(right)],
      ...labels.map((one): Pair => [{}, material(one)]),
    ];
  });
  setPairs(question, pairs);
}
