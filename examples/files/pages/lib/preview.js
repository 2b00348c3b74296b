/**
 * Shows a picture or a text file in a dialog. Nothing in a file can run: SVG has no preview, and HTML
 * is shown as text.
 *
 * @module
 */

import { h } from "/ftweb/kit.js";
import { guessEncoding } from "/ftweb/text.js";

/** @typedef {import("/ftweb/files.js").Manifest} Manifest */

const PICTURE = /^image\/(png|jpeg|gif|webp|avif)$/;
/** Systems give these no type, or another: Windows calls CSV an Excel file. */
const TEXT = /\.(txt|csv|tsv|md|json|tex|log|py|r|c|h|cpp|java|js|sql)$/i;
const ENCODINGS = {
  "utf-8": "Unicode",
  "utf-16le": "Unicode",
  "windows-1252": "Western",
  macintosh: "Western",
  "windows-1250": "Central European",
  "windows-1251": "Cyrillic",
  "windows-1253": "Greek",
  "windows-1254": "Turkish",
  "windows-1255": "Hebrew",
  "windows-1256": "Arabic",
  "windows-1257": "Baltic",
  "windows-1258": "Vietnamese",
  "windows-874": "Thai",
  shift_jis: "Japanese",
  gb18030: "Simplified Chinese",
  big5: "Traditional Chinese",
  "euc-kr": "Korean",
};
const FILE_BYTES = 20_000_000;
const TEXT_BYTES = 50_000;

/** @param {Manifest} manifest */
export function hasPreview({ name, media_type, size }) {
  return size <= FILE_BYTES && (PICTURE.test(media_type) || media_type.startsWith("text/") || TEXT.test(name));
}

/** @param {Manifest} manifest */
export function hintFor({ name, media_type }) {
  const isHeic = /^image\/hei[cf]/.test(media_type) || /\.hei[cf]$/i.test(name);
  return isHeic ? "Many devices cannot open HEIC photos. A JPEG or a screenshot opens everywhere." : "";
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
  const bytes = new Uint8Array(await blob.slice(0, TEXT_BYTES).arrayBuffer());
  const guess = await guessEncoding(bytes);
  const names = Object.entries({ [guess]: "Other", ...ENCODINGS });
  const choice = h("select", {}, ...names.map(([value, name]) => h("option", { value }, `${name} (${value})`)));
  const lines = h("pre", { dir: "auto" });
  // As a stream, a letter that was cut in half is left out.
  const draw = () => lines.replaceChildren(new TextDecoder(choice.value).decode(bytes, { stream: true }), more);
  choice.onchange = draw;
  draw();
  return h("div", {}, h("label", { class: "soft", hidden: guess === "utf-8" }, "Encoding", choice), lines);
}
