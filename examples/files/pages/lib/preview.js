/**
 * Shows a picture or a text file in a dialog. Nothing in a file can run: SVG has no preview, and HTML
 * is shown as text.
 *
 * @module
 */

import { h } from "/ftweb/kit.js";

/** @typedef {import("/ftweb/files.js").Manifest} Manifest */

const PICTURE = /^image\/(png|jpeg|gif|webp|avif)$/;
const FILE_BYTES = 20_000_000;
const TEXT_BYTES = 50_000;

/** @param {Manifest} manifest */
export function hasPreview({ media_type, size }) {
  return size <= FILE_BYTES && (PICTURE.test(media_type) || media_type.startsWith("text/"));
}

/** @param {Blob} blob @param {Manifest} manifest */
export async function preview(blob, { name, media_type }) {
  const content = PICTURE.test(media_type) ? await picture(new Blob([blob], { type: media_type }), name) : await text(blob);
  const close = h("form", { method: "dialog" }, h("button", { class: "plain" }, "Close"));
  const head = h("div", { class: "bar" }, h("h2", { dir: "auto" }, name), close);
  const dialog = h("dialog", { class: "preview", "aria-label": name }, head, content);
  dialog.addEventListener("close", () => dialog.remove());
  document.body.append(dialog);
  dialog.showModal();
}

/** @param {Blob} blob @param {string} name */
async function picture(blob, name) {
  const image = h("img", { src: URL.createObjectURL(blob), alt: name });
  try {
    await image.decode();
    return image;
  } catch {
    return h("p", {}, "This picture cannot be shown.");
  } finally {
    URL.revokeObjectURL(image.src);
  }
}

/** @param {Blob} blob */
async function text(blob) {
  const more = blob.size > TEXT_BYTES ? "…\n\nDownload the file to read the rest." : "";
  return h("pre", { dir: "auto" }, await blob.slice(0, TEXT_BYTES).text(), more);
}
