/**
 * Writes a question's text as HTML for the GIFT export, and reads that HTML back unchanged. Moodle
 * shows it as ftweb does.
 */

import { parse as parseMarks, type Piece } from "../../text/markup";
import { findAll, parseTree } from "../files/xml";
import { convertHtml, type RichText } from "./convert";

export const escapeHtml = (text: string): string =>
  text
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;")
    .replaceAll("\n", "<br>");

function renderPiece(piece: Piece): string {
  // An empty element keeps MathJax from finding a formula in plain text.
  if (typeof piece === "string")
    return escapeHtml(piece)
      .replace(/\\(?=[([])|\$(?=\$)/g, "$&<span></span>")
      .replace(/ {2,}/g, (spaces) => "&nbsp;".repeat(spaces.length));
  if ("inside" in piece)
    return `<${piece.kind}>${piece.inside.map(renderPiece).join("")}</${piece.kind}>`;
  const text = escapeHtml(piece.text);
  if (piece.kind === "maths") return `\\(${text}\\)`;
  if (piece.kind === "display") return `\\[${text.replaceAll("<br>", " ")}\\]`;
  return piece.kind === "block" ? `<pre>${text}</pre>` : `<code>${text}</code>`;
}

const renderHtml = (text: string): string =>
  parseMarks(text, ["code", "emphasis", "maths"]).map(renderPiece).join("");

const readBackHtml = (text: string): string =>
  convertHtml(parseTree(renderHtml(text), "html")).text;

/**
 * Converts markup to HTML. Where HTML loses something, such as an empty line, an attribute keeps
 * the text as it was typed.
 */
export function toHtml(text: string): string {
  if (readBackHtml(text) === text) return renderHtml(text);
  return `<span data-typed="${escapeHtml(text).replaceAll("<br>", "&NewLine;")}">${renderHtml(text)}</span>`;
}

/**
 * Reads what `toHtml` wrote. The attribute counts only as long as nobody has edited the text beside
 * it.
 */
export function readExportedHtml(html: string): RichText {
  const root = parseTree(html, "html");
  const rich = convertHtml(root);
  const typed = findAll(root, "span")[0]?.attributes["datatyped"];
  return typed !== undefined && readBackHtml(typed) === rich.text ? { ...rich, text: typed } : rich;
}
