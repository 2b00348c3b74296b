// Writes tables as CSV files for spreadsheets: UTF-8 with a byte order mark (or Excel guesses
// another encoding), RFC 4180 quoting and line ends, and no cell that would run as a formula.

// oxlint-disable-next-line no-control-regex -- spreadsheets skip a leading NUL
const FORMULA = /^[\s\u0000]*[=+\-@\t\r\n\uFF1D\uFF0B\uFF0D\uFF20]/u;
/** A number that every spreadsheet shows as it is written. A longer one gets an exponent. */
const WHOLE_NUMBER = /^(0|-?[1-9]\d{0,10})$/;
/** The words that a number, a time or a date may have, in the page's languages. */
const NUMBER_WORDS =
  /^([etr]|[ap]m?|de|kr|chf|(jan|jän|ene|f[eé][bv]|m[aä]r|a[pbv]r|ma[iy]|ju[inl]|a[ugo]|sep|o[ck]t|nov|d[eéi][cz])\p{L}*)$/iu;

export const toCsv = (table: Table): string =>
  `\uFEFF${table.map((line) => `${line.map(formatCell).join(",")}\r\n`).join("")}`;

/**
 * Formats one cell. CSV cannot say that a cell is text, so two kinds of text are marked. What
 * begins like a formula gets an apostrophe in front: anybody in the room can write an answer, and
 * the teacher opens it. What would be read as a date or as another number, like 1/2 and 007, gets a
 * tab behind it, which does not show.
 */
function formatCell(value: string | number): string {
  if (typeof value === "number" || WHOLE_NUMBER.test(value)) return String(value);
  const numeric =
    /\p{Nd}/u.test(value) &&
    (value.match(/\p{L}+/gu) ?? []).every((word) => NUMBER_WORDS.test(word));
  const safe = FORMULA.test(value) ? `'${value}` : numeric ? `${value}\t` : value;
  return /[",\r\n;\t]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}
