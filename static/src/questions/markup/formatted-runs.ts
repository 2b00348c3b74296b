/**
 * Writes as plain text what formatting says in Word and Excel. A run is a piece of text with one
 * format.
 *
 * - Raised and lowered text stays so: 10³ is not 103.
 * - Letters in a symbol font become the signs that it draws.
 * - Underlined spaces become a blank. An underlined part of a word cannot be drawn.
 * - Struck-out text is removed. If that is all of the text, the caller decides.
 *
 * Where the plain text may say something else than the file shows, the result has a doubt, which
 * becomes the flag `unsureFormat`.
 */

import { convertScript } from "./convert";
import { convertSymbols } from "./symbol-fonts";

export interface RunFormat {
  script?: "sup" | "sub" | undefined;
  /** By how many half points it is moved above the line, which may be mere layout. */
  shift?: number | undefined;
  struck?: boolean | undefined;
  underlined?: boolean | undefined;
  /** Only a symbol font is named. */
  font?: string | undefined;
  /** Its reader has met a format that it cannot convert. */
  unsure?: boolean | undefined;
}

export interface FormattedRun {
  text: string;
  format?: RunFormat | undefined;
}

export interface ConvertedRuns<Run> {
  runs: Run[];
  /** All but its label is struck out, and is still in `runs`. */
  struck: boolean;
  /** The text that the teacher should compare with the file. */
  doubt?: string | undefined;
}

export const BLANK = "___";

export const joinRuns = (runs: FormattedRun[]): string => runs.map(({ text }) => text).join("");

/** Returns undefined for a format that changes no meaning, so that most runs take no time. */
export const dropPlainFormat = (format: RunFormat): RunFormat | undefined =>
  Object.values(format).some(Boolean) ? format : undefined;

/** Neighbouring runs with a format in common, and the nearest text on their line. */
interface Stretch {
  text: string;
  before: string;
  after: string;
}

/** What becomes of a stretch. Without `text`, its runs stay. */
interface Rewriting {
  text?: string;
  unsure?: boolean;
}

/** Enough of a line to judge a stretch by. */
const CONTEXT_CHARS = 200;

/** Converts a paragraph or a cell. Runs keep their other members. */
export function convertRuns<Run extends FormattedRun>(given: Run[]): ConvertedRuns<Run> {
  if (!given.some(({ text, format }) => format ?? /[\uF020-\uF0FF]/.test(text)))
    return { runs: given, struck: false };
  let doubt: string | undefined;
  let runs = given
    .filter(({ text }) => text !== "")
    .map((run) => {
      const { text, sure } = convertSymbols(run.text, run.format?.font);
      if ((!sure || run.format?.unsure) && !run.format?.struck) doubt ??= text;
      return text === run.text ? run : Object.assign({}, run, { text });
    });

  /** Rewrites each stretch of runs for which `select` returns the same value. */
  function rewrite<Value>(
    select: (format: RunFormat) => Value | false | undefined,
    convert: (stretch: Stretch, value: Value) => Rewriting,
  ): void {
    const values = runs.map(({ format }) => format && select(format));
    if (!values.some(Boolean)) return;
    const [whole, result] = [joinRuns(runs), [] as Run[]];
    for (let [from, to, at] = [0, 1, 0]; from < runs.length; from = to++) {
      const value = values[from];
      if (value) while (values[to] === value) to++;
      const own = runs.slice(from, to);
      const stretch = cutStretch(whole, at, (at += joinRuns(own).length));
      const { text, unsure }: Rewriting = value ? convert(stretch, value) : {};
      if (unsure) doubt ??= stretch.text;
      if (text === undefined) for (const run of own) result.push(run);
      else if (text !== "" && own[0]) result.push({ ...own[0], text });
    }
    runs = result;
  }

  const struck = isAllStruck(runs);
  if (!struck) rewrite((format) => format.struck, removeStruckText);
  rewrite(({ script }) => script, convertScriptText);
  runs = flattenFractions(runs);
  rewrite(({ script, shift }) => !script && shift, convertShiftedText);
  rewrite(({ underlined }) => underlined, convertUnderlinedText);
  return { runs, struck, doubt };
}

const cutStretch = (whole: string, from: number, to: number): Stretch => ({
  text: whole.slice(from, to),
  before: whole.slice(Math.max(0, from - CONTEXT_CHARS), from).replace(/^[^]*\n/, ""),
  after: whole.slice(to, to + CONTEXT_CHARS).replace(/\n[^]*/, ""),
});

/** A number, letter or bullet before a text. */
const LABEL = /^\s*(?:\(?(?:\d{1,3}|\p{L})(?:[)）、]|\.(?=\s|$))|[-•*](?=\s))/u;
const hasInk = (text: string): boolean => /[\p{L}\p{N}]/u.test(text);

function isAllStruck(runs: FormattedRun[]): boolean {
  const first = runs.findIndex(({ text, format }) => format?.struck && text.trim());
  if (first < 0) return false;
  const rest = runs.slice(first).filter(({ format }) => !format?.struck);
  return !hasInk(joinRuns(runs.slice(0, first)).replace(LABEL, "") + joinRuns(rest));
}

/**
 * Removes struck-out text. That is certain if its correction stands beside it: within a word, as a
 * number, or as the rest of a short answer. Elsewhere it may be the task ("Correct the word that is
 * struck out"), or the key ("She go / goes").
 */
function removeStruckText({ text, before, after }: Stretch): Rewriting {
  if (text.trim() === "") return {};
  const [left, right] = [
    before + /^\s*/.exec(text)?.[0],
    text.slice(text.trimEnd().length) + after,
  ];
  const isInWord = /[\p{LC}\p{N}]$/u.test(left) || /^[\p{LC}\p{N}]/u.test(right);
  const isNumber = /^[\d\s.,]+$/.test(text) && (/\d\s*$/.test(left) || /^\s*\d/.test(right));
  const rest = `${before.replace(LABEL, "").replace(/^[^:：]{0,25}[:：]/, "")} ${after}`.trim();
  const isShort =
    hasInk(rest) && /^\S{1,20}(?:\s+\S{1,20})?$/.test(rest) && !/\p{Lo}{7}/u.test(rest);
  const isChoice =
    /[/|]\s*$/.test(left) || /^\s*[/|]/.test(right) || /^\s*[/|]|[/|]\s*$/.test(text);
  const isGlued = /\S$/.test(before) && /^\S/.test(after) && text !== text.trim();
  return {
    // Its line breaks part the lines around it.
    text: text.includes("\n") ? "\n" : isGlued ? " " : "",
    unsure: isChoice || !(isInWord || isNumber || isShort),
  };
}

function convertScriptText({ text, before, after }: Stretch, where: "sup" | "sub"): Rewriting {
  const core = text.trim();
  if (core === "") return {};
  // Nothing is raised above nothing. A whole sentence is only set in small type.
  if ((before + after).trim() === "" || core.includes("\n"))
    return { unsure: !/\S\s+\S/.test(core) };
  const isDegree = where === "sup" && core === "o" && /\d ?$/.test(before);
  return { text: text.replace(core, () => (isDegree ? "°" : convertScript(core, where))) };
}

/** Writes ¹/₂ as it is typed, and 1¹/₂ as "1 1/2". Behind a letter it is a power. */
function flattenFractions<Run extends FormattedRun>(runs: Run[]): Run[] {
  return runs.reduce<Run[]>((result, run, at) => {
    const three =
      run.format?.script === "sub" && at > 1 ? joinRuns(runs.slice(at - 2, at + 1)) : "";
    const before = runs[at - 3]?.text.slice(-1) ?? "";
    if (!/^[⁰¹²³⁴-⁹]+[/⁄][₀-₉]+\s*$/.test(three) || /[\p{L})]/u.test(before)) result.push(run);
    else {
      const text = (/\d/.test(before) ? " " : "") + three.normalize("NFKC").replace("⁄", "/");
      result.splice(-2, 2, { ...run, text });
    }
    return result;
  }, []);
}

/** Half points. Converters from PDF move text by less, to match the page. */
const CLEAR_SHIFT = 4;

/** Reads a few moved signs beside a word or number as raised or lowered. */
function convertShiftedText(stretch: Stretch, shift: number): Rewriting {
  const { text, before, after } = stretch;
  if (!/^\S{1,8}$/.test(text.trim()) || !hasInk(before.replace(LABEL, "") + after)) return {};
  const isAttached = /[\p{L}\p{N})]$/u.test(before) && /^[^\s.,;:?!]/.test(text);
  if (isAttached && Math.abs(shift) >= CLEAR_SHIFT)
    return convertScriptText(stretch, shift > 0 ? "sup" : "sub");
  const least = isAttached ? 2 : CLEAR_SHIFT;
  return { unsure: Math.abs(shift) >= least && /^[-−+]?\d+$/.test(text.trim()) };
}

/** Two spaces, or one that is as wide. */
const GAP = "(?:[^\\S\\n]{2}|[\\t\\u2003\\u3000])";
const [HAS_GAP, STARTS_WITH_GAP] = [new RegExp(GAP), new RegExp(`^${GAP}`)];

/** Whether two texts meet within a word or a number, where the pages' markup has no emphasis. */
const areOneWord = (left: string, right: string): boolean =>
  (/[\p{LC}\p{N}]\p{M}*$/u.test(left.slice(-4)) && /^[\p{LC}\p{N}]/u.test(right)) ||
  (/\d[./]$/.test(left) && /^\d/.test(right));

/** Makes a blank of underlined spaces. A word within them may be the answer, already filled in. */
function convertUnderlinedText({ text, before, after }: Stretch): Rewriting {
  // A missing letter, as in "c_t". Between longer parts it may be a slip between two words.
  if (/^[ \u00A0]$/.test(text) && areOneWord(before, after))
    return /(?:^|\s)\S$/.test(before) || /^.(?![\p{L}\p{N}])/u.test(after)
      ? { text: BLANK }
      : { unsure: true };
  if (areOneWord(before, text) || areOneWord(text, after)) return { unsure: true };
  if (/^[\s_]+$/.test(text))
    return HAS_GAP.test(text) ? { text: text.replace(/[^\n]+/g, BLANK) } : {};
  // Options on one line are parted by spaces too, and an underlined one is the key.
  const isOption = /(?:^|\s)\(?\p{L}[.)]\s*$/u.test(before) || LABEL.test(text);
  const isPadded = STARTS_WITH_GAP.test(text) || (/\s{3}$|\t$/.test(text) && !LABEL.test(after));
  return { unsure: isPadded && !isOption && hasInk(before.replace(LABEL, "") + after) };
}
