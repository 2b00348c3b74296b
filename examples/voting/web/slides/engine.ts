// Reads and draws PDFs with pdf.js. This is a bundle of its own, which holds all that pdf.js would
// fetch later: once it is loaded, the laptop may go. The part that runs a PDF's scripts is left out.

import { getDocument, PDFWorker } from "pdfjs-dist/legacy/build/pdf.mjs";
import type { PDFPageProxy } from "pdfjs-dist/legacy/build/pdf.mjs";

export { cipher } from "./cipher";

/** From build.mjs: worker-prelude.ts with its files, and then pdf.js's worker. */
declare const PDF_WORKER: string;

/** The worker's warnings that mean a flaw. */
const LEFT_OUT =
  /Unable to decode image|ignoring (errors|XObject|sub-stream)|loadFont -|Invalid stream|Unknown command (?!"NaN")/;

/** A blob has the page's Content-Security-Policy, which allows the decoders' WebAssembly. */
const WORKER = URL.createObjectURL(new Blob([PDF_WORKER], { type: "text/javascript" }));

/** The prelude finds files by their names, but pdf.js uses none of a kind that has no folder. */
const FOLDERS = { cMapUrl: "/", standardFontDataUrl: "/", wasmUrl: "/", iccUrl: "/" };

export type Size = readonly [width: number, height: number];

export interface DrawnPage {
  canvas: HTMLCanvasElement;
  text: string;
  /** A part of the page is missing. */
  flawed: boolean;
  blank: boolean;
}

export interface Pdf {
  pages: number;
  /** Draws a page as large as fits. It rejects if `signal` is aborted before its turn. */
  draw(number: number, size: Size, signal?: AbortSignal): Promise<DrawnPage>;
  close(): void;
}

export async function openPdf(data: Uint8Array): Promise<Pdf> {
  const port = new Worker(WORKER, { type: "module" });
  const worker = PDFWorker.create({ port });
  const task = getDocument({ data, worker, ...FOLDERS, useWorkerFetch: true });
  const close = (): void => void task.destroy().finally(() => port.terminate());
  const crashed = new Promise<never>((_, reject) => (port.onerror = reject));
  const file = await Promise.race([task.promise, crashed]).catch((error: unknown) => {
    close();
    throw error;
  });

  // One page at a time, so that a warning belongs to that page.
  let queue: Promise<unknown> = Promise.resolve();
  let drawing = 0;
  const flawed = new Set<number>();
  port.addEventListener("message", (event: MessageEvent<{ warning?: string }>) => {
    if (LEFT_OUT.test(event.data.warning ?? "")) flawed.add(drawing);
  });

  async function drawNow(number: number, size: Size, signal?: AbortSignal): Promise<DrawnPage> {
    signal?.throwIfAborted();
    drawing = number;
    const canvas = document.createElement("canvas");
    try {
      const page = await file.getPage(number);
      await renderPage(page, canvas, size);
      const text = await extractText(page).catch(() => "");
      page.cleanup();
      const blank = isBlank(canvas);
      return { canvas, text, blank, flawed: flawed.has(number) || (blank && text !== "") };
    } catch {
      return { canvas, text: "", blank: true, flawed: true };
    }
  }

  return {
    pages: file.numPages,
    draw(...wanted) {
      const drawn = queue.then(() => drawNow(...wanted));
      queue = drawn.catch(() => undefined);
      return drawn;
    },
    close: () => void queue.then(close),
  };
}

function renderPage(
  page: PDFPageProxy,
  canvas: HTMLCanvasElement,
  [width, height]: Size,
): Promise<void> {
  const own = page.getViewport({ scale: 1 });
  const viewport = page.getViewport({ scale: Math.min(width / own.width, height / own.height) });
  canvas.width = Math.max(1, Math.round(viewport.width));
  canvas.height = Math.max(1, Math.round(viewport.height));
  canvas.dir = "ltr"; // in an Arabic page each letter would be set off to the left
  const task = page.render({ canvas, viewport });
  // A hidden page's timers fire once a second.
  task.onContinue = (go: () => void) => (document.hidden ? go() : setTimeout(go));
  return task.promise;
}

/** Whether a canvas has one colour only. A damaged font may draw nothing, without any warning. */
function isBlank(canvas: HTMLCanvasElement): boolean {
  const picture = canvas.getContext("2d")?.getImageData(0, 0, canvas.width, canvas.height);
  return !picture || new Uint32Array(picture.data.buffer).every((one, _, all) => one === all[0]);
}

async function extractText(page: PDFPageProxy): Promise<string> {
  const { items } = await page.getTextContent();
  return items
    .map((one) => ("str" in one ? one.str + (one.hasEOL ? "\n" : "") : ""))
    .join("")
    .trim();
}
