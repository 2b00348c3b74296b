// Reads and writes lesson files and term files, with the bundle that knows their formats.

import { loadModule } from "/ftweb/client.js";
import { t } from "/lib/words.js";
import { connection } from "../model/server";
import type { Collection, ReportProgress } from "./collection";
import type * as Formats from "./file-formats";
import type { FileProblem } from "./file-problem";

/** Puts a problem with a file into the teacher's language, and throws it. */
function throwInWords(error: unknown): never {
  if ((error as Error | undefined)?.name !== "FileProblem") throw error;
  const { key, values } = error as FileProblem;
  const isolated = values.map((one) =>
    typeof one === "string" ? `\u2068${one || t("untitled")}\u2069` : one,
  );
  throw new Error(t(key, ...isolated), { cause: error });
}

const loadFormats = (): Promise<typeof Formats> =>
  loadModule<typeof Formats>("/built/file-formats.js").catch(() => {
    throw new Error(t("packNeedsLaptop"));
  });

/**
 * Reads a lesson file or a term file, and checks all of it. Resolves to "backup" for a backup, and
 * to undefined for any other file. Rejects if it is ours, but damaged, too new or too large.
 */
export async function readCollectionFile(
  file: File,
  report?: ReportProgress,
): Promise<Collection | "backup" | undefined> {
  // Whoever takes an unreadable file next says why it cannot be read.
  const head = await file
    .slice(0, 2)
    .text()
    .catch(() => "");
  if (head !== "PK" && !/\.ftweb-(lesson|term)$/i.test(file.name)) return undefined;
  const secret = new URL(connection.presenterUrl).hash;
  const collection = await (
    await loadFormats()
  )
    .readFile(file, { secret, report })
    .catch(throwInWords);
  if (typeof collection !== "object") return collection;
  return { ...collection, read: (manifest) => collection.read(manifest).catch(throwInWords) };
}

/** Writes some of this laptop's data as a file. Rejects if any part of it is missing. */
export async function writeCollectionFile(
  kind: Formats.FileKind,
  collection: Collection,
  report?: ReportProgress,
): Promise<Blob> {
  if (collection.problems.length > 0)
    throw new Error(t("packIncomplete", collection.problems.join(" ")));
  return (await loadFormats()).writeFile(kind, collection, report).catch(throwInWords);
}
