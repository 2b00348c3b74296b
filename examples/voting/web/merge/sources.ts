// Opens what the teacher wants to add from: her files, or data that was set aside.

import { loadModule } from "/ftweb/client.js";
import type * as Backups from "/ftweb/backups.js";
import type { Backup, OpenProgress } from "/ftweb/backups.js";
import { explain, t, words } from "/lib/words.js";
import { connection } from "../model/server";
import { collectBackup } from "./collect";
import type { Collection, ReportProgress } from "../formats/collection";
import { readCollectionFile } from "../formats/files";

export interface OpenedSource {
  collection: Collection;
  /** How many of this laptop's missing files it has put back. */
  mended: number;
}

/** What the opening of a source needs from the work that it is part of. */
export interface Opening {
  report: ReportProgress;
  signal: AbortSignal;
  /** Has a backup closed when the work ends. */
  closeLater(backup: Backup<VotingState>): void;
}

export interface Source {
  name: string;
  /** The id of set-aside data. A file has none. */
  setAsideId?: string;
  open(opening: Opening): Promise<OpenedSource>;
}

/** The share of a backup's progress that the laptop takes to open it. */
const OPENING_SHARE = 0.5;

/** Loads the module that opens backups. It comes from the laptop when it is first needed. */
export const loadBackups = (): Promise<typeof Backups> =>
  loadModule<typeof Backups>("/ftweb/backups.js").catch(() =>
    Promise.reject(new Error(t("no_reader"))),
  );

/** Rejects with a backup's error in the teacher's language. */
function translateError(error: unknown): never {
  const { code } = Object(error) as { code?: string };
  throw new Error(words[`backup_${code}`] ?? explain(error));
}

async function readBackup(
  opened: Promise<Backup<VotingState>>,
  opening: Opening,
): Promise<OpenedSource> {
  const backup = await opened.catch(translateError);
  opening.closeLater(backup);
  const collection = await collectBackup(backup, (done) =>
    opening.report(OPENING_SHARE + done * (1 - OPENING_SHARE)),
  );
  return { collection, mended: backup.mended };
}

async function openBackupFile(file: File, opening: Opening): Promise<OpenedSource> {
  const { openBackup } = await loadBackups();
  const { signal, report } = opening;
  const onProgress = ({ done, total }: OpenProgress): void =>
    report((OPENING_SHARE * done) / (total || 1));
  return readBackup(openBackup<VotingState>(connection, file, { onProgress, signal }), opening);
}

/** Returns a file as a source. Opening it fails if it is no lesson file, term file or backup. */
export const makeFileSource = (file: File): Source => ({
  name: file.name,
  async open(opening) {
    const collection = await readCollectionFile(file, opening.report);
    if (!collection) throw new Error(t("backup_not_a_backup"));
    return collection === "backup" ? openBackupFile(file, opening) : { collection, mended: 0 };
  },
});

/** Whether a file is a lesson file, a term file or a backup, even a damaged one. It is quick. */
export function isExchangeFile(file: File): Promise<boolean> {
  // Only our own files are read with progress, so the first report is the answer.
  const reading = readCollectionFile(file, () => {
    throw new Error("It is ours.");
  });
  return reading.then(Boolean, () => true);
}

export const makeSetAsideSource = (id: string, name: string): Source => ({
  name,
  setAsideId: id,
  async open(opening) {
    const { openSetAside } = await loadBackups();
    const { signal } = opening;
    return readBackup(openSetAside<VotingState>(connection, id, { signal }), opening);
  },
});
