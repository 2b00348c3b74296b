/**
 * Finds the marks in a text that somebody has typed. Unlike Markdown, it leaves ordinary text alone.
 *
 * - Code stands between equal runs of backticks. It is a block if three or more, and perhaps a
 *   language's name, end their line. Nothing inside is a mark.
 * - `*Italics*`, `**bold**` and `***both***` enclose whole words within a line, so `2*3*4`,
 *   `a * b` and `COUNT(*)` are none. Underscores mean nothing.
 * - Maths follows Pandoc: no space inside either `$`, and no digit after the second. `$$` makes a
 *   displayed formula. Also, an end that touches a word is no operator, which spares `$HOME/$USER`,
 *   `=$A$1+$B$2` and `5$/6$`, while `H$_2$O` and `$n$th` are maths.
 * - A backslash makes the next `$`, `*` or backtick plain. Any other stays, as do all in `C:\*`.
 * - A link begins with `http://`, `https://` or `www.`, and is its own label.
 * - A mark without its partner is text.
 */

export type Mark = "code" | "emphasis" | "maths" | "links";

export type Piece =
  | string
  | { readonly kind: "code" | "block"; readonly text: string }
  | { readonly kind: "maths" | "display"; readonly text: string; readonly source: string }
  | { readonly kind: "link"; readonly text: string; readonly address: string }
  | { readonly kind: "em" | "strong"; readonly inside: readonly Piece[] };

/** A piece, and where the text goes on after it. */
type ParseResult = readonly [Piece, number] | undefined;

/** Other scripts put no spaces between words, or attach small words to the next. */
const WORD = /[\d_\p{sc=Latin}\p{sc=Greek}\p{sc=Cyrillic}]/u;
const START = /\\[$*`]|`+|\$+|\*+|\b[a-z]:\\[^\s*`]*(?:\*(?!\*))?|\b(?:https?:\/\/|www\.)/gi;

/**
 * Splits a text into plain and marked pieces. Only the kinds of markup in `marks` are recognised.
 */
export function parse(text: string, marks: readonly Mark[]): Piece[] {
  const pieces: Piece[] = [];
  const add = (piece: Piece): void => {
    const last = pieces[pieces.length - 1];
    if (typeof piece === "string" && typeof last === "string") pieces.splice(-1, 1, last + piece);
    else if (piece !== "") pieces.push(piece);
  };
  let at = 0;
  for (let start = matchFrom(START, text, at); start; start = matchFrom(START, text, at)) {
    add(text.slice(at, start.index));
    const [piece, end] = readPiece(text, start.index, start[0], marks) ?? [
      start[0],
      getMatchEnd(start),
    ];
    add(piece);
    at = end;
  }
  add(text.slice(at));
  return pieces;
}

function readPiece(text: string, at: number, sign: string, marks: readonly Mark[]): ParseResult {
  switch (sign[0]) {
    case "\\":
      // Where only code is marked, unmarked code is common, and its backslashes matter.
      return marks.includes("maths") || marks.includes("emphasis")
        ? [sign.slice(1), at + 2]
        : undefined;
    case "`":
      return marks.includes("code") ? readCode(text, at, sign) : undefined;
    case "$":
      return marks.includes("maths") ? readMaths(text, at, sign) : undefined;
    case "*":
      return marks.includes("emphasis") ? readEmphasis(text, at, sign, marks) : undefined;
    default:
      return marks.includes("links") && sign[2] !== "\\" ? readLink(text, at) : undefined;
  }
}

function readCode(text: string, at: number, ticks: string): ParseResult {
  const from = at + ticks.length;
  if (ticks.length >= 3) {
    const block =
      matchFrom(new RegExp(`[\\w+#. -]*\\n([^]*?)\\n *${ticks}(?!\`) *\\n?`, "y"), text, from) ??
      matchFrom(new RegExp(`[\\w+#.-]*\\n([^]+?)${ticks}(?!\`) *\\n?`, "y"), text, from);
    if (block) return [{ kind: "block", text: block[1] ?? "" }, getMatchEnd(block)];
  } else if (WORD.test(text.charAt(at - 1))) {
    return undefined; // typed for an apostrophe
  }
  let close = matchFrom(/`+/g, text, from);
  while (close && close[0] !== ticks) close = matchFrom(/`+/g, text, getMatchEnd(close));
  if (!close) return undefined;
  const inside = text.slice(from, close.index);
  if (!inside.includes("\n")) {
    return [{ kind: "code", text: inside.replace(/^ (.*\S.*) $/, "$1") }, getMatchEnd(close)];
  }
  return ticks.length >= 3 ? [{ kind: "block", text: inside }, getMatchEnd(close)] : undefined;
}

function readMaths(text: string, at: number, dollars: string): ParseResult {
  const display = dollars === "$$";
  const pattern = display
    ? /\$\$(?![,;/])((?:\\[^]|[^\\$`])+)\$\$(?!\$)/y
    : /\$(?!\s)((?:\\.|[^\\$`\n])+)\$(?![\d{])/y;
  const found = matchFrom(pattern, text, at);
  const tex = found?.[1] ?? "";
  if (!found || tex.trim() === "") return undefined;
  const [before, after] = [text.charAt(at - 1), text.charAt(getMatchEnd(found))];
  const cutOff =
    /\s$/.test(tex) ||
    (WORD.test(before) && /^[-–+*/=,;:.&|<>)"']/.test(tex)) ||
    ((WORD.test(after) || after === "(") && /(^|[^^_])[-–+*/=,;:.&|<>(["'_@%]$/.test(tex));
  if (!display && cutOff) return undefined;
  return [{ kind: display ? "display" : "maths", text: tex, source: found[0] }, getMatchEnd(found)];
}

function readEmphasis(
  text: string,
  at: number,
  stars: string,
  marks: readonly Mark[],
): ParseResult {
  const from = at + stars.length;
  const before = text.charAt(at - 1);
  if (stars.length > 3 || WORD.test(before) || /[)\]/.]/.test(before)) return undefined;
  if (/[\s)\].,;/=]/.test(text.charAt(from))) return undefined;
  const signs = /\\[$*`]|`+|\$+|\*+|\n/g;
  let next = from;
  for (let sign = matchFrom(signs, text, next); sign; sign = matchFrom(signs, text, next)) {
    if (sign[0] === "\n") break;
    next = getMatchEnd(sign);
    if (sign[0][0] !== "*") {
      next = readPiece(text, sign.index, sign[0], marks)?.[1] ?? next;
    } else if (
      (sign[0] === stars || sign[0] === "***") &&
      !/[\s([/]/.test(text.charAt(sign.index - 1)) &&
      !WORD.test(text.charAt(next))
    ) {
      const inside = parse(text.slice(from, next - stars.length), marks);
      const italic = { kind: "em", inside } as const;
      if (stars === "*") return [italic, next];
      return [{ kind: "strong", inside: stars === "**" ? inside : [italic] }, next];
    }
  }
  return undefined;
}

function readLink(text: string, at: number): ParseResult {
  // Invisible characters and the punctuation of other scripts end it.
  let label = matchFrom(/[^\s\p{C}<>"`«»“”、。，！？；：（）「」،؟]+/uy, text, at)?.[0] ?? "";
  const count = (sign: string): number => label.split(sign).length;
  while (
    /[.,;:!?'’*…]$/.test(label) ||
    (label.endsWith(")") && count(")") > count("(")) ||
    (label.endsWith("]") && count("]") > count("["))
  ) {
    label = label.slice(0, -1);
  }
  if (!/^(https?:\/\/|www\.)./i.test(label)) return undefined;
  const end = at + label.length;
  try {
    const url = new URL(/^www/i.test(label) ? `https://${label}` : label);
    // In `https://school.example@other.example` the first name is only a user's.
    if (url.username !== "" || url.password !== "") return [label, end];
    return [{ kind: "link", text: label, address: url.href }, end];
  } catch {
    return [label, end];
  }
}

function matchFrom(pattern: RegExp, text: string, from: number): RegExpExecArray | null {
  pattern.lastIndex = from;
  return pattern.exec(text);
}

function getMatchEnd(match: RegExpExecArray): number {
  return match.index + match[0].length;
}
