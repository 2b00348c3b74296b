/** What the page asks of the worker. The answer is a list of reports, sheets, or the text of a file. */

import type { Draft, Format, InputFile, Picked } from "./model";

export type Job =
  | { files: InputFile[]; picked: Picked[] }
  | { table: InputFile }
  | { format: Format; title: string; drafts: Draft[] };
