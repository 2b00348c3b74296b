/** `/ftweb/math.js`: draws TeX as MathML. Pages load it when they first have a formula. */

import temml from "temml";

/** Defined by the build, as in client/page.ts. */
declare const FTWEB_BUILD: string;

/**
 * Fill an element with a formula. Commands that make links or load pictures are refused.
 *
 * @throws if the TeX has a mistake; the element stays as it was.
 */
export function drawMath(element: HTMLElement, tex: string, displayMode = false): void {
  const drawn = document.createElement("span");
  temml.render(tex, drawn, { displayMode, throwOnError: true, trust: false });
  element.replaceChildren(drawn);
}

const styles = document.createElement("link");
styles.rel = "stylesheet";
styles.href = `/ftweb/runtime/${FTWEB_BUILD}/math.css`;
document.head.append(styles);
