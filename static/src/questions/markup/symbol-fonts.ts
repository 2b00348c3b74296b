/**
 * Converts text in a symbol font, which draws its own signs in the places of Latin letters: an "m"
 * in the font Symbol is "μ". Office also stores those places from U+F020 to U+F0FF.
 */

/** Maps codes to signs. Each row has the signs from its code on, and a space where there is none. */
function listSigns(rows: Record<number, string>): Map<number, string> {
  return new Map(
    Object.entries(rows).flatMap(([first, signs]) =>
      Array.from(signs).flatMap((sign, at) => (sign === " " ? [] : [[Number(first) + at, sign]])),
    ),
  );
}

const SYMBOL = listSigns({
  0x21: "!∀#∃%&∋()*+,−./0123456789:;<=>?",
  0x40: "≅ΑΒΧΔΕΦΓΗΙϑΚΛΜΝΟΠΘΡΣΤΥςΩΞΨΖ[∴]⊥_",
  0x60: "‾αβχδεφγηιϕκλμνοπθρστυϖωξψζ{|}∼",
  0xa0: "€ϒ′≤⁄∞ƒ♣♦♥♠↔←↑→↓°±″≥×∝∂•÷≠≡≈…⏐⎯↵",
  0xc0: "ℵℑℜ℘⊗⊕∅∩∪⊃⊇⊄⊂⊆∈∉∠∇®©™∏√⋅¬∧∨⇔⇐⇑⇒⇓",
  0xe0: "◊⟨®©™∑⎛⎜⎝⎡⎢⎣⎧⎨⎩⎪ ⟩∫⌠⎮⌡⎞⎟⎠⎤⎥⎦⎫⎬⎭",
});

/** Of the fonts of pictures, only ticks, boxes, bullets, arrows and faces are known. */
const FONTS: Record<string, Map<number, string>> = {
  symbol: SYMBOL,
  symbolmt: SYMBOL,
  wingdings: listSigns({
    0x4a: "☺😐☹",
    0x6c: "●○■☐☐☐☐•••••☒",
    0x9f: "•▪○○○",
    0xa7: "▪☐",
    0xd8: "➢",
    0xdf: "←→↑↓↖↗↙↘←→↑↓↖↗↙↘⇦⇨⇧⇩⇔⇕",
    0xfb: "✗✓☒☑",
  }),
  wingdings2: listSigns({ 0x4f: "✗✓☒☑☒☒", 0x97: "•●○○", 0xa2: "■☐" }),
  wingdings3: listSigns({ 0x21: "←→↑↓↖↗↙↘", 0x31: "↔↕", 0x66: "←→↑↓↖↗↙↘↔↕▲▼△▽◀▶◁▷" }),
  webdings: listSigns({ 0x33: "◀▶▲▼", 0x61: "✓ ☐", 0x67: "■", 0x72: "✗" }),
};

const FONT_NAME =
  /^(?:symbol(?: ?mt)?|w(?:ing|eb)dings(?: ?[23])?|mt extra|marlett|monotype sorts|.*dingbats|bookshelf symbol.*|euclid (?:symbol|extra))$/i;

/** Whether a font draws other signs than its text has. "Segoe UI Symbol" does not. */
export const isSymbolFont = (name: string): boolean => FONT_NAME.test(name);

/** Word's usual bullets and ticks, which are all but certain even if their font is lost. */
const USUAL: Record<string, string> = {
  "\uF076": "•",
  "\uF0A7": "▪",
  "\uF0B7": "•",
  "\uF0D8": "➢",
  "\uF0FC": "✓",
  "\uF0FE": "☑",
};

/**
 * Returns the signs that a text shows in `font`, which is a symbol font or undefined. It is not
 * `sure` if a sign is unknown, or if its font is lost and taken for Symbol.
 */
export function convertSymbols(text: string, font?: string): { text: string; sure: boolean } {
  const signs = font === undefined ? SYMBOL : FONTS[font.toLowerCase().replace(" ", "")];
  let sure = true;
  const converted = text.replace(font ? /[!-~¡-ÿ\uF020-\uF0FF]/g : /[\uF020-\uF0FF]/g, (one) => {
    if (one === "\uF020") return " ";
    const usual = font ? undefined : USUAL[one];
    // Whoever has typed one of these meant it, and programs differ in what they draw.
    const isTyped = signs === SYMBOL && "µ×÷".includes(one);
    const sign = usual ?? (isTyped ? one : signs?.get(one.charCodeAt(0) & 0xff));
    if (!sign || isTyped || !(font ?? usual)) sure = false;
    return sign ?? "\uFFFD";
  });
  return { text: converted, sure };
}
