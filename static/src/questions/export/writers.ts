/** The formats that a lesson can be exported in. read.ts reads each back unchanged. */

import { writeCsv } from "./csv";
import { writeGift } from "./gift";
import { writeMarkdown } from "./markdown";

export const WRITERS = { md: writeMarkdown, gift: writeGift, csv: writeCsv };
