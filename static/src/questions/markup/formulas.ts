/** Turns the formulas of web pages (MathML) and of Word (OMML) into TeX. */

import { all, child, children, type Tag, textOf } from "../files/xml";

const symbols = (text: string): string =>
  text.replace(/[{}%#&$_]/g, "\\$&").replace(/[\u2061-\u2064]/g, "");

const matrix = (rows: string[][]): string =>
  `\\begin{matrix}${rows.map((row) => row.join("&")).join("\\\\")}\\end{matrix}`;

export function fromMathMl(tag: Tag): string {
  const source = all(tag, "annotation").find((one) =>
    /tex/i.test(one.attributes["encoding"] ?? ""),
  );
  if (source) return textOf(source);
  if (tag.name.startsWith("annotation")) return "";
  if (tag.name === "mtable")
    return matrix(children(tag).map((row) => children(row).map(fromMathMl)));
  const parts = children(tag).map(fromMathMl);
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
  if (tag.name === "mtext") return `\\text{${symbols(textOf(tag))}}`;
  if (tag.name === "mfenced") {
    const { open = "(", close = ")" } = tag.attributes;
    return symbols(open) + parts.join(",") + symbols(close);
  }
  if (parts.length === 0) return symbols(textOf(tag).trim());
  return tag.name.startsWith("m") ? (forms[tag.name] ?? parts.join("")) : parts.join("");
}

export function fromOmml(tag: Tag): string {
  if (tag.name === "t") return symbols(textOf(tag));
  const part = (name: string) => children(tag, name).map(fromOmml).join("");
  const setting = (name: string, usual: string) =>
    symbols(child(child(tag, `${tag.name}pr`), name)?.attributes["val"] ?? usual);
  switch (tag.name) {
    case "f":
      return `\\frac{${part("num")}}{${part("den")}}`;
    case "ssup":
    case "ssub":
    case "ssubsup":
      return `{${part("e")}}${scripts(part("sub"), part("sup"))}`;
    case "spre":
      return `{}${scripts(part("sub"), part("sup"))}${part("e")}`;
    case "rad":
      return `\\sqrt${part("deg").replace(/.+/, "[$&]")}{${part("e")}}`;
    case "nary":
      return `${setting("chr", "∫")}${scripts(part("sub"), part("sup"))}${part("e")}`;
    case "limlow":
      return `\\underset{${part("lim")}}{${part("e")}}`;
    case "bar":
      return `\\overline{${part("e")}}`;
    case "acc":
      return `\\${{ "\u20D7": "vec", "\u0305": "bar", "\u0307": "dot", "\u0303": "tilde" }[setting("chr", "")] ?? "hat"}{${part("e")}}`;
    case "d":
      return (
        setting("begchr", "(") +
        children(tag, "e").map(fromOmml).join(setting("sepchr", "|")) +
        setting("endchr", ")")
      );
    case "m":
      return matrix(children(tag, "mr").map((row) => children(row, "e").map(fromOmml)));
    case "eqarr":
      return matrix(children(tag, "e").map((row) => [fromOmml(row)]));
    default:
      return children(tag).map(fromOmml).join("");
  }
}

const scripts = (below: string, above: string): string =>
  (below && `_{${below}}`) + (above && `^{${above}}`);
