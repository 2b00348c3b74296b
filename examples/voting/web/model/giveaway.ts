// Finds what a student could copy from a question to earn its mark only because marking is lenient,
// such as "Mutter" for "Mütter" or 84/7 for 12. A new question that has such a giveaway is strict.

import { foldAnswer, isSpellingOf, writeNumber } from "/ftweb/answers.js";
import type { Report } from "/ftweb/questions.js";
import { credit, listAccepted, RULES } from "/lib/marks.js";
import { readings } from "/lib/numbers.js";

/** A piece of a question's text, and its place. */
interface Passage {
  text: string;
  at: number;
}

const UNSPACED = String.raw`\p{sc=Han}\p{sc=Hira}\p{sc=Kana}\p{sc=Thai}\p{sc=Laoo}\p{sc=Khmr}\p{sc=Mymr}ー`;
/** A word, a sign, or one letter of a script that has no spaces. */
const TOKEN = new RegExp(
  String.raw`(?:\p{Nd}[.,](?=\p{Nd})|(?![${UNSPACED}])[\p{L}\p{M}\p{N}])+|\S\p{M}*`,
  "gu",
);
const SENTENCE_START = /(?:^|[.!?\n])[^\p{L}\p{N}]*$/u;
/** How the pages' languages speak of capital and small letters, but not of a country's capital. */
const ABOUT_CAPITALS =
  /capitali[sz](?:e|ing|ation)|capital letter|\b(?:a capital|capitals)\b(?! (?:of|cit|d[aeo]\b))|(?:upp|low)er.?case|small letter|(?:gro(?:ß|ss)|klein) ?(?:(?:ge|zu)?schr|buchst)|gro(?:ß|ss) oder klein|klein oder gro|schreib.* (?:gro(?:ß|ss)|klein)[.!?]|ma[jy][uú]scul|min[uú]scul|حرو?ف\S* (?:ال)?(?:كبير|صغير)/iu;

const DIGITS = String.raw`\p{Nd}{1,3}(?:[ \u00a0\u202f]\p{Nd}{3})+(?!\p{Nd})|\p{Nd}+(?:[.,٫'’]\p{Nd}+)*`;
const POWER = String.raw`10 ?(?:\^ ?\(?[-−+]?\d+\)?|[⁻⁺]?[⁰¹²³⁴-⁹]+)`;
const FRACTION = String.raw`(?:\p{Nd}+ ?)?[¼-¾⅐-⅞]|(?:\p{Nd}+ )?\p{Nd}+ ?[/⁄] ?\p{Nd}+`;
/** A number in any form that a phone takes. */
const NUMBER = new RegExp(
  String.raw`${FRACTION}|${POWER}|(?:${DIGITS})(?: ?[×x*·⋅] ?${POWER}|e[-+]?\d+)?`,
  "giu",
);
/** A number with the sign or the word for per cent or per mille. Turkish puts the sign first. */
const PERCENTAGE = new RegExp(
  String.raw`(${DIGITS})\s?(?:[%٪％‰]|p[eo]u?r ?ci?ent|pro[cz]ent|процент)|%(${DIGITS})`,
  "giu",
);
/** A table of more numbers than this is no sum, and has too many pairs to try with every key. */
const MOST_NUMBERS = 40;

/** Writes a formula as a student would type it. */
const removeTex = (tex: string): string =>
  tex
    .replace(/\\[dt]?frac *(?:\{([^{}]*)\}|(\d)) *(?:\{([^{}]*)\}|(\d))/g, " $1$2/$3$4")
    .replace(/\\(?:times|cdot)(?![a-z])/g, "×")
    .replaceAll("\\%", "%")
    .replace(/\\(?:div|over)(?![a-z])/g, "/")
    .replace(/\\[a-z]+(?=\{)|\\[,;!]|[{}_]/gi, "")
    .replace(/\\[a-z]*/gi, " ");

const removeFormulas = (question: string): string =>
  question.replace(/\$\$?(?=\S)([^$]*[^\s$])\$\$?(?!\d)/g, (_, tex: string) => removeTex(tex));

/** Removes emphasis and code signs. A star between two digits or two spaces multiplies. */
const removeEmphasis = (text: string): string =>
  text.replace(/(\d\*\d| \* )|[*`]+|\\(?=[$*`])/g, "$1");

/** Returns the letters and digits that all spellings of a text have. An x may be a times sign. */
const listLetters = (text: string): string =>
  foldAnswer(text)
    .replace(/[^\p{L}1-9]|x/gu, "")
    .replaceAll("ة", "ه")
    .replaceAll("ى", "ي");

/** Returns the passages that are a spelling of an answer, but none that holds a shorter one. */
function findSpellings(tokens: (Passage & { letters: string })[], text: string, answer: string) {
  const wanted = listLetters(answer);
  const found: Passage[] = [];
  tokens.forEach(({ at }, first) => {
    let letters = "";
    // A spelling may have a dot after each letter.
    for (const last of tokens.slice(first, first + 2 * answer.length)) {
      letters += last.letters;
      if (!wanted.startsWith(letters)) return;
      const passage = text.slice(at, last.at + last.text.length);
      if (letters !== wanted || !isSpellingOf(passage, answer)) continue;
      const before = found.at(-1);
      if (before && before.at + before.text.length >= at + passage.length) found.pop();
      found.push({ text: passage, at });
      return;
    }
  });
  return found;
}

const isExact = (text: string, answer: string): boolean =>
  isSpellingOf(text, answer, { strict: true });

/** Removes the full stop that many keys end with. That of a whole sentence may be what is asked. */
const removeFullStop = (answer: string): string =>
  /^\p{Lu}\S* \S+ /u.test(answer) ? answer : answer.replace(/^([^.]+)[.。।]$/u, "$1");

/** Whether the capitals of a text are no matter of style: `pH`, `AaBb` or `Bb`. */
const isSymbol = (text: string): boolean =>
  /\p{Ll}\p{Lu}/u.test(text) || /^(\p{L})\1$/iu.test(text);

/** Whether a text has capitals that no style of writing keys explains: `I live in London`. */
function hasOwnCapitals(text: string): boolean {
  const words = text.match(/\p{L}[\p{L}\p{M}]*/gu) ?? [];
  // Title Case leaves out words as short as "of" and "the".
  const isTitle = words.every((word) => /^(?:\p{Lu}\P{Lu}*|\p{Ll}{1,3})$/u.test(word));
  return !isTitle && /\p{Ll}/u.test(text) && /\p{Lu}/u.test(words.join("").slice(1));
}

/** Whether a passage is a symbol that the answer's capitals would change. */
function isOtherSymbol(text: string, passage: Passage, answer: string): boolean {
  // CO is not Co, but NO is No in "YES or NO".
  const isFormula = /^\p{Lu}{2}$/u.test(passage.text) && !/\p{Lu}{3}/u.test(text);
  return isFormula || [passage.text, answer].some(isSymbol);
}

/** Whether at most one word parts two passages of a sentence. */
const isJustBefore = (text: string, first: Passage, second: Passage): boolean =>
  first.at < second.at &&
  /^[^\p{L}.!?]*\p{L}*[^\p{L}.!?]*$/u.test(text.slice(first.at + first.text.length, second.at));

function findCopiedWords(question: string, answers: string[]): string | undefined {
  const text = removeEmphasis(question);
  const tokens = Array.from(text.matchAll(TOKEN), ({ 0: token, index }) => ({
    text: token,
    at: index,
    letters: listLetters(token),
  }));
  const isRight = (one: Passage) => answers.some((answer) => isExact(one.text, answer));
  const beginsSentence = ({ at }: Passage) => SENTENCE_START.test(text.slice(0, at));
  const isRightInLowerCase = (one: Passage) =>
    isRight({ ...one, text: one.text.replace(/\p{L}/u, (first) => first.toLowerCase()) });
  for (const answer of answers) {
    const passages = findSpellings(tokens, text, answer);
    // A sentence's first capital says nothing, unless the word comes again at once: "Paris or paris?"
    const isBothWays = (one: Passage) =>
      answer.length > 1 &&
      passages.some(
        (other) => isRight(other) && (!beginsSentence(other) || isJustBefore(text, other, one)),
      );
    const copied = passages.find((one) => {
      if (isRight(one) || (beginsSentence(one) && isRightInLowerCase(one))) return false;
      return (
        !isExact(one.text.toLowerCase(), answer.toLowerCase()) ||
        isOtherSymbol(text, one, answer) ||
        isBothWays(one) ||
        (hasOwnCapitals(answer) && one.text.slice(1) !== answer.slice(1)) ||
        ABOUT_CAPITALS.test(text)
      );
    });
    if (copied) return copied.text;
  }
  return undefined;
}

/** Returns each percentage as the fraction that it abbreviates, and as decimals. */
const listPercentages = (text: string): string[] =>
  Array.from(text.matchAll(PERCENTAGE)).flatMap(([all, before, after]) =>
    readings(before ?? after ?? "").flatMap((value) => {
      const [whole = "", decimals = ""] = String(value).split(".");
      const above = Number(whole + decimals);
      const below = 10 ** (decimals.length + (all.endsWith("‰") ? 3 : 2));
      return [`${above}/${below}`, String(above / below)];
    }),
  );

/** Returns the whole number that digits may mean. A question need not be in the browser's language. */
const readWhole = (digits: string): number | undefined =>
  [...readings(digits, "", "."), ...readings(digits, "", ",")]
    .sort((one, other) => other - one)
    .find(Number.isInteger);

/**
 * Returns a question's numbers and percentages, and the quotients of its whole numbers. One that does
 * not come out even needs a division in the question, since 1/2 is a fair answer to "Solve 2x = 1".
 */
function listSums(question: string): string[] {
  const text = removeEmphasis(question);
  const wholes = (text.match(new RegExp(DIGITS, "gu")) ?? []).slice(0, MOST_NUMBERS).map(readWhole);
  const divides = /[÷/]|\d ?: ?\d|divi[ds]|geteilt|قسم/i.test(text);
  const quotients = wholes.flatMap((above, at) =>
    wholes.flatMap((below = 0, other) =>
      above !== undefined && below > 1 && other !== at && (divides || above % below === 0)
        ? `${above}/${below}`
        : [],
    ),
  );
  return [...new Set([...(text.match(NUMBER) ?? []), ...listPercentages(text), ...quotients])];
}

function countsOnlyIfLenient(kind: Kind, right: string[], ballot: string): boolean {
  const unasked = { question: "", status: "open", shown: false, counts: {}, voters: 0 } as const;
  const poll: Poll = { ...unasked, kind, options: [], right, rules: RULES };
  return credit(poll, ballot) === 1 && credit({ ...poll, strict: true }, ballot) === 0;
}

function findCopiedNumber(question: string, right: string[]): string | undefined {
  const isCopied = (text: string): boolean =>
    readings(text).some((value) => countsOnlyIfLenient("number", right, writeNumber(text, value)));
  const sums = listSums(question);
  const isNegative = listAccepted(right).some((one) => one.startsWith("-"));
  return (isNegative ? sums.flatMap((one) => [one, `-${one}`]) : sums).find(isCopied);
}

/** Returns the words or the sum of a question that earn its mark unless it is strict. */
export function findGiveaway({ kind, question, accepted = [] }: Draft): string | undefined {
  if (kind === "number") return findCopiedNumber(removeFormulas(question), accepted);
  if (kind !== "short") return undefined;
  const answers = listAccepted(accepted).map(removeFullStop);
  const copied = findCopiedWords(removeFormulas(question), answers);
  return copied && countsOnlyIfLenient(kind, accepted, copied) ? copied : undefined;
}

/** Makes a new question strict if it has a giveaway, unless the teacher has chosen. */
export const applyStrictDefault = <Given extends Draft>(draft: Given): Given =>
  draft.strict === undefined && findGiveaway(draft) ? { ...draft, strict: true } : draft;

/**
 * Applies that default to the questions of a file, and marks those that it changes as `madeStrict`.
 * What ftweb has exported comes back unchanged.
 */
export const applyStrictDefaults = (report: Report): Report => ({
  ...report,
  questions: report.questions.map((one) => {
    const draft = one.exported ? one.draft : applyStrictDefault(one.draft);
    return draft === one.draft ? one : { ...one, draft, madeStrict: true };
  }),
});
