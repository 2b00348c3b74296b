/** A question's text as HTML that Moodle shows as ftweb does, and that is read back unchanged. */

import { parse as parseMarks, type Piece } from "../../text/markup";
import { all, parse } from "../files/xml";
import { fromHtml, type Rich } from "./convert";

export const asText = (text: string): string =>
  text
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;")
    .replaceAll("\n", "<br>");

function pieceOf(piece: Piece): string {
  // An empty element keeps MathJax from finding a formula in plain text.
  if (typeof piece === "string")
    return asText(piece)
      .replace(/\\(?=[([])|\$(?=\$)/g, "$&<span></span>")
      .replace(/ {2,}/g, (spaces) => "&nbsp;".repeat(spaces.length));
  if ("inside" in piece)
    return `<${piece.kind}>${piece.inside.map(pieceOf).join("")}</${piece.kind}>`;
  const text = asText(piece.text);
  if (piece.kind === "maths") return `\\(${text}\\)`;
  if (piece.kind === "display") return `\\[${text.replaceAll("<br>", " ")}\\]`;
  return piece.kind === "block" ? `<pre>${text}</pre>` : `<code>${text}</code>`;
}

const drawn = (text: string): string =>
  parseMarks(text, ["code", "emphasis", "maths"]).map(pieceOf).join("");

const readBack = (text: string): string => fromHtml(parse(drawn(text), "html")).text;

/** Where HTML loses something, such as an empty line, an attribute has the text as it was typed. */
export function toHtml(text: string): string {
  if (readBack(text) === text) return drawn(text);
  return `<span data-typed="${asText(text).replaceAll("<br>", "&NewLine;")}">${drawn(text)}</span>`;
}

/** The attribute counts only as long as nobody has edited the text beside it. */
export function fromOwnHtml(html: string): Rich {
  const root = parse(html, "html");
  const rich = fromHtml(root);
  const typed = all(root, "span")[0]?.attributes["datatyped"];
  return typed !== undefined && readBack(typed) === rich.text ? { ...rich, text: typed } : rich;
}
