/**
 * The ways to choose files: the browser's dialog, or a drop or paste anywhere on the page.
 *
 * @module
 */

import { byId, setAttribute } from "/ftweb/kit.js";

/**
 * @param {string} id of a file input
 * @param {(file: File) => unknown} take
 */
export function onChosen(id, take) {
  const input = /** @type {HTMLInputElement} */ (byId(id));
  input.onchange = () => {
    for (const file of input.files ?? []) take(file);
    input.value = "";
  };
}

/** @param {(event: DragEvent | ClipboardEvent) => unknown} take */
export function onBrought(take) {
  document.addEventListener("paste", (event) => event.clipboardData?.types.includes("Files") && take(event));
  let depth = 0;
  for (const type of /** @type {const} */ (["dragenter", "dragleave", "dragover", "drop"])) {
    document.addEventListener(type, (event) => {
      if (!event.dataTransfer?.types.includes("Files")) return;
      event.preventDefault();
      depth = { dragenter: depth + 1, dragleave: depth - 1, dragover: depth, drop: 0 }[type];
      setAttribute(document.body, "data-dropping", depth > 0);
      if (type === "drop") take(event);
    });
  }
}
