/** Does one job for `/ftweb/questions.js`, which then ends this worker. */

import type { Job } from "../questions/job";
import { readFiles } from "../questions/read";
import { WRITERS } from "../questions/write";

self.onmessage = ({ data }: MessageEvent<Job>) => {
  self.postMessage(
    "files" in data ? readFiles(data.files) : WRITERS[data.format](data.title, data.drafts),
  );
};
