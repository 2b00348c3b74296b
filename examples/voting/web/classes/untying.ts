// Rewrites the archive's files that tie anonymous ballots to devices (records/untying.py). Pages
// untie such a run whenever they read it, so no table or file has to wait for this.

/* oxlint-disable no-await-in-loop -- one file at a time keeps the page responsive */

import { computed } from "@preact/signals";
import { same } from "/lib/polls.js";
import { state, status } from "../model/server";
import { fileArrivals } from "../model/stored-files";
import { sendThrottled } from "../model/throttle";
import { untieRun } from "../rules/anonymity";
import { ownReader, uploadRun } from "./runs";

/** The pause before the files that could not be rewritten are tried again. */
const RETRY_MS = 60_000;

const listTiedRuns = ({ _archive }: VotingState): string[] =>
  Object.keys(_archive).filter((id) => _archive[id]?.about.tied && _archive[id].file);

async function untieFile(run_id: string): Promise<void> {
  const { about, file } = state.peek()._archive[run_id] ?? {};
  // Deleting a student for good rewrites files too, and would have to begin again.
  if (!about?.tied || !file || "_erasing" in state.peek()) return;
  const saved = (await ownReader.openFile(file)) as ArchivedRun;
  const untied = untieRun(saved);
  const manifest = same(saved, untied) ? null : await uploadRun(untied, file);
  await sendThrottled("automatic:untie_run", { run_id, sha256: file.sha256, manifest });
}

/** Rewrites each tied file that can be read. Resolves to whether that is all of them. */
export async function untieArchive(): Promise<boolean> {
  let isWhole = true;
  // Results names the lessons that cannot be read.
  for (const id of listTiedRuns(state.peek())) await untieFile(id).catch(() => (isWhole = false));
  return isWhole;
}

/** Unties the archive whenever it has tied files, and a laptop is there to take the new ones. */
export function watchTiedRuns(): void {
  const cause = computed(() => {
    const tied = status.value.bridges.length > 0 ? listTiedRuns(state.value) : [];
    return tied.length > 0
      ? [tied.at(-1), fileArrivals.value, "_erasing" in state.value].join()
      : "";
  });
  let [turn, timer] = [Promise.resolve(), 0];
  async function untie(): Promise<void> {
    clearTimeout(timer);
    if (cause.peek() && !(await untieArchive())) timer = window.setTimeout(queue, RETRY_MS);
  }
  function queue(): void {
    turn = turn.then(untie);
  }
  cause.subscribe(queue);
}
