/**
 * The reader and the writers of ftweb 1.1, for copies of its voting app (../callers.ts).
 *
 * This folder is that release's code. Change it only to correct a wrong result: those apps know no
 * other kinds of question, and have words for no other notes.
 */

import type { Format } from "../model";
import type { Draft, InputFile } from "./model";
import { readFiles } from "./read";
import { WRITERS } from "./write";

type Job = { files: InputFile[] } | { format: Format; title: string; drafts: Draft[] };

self.onmessage = ({ data }: MessageEvent<Job>) => {
  self.postMessage(
    "files" in data ? readFiles(data.files) : WRITERS[data.format](data.title, data.drafts),
  );
};
