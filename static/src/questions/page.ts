/**
 * `/ftweb/questions.js`: reads and writes the voting app's question files (docs/reference/questions.md).
 *
 * The parsers run in a worker, which is loaded for each call. So the page stays responsive, and a file
 * that takes too long can be given up. In the worker, read.ts picks the reader for each file.
 *
 * - export/ writes Markdown, GIFT and CSV.
 * - text/ reads Markdown, plain text and Word.
 * - tables/ reads CSV and Excel, and the tables within a text.
 * - banks/ reads GIFT, Moodle XML and QTI.
 * - report/ validates and flags what any reader has found.
 * - answers/ recognises right answers, numbers, times and kinds, for all formats.
 * - markup/ converts HTML, Markdown and formulas into the markup that pages draw.
 * - files/ handles encodings, zip files, XML and pictures.
 *
 * No folder imports from one that is listed above it, which .oxlintrc.json checks.
 */

import { otherVersion, startWorker } from "../module";
import { getSlidesRefusal } from "./files/slides";
import type { Job } from "./job";
import {
  APP_LIMITS,
  type AppLimits,
  createNote,
  type Draft,
  type Format,
  LIMITS,
  MEGABYTE,
  type Note,
  type Picked,
  type Report,
  type Sheets,
} from "./model";

/** Defined by the build, as in client/page.ts. */
declare const FTWEB_BUILD: string;

/** Runs a job in a new worker. Resolves to undefined if the time runs out. */
function runInWorker<T>(job: Job): Promise<T | undefined> {
  const url = new URL(`/ftweb/runtime/${FTWEB_BUILD}/questions-worker.js`, import.meta.url);
  const worker = startWorker(url, "ftweb-questions");
  let timer: ReturnType<typeof setTimeout>;
  return new Promise<T | undefined>((resolve, reject) => {
    timer = setTimeout(() => resolve(undefined), LIMITS.readSeconds * 1000);
    worker.onmessage = ({ data }: MessageEvent<T>) => resolve(data);
    worker.onerror = ({ error }) =>
      reject(
        otherVersion(error) ??
          Object.assign(new Error("The reader of question files did not load."), {
            code: "no_reader",
          }),
      );
    worker.postMessage(
      job,
      "files" in job ? job.files.map(({ bytes }) => bytes.buffer as ArrayBuffer) : [],
    );
  }).finally(() => {
    clearTimeout(timer);
    worker.terminate();
  });
}

const createRefusal = (file: string, why: Note): Report => ({
  file,
  format: "",
  title: "",
  questions: [],
  notes: [why],
  source: [],
});

const isWithinSizeLimit = ({ size }: File) => size <= LIMITS.fileMegabytes * MEGABYTE;

function checkLimits(limits: AppLimits): void {
  const names = Object.keys(APP_LIMITS);
  for (const [name, value] of Object.entries(limits)) {
    if (!names.includes(name))
      throw new TypeError(`There is no limit "${name}". There are: ${names.join(", ")}.`);
    if (!Number.isFinite(value) || value < 0)
      throw new TypeError(`The limit "${name}" must be a number of 0 or more.`);
  }
}

/**
 * Reads question files, and the pictures that came with them. `picked` says what the columns of
 * tables hold. `limits` says what the app accepts, as far as that differs from `APP_LIMITS`.
 */
export async function readQuestions(
  given: File[],
  picked: Picked[] = [],
  { limits = {} }: { limits?: AppLimits } = {},
): Promise<Report[]> {
  checkLimits(limits);
  const large = given
    .filter((file) => !isWithinSizeLimit(file))
    .map(({ name }) =>
      createRefusal(
        name,
        getSlidesRefusal(name) ?? createNote("tooLarge", 0, LIMITS.fileMegabytes),
      ),
    );
  const chosen = given.filter(isWithinSizeLimit);
  const first = chosen[0]?.name ?? "";
  if (chosen.reduce((sum, { size }) => sum + size, 0) > LIMITS.unpackedMegabytes * MEGABYTE) {
    return [createRefusal(first, createNote("unpacksTooLarge", 0, LIMITS.unpackedMegabytes))];
  }
  const files = await Promise.all(
    chosen.map(async (file) => ({
      name: file.name,
      bytes: new Uint8Array(await file.arrayBuffer()),
    })),
  );
  const reports = await runInWorker<Report[]>({ files, picked, limits });
  return [
    ...large,
    ...(reports ?? [createRefusal(first, createNote("tooSlow", 0, LIMITS.readSeconds))]),
  ];
}

/** Reads the cells of an xlsx, CSV or TSV file as text. */
export async function readTable(file: File): Promise<Sheets> {
  if (!isWithinSizeLimit(file))
    return { sheets: [], notes: [createNote("tooLarge", 0, LIMITS.fileMegabytes)] };
  const table = { name: file.name, bytes: new Uint8Array(await file.arrayBuffer()) };
  const read = await runInWorker<Sheets>({ table });
  return read ?? { sheets: [], notes: [createNote("tooSlow", 0, LIMITS.readSeconds)] };
}

/** Returns the text of a file that `readQuestions` reads back unchanged. */
export async function writeQuestions(
  format: Format,
  title: string,
  drafts: Draft[],
): Promise<string> {
  const text = await runInWorker<string>({ format, title, drafts });
  if (text === undefined) throw new Error("The export took too long.");
  return text;
}
