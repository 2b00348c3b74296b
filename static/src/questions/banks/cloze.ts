/**
 * Reads Moodle's cloze questions, which have a gap such as
 * `{1:SHORTANSWER:=Paris~%50%Lutetia#Long ago}` within their text.
 */

import { allowShuffling } from "../answers/shuffling";
import { getText, parseTree } from "../files/xml";
import { convertHtml } from "../markup/convert";
import { createNote, type FoundQuestion } from "../model";
import { setChoices, setMoodleNumbers, setWildcardSpellings } from "./answers";

export const GAPS = /\{\d*:([A-Z_]+):((?:\\[^]|\{(?!\d*:[A-Z])|[^\\{}])*)\}/g;

/** Gives `question` the answers of the one gap in `text`. */
export function readCloze(question: FoundQuestion, text: string): void {
  const [gap, another] = text.matchAll(GAPS);
  const [, type = "", inside = ""] = another ? [] : (gap ?? []);
  const answers = (inside.match(/(?:\\[^]|[^\\~])+/g) ?? []).map((part) => {
    const [, sign, percent, own = "", feedback] =
      /^\s*(?:(=)|%(-?[\d.,]+)%)?((?:\\[^]|&#|[^\\#])*)#?(.*)/s.exec(part) ?? [];
    const html = own.replace(/\\([}#~/"])/g, "$1");
    const weight = sign ? 100 : Number.parseFloat(percent ?? "0");
    return {
      html,
      text: getText(parseTree(html.replaceAll("<", "&lt;"), "html")),
      weight,
      feedback,
    };
  });
  if (/^(SHORTANSWER|SA|MW)/.test(type))
    setWildcardSpellings(question, answers, type.endsWith("C"));
  else if (/^(NUMERICAL|NM)$/.test(type)) setMoodleNumbers(question, answers);
  else if (/^(MULTI|MC|MR)/.test(type)) {
    question.kind = /^(MULTIRESPONSE|MR)/.test(type) ? "multiple" : "single";
    for (const one of answers) Object.assign(one, convertHtml(parseTree(one.html, "html")));
    setChoices(question, answers, question.kind === "single");
    if (type.endsWith("S")) allowShuffling(question);
  } else question.notes.push(createNote("otherKind", question.line, "cloze"));
  if (answers.some(({ feedback }) => feedback?.trim()))
    question.notes.push(createNote("feedback", question.line));
}
