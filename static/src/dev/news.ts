/** Events from `ftweb dev` to its pages, and messages between the pages and the playground. */

import * as v from "valibot";

import type { FtwebStatus } from "../protocol/page-status";

export const NEWS = "/ftweb/dev/news";

const Frame = v.object({
  type: v.picklist(["request", "reply", "message", "outcome"]),
  payload: v.optional(v.unknown(), null),
  error: v.nullish(v.object({ code: v.string(), message: v.string() })),
});

const News = v.variant("event", [
  /** Which run of the bridge this is. */
  v.object({ event: v.literal("run"), run: v.string() }),
  /** Where phones join, since the join code was replaced. */
  v.object({ event: v.literal("join"), path: v.string() }),
  /** Why the last saved version cannot run; empty if it can. */
  v.object({ event: v.literal("mistake"), message: v.string() }),
  v.object({ event: v.literal("version"), saved: v.string(), pages: v.array(v.string()) }),
  v.object({ event: v.literal("state"), index: v.number(), state: v.unknown() }),
  v.object({ event: v.literal("frame"), device: v.string(), frame: Frame }),
]);

export type News = v.InferOutput<typeof News>;
export type Seen = v.InferOutput<typeof Frame>;

/** Subscribe to the events. The subscription survives a restart of the bridge. */
export function listen(hear: (news: News) => void, query = ""): void {
  new EventSource(`${NEWS}${query}`).addEventListener("message", ({ data }) =>
    hear(v.parse(News, JSON.parse(String(data)))),
  );
}

/** From a page to the playground that shows it. */
export type FromPage =
  | { readonly kind: "status"; readonly status: FtwebStatus }
  | { readonly kind: "trouble"; readonly text: string };

/** From the playground to a page. */
export interface ToPage {
  readonly hidden: boolean;
}
