/** Recognises the type of a file by its bytes, and refuses the types that ftweb cannot import. */

import { createNote, FileRefusal, type InputFile, type Note } from "../model";
import { decode } from "./encoding";

/** Files that are known by their first bytes, and the format to save them in if there is one. */
const SIGNATURES: [RegExp, string, string?][] = [
  [/^%PDF-/, "PDF"],
  [/^\{\\rtf/, "RTF", ".docx, .txt"],
  [/^ÐÏ.à/s, "Office 97–2003", ".docx, .xlsx"],
  [/^.PNG\r/s, "PNG"],
  [/^ÿØÿ/, "JPEG"],
  [/^GIF8[79]a/, "GIF"],
  [/^.{4}ftyp(hei|mif)/s, "HEIC"],
  [/^.{4}ftyp/s, "MP4"],
  [/^RIFF.{4}WEBP/s, "WebP"],
  [/^ID3\p{Cc}/u, "MP3"],
  [/^Rar!/, "RAR", ".zip"],
  [/^7z¼¯/, "7z", ".zip"],
  [/^\p{Cc}\u008B/u, "gzip", ".zip"],
  [/^SQLite format/, "SQLite"],
];

/** The same for zip files, by a file in them. */
const PACKAGES: [RegExp, string, string?][] = [
  [/^ppt\//, "PowerPoint", "PDF"],
  [/^Index\/Slide.*\.iwa$|^index\.apxl/, "Keynote", "PDF"],
  [/^xl\/workbook\.bin$/, "xlsb", ".xlsx"],
  [/^Index\/.*\.iwa$/, "Pages, Numbers", ".docx, .xlsx"],
  [/^META-INF\/manifest\.xml$/, "OpenDocument", ".docx, .xlsx"],
  [/^h5p\.json$/, "H5P"],
  [/^moodle_backup\.xml$/, "Moodle backup", "Moodle XML, GIFT"],
];

function refuseType(known: [RegExp, string, string?] | undefined): void {
  if (known)
    throw known[2]
      ? new FileRefusal("saveAs", known[1], known[2])
      : new FileRefusal("otherFile", known[1]);
}

const readSignature = (bytes: Uint8Array): string => String.fromCharCode(...bytes.subarray(0, 16));

export const isZip = (bytes: Uint8Array): boolean =>
  /^PK\p{Cc}{2}/u.test(readSignature(bytes)) && (bytes[2] ?? 9) < 8;

export function isBinary(text: string): boolean {
  const start = text.slice(0, 4_000).trimStart();
  return (start.match(/(?!\s)\p{Cc}/gu)?.length ?? 0) > start.length / 50;
}

/** Throws if the first bytes belong to a type that cannot be imported, such as PDF. */
export function refuseKnownFile({ name, bytes }: InputFile): void {
  const head = readSignature(bytes);
  // Office wraps a file with a password in its old format.
  if (head.startsWith("ÐÏ") && /\.(docx|xlsx)$/i.test(name)) throw new FileRefusal("locked");
  refuseType(SIGNATURES.find(([pattern]) => pattern.test(head)));
}

/** Throws if the files of a zip file show a type that cannot be imported, such as PowerPoint. */
export function refuseKnownPackage(files: InputFile[]): void {
  const type = files.find(({ name }) => name === "mimetype");
  if (type && decode(type.bytes).text.includes("presentation"))
    throw new FileRefusal("saveAs", "OpenDocument", "PDF");
  refuseType(PACKAGES.find(([pattern]) => files.some((file) => pattern.test(file.name))));
}

export function createEncodingNote(guessed: string): Note {
  const name = guessed.replace(/^(w|utf|iso|koi|ibm|euc|gb)/, (one) => one.toUpperCase());
  return createNote("encoding", 0, name);
}
