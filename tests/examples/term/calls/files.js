// What saving and dropping a lesson file or a term file call. A file travels in base 64.

import { key } from "../runtime.js";
import { addOffers } from "web/merge/add";
import { collectOwn } from "web/merge/collect";
import { compareCollection } from "web/merge/compare";
import { readFile, writeFile } from "web/formats/file-formats";
import { checkSavedFile, collectTerm, takeOutTerm } from "web/merge/taking-out";

const secret = `secret of ${key}`;
const toFile = (text, name = "dropped.zip") => new File([Buffer.from(text, "base64")], name);
const toText = async (blob) => Buffer.from(await blob.arrayBuffer()).toString("base64");
const compare = async (text) => compareCollection(await readFile(toFile(text), { secret }));

/** Resolves to what some work returns, or to its error as `problem`. */
const attempt = (work) => work().catch((error) => ({ problem: error.message }));

let saved;

export default {
  saveLessonFile: (id) =>
    attempt(async () => toText(await writeFile("lesson", await collectOwn({ lessonIds: [id] })))),
  saveTermFile: (classIds, withLessons) =>
    attempt(async () => {
      const term = await collectTerm({ classIds, withLessons });
      saved = { choice: { classIds, withLessons }, term, file: await writeFile("term", term) };
      return toText(saved.file);
    }),
  takeOutTerm: (picked) =>
    attempt(async () => {
      await checkSavedFile(toFile(picked), saved.file);
      await takeOutTerm(saved.choice, saved.term);
    }),
  /** Returns a file's lessons, "backup", null for a foreign file, or the problem with it. */
  readFile: (text, name) =>
    attempt(async () => {
      const read = await readFile(toFile(text, name), { secret });
      return read?.lessons ?? read;
    }),
  fileOffers: async (text) => (await compare(text)).offers.map((one) => [one.kind, one.relation]),
  /** Adds all that a file offers, and returns the problems. */
  async addFile(text) {
    const comparison = await compare(text);
    const keys = new Set(comparison.offers.map((offer) => offer.key));
    return [...comparison.problems, ...(await addOffers(comparison, keys)).problems];
  },
};
