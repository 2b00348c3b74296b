// What the buttons call that save questions and tables. A file travels in base 64.

import { loadQuestions } from "../questions.js";
import { toXlsx } from "../../../../static/src/text/xlsx";
import { toCsv } from "web/results/csv";

const encode = (content) => Buffer.from(content).toString("base64");

export default {
  async saveQuestions(title, drafts) {
    const { WRITERS } = await loadQuestions();
    return Object.entries(WRITERS).map(([format, write]) => [format, encode(write(title, drafts))]);
  },
  saveCsv: (table) => encode(toCsv(table)),
  saveXlsx: async (rows) => encode(await toXlsx([{ name: "Schüler", rows }]).arrayBuffer()),
};
