/** Opens zip files, which Word documents and spreadsheets are too. */

import { unzipSync } from "fflate";

import { FileRefusal, type InputFile, LIMITS, MEGABYTE } from "../model";

/** What one import may still unpack. Archives inside archives draw on the same amount. */
export interface UnzipBudget {
  bytes: number;
  entries: number;
}

export function createUnzipBudget(): UnzipBudget {
  return { bytes: LIMITS.unpackedMegabytes * MEGABYTE, entries: LIMITS.zipEntries };
}

/** Whether an entry is a file, and not one that an operating system has hidden in the folder. */
const isVisibleFile = ({ name }: { name: string }) =>
  !/(^|\/)(__MACOSX\/|\.(?!rels))|\/$/.test(name);

/**
 * Unpacks a zip file, and takes its size off the budget. Sizes are checked before anything is
 * unpacked, and fflate writes no more than they say.
 */
export function unzip(bytes: Uint8Array, left: UnzipBudget): InputFile[] {
  if ((bytes[6] ?? 0) & 1) throw new FileRefusal("locked");
  let [unpacked, entries] = [0, 0];
  unzipSync(bytes, {
    filter({ size, originalSize }) {
      // Packing adds next to nothing, so this entry understates its size.
      if (size > originalSize * 1.1 + 1_000) throw new FileRefusal("damaged");
      unpacked += originalSize;
      if (unpacked > left.bytes) throw new FileRefusal("unpacksTooLarge", LIMITS.unpackedMegabytes);
      if (++entries > left.entries) throw new FileRefusal("tooManyParts", LIMITS.zipEntries);
      return false;
    },
  });
  left.bytes -= unpacked;
  left.entries -= entries;
  return Object.entries(unzipSync(bytes, { filter: isVisibleFile })).map(([name, content]) => ({
    name: name.replaceAll("\\", "/"),
    bytes: content,
  }));
}

/** Returns the path that `target` means in the file at `from`. */
export function resolvePath(from: string, target: string): string {
  const parts = target.startsWith("/") ? [] : from.split("/").slice(0, -1);
  for (const part of target.split(/[/\\]/)) {
    if (part === "..") parts.pop();
    else if (part !== "." && part !== "") parts.push(part);
  }
  return parts.join("/");
}
