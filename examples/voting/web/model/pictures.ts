// Reads, shrinks and shares a question's picture. A draft has it as a `data:` address, and saving
// makes a shared file of it.

import { share } from "/ftweb/files.js";
import type { Manifest } from "/ftweb/files.js";
import { t } from "/lib/words.js";

/** The largest file: more than any camera's photo. It is held in memory until it is saved. */
const PICTURE_MB = 50;
/** The longer side: sharp on a projector, and light enough for a whole class to load. */
const PICTURE_PIXELS = 1280;
/** The largest moving picture. It cannot be made smaller here, and every phone loads it. */
const MOVING_MB = 8;

/** How the files of moving pictures begin. A canvas would keep only their first frame. */
const MOVING = {
  gif: /^GIF8/,
  webp: /^RIFF.{4}WEBPVP8X.{12}.*?ANIM/s,
  png: /^\x89PNG(?:(?!IDAT).)*?acTL/s,
};
const HEIC = /^.{4}ftyp(hei|hev|m[is]f1)/s;

export function readAsDataUrl(blob: Blob, type = blob.type): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(reader.result as string);
    reader.onerror = () => reject(new Error(t("badPicture")));
    reader.readAsDataURL(blob.slice(0, blob.size, type));
  });
}

/** Returns one character for each byte, or "" if the address is damaged. */
function decodeDataUrl(source: string): string {
  try {
    return atob(source.split(";base64,")[1] ?? "");
  } catch {
    return "";
  }
}

export function dataUrlToBlob(source: string): Blob {
  const bytes = Uint8Array.from(decodeDataUrl(source), (byte) => byte.charCodeAt(0));
  return new Blob([bytes], { type: source.slice(5, source.indexOf(";")) });
}

/** Resolves to the picture's address, or says why it cannot be used. */
export async function readPicture(file: File): Promise<string> {
  if (file.size > PICTURE_MB * 1e6) throw new Error(t("hugePicture", PICTURE_MB));
  const source = await readAsDataUrl(file);
  await loadImage(source);
  return source;
}

async function loadImage(
  source: string,
): Promise<{ image: HTMLImageElement; moving: string | undefined }> {
  const image = Object.assign(new Image(), { src: source });
  const head = decodeDataUrl(source).slice(0, 16_384);
  await image.decode().catch(() => {
    throw new Error(t(HEIC.test(head) ? "heicPicture" : "badPicture"));
  });
  const moving = Object.entries(MOVING).find(([, start]) => start.test(head))?.[0];
  if (moving && source.length * 0.75 > MOVING_MB * 1e6) throw new Error(t("hugeMoving", MOVING_MB));
  return { image, moving };
}

export async function sharePicture(source: string): Promise<Manifest> {
  const { image, moving } = await loadImage(source);
  const content = moving ? dataUrlToBlob(source) : await shrinkToJpeg(image);
  const type = `image/${moving ?? "jpeg"}`;
  const sharing = share(new File([content], `picture.${moving ?? "jpg"}`, { type }));
  await sharing.done;
  return (await sharing.described).manifest;
}

/**
 * Redraws a picture as a JPEG of limited size. That also strips the camera's metadata, such as the
 * location.
 */
async function shrinkToJpeg(image: HTMLImageElement): Promise<Blob> {
  const fitting = PICTURE_PIXELS / Math.max(image.width, image.height);
  const scale = image.src.startsWith("data:image/svg") ? fitting : Math.min(1, fitting);
  const canvas = document.createElement("canvas");
  canvas.width = Math.ceil(image.width * scale);
  canvas.height = Math.ceil(image.height * scale);
  const context = canvas.getContext("2d");
  if (context) {
    context.fillStyle = "white"; // JPEG would turn a transparent background black
    context.fillRect(0, 0, canvas.width, canvas.height);
    context.drawImage(image, 0, 0, canvas.width, canvas.height);
  }
  const blob = await new Promise<Blob | null>((done) => canvas.toBlob(done, "image/jpeg", 0.88));
  if (!blob) throw new Error(t("badPicture"));
  return blob;
}
