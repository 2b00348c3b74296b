// Uploads the teacher's files one after the other, and shows the progress.

import { signal } from "@preact/signals";
import type { VNode } from "preact";
import { share } from "/ftweb/files.js";
import type { Manifest } from "/ftweb/files.js";
import { explain, t } from "/lib/words.js";
import { state } from "../model/server";
import { FILE_MB, FILES, LESSON_QUESTIONS } from "../rules/generated";
import { Button } from "../ui/controls";
import { showNotice } from "../ui/notice";
import type { Page } from "./decks";
import { PdfPage } from "./pdf-page";

/** The slides of one `add_polls`, which takes no more than a lesson's questions, or 64 KiB. */
export const SLIDES_AT_ONCE = Math.min(LESSON_QUESTIONS, 100);

interface Job {
  name: string;
  step: string;
  /** From 0 to 1. */
  done?: number;
  first?: Page;
  cancel?: (() => void) | undefined;
}

const job = signal<Job | undefined>(undefined);
let queue = Promise.resolve(true);
let waiting = 0;
/** The problems so far. Those of files that were chosen together are shown together. */
let fileProblems: string[] = [];

export function reportProgress(news: Partial<Job>): void {
  job.value &&= { ...job.value, ...news };
}

export function reportFileProblem({ name }: File, why: string): void {
  fileProblems.push(`\u2068${name}\u2069: ${why}`);
  showNotice(fileProblems.join(" "));
}

/** Does the `work` for a file once the earlier files are done. Resolves to whether it worked. */
export function enqueueFile(file: File, work: () => Promise<void>): Promise<boolean> {
  if (waiting++ === 0) fileProblems = [];
  queue = queue.then(async () => {
    job.value = { name: file.name, step: t("fileReading") };
    try {
      await work();
      return true;
    } catch (error) {
      if ((error as { code?: string }).code !== "closed") reportFileProblem(file, explain(error));
      return false;
    } finally {
      job.value = undefined;
      waiting--;
    }
  });
  return queue;
}

export function checkFileLimits({ size }: File): void {
  const files = Object.values(state.value.lessons).flatMap((one) => Object.keys(one._files ?? {}));
  const megabytes = Math.ceil(size / 1e6);
  if (size === 0) throw new Error(t("fileEmpty"));
  if (megabytes > FILE_MB) throw new Error(t("fileHuge", megabytes, FILE_MB));
  if (files.length >= FILES) throw new Error(t("filesMany", FILES));
}

export async function uploadFile(file: File): Promise<Manifest> {
  const sharing = share(file, {
    onProgress({ phase, bytes, size }) {
      const step = t(phase === "waiting" ? "fileWaiting" : "fileSaving");
      reportProgress({ step, done: phase === "hashing" ? 0 : bytes / size });
    },
  });
  reportProgress({ cancel: () => sharing.cancel() });
  await sharing.done;
  reportProgress({ cancel: undefined });
  return (await sharing.described).manifest;
}

/**
 * Scrolls the list up or down to an element. `scrollIntoView` would also move the places sideways.
 */
function bringIntoView(element: HTMLElement | null): void {
  const list = element?.closest(".library");
  if (element && list) list.scrollTop = element.offsetTop - list.clientHeight / 3;
}

export function UploadProgress(): VNode | null {
  if (!job.value) return null;
  const { name, step, done, first, cancel } = job.value;
  return (
    <div class="edit-note uploading" data-testid="slides-progress" ref={bringIntoView}>
      <bdi>{name}</bdi>
      {first && <PdfPage key={first.deck} page={first} look="large" />}
      <span role="status">{step}</span>
      <progress aria-label={step} {...(done !== undefined && { value: done })} />
      {cancel && (
        <Button class="quiet" data-testid="stop-upload" onPress={cancel}>
          {t("cancel")}
        </Button>
      )}
    </div>
  );
}
