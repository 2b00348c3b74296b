// The notice that shows an error or a report until the teacher closes it.

import { signal } from "@preact/signals";
import type { VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { t } from "/lib/words.js";
import { useStableDuringPress } from "./stable-value";

export const notice = signal<string | VNode>("");

/**
 * Shows a notice until it is closed; "" closes it. A text is an error, and is shown in the header.
 * A node is a report. That is shown under Edit, off the projector, since it may quote right
 * answers.
 */
export function showNotice(what: string | VNode): void {
  notice.value = what;
}

/**
 * Scrolls an element to the top. `scrollIntoView` would also scroll sideways, and take the teacher
 * out of another place.
 */
export function scrollUpTo(element: Element | null): void {
  if (!element) return;
  for (let outer = element.parentElement; outer; outer = outer.parentElement) {
    if (outer.id === "main") break;
    outer.scrollTop += element.getBoundingClientRect().top - outer.getBoundingClientRect().top - 16;
  }
}

/**
 * Draws the notice. The page has one for errors and one for reports, and only one of them is drawn
 * at a time.
 */
export function Notice({ reports = false }: { reports?: boolean }): VNode | null {
  const [shown, element] = [useStableDuringPress(notice.value), useRef<HTMLDivElement>(null)];
  useLayoutEffect(() => scrollUpTo(reports ? element.current : null), [shown]);
  if (reports === (typeof shown === "string")) return null;
  return (
    <div
      id="notice"
      role="alert"
      aria-atomic={!reports}
      data-testid="notice"
      data-report={reports || undefined}
      hidden={!shown}
      ref={element}
    >
      <button class="quiet" id="notice-close" onClick={() => showNotice("")}>
        {t("close")}
      </button>
      <div id="notice-text" tabIndex={0}>
        {shown}
      </div>
    </div>
  );
}
