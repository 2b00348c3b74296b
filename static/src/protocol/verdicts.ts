/** What a bridge says about the results that it has checked (docs/reference/checking.md). */

import * as v from "valibot";

const CODES = ["checked", "pending", "earlier", "missed", "failed", "mended", "differing"] as const;

export type Verdict = (typeof CODES)[number];

/** By the id of a part of the app's data, such as a run of the voting app. */
export type Verdicts = Readonly<Record<string, Verdict>>;

/** A code of a later release counts as not checked. */
export const VerdictsById = v.record(v.string(), v.fallback(v.picklist(CODES), "earlier"));
