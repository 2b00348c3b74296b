// The zip that lesson files and term files share: JSON documents, and the files that they name.
// docs/reference/lesson-files.md describes it.

import { chacha20poly1305 } from "@noble/ciphers/chacha.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";
import * as v from "valibot";
import type { Manifest } from "/ftweb/files.js";
import { FILE_MB } from "../rules/generated";
import type { Collection, ReportProgress } from "./collection";
import { FileProblem } from "./file-problem";
import { HALF_CHARACTER, mendText } from "./half-characters";
import { parseAndUpgradeNotes } from "./note-upgrade";
import { normalizePath, readMember, ZipWriter } from "./zip";
import type { Bytes, ZipMember } from "./zip";

/** The version that files are written in. Every lower one is read too. */
export const FORMAT_VERSION = 2;
export const FILES_FOLDER = "ftweb-files/";

/** In megabytes. fflate writes no zip beyond 4 GiB. */
const LIMITS = { whole: 4000, document: 16, picture: 20, other: (FILE_MB * 2 ** 20) / 1e6 };
const MOST_MEMBERS = 20_000;
/** How deep a document may be nested. A run has eight levels. */
const MOST_LEVELS = 32;
/** Beyond this much, a zip may unpack to only so many times its size. */
const BOMB = { freeBytes: 20e6, ratio: 100 };

/** How the kinds of pictures begin that cannot hold a script. */
const PICTURES = {
  "image/jpeg": /^\xff\xd8\xff/,
  "image/png": /^\x89PNG\r\n/,
  "image/gif": /^GIF8[79]a/,
  "image/webp": /^RIFF.{4}WEBP/s,
};

/** How a document names a file in the zip. */
export const FileReference = v.strictObject({
  path: v.string(),
  name: v.optional(v.pipe(v.string(), v.minLength(1), v.maxLength(400))),
  type: v.optional(v.pipe(v.string(), v.maxLength(127), v.regex(/^[\w!#$&^.+-]+\/[\w!#$&^.+-]+$/))),
  sha256: v.optional(v.pipe(v.string(), v.regex(/^[0-9a-f]{64}$/))),
});
export type FileReference = v.InferOutput<typeof FileReference>;

export const hashText = (text: string): string => bytesToHex(sha256(utf8ToBytes(text)));

/** Web Crypto is several times faster, but a page on plain HTTP has none. */
const hashBytes = async (bytes: Bytes): Promise<string> =>
  bytesToHex(
    "subtle" in crypto
      ? new Uint8Array(await crypto.subtle.digest("SHA-256", bytes))
      : sha256(bytes),
  );

/** Returns a deck's cipher, as slides/engine.ts does in its much larger bundle. */
const createCipher = (key: number[]): ReturnType<typeof chacha20poly1305> =>
  chacha20poly1305(Uint8Array.from(key), new Uint8Array(12));

/** Lets the page draw, and take a press on Cancel. Unlike a timer, this is prompt in a hidden tab. */
const yieldToPage = (): Promise<unknown> => new Blob(["."]).arrayBuffer();

/** Returns a place in a document, such as `ftweb-lesson.json › questions › 3`. Lists begin at 1. */
export const describePlace = (...path: unknown[]): string =>
  path
    .map((step) => (typeof step === "number" ? step + 1 : String(step).slice(0, 200)))
    .join(" › ");

/** Returns a document as its schema reads it, or names the first thing that is wrong with it. */
export function checkDocument<Schema extends v.GenericSchema>(
  schema: Schema,
  document: unknown,
  place: string,
): v.InferOutput<Schema> {
  const result = v.safeParse(schema, document, { abortEarly: true });
  if (result.success) return result.output;
  const [{ path = [], type, expected, input, requirement }] = result.issues;
  const where = describePlace(place, ...path.map(({ key }) => key));
  if (expected === "never") throw new FileProblem("packUnknown", where);
  if (input === undefined) throw new FileProblem("packLacks", where);
  if (type === "max_length" || type === "max_code_points")
    throw new FileProblem("packTooLong", where, Number(requirement));
  throw new FileProblem("packWrongValue", where);
}

/** Refuses what no schema looks for: a prototype's name, half a character, and endless nesting. */
function checkValues(value: unknown, place: (string | number)[]): void {
  if (typeof value === "string") {
    if (HALF_CHARACTER.test(value))
      throw new FileProblem("packHalfCharacter", describePlace(...place));
  } else if (value && typeof value === "object") {
    if (place.length > MOST_LEVELS)
      throw new FileProblem("packWrongValue", describePlace(...place.slice(0, 4)));
    for (const key of Array.isArray(value) ? value.keys() : Object.keys(value)) {
      if (typeof key === "string" && (key in Object.prototype || HALF_CHARACTER.test(key)))
        throw new FileProblem("packUnknown", describePlace(place[0], key));
      place.push(key);
      checkValues((value as Record<string, unknown>)[key], place);
      place.pop();
    }
  }
}

/** Parses JSON in UTF-8, or in the UTF-16 that some Windows programs write. */
function parseJson(bytes: Bytes, path: string): unknown {
  const encoding = { 0xff: "utf-16le", 0xfe: "utf-16be" }[bytes[0] ?? 0] ?? "utf-8";
  let document: unknown;
  try {
    document = parseAndUpgradeNotes(new TextDecoder(encoding, { fatal: true }).decode(bytes));
  } catch (error) {
    if (error instanceof TypeError) throw new FileProblem("packNotUtf8", path);
    throw new FileProblem("packNotJson", path, (error as Error).message);
  }
  checkValues(document, [path]);
  return document;
}

export interface ReadOptions {
  /** A text that stays the same on this laptop, and that no phone knows. */
  secret: string;
  report?: ReportProgress | undefined;
}

interface CheckedFile {
  member: ZipMember;
  sha256: string;
  /** Its first bytes, as one character each. */
  head: string;
}

/** Reads a container. Each file is checked when a document names it, and read again when needed. */
export class ContainerReader {
  readonly #zip: Blob;
  readonly #members: Map<string, ZipMember>;
  readonly #options: ReadOptions;
  readonly #documents = new Set<ZipMember>();
  readonly #checked = new Map<string, CheckedFile>();
  /** By the hash in the manifest that was given out. A deck has a key. */
  readonly #given = new Map<string, { member: ZipMember; key?: number[] }>();
  readonly #allBytes: number;
  #readBytes = 0;

  /** Paths count from `folder`, which is not empty if somebody has zipped a folder. */
  constructor(zip: Blob, members: ZipMember[], folder: string, options: ReadOptions) {
    this.#allBytes = members.reduce((sum, { size }) => sum + size, 0);
    if (Math.max(zip.size, this.#allBytes) > LIMITS.whole * 1e6)
      throw new FileProblem("packTooLarge", LIMITS.whole);
    if (this.#allBytes > BOMB.freeBytes + zip.size * BOMB.ratio) throw new FileProblem("packBomb");
    if (members.length > MOST_MEMBERS) throw new FileProblem("packTooMany", MOST_MEMBERS);
    const inside = members.filter(({ name }) => name.startsWith(folder));
    this.#members = new Map(inside.map((one) => [one.name.slice(folder.length), one]));
    this.#zip = zip;
    this.#options = options;
  }

  hasMember(path: string): boolean {
    return this.#members.has(normalizePath(path));
  }

  async readDocument(path: string): Promise<unknown> {
    const member = this.#find(path, LIMITS.document);
    // Otherwise one member could be unpacked thousands of times.
    if (this.#documents.has(member)) throw new FileProblem("packTwice", path);
    this.#documents.add(member);
    return parseJson(await this.#read(member), path);
  }

  /**
   * Returns a salt that is the same each time, so that adding a file twice changes nothing. Without
   * the secret, a phone could try each answer against the commitment.
   */
  deriveSalt(questionId: string, key: string): string {
    return hashText(JSON.stringify(["salt", this.#options.secret, questionId, key])).slice(0, 32);
  }

  async checkHandout(file: FileReference): Promise<Manifest> {
    const { member, sha256: hash } = await this.#check(file, LIMITS.other);
    this.#given.set(hash, { member });
    const name = file.name ?? file.path.slice(file.path.lastIndexOf("/") + 1);
    return describeFile(name, file.type ?? "application/octet-stream", member.size, hash);
  }

  /** Takes a picture's type from its content, whatever the document says. */
  async checkPicture(file: FileReference): Promise<Manifest> {
    const { head } = await this.#check(file, LIMITS.picture);
    const type = Object.entries(PICTURES).find(([, start]) => start.test(head))?.[0];
    if (!type) throw new FileProblem("packNoPicture", file.path);
    return this.checkHandout({ ...file, type });
  }

  /** Returns a new key for a PDF, and the manifest that the PDF has when encrypted with it. */
  async checkDeck(
    file: FileReference,
    name: string,
  ): Promise<{ key: number[]; manifest: Manifest; plainHash: string }> {
    const { member, head, sha256: plainHash } = await this.#check(file, LIMITS.other);
    if (!head.includes("%PDF-")) throw new FileProblem("packNoPdf", file.path);
    const key = [...crypto.getRandomValues(new Uint8Array(32))];
    const standIn = hashText(key.join());
    this.#given.set(standIn, { member, key });
    const size = member.size + chacha20poly1305.tagLength;
    return {
      key,
      plainHash,
      manifest: describeFile(`${name}.slides`, "application/octet-stream", size, standIn),
    };
  }

  /** Returns the collection of what was read from this container. Its sealed values are JSON. */
  toCollection(documents: Pick<Collection, "lessons" | "classes" | "runs">): Collection {
    return {
      ...documents,
      problems: [],
      isDeliberate: true,
      open: (sealed) => Promise.resolve(sealed).then((text): unknown => JSON.parse(text)),
      read: async ({ sha256: hash, name, media_type: type }) => {
        const given = this.#given.get(hash);
        if (!given) throw new FileProblem("packPartMissing", name);
        const bytes = await readMember(this.#zip, given.member);
        return new Blob([given.key ? createCipher(given.key).encrypt(bytes) : bytes], { type });
      },
    };
  }

  #find(path: string, megabytes: number): ZipMember {
    const member = this.#members.get(normalizePath(path));
    if (!member?.size) throw new FileProblem("packPartMissing", describePlace(path));
    if (member.size > megabytes * 1e6)
      throw new FileProblem("packPartLarge", path, Math.floor(megabytes));
    return member;
  }

  #read(member: ZipMember): Promise<Bytes> {
    this.#options.report?.(Math.min(1, this.#readBytes / this.#allBytes));
    this.#readBytes += member.size;
    return readMember(this.#zip, member);
  }

  async #check({ path, sha256: wanted }: FileReference, megabytes: number): Promise<CheckedFile> {
    const member = this.#find(path, megabytes);
    let checked = this.#checked.get(member.name);
    if (!checked) {
      const bytes = await this.#read(member);
      const head = String.fromCharCode(...bytes.subarray(0, 1024));
      checked = { member, head, sha256: await hashBytes(bytes) };
      this.#checked.set(member.name, checked);
    }
    if (wanted && wanted !== checked.sha256) throw new FileProblem("packWrongHash", path);
    return checked;
  }
}

/** Returns as much of a manifest as a collection needs. Sharing the file makes the rest. */
const describeFile = (name: string, type: string, size: number, hash: string): Manifest => ({
  name,
  media_type: type,
  size,
  sha256: hash,
  chunk_bytes: size,
  chunks: [hash],
});

/** Writes a collection's documents and files. What two lessons share is written once. */
export class ContainerWriter {
  readonly #source: Collection;
  readonly #zip = new ZipWriter();
  /** By the hash of the file as the collection has it. */
  readonly #written = new Map<string, { path: string; sha256: string }>();

  constructor(source: Collection) {
    this.#source = source;
  }

  /** Opens a sealed value. `owner` is the title of the lesson that the error names. */
  open(sealed: string, owner: string): Promise<unknown> {
    return this.#source.open(sealed).catch(() => {
      throw new FileProblem("packSealed", owner);
    });
  }

  async addDocument(path: string, document: object, indent = 2): Promise<void> {
    // A text with half a character would make the file unreadable.
    this.#zip.addDeflated(path, utf8ToBytes(`${JSON.stringify(document, mendText, indent)}\n`));
    await yieldToPage();
  }

  async addFile(manifest: Manifest, owner: string): Promise<FileReference> {
    const { name, media_type: type } = manifest;
    return { ...(await this.#add(manifest, name, owner)), name, type };
  }

  /** Adds a deck as the plain PDF that it was. */
  async addDeck(
    manifest: Manifest,
    { name, key }: { name: string; key: string },
    owner: string,
  ): Promise<FileReference> {
    return this.#add(manifest, `${name}.pdf`, owner, (await this.open(key, owner)) as number[]);
  }

  finish(): Blob {
    return this.#zip.finish();
  }

  async #add(file: Manifest, name: string, owner: string, key?: number[]): Promise<FileReference> {
    const known = this.#written.get(file.sha256);
    if (known) return known;
    if (this.#zip.size + file.size > LIMITS.whole * 1e6)
      throw new FileProblem("packTooLarge", LIMITS.whole);
    let blob: Blob, bytes: Bytes;
    try {
      blob = await this.#source.read(file);
      bytes = new Uint8Array(await blob.arrayBuffer());
      if (key) bytes = createCipher(key).decrypt(bytes);
    } catch {
      throw new FileProblem("packFileAbsent", name, owner);
    }
    // Not every program unpacks other letters rightly. The document has the true name.
    const plain = name.replace(/[^\w.]+/g, "-").slice(-60);
    const path = `${FILES_FOLDER}${this.#written.size + 1}-${plain}`;
    const written = { path, sha256: await hashBytes(bytes) };
    this.#zip.addStored(path, bytes, key ? undefined : blob);
    this.#written.set(file.sha256, written);
    return written;
  }
}
