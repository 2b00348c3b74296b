/**
 * Turns bytes into text. Old code pages do not name themselves, and chardet needs more text than a
 * short quiz has. So each candidate is also judged by whether its letters fit one language.
 */

import { analyse } from "chardet";

/** By encoding, the common letters outside ASCII of each language that uses it. */
const WESTERN = ["äöüß", "éèêàâçîïôûùëœ", "áéíóúñü¿¡", "ãõáéíóúâêôçà", "àèéìòù", "åäöæøé"];
const CENTRAL = ["ąćęłńóśźż", "áčďéěíňóřšťúůýžľôä", "áéíóöőúüű", "čćđšž", "ăâîşţ"];
const CYRILLIC = ["оеаинтсрвлкмдпуяыьгзбчйхжі"];
const ALPHABETS: Record<string, string[]> = {
  "windows-1252": WESTERN,
  "windows-1250": CENTRAL,
  "windows-1254": ["çğıöşüâi̇"],
  "windows-1257": ["ąčęėįšųūž", "āčēģīķļņšūž"],
  "iso-8859-2": CENTRAL,
  macintosh: WESTERN,
  "windows-1251": CYRILLIC,
  "windows-1256": ["اليمونهرتبعدسفكقةأحجشطصىخإذ؟،"],
  "windows-1253": ["αοιετσνηυρπκμλςωδγάέίόήύώ"],
  "windows-1255": ["יוהלארתבמשנעםדקחפכןזס"],
  "koi8-r": CYRILLIC,
  ibm866: CYRILLIC,
  "windows-874": ["านรอกเงมยลวดทสตะปบคหแพขจใไัีิุู่้ื"],
};

/** Encodings with two bytes a letter, and letters that hardly any question does without. */
const WIDE: Record<string, RegExp> = {
  shift_jis: /[のはですかをにれどい]/,
  "euc-jp": /[のはですかをにれどい]/,
  gb18030: /[的是不个这下列哪什么？]/,
  big5: /[的是不個這下列哪什麼？]/,
  "euc-kr": /[은는이가의을를다까요]/,
};

const decodeAs = (encoding: string, bytes: Uint8Array): string =>
  new TextDecoder(encoding).decode(bytes);

const countMatches = (text: string, pattern: RegExp): number => text.match(pattern)?.length ?? 0;

/**
 * Decodes a text file, and guesses its encoding if it is not Unicode.
 *
 * @param polyglot whether the text may mix languages, as a list of names does.
 * @returns the text with `\n` as line end, and the encoding's name if it is a guess.
 */
export function decode(
  bytes: Uint8Array,
  polyglot = false,
): { text: string; guessed: string | undefined } {
  const known = unicodeOf(bytes);
  let text = known === "utf-32" ? decodeUtf32(bytes) : decodeAs(known ?? "utf-8", bytes);
  let guessed: string | undefined;
  if (known === undefined && text.includes("\uFFFD")) {
    const declared = /^<\?xml[^>]*encoding=["']((?:iso-8859|windows)-\d+)/i.exec(text)?.[1];
    // UTF-8 with a few damaged bytes is still UTF-8.
    const sample = text.slice(0, 1_000_000);
    const whole = countMatches(sample, /[\u0080-\uFFFC]/g) > 2 * countMatches(sample, /\uFFFD/g);
    guessed = whole ? "utf-8" : (normalizeEncodingName(declared) ?? guessCodePage(bytes, polyglot));
    text = decodeAs(guessed, bytes);
  }
  // The noncharacters mark styles in markup/convert.ts. Old DOS editors end a file with Ctrl+Z.
  text = text.replace(/\r*\n|\r/g, "\n").replace(/^\uFEFF+|[\uFDD0-\uFDEF]/g, "");
  // oxlint-disable-next-line no-control-regex -- text that was copied from a terminal has colour codes
  text = text.replace(/\u001B\[[\d;]*m/g, "");
  return { text: text.endsWith("\u001A") ? text.slice(0, -1) : text, guessed };
}

/** Returns the standard name of an encoding, or undefined if the browser cannot decode it. */
function normalizeEncodingName(encoding: string | undefined): string | undefined {
  try {
    return encoding && new TextDecoder(encoding).encoding;
  } catch {
    return undefined;
  }
}

/** Detects UTF-16 and UTF-32, by a byte order mark or by the places of zero bytes. */
export function unicodeOf(bytes: Uint8Array): string | undefined {
  const [first, second, third, fourth] = bytes;
  if (first === 255 && second === 254) return third === 0 && fourth === 0 ? "utf-32" : "utf-16le";
  if (first === 254 && second === 255) return "utf-16be";
  const head = bytes.subarray(0, 2_000);
  const zeros = (side: number) => head.filter((byte, at) => byte === 0 && at % 2 === side).length;
  if (zeros(1) > head.length / 16 + 8 * zeros(0)) return "utf-16le";
  return zeros(0) > head.length / 16 + 8 * zeros(1) ? "utf-16be" : undefined;
}

function decodeUtf32(bytes: Uint8Array): string {
  const points = new Uint32Array(bytes.slice(4, bytes.length - (bytes.length % 4)).buffer);
  return Array.from(points, (one) => String.fromCodePoint(Math.min(one, 0x10ffff))).join("");
}

function guessCodePage(bytes: Uint8Array, polyglot: boolean): string {
  const start = Math.max(0, bytes.findIndex((byte) => byte > 127) - 200);
  const sample = bytes.subarray(start, start + 20_000);
  const opinions = analyse(sample);
  const scored = [...Object.keys(ALPHABETS), ...Object.keys(WIDE)].map((name, place) => {
    const opinion =
      opinions.find((one) => normalizeEncodingName(one.name) === name)?.confidence ?? 0;
    const text = normalizeEncodingName(name) && decodeAs(name, sample);
    const score = text ? scoreText(name, text, polyglot) : -Infinity;
    return { name, text, score: score + (polyglot ? 0 : opinion / 1_000) - place / 200 };
  });
  const best = scored.reduce((most, one) => (one.score > most.score ? one : most));
  // Of those that give the same text, the report names the most common.
  return (scored.find(({ text }) => text === best.text) ?? best).name;
}

/** Scores a decoded text: about 1 if it looks like a language, and less the more of it does not. */
function scoreText(encoding: string, text: string, polyglot: boolean): number {
  const unusual = text.toLowerCase().match(/[\u0080-\uFFFF]/g) ?? [];
  const odd =
    countMatches(text.slice(0, -1), /[\uFFFD\u0080-\u009F]/g) * 3 +
    countMatches(text, /\p{Ll}(?![A-Z])\p{Lu}|(?![a-z])\p{Ll}[A-Z]|\p{L}[„‚‡†‰ˆ¿¡§•]\p{L}/gu) +
    countMatches(text, /[À-ɏ]{4}/g) * 2;
  const wide = WIDE[encoding];
  if (wide) return (wide.test(text) ? 1.15 : 0.4) - odd / unusual.length;
  const mixed = countMatches(text, /[a-z][\u0370-\u0E7F]|[\u0370-\u0E7F][a-z]/gi);
  const alphabets = ALPHABETS[encoding] ?? [];
  const fitting = (polyglot ? [alphabets.join("")] : alphabets).map(
    (alphabet) =>
      unusual.filter((one) => `${alphabet}‘’“”„–—…€°«»•·£²×÷\u00A0`.includes(one)).length,
  );
  return (Math.max(...fitting) - odd - mixed) / unusual.length;
}
