// What the laptop has found when it checked a run (docs/reference/checking.md), and which finding is worse.

import type { Verdict, Verdicts } from "/ftweb/verdicts.js";

/** `away`: the laptop has not answered. `off`: it has, but it does not check. */
export type RunVerdict = Verdict | "away" | "off";

/** The verdicts that files and the archive store. The others only describe a moment. */
const SAVED: Verdict[] = ["checked", "earlier", "missed", "failed", "mended", "differing"];
const BEST_FIRST: RunVerdict[] = ["checked", "pending", "off", "away", ...SAVED.slice(1)];

export const findVerdict = (verdicts: Verdicts | null, id: string): RunVerdict =>
  verdicts ? (verdicts[id] ?? "off") : "away";

export const pickWorst = <Code extends RunVerdict>(codes: Code[]): Code =>
  codes.reduce((worst, code) =>
    BEST_FIRST.indexOf(code) > BEST_FIRST.indexOf(worst) ? code : worst,
  );

export const toSavedVerdict = (code: unknown): Verdict | undefined =>
  SAVED.find((one) => one === code);
