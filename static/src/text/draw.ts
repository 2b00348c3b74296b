/**
 * Draws typed text with its markup (markup.ts). It makes elements and text nodes only, so no text
 * becomes HTML.
 */

import { h } from "../kit/dom";
import { loadModule } from "../module";
import type * as Maths from "../entry/math";
import { type Mark, parse, type Piece } from "./markup";

/** Fill an element with a text, keeping its lines and indentation. */
export function drawText(
  element: HTMLElement,
  text: string,
  marks: readonly Mark[] = ["code", "emphasis", "maths"],
): void {
  element.style.whiteSpace = "pre-wrap";
  element.style.tabSize = "4";
  element.replaceChildren(...drawPieces(parse(text, marks)));
  // In a heading, which is bold already, weight alone would not show.
  element.querySelectorAll("strong").forEach(({ style }) => {
    if (Number(getComputedStyle(element).fontWeight) >= 600) style.textDecoration = "underline";
  });
}

/** Load all that formulas need, ahead of time. It can be repeated after a failure. */
export async function loadMaths(): Promise<void> {
  const { addStyles } = await loadModule<typeof Maths>("math.js", import.meta.url);
  await addStyles();
  await document.fonts.load('1em "ftweb math"').catch(() => undefined);
}

function drawPieces(pieces: readonly Piece[]): (Node | string)[] {
  const nodes: (Node | string)[] = [];
  pieces.forEach((piece, index) => {
    const last = nodes[nodes.length - 1];
    if (typeof piece !== "string") {
      nodes.push(drawMarkedPiece(piece));
      return;
    }
    const next = pieces[index + 1];
    // A block begins its own line.
    let text =
      typeof next === "object" && next.kind === "block" ? piece.replace(/\n+$/, "\n") : piece;
    if (last instanceof HTMLElement && last.className === "formula") {
      // No line may begin with the punctuation after a formula.
      const rest = text.replace(/^[.,:;!?)]+/, "");
      last.append(text.slice(0, text.length - rest.length));
      text = rest;
    }
    nodes.push(text);
  });
  return nodes;
}

/** Styles are set here, so that they arrive with the elements. */
const CODE =
  "font-family:var(--mono,monospace);font-size:.85em;font-weight:400;font-style:normal;" +
  "background:#8882;border-radius:.3em;";
const STYLES = {
  code: `${CODE}padding:.1em .25em`,
  // Long lines wrap, since nobody can scroll a projector.
  block: `${CODE}display:block;margin:.3em 0;padding:.4em .6em;line-height:1.35;text-align:left;white-space:pre-wrap;text-wrap:wrap;overflow-wrap:anywhere`,
  formula: "display:inline-block",
};

function drawMarkedPiece(piece: Exclude<Piece, string>): HTMLElement {
  switch (piece.kind) {
    case "em":
      return h("em", {}, ...drawPieces(piece.inside));
    case "strong":
      return h("strong", {}, ...drawPieces(piece.inside));
    case "code":
      return applyStyle(h("code", { dir: "ltr" }, piece.text), STYLES.code);
    case "block":
      return applyStyle(
        h("pre", { dir: "ltr" }, applyStyle(h("code", {}, piece.text), "font:inherit")),
        STYLES.block,
      );
    case "link":
      // The page's address may hold a token, so it is no referrer.
      return h(
        "a",
        { href: piece.address, target: "_blank", rel: "noopener noreferrer", dir: "ltr" },
        piece.text,
      );
    default: {
      const place = h("span", { dir: "ltr" }, piece.source);
      loadModule<typeof Maths>("math.js", import.meta.url)
        .then(({ drawMath }) => drawMath(place, piece.text, piece.kind === "display"))
        .catch(() => undefined); // the text stays as it was typed
      return applyStyle(h("span", { class: "formula" }, place), STYLES.formula);
    }
  }
}

function applyStyle(element: HTMLElement, style: string): HTMLElement {
  element.style.cssText = style;
  return element;
}
