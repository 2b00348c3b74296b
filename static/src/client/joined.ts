/** What a page does once it has joined. It is loaded then, so that the first vote need not wait. */

import type * as Awake from "../entry/awake";
import type * as Notices from "../entry/notices";
import { helpWithoutBridge } from "../kit/no-bridge";
import { installLoader } from "../loader/install";
import { loadModule, type WithLoader } from "../module";
import type { Notice } from "../protocol/page-status";
import type { PageToNet } from "../protocol/workers";
import { supplyDialogs } from "./dialogs";

type Post = (message: PageToNet) => void;

/** Follow the page's status until `signal` says that it has left. */
export function accompany(
  post: Post,
  ...[watch, connect, signal, words]: Parameters<typeof helpWithoutBridge>
): void {
  if (signal.aborted) return;
  supplyDialogs();
  if ((globalThis as WithLoader).ftwebLoader === undefined) watch(installLoader());
  helpWithoutBridge(watch, connect, signal, words);
  const showNotices = lazyNotices(post, words);
  let awake: Promise<void> | undefined;
  const unsubscribe = watch(({ notices, presenter }) => {
    showNotices(notices);
    if (presenter) {
      awake ??= loadModule<typeof Awake>("awake.js", import.meta.url).then(
        ({ keepScreenOn }) => keepScreenOn(signal, words),
        () => undefined,
      );
    }
  });
  signal.addEventListener("abort", () => {
    unsubscribe();
    showNotices([]);
  });
}

function lazyNotices(post: Post, words?: object): (notices: readonly Notice[]) => void {
  let panel: Promise<ReturnType<typeof Notices.createNotices>> | undefined;
  return (notices) => {
    if (notices.length > 0) {
      panel ??= loadModule<typeof Notices>("notices.js", import.meta.url).then(
        ({ createNotices }) =>
          createNotices((notice, choice) => post({ kind: "answer", notice, choice }), words),
      );
    }
    panel?.then(
      (show) => show(notices),
      () => (panel = undefined),
    );
  };
}
