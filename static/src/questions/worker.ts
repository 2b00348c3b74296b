/** Does one job for `/ftweb/questions.js`, which then ends this worker. */

import { WRITERS } from "./export/writers";
import { toFirstRevision } from "./first-revision";
import type { Job } from "./job";
import { readFiles } from "./read";
import { readCells } from "./tables/read-cells";

self.onmessage = ({ data }: MessageEvent<Job>) => {
  if ("files" in data) {
    const reports = readFiles(data.files, data.picked);
    self.postMessage(data.revision > 1 ? reports : reports.map(toFirstRevision));
  } else if ("table" in data) self.postMessage(readCells(data.table));
  else self.postMessage(WRITERS[data.format](data.title, data.drafts));
};
