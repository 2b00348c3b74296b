/** Writes a key as the plain text that a student types: without marks, labels, markup and TeX. */

import { convertScript } from "../markup/convert";

const POINTS =
  "marks?|mks?|points?|pts?|punkte?|pkte?|be|p|puntos?|ptos?|pontos?|punt[io]|punt(?:en)?|puan|poin|điểm|балл(?:а|ов)?|分|[点點]|점|درج(?:ة|ات)|علام(?:ة|ات)|نق(?:طة|اط)";
const MARKS = `(?:(?:[\\p{Nd}½][\\p{Nd}.,/]{0,3}|one|two) ?(?:${POINTS})\\.?(?: each)?|(?:marks?|points?|punkte?|puntos?): ?\\d\\d?|درج(?:ة|تان))`;
/** Without brackets, "2 p" and "3 points" may be part of the answer. */
const MARKS_BEHIND = new RegExp(
  `(?:[*_]{0,2}[([{（【] ?${MARKS} ?[)\\]}）】][*_]{0,2}| \\[\\d\\d?\\]|(?:[,;]| [-–—/]|\\t)? ?\\b\\d\\d? marks?)[.。]?$`,
  "iu",
);
const MARKS_AHEAD = new RegExp(`^[([（【]${MARKS}[)\\]）】]`, "iu");
const BLANK_NAME =
  "(?:第 ?[\\d一二三四五六] ?[个個]?空|填?空 ?\\d|(?:blank|gap|l(?:ü|ue)cke|trou|blanc|espacio|hueco|lacuna|пропуск|(?:ال)?فراغ) ?#?\\p{Nd})";
const LABEL = new RegExp(
  `^(?:[([【]${BLANK_NAME}[)\\]】][:：]?|${BLANK_NAME} ?[-–:：=.)]|\\(1\\) (?!.*\\(2\\))|（1）(?!.*（2）)|①(?!.*②))`,
  "iu",
);

/** Whether a text names a blank, as the key to several does: "7 Blank 2: 12". */
export const hasBlankLabel = (text: string): boolean => new RegExp(BLANK_NAME, "iu").test(text);

/** Removes what a key says to the marker: "Blank 1: oxygen [1 mark]". Marks alone are the key. */
export function removeMarksAndLabel(key: string): string {
  const text = key.trim();
  const marks = MARKS_BEHIND.exec(text.slice(-40))?.[0] ?? "";
  const rest = text
    .slice(0, text.length - marks.length)
    .replace(MARKS_AHEAD, "")
    .trim();
  return rest.replace(LABEL, "").trim() || text;
}

/** Removes the stars of bold type. Those of code and of a power stay: "2**3". */
export const removeBold = (text: string): string =>
  text.replace(/(`[^`\n]+`|(?:\d|\b[a-z])(?:\*\*| \*\* )(?=\d))|\*\*/g, "$1");

const SIGNS = new Map(
  `times× cdot· div÷ pm± le≤ leq≤ ge≥ geq≥ ne≠ neq≠ lt< gt> approx≈ to→ rightarrow→ infty∞ degree°
  alphaα betaβ gammaγ deltaδ DeltaΔ thetaθ lambdaλ muμ piπ rhoρ sigmaσ phiφ omegaω OmegaΩ`
    .split(/\s+/)
    .map((one) => [one.slice(0, -1), one.slice(-1)]),
);

const enclose = (term: string): string =>
  /^(?:[\d.,]+|√?\d+|\p{L})[²³]?$/u.test(term) ? term : `(${term})`;

/** Converts the commands and groups of TeX that have no further group within them. */
const convertInnermost = (tex: string): string =>
  tex
    .replace(
      /([_^])(?:\{([^{}]*)\}|([^{\\\s]))/g,
      (_, sign: string, group?: string, one?: string) =>
        // The stand-ins keep a converted "^" or "_" from being converted again.
        convertScript(group ?? one ?? "", sign === "^" ? "sup" : "sub")
          .replace("^", "\uE000")
          .replace("_", "\uE001"),
    )
    .replace(/\\sqrt ?\{([^{}]*)\}/g, (_, term: string) => `√${enclose(term)}`)
    .replace(
      /(\d ?)?\\[dt]?frac ?\{([^{}]*)\}\{([^{}]*)\}/g,
      (_, whole: string | undefined, above: string, below: string) =>
        `${whole ? `${whole.trim()} ` : ""}${enclose(above)}/${enclose(below)}`,
    )
    .replace(/\\(?:text|textrm|mathrm|mathit|mathbf|operatorname|boxed|ce) ?\{([^{}]*)\}/g, "$1")
    .replace(/(\\[a-z]+ ?|[_^}])?\{([^{}]*)\}/gi, (all, owner: string | undefined, own: string) =>
      owner ? all : own,
    );

/** Writes TeX as plain text: `H_2O` as "H₂O". Returns undefined if that cannot be done. */
function convertTex(tex: string): string | undefined {
  let text = tex
    .replace(/\^\{?\\circ\}?/g, "°")
    .replace(/\\(?:left|right)\b|\\!/g, "")
    .replace(/\\[,;: ]|~/g, " ")
    .replaceAll("\\%", "%")
    .replace(/\\(sin|cos|tan|log|ln)\b/g, "$1")
    .replace(/\\([a-z]+)(?: (?=[a-z]))?/gi, (all, name: string) => SIGNS.get(name) ?? all);
  for (let depth = 0; depth < 4; depth++) text = convertInnermost(text);
  return /[\\{}]/.test(text)
    ? undefined
    : text.replaceAll("\uE000", "^").replaceAll("\uE001", "_").replace(/ +/g, " ").trim();
}

/** Code, an escaped sign, or a formula. */
const SPANS = /`([^`]+)`|\\([$*`])|\$\$?([^\s$](?:[^$]*[^\s$\\])?)\$\$?(?!\d)|\\\(([^]+?)\\\)/g;

/**
 * Returns a key without its markup, or undefined if it has a formula that nobody can type. The
 * spaces in code and formulas become no-break spaces, so that the key is not split there.
 */
export function convertToPlainKey(key: string): string | undefined {
  let typable = true;
  const text = removeBold(key.replace(/[\uFDD0\uFDD1]/g, "").replace(/\s+/g, " "))
    .replaceAll("\uFDD3", "$")
    .replace(/^\*([^*]*[^*\\])\*(\.?)$/, "$1$2")
    .replace(SPANS, (_, code?: string, sign?: string, tex?: string, other?: string) => {
      const plain = code ?? sign ?? convertTex(tex ?? other ?? "");
      typable &&= plain !== undefined;
      return (plain ?? "").trim().replaceAll(" ", "\u00A0");
    });
  return typable ? text.trim() : undefined;
}
