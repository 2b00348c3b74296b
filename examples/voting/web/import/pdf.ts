// Makes slides of a PDF. A file that is refused changes nothing.

/* oxlint-disable no-await-in-loop -- pages keep their order, and leave room for the stage */

import { signal } from "@preact/signals";
import { t } from "/lib/words.js";
import { lookAt } from "../handover/handover";
import { MOST as FIELDS } from "../model/fields";
import { questionsOf } from "../model/lessons";
import { goTo, stageOnly } from "../model/place";
import { connection, newTag, send, state } from "../model/server";
import { arriving, loadEngine } from "../slides/decks";
import type { Pdf } from "../slides/engine";
import { checkRoom, complain, MOST, report, take, upload } from "../slides/uploading";

const PRESENTATION = /\.(pp[ts][xm]?|pot[xm]|f?odp)$/i;
/** The files in a presentation's zip. A `.key` is Keynote's only then: it may be a quiz's key. */
const ZIPPED_SLIDES = /ppt\/(slides\/|presentation\.xml)|Index\/Slide/;
const AT_ONCE = 50;
const TRIAL = [160, 160] as const;

/** The last import that is complete. */
export const imported = signal<{ deck: string; pages: number } | undefined>(undefined);

const headOf = (file: File): Promise<string> => file.slice(0, 1024).text();
const tailOf = (file: File): Promise<string> => file.slice(-65_536).text();
const cut = (text: string, most: number): string => Array.from(text).slice(0, most).join("");

const isPresentation = async (file: File): Promise<boolean> =>
  PRESENTATION.test(file.name) ||
  ((await headOf(file)).startsWith("PK") && ZIPPED_SLIDES.test(await tailOf(file)));

/** Whether it is meant as slides. `importPdf` has advice for those that are no PDF after all. */
export async function isPdf(file: File): Promise<boolean> {
  try {
    const named = /\.pdf$/i.test(file.name);
    return named || (await headOf(file)).startsWith("%PDF-") || (await isPresentation(file));
  } catch {
    return false; // whoever reads it next says why that fails
  }
}

/** Adds slides to a lesson, or else to a new one. Resolves to whether it did. */
export function importPdf(file: File, lessonId?: string): Promise<boolean> {
  if (!stageOnly.value) goTo("edit");
  return take(file, async () => {
    imported.value = undefined;
    const [pdf, deck] = [await read(file), newTag()];
    arriving.set(deck, pdf);
    try {
      const others = questionsOf(state.value, lessonId ?? "").filter(([, { page }]) => page);
      const slides = others.length + pdf.pages;
      if (slides > MOST.slides) throw new Error(t("pdfLong", slides, MOST.slides));
      report({ first: { deck, number: 1 } });
      if (!(await hasContent(pdf))) throw new Error(t("pdfDamaged"));
      await store(file, deck, pdf.pages, lessonId);
      const flawed = await findFlawed(pdf);
      if (flawed.length > 0) complain(file, t("pdfFlawed", flawed.join(", ")));
      imported.value = { deck, pages: pdf.pages };
    } finally {
      arriving.delete(deck);
      pdf.close();
    }
  });
}

async function read(file: File): Promise<Pdf> {
  const marked = (await headOf(file)).includes("%PDF-");
  if (!marked && (await isPresentation(file))) throw new Error(t("pdfSaveAs"));
  checkRoom(file);
  if (!marked) throw new Error(t("pdfOther"));
  // Of a file that breaks off, pdf.js may show an earlier version, or pages without their pictures.
  const tail = await tailOf(file);
  if (tail.lastIndexOf("%%EOF") <= tail.lastIndexOf(" obj")) throw new Error(t("pdfDamaged"));
  const { openPdf } = await loadEngine();
  return openPdf(new Uint8Array(await file.arrayBuffer())).catch((error: Error | Event) => {
    if (error instanceof Event) throw new Error(t("pdfNoReader"));
    throw new Error(t(error.name === "PasswordException" ? "pdfLocked" : "pdfDamaged"));
  });
}

async function hasContent(pdf: Pdf): Promise<boolean> {
  for (let number = 1; number <= pdf.pages; number++) {
    const { flawed, blank } = await pdf.draw(number, TRIAL);
    if (!flawed || !blank) return true;
  }
  return false;
}

/** Nobody should find out in class that a page cannot be drawn. The lesson can be used meanwhile. */
async function findFlawed(pdf: Pdf): Promise<number[]> {
  const [stop, flawed] = [new AbortController(), [] as number[]];
  report({ step: t("pdfChecking"), done: 0, cancel: () => stop.abort() });
  for (let number = 1; number <= pdf.pages && !stop.signal.aborted; number++) {
    if ((await pdf.draw(number, TRIAL)).flawed) flawed.push(number);
    report({ done: number / pdf.pages });
  }
  return flawed;
}

async function store(file: File, deck: string, pages: number, into?: string): Promise<void> {
  const secret = [...crypto.getRandomValues(new Uint8Array(32))];
  const [{ cipher }, key] = await Promise.all([loadEngine(), connection.seal(secret)]);
  const encrypted = cipher(secret).encrypt(new Uint8Array(await file.arrayBuffer()));
  const name = cut(file.name.replace(/(.)\.pdf$/i, "$1"), FIELDS.title);
  const manifest = await upload(new File([encrypted], `${name}.slides`));
  const lesson_id = into ?? `l${deck}`;
  const slides = Array.from({ length: pages }, (_, at) => ({
    kind: "slide",
    question: t("slideNumber", at + 1),
    page: { deck, number: at + 1 },
    tag: newTag(),
  }));
  if (!into) await send("create_lesson", { tag: deck, title: name });
  try {
    await send("add_deck", { lesson_id, tag: deck, name, key, manifest });
    while (slides.length > 0)
      await send("add_polls", { lesson_id, questions: slides.splice(0, AT_ONCE) });
  } catch (error) {
    await (into
      ? send("remove_deck", { lesson_id, tag: deck })
      : send("delete_lesson", { lesson_id }));
    throw error;
  }
  if (!into) await lookAt(lesson_id);
}
