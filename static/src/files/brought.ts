/** The files that somebody has dropped or pasted. */

/** What file managers leave in folders. */
const LITTER = /^(\.|~\$|Thumbs\.db$|desktop\.ini$)/i;

/** Browsers give every pasted picture this name. */
const UNNAMED = /^image(\.\w+)$/;

/**
 * Call it while the event is handled; its data is gone afterwards. A folder gives the files in it
 * and below it, but no hidden ones.
 *
 * @throws Error - a folder is empty, or has more than `most` files.
 */
export async function filesFrom(event: DragEvent | ClipboardEvent, most = 10): Promise<File[]> {
  const pasted = "clipboardData" in event;
  const data = pasted ? event.clipboardData : event.dataTransfer;
  if (data === null) return [];
  // Office programs add a picture of the text that was copied.
  if (pasted && data.types.includes("text/plain") && data.types.includes("text/html")) return [];
  const brought = Array.from(data.items, (item) => ({
    file: item.getAsFile(),
    entry: item.webkitGetAsEntry(),
  }));
  const found = brought.map(async ({ file, entry }) => {
    if (entry?.isDirectory) return inFolder(entry as FileSystemDirectoryEntry, most);
    return file === null ? [] : [pasted ? named(file) : file];
  });
  return (await Promise.all(found)).flat();
}

function named(file: File): File {
  const ending = UNNAMED.exec(file.name)?.[1];
  if (ending === undefined) return file;
  const time = new Date().toTimeString().slice(0, 8).replaceAll(":", ".");
  return new File([file], `Picture ${time}${ending}`, { type: file.type });
}

async function inFolder(folder: FileSystemDirectoryEntry, most: number): Promise<File[]> {
  const files: File[] = [];
  for await (const entry of below(folder)) {
    if (files.length >= most) {
      throw new Error(
        `The folder “${folder.name}” has more than ${most} files. Make a zip file of it, and share that.`,
      );
    }
    files.push(await new Promise((resolve, reject) => entry.file(resolve, reject)));
  }
  if (files.length === 0) throw new Error(`The folder “${folder.name}” has no files.`);
  return files;
}

async function* below(folder: FileSystemDirectoryEntry): AsyncGenerator<FileSystemFileEntry> {
  const reader = folder.createReader();
  for (;;) {
    // oxlint-disable-next-line no-await-in-loop -- a reader gives one batch at a time
    const batch = await new Promise<FileSystemEntry[]>((resolve, reject) =>
      reader.readEntries(resolve, reject),
    );
    if (batch.length === 0) return;
    for (const entry of batch.filter(({ name }) => !LITTER.test(name))) {
      if (entry.isDirectory) yield* below(entry as FileSystemDirectoryEntry);
      else yield entry as FileSystemFileEntry;
    }
  }
}
