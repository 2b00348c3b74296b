// Tracks the data that this laptop has set aside, and which of it the teacher has looked at.

import { computed, effect, signal } from "@preact/signals";
import type { SetAside } from "/ftweb/backups.js";
import { connection, status } from "../model/server";
import { loadBackups } from "./sources";

const SEEN_KEY = "voting-set-aside-seen";

/** The newest first. It is empty on any device but the laptop itself. */
export const setAsideData = signal<SetAside[]>([]);

function loadSeen(): string[] {
  try {
    return Array.from(JSON.parse(localStorage.getItem(SEEN_KEY) ?? "[]") as string[]);
  } catch {
    return [];
  }
}

const seenIds = signal(loadSeen());

/** What the teacher is still to be told of. */
export const unseenData = computed(() =>
  setAsideData.value.filter(({ id, notice }) => notice || !seenIds.value.includes(id)),
);

/** Notes that she has looked at set-aside data. */
export function markSeen(id: string | undefined): void {
  if (id === undefined || seenIds.value.includes(id)) return;
  seenIds.value = [...seenIds.value, id];
  try {
    localStorage.setItem(SEEN_KEY, JSON.stringify(seenIds.value));
  } catch {
    // Storage is blocked, so she is told again after a reload.
  }
}

/** Notes that she is done with set-aside data, and dismisses ftweb's own notice of it. */
export function markRead(id: string | undefined): void {
  markSeen(id);
  const notice = setAsideData.value.find((one) => one.id === id)?.notice;
  if (notice) connection.answerNotice(notice);
}

/** Whether this is the page that ftweb opens on the laptop. Any other would only be refused. */
export const isLaptopsOwnPage = (): boolean =>
  /^(localhost|127(\.\d+){3}|\[::1\])$/.test(location.hostname);

/** Lists the data anew whenever a notice or a laptop comes or goes. */
export function watchSetAside(): void {
  if (!isLaptopsOwnPage()) return;
  const cue = computed(() => {
    const { notices, bridges } = status.value;
    return [...notices.map(({ id }) => id), ...bridges].join();
  });
  effect(() => {
    const asked = cue.value;
    loadBackups()
      .then(({ listSetAside }) => listSetAside(connection))
      .then((all) => {
        if (asked === cue.peek())
          setAsideData.value = all.filter(({ kind, merged }) => kind === "data" && !merged);
        return all;
      })
      .catch(() => undefined); // ftweb is not running
  });
}
