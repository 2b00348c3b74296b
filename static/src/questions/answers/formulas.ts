/** Tells a key that is one formula from a sentence and from a worked solution. */

/** Nobody types a longer formula on a phone. */
const FORMULA_CHARS = 80;

const SIGN = /<?[-=]+>|[-−–+±×·⋅*/÷=≈≠<>≤≥∝→⟶⇒⇌⇄↔]/;
const ARROW = /[-=]>|[→⟶⇒⇌⇄↔]/;
export const FUNCTION = /^(?:(?:arc)?(?:sin|cos|tan)h?|cot|sec|csc|log|exp|lim|sqrt|mol|min)$/;
/** Words that are as short as a product of symbols, such as "mv". */
const SHORT_WORD =
  /^(?:[Ss]o|[Ii][fst]|in|as|of|or|to|by|[Ww]e|[Dd]a|zu|ou|o|et|[Ss]i|es|de|la|le|el|[иа]|\p{sc=Cyrillic}\p{Ll})$/u;

/** Whether a part of a key is a word, and no symbol: "water", but not "NaCl", "mv" or "sin". */
const isWord = (part: string): boolean =>
  SHORT_WORD.test(part) ||
  (/^\p{Lu}?\p{Ll}{3,}$|^\p{Lu}\p{Ll}{2}$|\p{Lo}{2}/u.test(part) && !FUNCTION.test(part));

const countWords = (text: string): number =>
  (text.match(/[\p{L}\p{M}]+/gu) ?? []).filter(isWord).length;

/** Whether a key has several steps, or only does a sum: "2x = 10 → x = 5", "3 × 4 = 12 cm". */
function isWorkedSolution(text: string): boolean {
  const [left = "", ...others] = text.replace(/[<>!]=|=>/g, " ").split(/[=≈]/);
  if (others.length === 0) return false;
  const isSum = /^[^\p{L}]*$/u.test(left.replaceAll(" x ", "")) && SIGN.test(left);
  return isSum || ARROW.test(text) || others.length > 1;
}

/**
 * Whether a key is one term, equation or reaction: "x² + 2x + 1", "speed = distance / time". A word
 * must stand alone between signs. In a reaction, a name may have two: "carbon dioxide".
 */
export function isFormula(text: string): boolean {
  if (text.length > FORMULA_CHARS || !SIGN.test(text) || isWorkedSolution(text)) return false;
  if (/[,;:] |[.?]$|\. |[\n，；。\p{sc=Han}]/u.test(text.replace(/\([^()]*\)/g, "()")))
    return false;
  if (countWords(text) === 0) return true;
  const most = ARROW.test(text) && text.includes(" + ") ? 2 : 1;
  return (
    (most > 1 || /[=+×]/.test(text)) &&
    text
      .split(SIGN)
      .every((side) => countWords(side) === 0 || side.trim().split(" ").length <= most)
  );
}

/** Lists a formula without the spaces between its symbols: "F = ma" for "F = m a". */
export const listClosedForms = (text: string): string[] =>
  isFormula(text) && countWords(text) === 0 ? [text.replace(/(\p{L}) (?=\p{L})/gu, "$1")] : [];
