// Reads and writes zip files one member at a time, since a term may be larger than the memory.
// fflate can only read a zip that is in memory as a whole, so the directory is read here.

/* oxlint-disable no-await-in-loop -- one piece at a time is the point */

import { Inflate, Zip, ZipDeflate, ZipPassThrough } from "fflate";
import { FileProblem } from "./file-problem";

export interface ZipMember {
  name: string;
  size: number;
  packedSize: number;
  /** Where its own header begins. */
  offset: number;
  method: number;
  crc: number;
  isLocked: boolean;
}

export type Bytes = Uint8Array<ArrayBuffer>;

const SIGNATURES = { member: 0x02014b50, end: 0x06054b50, end64: 0x06064b50 };
const [STORED, DEFLATED] = [0, 8];
/** In a field of 32 bits, this says that the value is in a Zip64 field. */
const IN_ZIP64 = 0xffffffff;
/** The end record with the longest comment, and the Zip64 records before it. */
const TAIL_BYTES = 66_000;
/** Enough for 100,000 members. */
const DIRECTORY_BYTES = 20e6;
/** So little is inflated at once that a member which lies about its size is soon found out. */
const INFLATED_AT_ONCE = 16_384;

const readBytes = async (blob: Blob): Promise<Bytes> => new Uint8Array(await blob.arrayBuffer());
const readView = async (blob: Blob): Promise<DataView> => new DataView(await blob.arrayBuffer());
const readUint64 = (view: DataView, at: number): number =>
  view.getUint32(at, true) + view.getUint32(at + 4, true) * 2 ** 32;

/** Returns a zip's members, or undefined if it has no directory that can be read. */
export async function listMembers(zip: Blob): Promise<ZipMember[] | undefined> {
  try {
    const directory = await findDirectory(zip);
    return directory && parseDirectory(await readView(directory));
  } catch (error) {
    if (error instanceof RangeError) return undefined; // a record breaks off
    throw error;
  }
}

async function findDirectory(zip: Blob): Promise<Blob | undefined> {
  const tail = await readView(zip.slice(-TAIL_BYTES));
  for (let at = tail.byteLength - 22; at >= 0; at--) {
    if (tail.getUint32(at, true) !== SIGNATURES.end) continue;
    const at64 = at - 76;
    const is64 = at64 >= 0 && tail.getUint32(at64, true) === SIGNATURES.end64;
    const size = is64 ? readUint64(tail, at64 + 40) : tail.getUint32(at + 12, true);
    const start = is64 ? readUint64(tail, at64 + 48) : tail.getUint32(at + 16, true);
    // Otherwise it is the end of a zip within this one, such as a Word handout.
    const isOwn = start + size === zip.size - tail.byteLength + (is64 ? at64 : at);
    if (isOwn && size <= DIRECTORY_BYTES) return zip.slice(start, start + size);
  }
  return undefined;
}

function parseDirectory(view: DataView): ZipMember[] | undefined {
  const [members, decoder] = [[] as ZipMember[], new TextDecoder()];
  for (let at = 0; at < view.byteLength;) {
    if (view.getUint32(at, true) !== SIGNATURES.member) return undefined;
    const extras = at + 46 + view.getUint16(at + 28, true);
    const comment = extras + view.getUint16(at + 30, true);
    let wide = findZip64Values(view, extras, comment) - 8;
    const [size = 0, packedSize = 0, offset = 0] = [24, 20, 42]
      .map((field) => view.getUint32(at + field, true))
      .map((value) => (value === IN_ZIP64 ? readUint64(view, (wide += 8)) : value));
    members.push({
      name: normalizePath(decoder.decode(view.buffer.slice(at + 46, extras))),
      size,
      packedSize,
      offset,
      method: view.getUint16(at + 10, true),
      crc: view.getInt32(at + 16, true),
      isLocked: (view.getUint16(at + 8, true) & 1) === 1,
    });
    at = comment + view.getUint16(at + 32, true);
  }
  return members;
}

function findZip64Values(view: DataView, start: number, end: number): number {
  for (let at = start; at + 4 <= end; at += 4 + view.getUint16(at + 2, true))
    if (view.getUint16(at, true) === 1) return at + 4;
  return view.byteLength;
}

/** Windows may write backslashes, and macOS writes an accent apart from its letter. */
export const normalizePath = (path: string): string => path.replaceAll("\\", "/").normalize();

/** Returns a member's content, once its size and checksum are found right. */
export async function readMember(zip: Blob, member: ZipMember): Promise<Bytes> {
  const { name, size, packedSize, offset, method } = member;
  if (member.isLocked || (method !== STORED && method !== DEFLATED))
    throw new FileProblem("packLocked");
  const header = await readView(zip.slice(offset, offset + 30));
  // Packing adds next to nothing, so a member that is much larger when packed lies.
  if (header.byteLength < 30 || packedSize > size * 1.1 + 1000)
    throw new FileProblem("packPartDamaged", name);
  const start = offset + 30 + header.getUint16(26, true) + header.getUint16(28, true);
  const packed = await readBytes(zip.slice(start, start + packedSize));
  const bytes = method === STORED ? packed : inflateUpTo(packed, size);
  if (bytes?.length !== size || computeCrc(bytes) !== member.crc)
    throw new FileProblem("packPartDamaged", name);
  return bytes;
}

function inflateUpTo(packed: Bytes, size: number): Bytes | undefined {
  const bytes = new Uint8Array(size);
  let filled = 0;
  const inflater = new Inflate((piece) => {
    bytes.set(piece, filled); // throws if there is more than was declared
    filled += piece.length;
  });
  try {
    for (let at = 0; at < packed.length; at += INFLATED_AT_ONCE) {
      const end = at + INFLATED_AT_ONCE;
      inflater.push(packed.subarray(at, end), end >= packed.length);
    }
  } catch {
    return undefined;
  }
  return bytes.subarray(0, filled);
}

function computeCrc(bytes: Bytes): number {
  const stream = new ZipPassThrough("");
  stream.ondata = () => undefined;
  stream.push(bytes, true);
  return stream.crc | 0;
}

/** Writes a zip as a list of blobs, which a browser may keep on disk. */
export class ZipWriter {
  size = 0;
  readonly #parts: Blob[] = [];
  #stored: { bytes: Bytes; blob: Blob } | undefined;
  readonly #zip = new Zip((error, chunk) => {
    if (error) throw error;
    this.size += chunk.length;
    this.#parts.push(chunk === this.#stored?.bytes ? this.#stored.blob : new Blob([chunk]));
  });

  addDeflated(name: string, bytes: Bytes): void {
    const member = new ZipDeflate(name);
    this.#zip.add(member);
    member.push(bytes, true);
  }

  /** Adds bytes as they are. If a `blob` has them already, the zip refers to it, and has no copy. */
  addStored(name: string, bytes: Bytes, blob?: Blob): void {
    const member = new ZipPassThrough(name);
    this.#stored = blob && { bytes, blob };
    this.#zip.add(member);
    member.push(bytes, true);
    this.#stored = undefined;
  }

  finish(): Blob {
    this.#zip.end();
    // A browser would add ".zip" to the name of a file that has the type of a zip.
    return new Blob(this.#parts, { type: "application/octet-stream" });
  }
}
