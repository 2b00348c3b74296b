/** Finds the pictures that questions name, among the files that came with them. */

import type { InputFile } from "../model";
import { resolvePath } from "./zip";

/** Returns a picture's `data:` URL, if it is there. */
export type FindPicture = (source: string) => string | undefined;

const TYPES: Record<string, string> = {
  png: "png",
  jpg: "jpeg",
  jpeg: "jpeg",
  jfif: "jpeg",
  gif: "gif",
  webp: "webp",
  avif: "avif",
  bmp: "bmp",
  svg: "svg+xml",
};

/**
 * Returns the subtype for a `data:image/` URL, or undefined if the name is not that of a picture.
 */
export function getPictureType(name: string): string | undefined {
  return new Map(Object.entries(TYPES)).get(name.replace(/^.*\./s, "").toLowerCase());
}

/** Normalizes a path, since systems differ in letter case and in how they store an accent. */
const normalizePath = (path: string): string => path.normalize("NFC").toLowerCase();
const getFileName = (path: string): string => path.replace(/^.*[/\\]/s, "");

function decodeAddress(address: string): string {
  try {
    return decodeURIComponent(address);
  } catch {
    return address;
  }
}

function toDataUrl({ name, bytes }: InputFile): string {
  let binary = "";
  for (let at = 0; at < bytes.length; at += 8192)
    binary += String.fromCharCode(...bytes.subarray(at, at + 8192));
  return `data:image/${getPictureType(name)};base64,${btoa(binary)}`;
}

/**
 * Creates the search for pictures. It looks by path, starting from the file that names the picture,
 * and then by name alone if only one file has that name.
 */
export function createPictureFinder(files: InputFile[]): (from: string) => FindPicture {
  const byPath = new Map<string, InputFile>();
  const byName = new Map<string, InputFile | undefined>();
  for (const file of files.filter(({ name }) => getPictureType(name))) {
    const name = normalizePath(getFileName(file.name));
    byPath.set(normalizePath(file.name), file);
    byName.set(name, byName.has(name) ? undefined : file);
  }
  const urls = new Map<InputFile, string>();
  return (from) => (source) => {
    if (source.startsWith("data:")) return source.startsWith("data:image/") ? source : undefined;
    const file = [source, decodeAddress(source.replace(/[?#].*/s, ""))]
      .map(
        (path) =>
          byPath.get(normalizePath(resolvePath(from, path))) ??
          byName.get(normalizePath(getFileName(path))),
      )
      .find(Boolean);
    if (file && !urls.has(file)) urls.set(file, toDataUrl(file));
    return file && urls.get(file);
  };
}
