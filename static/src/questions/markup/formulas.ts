/** Turns the formulas of web pages (MathML) and of Word (OMML) into TeX. */

import { findAll, findChild, findChildren, getText, type Tag } from "../files/xml";

const escapeTex = (text: string): string =>
  text.replace(/[{}%#&$_]/g, "\\$&").replace(/[\u2061-\u2064]/g, "");

const formatMatrix = (rows: string[][]): string =>
  `\\begin{matrix}${rows.map((row) => row.join("&")).join("\\\\")}\\end{matrix}`;

export function convertMathMl(tag: Tag): string {
  const source = findAll(tag, "annotation").find((one) =>
    /tex/i.test(one.attributes["encoding"] ?? ""),
  );
  if (source) return getText(source);
  if (tag.name.startsWith("annotation")) return "";
  if (tag.name === "mtable")
    return formatMatrix(findChildren(tag).map((row) => findChildren(row).map(convertMathMl)));
  const parts = findChildren(tag).map(convertMathMl);
  const [a = "", b = "", c = ""] = parts;
  const forms: Record<string, string> = {
    mfrac: `\\frac{${a}}{${b}}`,
    msup: `{${a}}^{${b}}`,
    msub: `{${a}}_{${b}}`,
    msubsup: `{${a}}_{${b}}^{${c}}`,
    munderover: `{${a}}_{${b}}^{${c}}`,
    munder: `\\underset{${b}}{${a}}`,
    mover: `\\overset{${b}}{${a}}`,
    mroot: `\\sqrt[${b}]{${a}}`,
  };
  if (tag.name === "msqrt") return `\\sqrt{${parts.join("")}}`;
  if (tag.name === "mtext") return `\\text{${escapeTex(getText(tag))}}`;
  if (tag.name === "mfenced") {
    const { open = "(", close = ")" } = tag.attributes;
    return escapeTex(open) + parts.join(",") + escapeTex(close);
  }
  if (parts.length === 0) return escapeTex(getText(tag).trim());
  return tag.name.startsWith("m") ? (forms[tag.name] ?? parts.join("")) : parts.join("");
}

export function convertOmml(tag: Tag): string {
  if (tag.name === "t") return escapeTex(getText(tag));
  const part = (name: string) => findChildren(tag, name).map(convertOmml).join("");
  const setting = (name: string, usual: string) =>
    escapeTex(findChild(findChild(tag, `${tag.name}pr`), name)?.attributes["val"] ?? usual);
  switch (tag.name) {
    case "del":
      return "";
    case "f":
      return `\\frac{${part("num")}}{${part("den")}}`;
    case "ssup":
    case "ssub":
    case "ssubsup":
      return `{${part("e")}}${formatScripts(part("sub"), part("sup"))}`;
    case "spre":
      return `{}${formatScripts(part("sub"), part("sup"))}${part("e")}`;
    case "rad":
      return `\\sqrt${part("deg").replace(/.+/, "[$&]")}{${part("e")}}`;
    case "nary":
      return `${setting("chr", "∫")}${formatScripts(part("sub"), part("sup"))}${part("e")}`;
    case "limlow":
      return `\\underset{${part("lim")}}{${part("e")}}`;
    case "bar":
      return `\\overline{${part("e")}}`;
    case "acc":
      return `\\${{ "\u20D7": "vec", "\u0305": "bar", "\u0307": "dot", "\u0303": "tilde" }[setting("chr", "")] ?? "hat"}{${part("e")}}`;
    case "d":
      return (
        setting("begchr", "(") +
        findChildren(tag, "e").map(convertOmml).join(setting("sepchr", "|")) +
        setting("endchr", ")")
      );
    case "m":
      return formatMatrix(
        findChildren(tag, "mr").map((row) => findChildren(row, "e").map(convertOmml)),
      );
    case "eqarr":
      return formatMatrix(findChildren(tag, "e").map((row) => [convertOmml(row)]));
    default:
      return findChildren(tag).map(convertOmml).join("");
  }
}

const formatScripts = (below: string, above: string): string =>
  (below && `_{${below}}`) + (above && `^{${above}}`);
