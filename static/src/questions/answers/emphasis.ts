/**
 * Reads marks that only suggest which option is right, such as bold type or a star.
 *
 * By itself such a mark is a guess. The rest of the file may confirm it, and beside a key it may
 * contradict that.
 */

import { createNote, type FoundQuestion, type Option } from "../model";
import { ANSWER } from "./keywords";

/** One question's use of a mark. */
export interface MarkUse {
  question: FoundQuestion;
  /** A sample such as "**…**", or a word processor's style. */
  mark: string;
  /** The options that have it. */
  places: number[];
}

/** Ways to set an option off, each with a sample. The first group is the option's own text. */
type Emphasis = [mark: string, pattern: RegExp];

const EMPHASES: Emphasis[] = [
  ["**…**", /^\*{2,3}([^*](?:(?!\*\*).)*?)\*{2,3}\.?$/s],
  ["__…__", /^__(?![a-z]+__$)([^_].*)__$/s],
  ["<b>…</b>", /^<(?:b|strong|u|mark|ins|span[^>]*|font[^>]*)>(.+)<\/\w+>$/is],
  ["==…==", /^==(.+)==$/s],
  ["*…*", /^[*_]([^*_]+)[*_]$/],
  ["*…", /^\\?\*\s*([^*]+)$/],
  ["…*", /^([^*]*[^*\s\\])\s*(?:(?:\\?\*){1,3}|\(\\?\*\))$/],
  ["→ …", /^(?:\(x\)|->|=>|→|👉)\s+(.+)$/isu],
  ["… (x)", /^(.*\S\S)\s+\(x\)$/is],
  // These words also have other meanings: "hand (right)", "brine (solution)".
  [
    "… (…)",
    new RegExp(
      `^(.*\\S)\\s+(?:[([{](?:right|true|${ANSWER})[)\\]}]|(?:<[-=]+|[-–—←])\\s*(?:${ANSWER})|\\{x\\}|[⭐★👍])$`,
      "isu",
    ),
  ],
  // A mark with its reason behind it.
  ["… ✓ …", /^([^`]*?\S)\s+(?:\[x\]|[✓✔✅]|\(correct\))[^\w\s]*\s.+$/isu],
  ["**…**", /^\*\*([^*]+)\*\*\s+[-–—(].+$/s],
];

/** Beside a key, "Malcolm X" and "C+" are no marks. */
const FAINT_EMPHASES: Emphasis[] = [
  ["… X", /^(.*\S)\s+[X+√]$/s],
  ["+ …", /^[+^=] ?(\p{L}.*)$/su],
];

/**
 * Whether a mark has no other use on an option, as bold type has none. Italics may be a title, and
 * a star a pointer or a wildcard: "*ptr", "SELECT *".
 */
function isPlainMark(mark: string, texts: string[]): boolean {
  if (mark === "*…" || mark === "…*")
    return texts.every(
      (text) =>
        /^\\?\* ?[\p{Lu}\p{Lo}\d]|(?:\p{Ll}{2}|[\p{Lo}\d]) ?\\?\*$/u.test(text) &&
        !/\b(?:int|char|void)\b/.test(text),
    );
  return /^(?:\*\*…|<b>|==|… ✓|(?:b|u|highlight|star|colour \w+)$)/.test(mark);
}

const findPlaces = <T>(items: T[], test: (item: T) => boolean): number[] =>
  items.flatMap((item, at) => (test(item) ? [at] : []));

const findRightPlaces = (options: Option[]): number[] => findPlaces(options, ({ right }) => right);

const joinTexts = (options: Option[], places: number[]): string =>
  places.map((at) => options[at]?.text).join(", ");

/**
 * Finds the marks and styles that some options have and others lack. It removes a mark from the
 * options' texts if `isMark` agrees.
 */
function findMarks(
  question: FoundQuestion,
  options: Option[],
  styles: string[][],
  emphases: Emphasis[],
  isMark: (use: MarkUse) => boolean,
): MarkUse[] {
  const uses: MarkUse[] = [];
  const add = (mark: string, places: number[]): boolean => {
    const use = { question, mark, places };
    return places.length > 0 && places.length < options.length && uses.push(use) > 0 && isMark(use);
  };
  for (const [mark, pattern] of emphases) {
    const places = findPlaces(options, ({ text }) => pattern.test(text));
    if (places.length === 0) continue;
    const bare = options.map(({ text }) => text.replace(pattern, "$1"));
    // "int*" beside "int" is no mark.
    if (new Set(bare).size < new Set(options.map(({ text }) => text)).size) continue;
    if (add(mark, places)) options.forEach((option, at) => (option.text = bare[at] ?? ""));
  }
  for (const style of new Set(styles.flat()))
    add(
      style,
      findPlaces(styles, (own) => own.includes(style)),
    );
  return uses;
}

/** Removes the emphasis from options of which none is known to be right, and returns its uses. */
export const takeEmphasis = (
  question: FoundQuestion,
  options: Option[],
  styles: string[][],
): MarkUse[] => findMarks(question, options, styles, [...EMPHASES, ...FAINT_EMPHASES], () => true);

function flagDisagreement({ question, places }: MarkUse, options: Option[]): void {
  if (question.notes.some(({ code }) => code === "signsDisagree")) return;
  const texts = [findRightPlaces(options), places].map((some) => joinTexts(options, some));
  question.notes.push(createNote("signsDisagree", question.line, ...texts));
}

/**
 * Compares emphasis with the options that are known to be right, and returns its uses. Emphasis on
 * just those is removed. A plain mark on others is removed too, and flagged.
 */
export function compareEmphasis(
  question: FoundQuestion,
  options: Option[],
  styles: string[][],
): MarkUse[] {
  const [rights, before] = [findRightPlaces(options), options.map(({ text }) => text)];
  const agrees = ({ places }: MarkUse) => String(places) === String(rights);
  // Bold words that the right option has too are stress, and a style that most have is the usual one.
  const contradicts = (use: MarkUse) =>
    !agrees(use) &&
    !rights.some((at) => !use.places.includes(at) && before[at]?.includes("**")) &&
    use.places.length <= Math.max(rights.length, options.length / 2) &&
    isPlainMark(
      use.mark,
      use.places.map((at) => before[at] ?? ""),
    );
  const uses = findMarks(
    question,
    options,
    styles,
    EMPHASES,
    (use) => agrees(use) || contradicts(use),
  );
  const against = uses.find(contradicts);
  if (against) flagDisagreement(against, options);
  else if (options.some(({ text }, at) => text !== before[at]))
    question.notes.push(createNote("unmarked", question.line));
  return uses;
}

/** Whether a mark is on one option, or on several where the question says "Select all …". */
const fitsQuestion = ({ question, places }: MarkUse): boolean =>
  places.length === 1 ||
  /\b(?:(?:select|choose|check|tick|mark) (?:all|two|three)|all that apply|mehrere|plusieurs|todas las)\b|[多复複][选選]/i.test(
    question.question,
  );

/** So many questions make a mark the habit of their file. */
const HABIT = 3;

/**
 * Judges each mark by all its uses in a file.
 *
 * A guess needs no flag if the mark fits several questions, in varying places,
 * and no question is left without a right answer. A mark that is mostly on the right options
 * contradicts the key wherever it is not.
 */
export function weighMarks(found: FoundQuestion[], uses: MarkUse[]): void {
  const isComplete = found.every(
    ({ kind, options }) => kind || options.length === 0 || options.some(({ right }) => right),
  );
  const byMark = new Map<string, MarkUse[]>();
  for (const use of uses) if (!byMark.get(use.mark)?.push(use)) byMark.set(use.mark, [use]);
  const agrees = ({ question, places }: MarkUse) =>
    String(places) === String(findRightPlaces(question.options));
  for (const own of byMark.values()) {
    const against = own.filter((use) => !agrees(use));
    if (own.length - against.length > Math.max(1, against.length))
      for (const use of against) flagDisagreement(use, use.question.options);
    const fitting = own.filter(fitsQuestion);
    const isVaried = new Set(fitting.map(({ places }) => String(places))).size > 1;
    if (isComplete && against.length === 0 && fitting.length >= HABIT && isVaried)
      for (const { question } of fitting)
        question.notes = question.notes.filter(({ code }) => code !== "guessedMark");
  }
}
