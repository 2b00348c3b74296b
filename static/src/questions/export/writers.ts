/** The formats that a lesson can be exported in. read.ts reads each back unchanged. */

import { writeCsv } from "../tables/csv";
import { writeGift } from "./gift";
import { writeMarkdown } from "../text/markdown";

export const WRITERS = { md: writeMarkdown, gift: writeGift, csv: writeCsv };
