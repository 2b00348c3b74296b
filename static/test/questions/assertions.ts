/** Compares a file's first question with what is expected of it. */

import assert from "node:assert/strict";

import type { Draft } from "../../src/questions/model";
import { codes, type Content, read } from "./support";

/** `options` is written as "wrong | +right", or "left > right". */
type Wanted = Partial<Omit<Draft, "options">> & { options?: string };

export function assertFirstQuestion(content: Content, wanted: Wanted, ...reported: string[]): void {
  const report = read(content);
  const draft = report.questions[0]?.draft;
  const options = draft?.options
    .map(({ text, right, match }) => `${right ? "+" : ""}${text}${match ? ` > ${match}` : ""}`)
    .join(" | ");
  const got: Record<string, unknown> = { ...draft, options };
  const compared = Object.fromEntries(Object.keys(wanted).map((name) => [name, got[name]]));
  assert.deepEqual([compared, codes(report)], [wanted, reported]);
}
