/** Finds what a class must not be shown: a question's answer, or the markup of its file. */

import { foldAnswer } from "../../answers/fold";
import { ANSWER, RIGHT } from "../answers/keywords";
import {
  comparesTags,
  findHtml,
  findProgramCode,
  isAboutCode,
  isAboutFormatting,
  isWrappedInHtml,
  maskCode,
} from "../markup/leftovers";
import { type Code, type Draft, TOLERATED } from "../model";

const ANSWER_LINE = new RegExp(
  `(?:[.?!؟？。)_] +|\\n|[([] ?)\\**((?:(?:${RIGHT}) )?(?:${ANSWER})(?: (?:${RIGHT}))?\\** ?[:：]\\** ?[\\p{L}\\p{N}][^\\n?؟？]{0,80})$`,
  "imu",
);

/**
 * Finds an answer that has run into a text: "Which barks? Answer: Dog". In "Solution: 5 g of salt
 * in 1 l. How strong is it?", the question follows.
 */
const findAnswerLine = (text: string): string | undefined => ANSWER_LINE.exec(maskCode(text))?.[1];

/** The last option may have swallowed the answer line: "Ivy Answer: A". */
const ANSWER_IN_OPTION = new RegExp(`\\S\\s+\\**(?:${ANSWER})\\** ?[:：]\\** ?\\S`, "iu");

const VERDICT = new RegExp(
  `[✓✔✅☑🗸]|(?:[([]|<[-=]+ ?|← ?)(?!right[)\\]])(?:(?:${ANSWER}) )?(?:${RIGHT})(?: (?:${ANSWER}))?!?(?:[)\\]]|$)`,
  "iu",
);

/** Finds an option that says that it is right, where others do not: "Oak (correct)". */
function findTickedOption({ options }: Draft): string | undefined {
  const ticked = options.filter(
    ({ text, right }) =>
      text.length > 3 && (VERDICT.test(maskCode(text)) || (right && /^\[x\] | \[x\]$/i.test(text))),
  );
  // "Yes ✓" beside "No ✗" is a decoration.
  const isDecorated =
    options.every(({ text }) => /^\W*(?:yes|no|true|false)\W*$/i.test(text)) &&
    options.some(({ text }) => /[✗✘❌]/.test(text));
  return ticked.length < options.length && !isDecorated ? ticked[0]?.text : undefined;
}

const toWords = (text: string): string =>
  ` ${(foldAnswer(text.replace(/[^\p{L}\p{M}\p{N}]+/gu, " ")).match(/[\p{L}\p{M}]+|\p{N}+/gu) ?? []).join(" ")} `;

/**
 * Finds the key of a gap within its text: "Acorns grow on the ___, as on any oak." Short words occur
 * anywhere, and "___ (affect/effect)" offers a choice.
 */
function findKeyBesideGap({ question, options, accepted = [] }: Draft): string | undefined {
  const text = maskCode(question);
  if (!text.includes("___") || /\p{L} ?\/ ?\p{L}|\([^()]{1,40}(?:,| or) [^()]{1,40}\)/u.test(text))
    return undefined;
  const words = toWords(text);
  const isShown = (key: string) => /\p{L}{3}/u.test(key) && words.includes(toWords(key));
  if (options.some(({ text: own, right }) => !right && isShown(own))) return undefined;
  return [
    ...accepted.map((key) => key.replace(TOLERATED, "")),
    ...options.flatMap(({ text: own, right }) => (right ? own : [])),
  ].find(
    (key) =>
      !/^(?:the|and|der|die|das|les|l[ao]s|una?|are|was|has|for|you)$/i.test(key) && isShown(key),
  );
}

/** Finds a gap that is filled in, in a question without a key: "Bees carry [pollen]." */
function findFilledGap({ kind, question }: Draft): string | undefined {
  if (kind !== "text" || /[?؟？]/.test(question) || isAboutCode(question)) return undefined;
  return /(?:^|\s)(\[(?!sic\]|[A-Z]{2}\]|\d+ ?(?:marks?|p))[^[\]\n]{0,30}\p{L}{2}[^[\]\n]{0,30}\])(?!\()/u.exec(
    maskCode(question).replace(/^\[[^[\]]*\] (?=\p{Lu})|\[\d[^[\]]*\]$/gu, ""),
  )?.[1];
}

/** Returns the flag for a question that shows its answer, and the text at fault. */
export function findShownAnswer(draft: Draft): [Code, string] | undefined {
  if (draft.kind === "slide") return undefined;
  const told = findAnswerLine(draft.question) ?? findKeyBesideGap(draft) ?? findFilledGap(draft);
  if (told) return ["telling", told];
  const answered = draft.options.filter(({ text }) => ANSWER_IN_OPTION.test(maskCode(text)));
  const option = findTickedOption(draft) ?? (answered.length === 1 ? answered[0]?.text : undefined);
  return option ? ["oddOption", option] : undefined;
}

/** Returns the flag for a question that shows markup which it is not about, and that markup. */
export function findShownMarkup(draft: Draft): [Code, string] | undefined {
  const { question, options, accepted = [], distractors = [], explanation = "" } = draft;
  const choices = [...options.flatMap(({ text, match = "" }) => [text, match]), ...distractors];
  const isSubject = isAboutCode(question) || question.includes("`");
  const showsTags = isSubject || isAboutFormatting(question) || comparesTags(choices);
  const find = (text: string, isAsked: boolean) =>
    findProgramCode(text, isSubject) ?? findHtml(text, isAsked);
  const markup =
    find(question, isAboutCode(question) && !isWrappedInHtml(question)) ??
    [...choices, ...accepted, explanation].map((text) => find(text, showsTags)).find(Boolean);
  return markup ? ["markupShown", markup] : undefined;
}
