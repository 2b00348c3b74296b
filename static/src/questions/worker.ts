/** Does one job for `/ftweb/questions.js`, which then ends this worker. */

import type { Job } from "./job";
import { readFiles } from "./read";
import { WRITERS } from "./write";

self.onmessage = ({ data }: MessageEvent<Job>) => {
  self.postMessage(
    "files" in data ? readFiles(data.files) : WRITERS[data.format](data.title, data.drafts),
  );
};
