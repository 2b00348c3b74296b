// Makes slides of a PDF. A file that is refused changes nothing.

/* oxlint-disable no-await-in-loop -- pages keep their order, and leave room for the stage */

import { signal } from "@preact/signals";
import { t } from "/lib/words.js";
import { listQuestions } from "../model/lessons";
import { goTo, stageOnly } from "../model/place";
import { connection, createTag, send, state } from "../model/server";
import { LESSON_PAGES, TITLE_CHARS } from "../rules/generated";
import { importingDecks, loadEngine } from "../slides/decks";
import type { Pdf } from "../slides/engine";
import {
  checkFileLimits,
  reportFileProblem,
  reportProgress,
  enqueueFile,
  uploadFile,
  SLIDES_AT_ONCE,
} from "../slides/uploading";
import { viewImportedLesson } from "./lesson-choice";

const PRESENTATION = /\.(pp[ts][xm]?|pot[xm]|f?odp)$/i;
/** The files in a presentation's zip. A `.key` is Keynote's only then: it may be a quiz's key. */
const ZIPPED_SLIDES = /ppt\/(slides\/|presentation\.xml)|Index\/Slide/;
const TRIAL_SIZE = [160, 160] as const;

/** The last import that is complete. */
export const lastImportedPdf = signal<{ deck: string; pages: number } | undefined>(undefined);

const readHead = (file: File): Promise<string> => file.slice(0, 1024).text();
const readTail = (file: File): Promise<string> => file.slice(-65_536).text();
const truncateText = (text: string, most: number): string =>
  Array.from(text).slice(0, most).join("");

const isPresentation = async (file: File): Promise<boolean> =>
  PRESENTATION.test(file.name) ||
  ((await readHead(file)).startsWith("PK") && ZIPPED_SLIDES.test(await readTail(file)));

/** Whether it is meant as slides. `importPdf` has advice for those that are no PDF after all. */
export async function isPdf(file: File): Promise<boolean> {
  try {
    const named = /\.pdf$/i.test(file.name);
    return named || (await readHead(file)).startsWith("%PDF-") || (await isPresentation(file));
  } catch {
    return false; // whoever reads it next says why that fails
  }
}

/** Adds slides to a lesson, or else to a new one. Resolves to whether it did. */
export function importPdf(file: File, lessonId?: string): Promise<boolean> {
  if (!stageOnly.value) goTo("edit");
  return enqueueFile(file, async () => {
    lastImportedPdf.value = undefined;
    const [pdf, deck] = [await readPdf(file), createTag()];
    importingDecks.set(deck, pdf);
    try {
      const others = listQuestions(state.value, lessonId ?? "").filter(([, { page }]) => page);
      const slides = others.length + pdf.pages;
      if (slides > LESSON_PAGES) throw new Error(t("pdfLong", slides, LESSON_PAGES));
      reportProgress({ first: { deck, number: 1 } });
      if (!(await hasContent(pdf))) throw new Error(t("pdfDamaged"));
      await saveDeck(file, deck, pdf.pages, lessonId);
      const flawed = await findFlawedPages(pdf);
      if (flawed.length > 0) reportFileProblem(file, t("pdfFlawed", flawed.join(", ")));
      lastImportedPdf.value = { deck, pages: pdf.pages };
    } finally {
      importingDecks.delete(deck);
      pdf.close();
    }
  });
}

async function readPdf(file: File): Promise<Pdf> {
  const marked = (await readHead(file)).includes("%PDF-");
  if (!marked && (await isPresentation(file))) throw new Error(t("pdfSaveAs"));
  checkFileLimits(file);
  if (!marked) throw new Error(t("pdfOther"));
  // Of a file that breaks off, pdf.js may show an earlier version, or pages without their pictures.
  const tail = await readTail(file);
  if (tail.lastIndexOf("%%EOF") <= tail.lastIndexOf(" obj")) throw new Error(t("pdfDamaged"));
  const { openPdf } = await loadEngine();
  return openPdf(new Uint8Array(await file.arrayBuffer())).catch((error: Error | Event) => {
    if (error instanceof Event) throw new Error(t("pdfNoReader"));
    throw new Error(t(error.name === "PasswordException" ? "pdfLocked" : "pdfDamaged"));
  });
}

async function hasContent(pdf: Pdf): Promise<boolean> {
  for (let number = 1; number <= pdf.pages; number++) {
    const { flawed, blank } = await pdf.draw(number, TRIAL_SIZE);
    if (!flawed || !blank) return true;
  }
  return false;
}

/**
 * Returns the pages that cannot be drawn, so that nobody finds out in class. The lesson can be used
 * meanwhile.
 */
async function findFlawedPages(pdf: Pdf): Promise<number[]> {
  const [stop, flawed] = [new AbortController(), [] as number[]];
  reportProgress({ step: t("pdfChecking"), done: 0, cancel: () => stop.abort() });
  for (let number = 1; number <= pdf.pages && !stop.signal.aborted; number++) {
    if ((await pdf.draw(number, TRIAL_SIZE)).flawed) flawed.push(number);
    reportProgress({ done: number / pdf.pages });
  }
  return flawed;
}

async function saveDeck(file: File, deck: string, pages: number, into?: string): Promise<void> {
  const secret = [...crypto.getRandomValues(new Uint8Array(32))];
  const [{ cipher }, key] = await Promise.all([loadEngine(), connection.seal(secret)]);
  const encrypted = cipher(secret).encrypt(new Uint8Array(await file.arrayBuffer()));
  const name = truncateText(file.name.replace(/(.)\.pdf$/i, "$1"), TITLE_CHARS);
  const manifest = await uploadFile(new File([encrypted], `${name}.slides`));
  const lesson_id = into ?? `l${deck}`;
  const slides = Array.from({ length: pages }, (_, at) => ({
    kind: "slide",
    question: t("slideNumber", at + 1),
    page: { deck, number: at + 1 },
    tag: createTag(),
  }));
  if (!into) await send("create_lesson", { tag: deck, title: name });
  try {
    await send("add_deck", { lesson_id, tag: deck, name, key, manifest });
    while (slides.length > 0)
      await send("add_polls", { lesson_id, questions: slides.splice(0, SLIDES_AT_ONCE) });
  } catch (error) {
    await (into
      ? send("remove_deck", { lesson_id, tag: deck })
      : send("delete_lesson", { lesson_id }));
    throw error;
  }
  if (!into) await viewImportedLesson(lesson_id);
}
