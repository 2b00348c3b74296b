// Has the phones send what their students have filled in, before something closes the questions.

import { sendInRun, state } from "./server";

const COLLECTING_MS = 2000;

/** Resolves once the phones have sent what is filled in, or at once if nothing could be. */
export async function collectTyped(): Promise<void> {
  const { paced } = state.value.run;
  if (!paced || paced.ended) return;
  await sendInRun("collect_paced");
  await new Promise((resolve) => setTimeout(resolve, COLLECTING_MS));
}
