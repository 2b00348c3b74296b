// Tells the phones what to load ahead of the lesson's questions. See asking/ahead.py.

/* oxlint-disable no-await-in-loop -- one file at a time leaves room for the stage */

import { computed } from "@preact/signals";
import { share } from "/ftweb/files.js";
import type { Manifest } from "/ftweb/files.js";
import { lockPicture, watchPictures } from "/lib/pictures.js";
import { connection, isLessonShared, lesson, send, state, status } from "../model/server";
import { fileArrivals, readStoredFile } from "../model/stored-files";
import { LOCKED_BYTES, LOCKED_FILES } from "../rules/generated";

type Picture = NonNullable<Question["picture"]>;

/** What encrypting adds to a file. */
const TAG_BYTES = 16;
/** A remote leaves the work to the laptop's page, if there is one. */
const REMOTE_WAITS_MS = 2000;
const RETRY_MS = 30_000;
/** A phone could not tell an SVG file by its content. Only a script can add one. */
const RASTER = /^image\/(jpeg|png|gif|webp)$/;
/** As in lessons.py. */
const FORMULA = /\$.*\S\$(?!\d)/s;

const questions = computed(() =>
  lesson.value._order.flatMap((id) => state.value._questions[id] ?? []),
);

/** The lesson's pictures that fit, the first ones first. One that is only selected has none. */
function choosePictures(): Picture[] {
  if (!isLessonShared.value) return [];
  const chosen = new Map<string, Picture>();
  let room = LOCKED_BYTES;
  for (const { picture } of questions.value) {
    if (!picture || chosen.has(picture.id) || !RASTER.test(picture._manifest.media_type)) continue;
    const size = picture._manifest.size + TAG_BYTES;
    if (size > room || chosen.size === LOCKED_FILES) continue;
    chosen.set(picture.id, picture);
    room -= size;
  }
  return [...chosen.values()];
}

/** Each page makes the same file of a picture, so a bridge has it once for all classes. */
async function shareLockedCopy({ id, _manifest }: Picture): Promise<Manifest> {
  const content = await lockPicture(id, await readStoredFile(_manifest));
  const sharing = share(new File([content], "picture.locked"));
  await sharing.done;
  return (await sharing.described).manifest;
}

const listExplanations = (): string[] =>
  lesson.value.maths ? [] : questions.value.flatMap(({ _explanation }) => _explanation ?? []);

/** Whether each sealed text has a formula. Opening one takes some milliseconds. */
const formulas = new Map<string, boolean>();

async function hasSealedFormula(): Promise<boolean> {
  for (const sealed of listExplanations()) {
    if (!formulas.has(sealed)) {
      const text = await connection.open(sealed).catch(() => "");
      formulas.set(sealed, typeof text === "string" && FORMULA.test(text));
    }
    if (formulas.get(sealed)) return true;
  }
  return false;
}

/** Sends what the phones lack. Resolves to whether all pictures could be shared. */
async function updateList(): Promise<boolean> {
  const { id: run, _locked: before = {} } = state.peek().run;
  const [pictures, locked] = [choosePictures(), {} as Record<string, Manifest>];
  const maths = await hasSealedFormula();
  for (const picture of pictures) {
    const copy = before[picture.id] ?? (await shareLockedCopy(picture).catch(() => undefined));
    if (copy) locked[picture.id] = copy;
  }
  const ids = Object.keys(locked);
  if (maths || ids.length !== Object.keys(before).length || ids.some((id) => !before[id]))
    await send("automatic:load_ahead", { run, locked, maths });
  return ids.length === pictures.length;
}

/** Keeps the list in step with the lesson while a laptop is there, and loads it for this page too. */
export function watchAhead(): void {
  let [isDue, isBusy] = [false, false];
  let retry: ReturnType<typeof setTimeout> | undefined;

  async function update(): Promise<void> {
    isDue = isBusy;
    clearTimeout(retry);
    if (isBusy || !status.peek().bridge) return;
    isBusy = true;
    if (matchMedia("(pointer: coarse)").matches)
      await new Promise((done) => setTimeout(done, REMOTE_WAITS_MS));
    const isWhole = await updateList().catch(() => false);
    isBusy = false;
    if (isDue || !isWhole) retry = setTimeout(() => void update(), isDue ? 0 : RETRY_MS);
  }

  watchPictures(connection);
  computed(() => {
    const pictures = choosePictures().map(({ id }) => id);
    const causes = [state.value.run.id, status.value.bridge, fileArrivals.value];
    return [...causes, ...pictures, ...listExplanations()].join();
  }).subscribe(() => void update());
}
