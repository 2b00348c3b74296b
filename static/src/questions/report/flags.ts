/**
 * Flags the questions that look misread, or that give their answer away. It looks at the result and
 * knows no words, so it holds for every format and language.
 */

import {
  type Checked,
  type Code,
  type Draft,
  type Found,
  last,
  letterOf,
  note,
  type Note,
  type SourceLine,
} from "../model";

export type Result = Checked & { given: Found };

const isChoice = ({ kind }: Draft): boolean => kind === "single" || kind === "multiple";
const hasRight = ({ options }: Draft): boolean => options.some(({ right }) => right);
const hasKey = (draft: Draft): boolean =>
  hasRight(draft) || draft.accepted !== undefined || /^(matching|ordering)$/.test(draft.kind);

const isExported = ({ given }: Result): boolean => given.exact === true && !given.handwritten;

function flag({ notes, line }: Result, code: Code, ...values: (string | number)[]): void {
  if (!notes.some((one) => one.code === code)) notes.push(note(code, line, ...values));
}

function counted<T>(items: T[]): Map<T, number> {
  const counts = new Map<T, number>();
  for (const item of items) counts.set(item, (counts.get(item) ?? 0) + 1);
  return counts;
}

/** `found` also has the questions that were skipped. Returns the remarks on the file as a whole. */
export function judge(results: Result[], found: Found[], unused: SourceLine[]): Note[] {
  const foreign = results.filter(({ given }) => !given.exact);
  for (const result of results) {
    const { given, draft } = result;
    const doubt = (given.exact ? !given.handwritten : given.kind === "text")
      ? undefined
      : doubtAbout(draft);
    if (doubt) flag(result, ...doubt);
  }
  flagRepeatedRemarks(foreign);
  flagGaps(results, found);
  const quiz = results.some(({ draft }) => hasKey(draft));
  // What is left between the questions, or is numbered or labelled below them, may be a key.
  const [start, end] = [found[0]?.line ?? 0, last(found)?.line ?? 0];
  flagMissingKeys(
    foreign,
    quiz,
    unused.some(
      ({ line, text }) =>
        line > start && !text.startsWith("#") && (line < end || /\d|[:：]/.test(text)),
    ),
  );
  flagStatements(foreign, quiz);
  flagMisreadLists(foreign);
  const same = inSamePlace(results.filter(({ given }) => !given.shuffle));
  for (const one of same) if (!isExported(one)) flag(one, "samePlace");
  // A lesson that was exported can be taught again at once.
  return same.some(isExported) ? [note("ownSamePlace", 0)] : [];
}

/** What a question shows by itself. */
export function doubtAbout(draft: Draft): [Code, string] | undefined {
  if (isChoice(draft) && draft.options.every(({ right }) => right)) return ["allRight", ""];
  const telling = tellingText(draft);
  if (telling) return ["telling", telling];
  const odd = isChoice(draft) && oddOption(draft);
  return odd ? ["oddOption", odd] : undefined;
}

const plain = (text: string): string => text.toLowerCase().replace(/[*\s]+|[.。]$/g, "");
const withoutCode = (text: string): string => text.replace(/(`+)[^]*?\1|\$[^$\n]+\$/g, "`");

/** In brackets, behind the question mark, behind a colon or an arrow, or written into a blank. */
const ASIDE =
  /(?:\B[([{]|[（【])([^()[\]{}（）【】\n]+)[)\]}）】]|(?:[?؟？:：→]|[-=]>|\s[-–—]\s)(?=([^?؟？:：\n]+)$)|__([^_\n]+)__/gm;

function tellingText(draft: Draft): string | undefined {
  const { kind, options, accepted = [] } = draft;
  const text = withoutCode(draft.question);
  if (kind === "text") {
    // Something follows where the question has ended. Digits in brackets are mostly points.
    return (/[.!?؟？。]\**\s*([([（【]\s*[^\s\d()[\]_]{1,20}\s*[)\]）】]|(?:[-=]>|[-–—→=] ).+|\*\*[^*]+\*\*)$/.exec(
      text,
    ) ??
      /[?؟？]\**\s+((?![([*])[^\s?؟？]*[\p{L}\p{N}])$/u.exec(text) ??
      /[?؟？]\**\n[^\p{L}\p{N}?]*([\p{L}\p{N}][^?؟？]*)$/u.exec(text) ??
      /\n(.{1,25}[:：] *[^\s_?][^\n?]*)$/.exec(text) ??
      /([✓✔✅].*|\[\[.+\]\]|\{.+\}|__[^_\n]{1,30}[^_\s]__|\n.*\s(?:[-=]>|→)\s.*)/u.exec(text))?.[1];
  }
  if (!isChoice(draft) && accepted.length === 0) return undefined;
  const asides = [...text.matchAll(ASIDE)].map((one) => (one[1] ?? one[2] ?? one[3] ?? "").trim());
  const among = (name: string) => asides.find((one) => plain(one) === plain(name));
  const named = options.flatMap(({ text: own, right }, at) => {
    const aside = among(own) ?? among(letterOf(at)) ?? among(`${letterOf(at)})${own}`);
    return aside ? [{ aside, right }] : [];
  });
  // A question that names several options compares them.
  if (named.length === 1 && (named[0]?.right || !hasRight(draft))) return named[0]?.aside;
  return accepted.map(among).find(Boolean);
}

const REMARK = /\S\s*([([（【][^()[\]（【]+[)\]）】]|\s[-–—] [^-–—]+)$/;

/** What may set an option off: a sign at either end, a picture sign, or bold type. */
const ODDITIES = [
  /^(?:[=+~!>^#]+|\\?\*) ?\p{L}[\p{L} ]+$/u,
  /\s(?:[=+~!<^#]+|\\?\*|\([^\p{L}\p{N}`]\))$|!!$/u,
  /^(?![°©®™])\p{So}\W*[\p{L}\p{N}]|[\p{L}\p{N}]\W{0,4}(?![°©®™℃])[\p{So}√]\uFE0F?$/u,
  /\*\*\S.*\*\*|^\*\*\p{Lu}|\p{L}\*\*$/u,
];

function oddOption(draft: Draft): string | undefined {
  const { options } = draft;
  const keyed = hasRight(draft);
  const texts = options.map(({ text }) => withoutCode(text));
  // The pairs of a matching question.
  if (!keyed && texts.every((text) => /\S (?:[-=]>|[=→↔]) \S/.test(text))) return options[0]?.text;
  for (const pattern of ODDITIES) {
    const odd = options.filter((_, at) => pattern.test(texts[at] ?? ""));
    const tells = keyed
      ? options.every((one) => one.right === odd.includes(one))
      : odd.length === 1;
    if (tells) return odd[0]?.text;
  }
  return undefined;
}

/** The same remark on one option of several questions is a mark, in whatever language. */
function flagRepeatedRemarks(results: Result[]): void {
  const remarks = results.map(({ draft }) => {
    const [one, other] = isChoice(draft)
      ? draft.options.filter(({ text }) => REMARK.test(text))
      : [];
    return one && !other && (one.right || !hasRight(draft)) ? one.text : undefined;
  });
  const ends = remarks.map((text) => REMARK.exec(text ?? "")?.[1]);
  const counts = counted([...new Set(remarks)].map((text) => REMARK.exec(text ?? "")?.[1]));
  results.forEach((result, at) => {
    const text = remarks[at];
    if (text && (counts.get(ends[at]) ?? 0) > 1) flag(result, "oddOption", text);
  });
}

/** A section may count from 1 again, and in Markdown every number may be 1. */
function flagGaps(results: Result[], found: Found[]): void {
  const resultOf = new Map(results.map((one) => [one.given, one]));
  let before = 0;
  for (const given of found) {
    const [{ number }, result] = [given, resultOf.get(given)];
    if (number === undefined) continue;
    if (result && number > 1 && number !== before + 1) flag(result, "gap", number, before + 1);
    before = number;
  }
}

/** A written question that asks nothing may be a title, an entry of a key, or have lost its answer. */
function flagStatements(results: Result[], quiz: boolean): void {
  const written = results.filter(
    ({ draft, given }) => draft.kind === "text" && !given.kind && !draft.explanation,
  );
  const numbers = counted(results.map(({ given }) => given.number));
  const statements = new Set(written.filter(({ draft }) => !/[?؟？]/.test(draft.question)));
  const repeated = new Set(
    [...statements]
      .map(({ given }) => given.number)
      .filter((number) => number && numbers.get(number) !== 1),
  );
  for (const result of written) {
    const { draft, given, notes } = result;
    const lines = withoutCode(draft.question).split("\n").length;
    const scrap = draft.question.length < (given.number ? 25 : 12);
    const behind = /[?؟？][*\s]*(?!\(\d[^()]*\)$)([([]?[\p{L}\p{N}][^?؟？]*)$/u.exec(
      withoutCode(draft.question),
    )?.[1];
    if (behind) flag(result, "telling", behind);
    const doubtful =
      lines > 2 ||
      repeated.has(given.number) ||
      (statements.has(result) && (quiz || scrap || lines > 1));
    if (doubtful && !notes.some(({ code }) => code === "telling")) flag(result, "noOptions");
  }
}

/** Lettered options, or the strings of a program. */
const UNREAD_OPTIONS = /(?:^|[\s"'(])a[.):] [^]*?[\s"'(]b[.):] |["'\]],$|[:=] ?\[\s*["']/im;

/** Options that stayed in the text, and lists that are no options of this question. */
function flagMisreadLists(results: Result[]): void {
  results.forEach((result, at) => {
    const { draft, given } = result;
    if (given.kind === "text" || given.kind === "slide") return;
    if (draft.options.length === 0 && UNREAD_OPTIONS.test(withoutCode(draft.question)))
      flag(result, "noOptions");
    if (!isChoice(draft)) return;
    const questions =
      !hasRight(draft) && draft.options.every(({ text }) => /^\d+[.)] |[?؟？]$/.test(text));
    // If each item of a matching has a number, the last gets the list that they share.
    const before = results[at - 1];
    const shared =
      given.number &&
      before?.given.number === given.number - 1 &&
      before.notes.some(({ code }) => code === "noOptions") &&
      !/[?؟？]/.test(draft.question);
    if (questions || shared) flag(result, "guessedKind");
  });
}

const scaleOf = ({ draft }: Result): string => draft.options.map(({ text }) => text).join("\n");

/** A choice without a right answer may have a mark that nobody has thought of. */
function flagMissingKeys(results: Result[], quiz: boolean, leftOver: boolean): void {
  const open = results.filter(
    ({ draft, notes }) =>
      isChoice(draft) &&
      !hasRight(draft) &&
      !notes.some(({ code }) => /^(noAnswer|unclearMark|twoReadings)$/.test(code)),
  );
  // A survey asks many questions with one scale. Two options may be true and false.
  const different = new Map(open.map((one) => [one.draft.question, one]));
  const scales = counted(
    [...different.values()]
      .filter(
        ({ draft }) =>
          draft.options.length > 2 && draft.options.every(({ text }) => /\p{L}{2}/u.test(text)),
      )
      .map(scaleOf),
  );
  const scaled = open.filter((one) => (scales.get(scaleOf(one)) ?? 0) > (open.length > 2 ? 2 : 1));
  const survey = scaled.length * 2 > open.length;
  const poll = results.length < 2 || open.every(({ given }) => given.informal);
  const remarked =
    !survey &&
    open.some(({ draft }) => draft.options.some(({ text }) => /\s\(\p{L}{3,}\)$/u.test(text)));
  if (quiz || leftOver || remarked || !(survey || poll))
    for (const one of open) flag(one, quiz ? "noAnswer" : "noKey");
}

/** In nine of ten questions, and more often than chance brings about in one of a hundred quizzes. */
export function inSamePlace<T extends { draft: Draft }>(results: T[]): T[] {
  const fixed = results.filter(
    ({ draft }) => !draft.shuffled && draft.options.filter(({ right }) => right).length === 1,
  );
  const first = ({ draft }: T) => draft.options.findIndex(({ right }) => right);
  const fromEnd = (one: T) => one.draft.options.length - first(one);
  // True-or-false questions among them must not hide it.
  for (const some of [fixed, fixed.filter(({ draft }) => draft.options.length > 2)])
    for (const placeOf of [first, fromEnd]) {
      const [place] =
        [...counted(some.map(placeOf))].find(([, count]) => count >= some.length * 0.9) ?? [];
      const same = some.filter((one) => placeOf(one) === place);
      const odds = same.slice(1).reduce((all, { draft }) => all * draft.options.length, 1);
      if (same.length > 3 && odds > 100) return same;
    }
  return [];
}
