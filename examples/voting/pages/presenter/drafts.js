// Turns what the teacher wrote into a message for the server, and back. Right answers are sealed
// here, before they leave this page; scores.py describes the key.

import { sha256 } from "/ftweb/client.js";
import { download, share } from "/ftweb/files.js";
import { h } from "/ftweb/kit.js";
import { t } from "../lib/words.js";

/** The longer side of a picture: sharp on a projector, and light enough for a whole class to load. */
const PICTURE_PIXELS = 1280;
/** A moving picture cannot be made smaller here, and every phone loads it. */
const MOVING_MB = 8;

/** How the files of moving pictures begin. A canvas would keep only their first frame. */
const MOVING = { gif: /^GIF8/, webp: /^RIFF.{4}WEBPVP8X.{12}.*?ANIM/s, png: /^\x89PNG(?:(?!IDAT).)*?acTL/s };
const HEIC = /^.{4}ftyp(hei|hev|m[is]f1)/s;

/** Eight random letters for the id of a new poll or lesson. */
export const newTag = () => String.fromCharCode(...crypto.getRandomValues(new Uint8Array(8)).map((byte) => 97 + (byte % 26)));

/** @param {VotingConnection} connection @param {Draft} draft */
export async function toMessage(connection, { kind, question, options, seconds, picture }) {
  const marks = options.map(({ right }) => Number(right)).join("");
  // The salt has a fixed length, so the length of the sealed key gives nothing away.
  const salt = Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, "0"));
  const key = `${marks}:${salt.join("")}`;
  return {
    type: "create_poll",
    tag: newTag(),
    kind,
    question,
    options: options.map(({ text }) => text),
    seconds: seconds ?? null,
    key: marks.includes("1") ? { sealed: await connection.seal(key), commitment: await sha256(key) } : null,
    picture: picture ? { alt: picture.alt || t("picture"), manifest: await sharePicture(picture.source) } : null,
  };
}

/** @param {VotingConnection} connection @param {Question} stored @returns {Promise<Draft>} */
export async function toDraft(connection, { kind, question, options, seconds, picture, _sealed }) {
  const key = _sealed ? String(await connection.open(_sealed)) : "";
  return {
    kind,
    question,
    options: options.map((text, index) => ({ text, right: key[index] === "1" })),
    seconds,
    picture: picture && { alt: picture.alt, source: await dataUrl(await download(picture._manifest).done, picture._manifest.media_type) },
  };
}

/** @param {Blob} blob @returns {Promise<string>} */
export function dataUrl(blob, type = blob.type) {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(String(reader.result));
    reader.onerror = () => reject(reader.error);
    reader.readAsDataURL(blob.slice(0, blob.size, type));
  });
}

/** The bytes of a `data:` address, one character each; none if it is damaged. @param {string} source */
function bytesOf(source) {
  try {
    return atob(source.split(";base64,")[1] ?? "");
  } catch {
    return "";
  }
}

/** @param {string} source */
export const blobOf = (source) => new Blob([Uint8Array.from(bytesOf(source), (byte) => byte.charCodeAt(0))], { type: source.slice(5, source.indexOf(";")) });

/** Loads a picture, or says why it cannot be used. @param {string} source */
export async function loadPicture(source) {
  const image = h("img", { src: source });
  const head = bytesOf(source).slice(0, 16_384);
  await image.decode().catch(() => Promise.reject(new Error(t(HEIC.test(head) ? "heicPicture" : "badPicture"))));
  const moving = Object.entries(MOVING).find(([, start]) => start.test(head))?.[0];
  if (moving && source.length * 0.75 > MOVING_MB * 1e6) throw new Error(t("hugeMoving", MOVING_MB));
  return { image, moving };
}

/** @param {string} source */
async function sharePicture(source) {
  const { image, moving } = await loadPicture(source);
  const content = moving ? blobOf(source) : await redraw(image);
  const sharing = share(new File([content], `picture.${moving ?? "jpg"}`, { type: `image/${moving ?? "jpeg"}` }));
  await sharing.done;
  return (await sharing.described).manifest;
}

/** Redrawing also strips the camera's metadata, such as the location. @param {HTMLImageElement} image */
async function redraw(image) {
  const fitting = PICTURE_PIXELS / Math.max(image.width, image.height);
  const scale = image.src.startsWith("data:image/svg") ? fitting : Math.min(1, fitting);
  const canvas = h("canvas", { width: Math.ceil(image.width * scale), height: Math.ceil(image.height * scale) });
  const context = canvas.getContext("2d");
  if (context) {
    context.fillStyle = "white"; // JPEG would turn a transparent background black
    context.fillRect(0, 0, canvas.width, canvas.height);
    context.drawImage(image, 0, 0, canvas.width, canvas.height);
  }
  /** @type {Blob | null} */
  const blob = await new Promise((resolve) => canvas.toBlob(resolve, "image/jpeg", 0.88));
  if (!blob) throw new Error(t("badPicture"));
  return blob;
}
