/**
 * Writes a text with the characters that every phone's keyboard has. The voting app's spelling.py
 * has the same rule.
 */

/** Each character in a value stands for the key. Unicode's compatibility forms cover the rest. */
const SIGNS = {
  "'": "‘’‚‛‹›′ʻʼ׳٬",
  '"': "“”„‟«»「」״",
  "-": "−",
  "*": "×·⋅∙∗",
  "/": "÷⁄∕",
  ".": "。٫۔",
  ",": "،、",
  "?": "؟",
  "<=": "≤",
  ">=": "≥",
  "!=": "≠",
  "->": "→",
  // Persian and Arabic keyboards have different codes for these two letters.
  ي: "ی",
  ك: "ک",
};

const isDigit = (code: number): boolean => /\p{Nd}/u.test(String.fromCodePoint(code));

/** Returns the value of a digit in any script. Unicode gives each script's ten digits in a row. */
function readDigit(digit: string): number {
  const code = digit.codePointAt(0) ?? 0;
  let zero = code;
  while (isDigit(zero - 1)) zero--;
  return (code - zero) % 10;
}

function replaceCharacter(character: string): string {
  if (/\p{Cf}|[\ufe00-\ufe0f]/u.test(character)) return "";
  if (/\p{Pd}/u.test(character)) return "-";
  if (/\p{Nd}/u.test(character)) return String(readDigit(character));
  return Object.entries(SIGNS).find(([, signs]) => signs.includes(character))?.[0] ?? character;
}

/** Returns one line in which `H₂O` is `H2O`, `x²` is `x^2`, `Na⁺` is `Na+` and `1½` is `1 1/2`. */
export function normalizeTyping(text: string): string {
  return text
    .replace(/[²³¹⁰-ⁿ]+/g, (raised) => (/[⁺⁻]$/.test(raised) ? raised : `^${raised}`))
    .replace(/[¼-¾⅐-⅞]/g, " $&")
    .replaceAll("´", "'")
    .normalize("NFKC")
    .replace(/[^ -~]/gu, replaceCharacter)
    .replaceAll("''", '"')
    .replace(/\^[({]([-+]?\d+|\d*[-+]|-?[a-z])[)}]/g, "^$1")
    .replace(/\s+/g, " ")
    .trim();
}
