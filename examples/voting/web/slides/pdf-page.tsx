// Shows a page of a PDF, drawn for the pixels of its box. The box may be in another window.

import type { RefObject, VNode } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { same } from "/lib/polls.js";
import { explain, t } from "/lib/words.js";
import { lesson, state } from "../model/server";
import { fileArrivals } from "../model/stored-files";
import { drawPage } from "./decks";
import type { Page } from "./decks";
import type { DrawnPage, Size } from "./engine";

const RETRY_MS = 5000;
/** The longest side of a canvas. Safari draws none beyond its square. */
const MOST_PIXELS = 4096;
/**
 * How many drawn pages are cached: the last, this and the next slide, for the stage and the small
 * window.
 */
const CACHED_PAGES = 6;

const recent = new Map<string, DrawnPage>();

async function drawCached(page: Page, size: Size, signal: AbortSignal): Promise<DrawnPage> {
  const key = [page.deck, page.number, ...size].join();
  const drawn = recent.get(key) ?? (await drawPage(page, size, signal));
  recent.delete(key);
  recent.set(key, drawn);
  for (const old of [...recent.keys()].slice(0, -CACHED_PAGES)) recent.delete(old);
  return drawn;
}

function findNextPage(page: Page): Page | undefined {
  const pages = lesson.peek()._order.flatMap((id) => state.peek()._questions[id]?.page ?? []);
  return pages[pages.findIndex((one) => same(one, page)) + 1];
}

/**
 * Returns a box's size in the screen's pixels. Unless it is `eager`, a box has a size only while it
 * is in view.
 */
function useSize(box: RefObject<HTMLElement | null>, eager: boolean): Size | undefined {
  const [size, setSize] = useState<Size | undefined>(undefined);
  useLayoutEffect(() => {
    const element = box.current as HTMLElement;
    const view = element.ownerDocument.defaultView ?? window;
    const pixels = (length: number) => Math.min(MOST_PIXELS, length * view.devicePixelRatio);
    function measure(seen: boolean): void {
      const now = seen && ([pixels(element.clientWidth), pixels(element.clientHeight)] as const);
      setSize(now && now[0] > 0 ? now : undefined);
    }
    const observer = eager
      ? new view.ResizeObserver(() => measure(true))
      : new view.IntersectionObserver((changes) => measure(!!changes.pop()?.isIntersecting));
    observer.observe(element);
    measure(eager);
    return () => observer.disconnect();
  }, []);
  return size;
}

interface Props {
  page: Page;
  /** On the stage, the next slide is drawn ahead. A thumbnail has no room for words. */
  look: "stage" | "large" | "thumbnail";
  handle?: string | undefined;
}

export function PdfPage({ page, look, handle }: Props): VNode {
  const canvas = useRef<HTMLCanvasElement>(null);
  const size = useSize(canvas, look !== "thumbnail");
  const [{ text, problem }, setShown] = useState<{ text?: string; problem?: string }>({});

  async function show(fitting: Size, signal: AbortSignal): Promise<void> {
    try {
      const drawn = await (look === "stage" ? drawCached : drawPage)(page, fitting, signal);
      if (signal.aborted || !canvas.current) return;
      const { width, height } = drawn.canvas;
      Object.assign(canvas.current, { width, height })
        .getContext("2d")
        ?.drawImage(drawn.canvas, 0, 0);
      setShown({ text: drawn.text, problem: drawn.flawed ? t("slideFlawed") : "" });
      const next = look === "stage" && findNextPage(page);
      if (next) drawCached(next, fitting, signal).catch(() => undefined);
    } catch (error) {
      if (signal.aborted) return;
      setShown({ problem: explain(error) });
      setTimeout(() => void show(fitting, signal), RETRY_MS);
    }
  }

  useLayoutEffect(() => {
    const wanted = new AbortController();
    if (size && (look !== "thumbnail" || text === undefined)) void show(size, wanted.signal);
    return () => wanted.abort();
  }, [page.deck, page.number, size?.join(), fileArrivals.value]);

  const note = look === "thumbnail" ? problem && "⚠" : (problem ?? t("slideLoading"));
  return (
    <span
      class="pdf-page"
      data-look={look}
      data-testid={handle}
      data-drawn={text === undefined ? undefined : page.number}
    >
      <canvas ref={canvas} role="img" aria-label={text || t("slideNumber", page.number)} />
      {note && (
        <span
          class={problem ? "problem" : "soft"}
          title={look === "thumbnail" ? problem : undefined}
        >
          {note}
        </span>
      )}
    </span>
  );
}
