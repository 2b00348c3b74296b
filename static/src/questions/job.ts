/**
 * The message that the page sends to the worker. The reply is a list of reports, the sheets of a
 * table, or the text of an exported file.
 */

import type { AppLimits, Draft, Format, InputFile, Picked } from "./model";

export type Job =
  | { files: InputFile[]; picked: Picked[]; limits: AppLimits }
  | { table: InputFile }
  | { format: Format; title: string; drafts: Draft[] };
