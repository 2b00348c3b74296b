/** Does one job for `/ftweb/questions.js`, which then ends this worker. */

import { WRITERS } from "./export/writers";
import type { Job } from "./job";
import { LIMITS } from "./model";
import { readFiles } from "./read";
import { readCells } from "./tables/read-cells";

self.onmessage = ({ data }: MessageEvent<Job>) => {
  if ("files" in data) {
    // No other job sees this change, since each has a worker of its own.
    Object.assign(LIMITS, data.limits);
    self.postMessage(readFiles(data.files, data.picked));
  } else if ("table" in data) self.postMessage(readCells(data.table));
  else self.postMessage(WRITERS[data.format](data.title, data.drafts));
};
