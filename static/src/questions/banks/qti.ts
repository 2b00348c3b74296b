/** Reads QTI files, and the items of versions 2 and 3. Those of version 1.2 are read by qti1.ts. */

import { allowShuffling } from "../answers/shuffling";
import { findAll, findChild, findChildren, getText, type Tag } from "../files/xml";
import { convertHtml, convertPlainText, type RichText } from "../markup/convert";
import { createNote, createQuestion, type FoundQuestion, type ReaderResult } from "../model";
import {
  BLANK,
  type Pair,
  parseToleranceKey,
  pickBestAnswers,
  setChoices,
  setFeedback,
  setNumberKeys,
  setOrder,
  setPairs,
  setSpellings,
  type WeightedAnswer,
} from "./answers";
import { getMetadataField, readQti1Item } from "./qti1";
import { addItemToSource, takeItems } from "./xml-items";

export function readQti(root: Tag): ReaderResult {
  const cut = findChildren(root)[0]?.cutOff;
  const items = takeItems(root, /^(assessmentitem|item)$/);
  const title =
    findAll(root, /^(assessment|objectbank)$/)[0]?.attributes["title"] ??
    getMetadataField(root, /bank_title/);
  const reading: ReaderResult = {
    format: "QTI",
    title,
    found: [],
    notes: [],
    source: [],
    frame: [],
  };
  // A section may have a text that its questions are about.
  const texts = findAll(root, /^(presentation_material|rubric)$/).filter((one) =>
    getText(one).trim(),
  );
  for (const item of [...items, ...texts].sort((a, b) => a.line - b.line)) {
    const line = addItemToSource(reading, item);
    if (item.cutOff)
      reading.found.push(createQuestion(line, { notes: [createNote("cutOff", line)] }));
    else if (item.name === "item") reading.found.push(readQti1Item(item, line));
    else if (item.name === "assessmentitem")
      reading.found.push(...readQti2Item(item, line, reading));
  }
  if (cut && !items.some(({ cutOff }) => cutOff)) reading.notes.push(createNote("cutOff", 0));
  if (findAll(root, /^(sourcebank_ref|bankentry_item|itemref)$/).length > 0)
    reading.notes.push(createNote("bank", 0));
  return reading;
}

/** Feedback and notes for markers may stand anywhere in the text. */
const HIDDEN = /feedback|^rubricblock$|^endattemptinteraction$/;

/**
 * Returns an item's content with only one interaction. The others are left out, or shown as an
 * ellipsis within a sentence.
 */
function isolateInteraction(tag: Tag, own: Tag | undefined): Tag {
  const kept = tag.children.flatMap((one): Tag["children"] => {
    if (typeof one === "string") return [one];
    if (HIDDEN.test(one.name)) return [];
    if (/^(inlinechoice|textentry)interaction$/.test(one.name)) return [one === own ? BLANK : "…"];
    if (!one.name.endsWith("interaction")) return [isolateInteraction(one, own)];
    return one === own
      ? findChildren(one, "prompt").map((prompt) => isolateInteraction(prompt, own))
      : [];
  });
  return { ...tag, children: kept };
}

const readRichText = (tag: Tag): RichText => convertHtml(isolateInteraction(tag, undefined));

/** Reads an item of QTI 2 or 3. Each of its interactions becomes a question. */
function readQti2Item(item: Tag, first: number, reading: ReaderResult): FoundQuestion[] {
  const body = findChild(item, "itembody") ?? { ...item, children: [] };
  const interactions = findAll(body, /^(?!endattempt).*interaction$/);
  // A template is filled in by a program at each attempt.
  const other =
    (interactions.length > 50 && "composite") ||
    (findChild(item, "templateprocessing") && "template") ||
    (item.attributes["adaptive"] === "true" && "adaptive");
  if (other) return [createQuestion(first, { notes: [createNote("otherKind", first, other)] })];
  const feedback = findAll(item, /feedback/);
  const named = (name: RegExp) =>
    feedback
      .filter(
        ({ attributes: { identifier = "", showhide } }) =>
          name.test(identifier) && showhide !== "hide" && interactions.length === 1,
      )
      .map(readRichText);
  return (interactions.length > 0 ? interactions : [undefined]).map((interaction, at) => {
    const { text, pictures } = convertHtml(isolateInteraction(body, interaction));
    const question = createQuestion(
      interaction && at > 0 ? addItemToSource(reading, interaction) : first,
      {
        question: text || convertPlainText(item.attributes["title"] ?? ""),
        pictures,
      },
    );
    if (interaction) readInteraction(question, interaction, item);
    else question.kind = "slide";
    if (at === 0)
      setFeedback(
        question,
        named(/general|solution|explanation/i),
        named(/^correct/i),
        feedback.map(readRichText),
      );
    return question;
  });
}

function readInteraction(question: FoundQuestion, interaction: Tag, item: Tag): void {
  const type = interaction.name.replace("interaction", "");
  const declared = findChildren(item, "responsedeclaration").find(
    ({ attributes }) => attributes["identifier"] === interaction.attributes["responseidentifier"],
  );
  const stated = findAll(findChild(declared, "correctresponse"), "value").map((one) =>
    getText(one).trim(),
  );
  const entries = findAll(declared, "mapentry").map(({ attributes }) => attributes);
  const scored = entries
    .map(({ mapkey = "", mappedvalue }): WeightedAnswer => ({
      text: mapkey,
      weight: Number(mappedvalue),
    }))
    .filter(({ weight }) => weight > 0);
  const several = declared?.attributes["cardinality"] === "multiple";
  const earning = (several ? scored : pickBestAnswers(question, scored)).map(({ text }) => text);
  const rights = stated.length > 0 ? stated : earning;
  if (type === "choice" || type === "inlinechoice" || type === "order") {
    if (several) question.kind = "multiple";
    readChoices(question, interaction, rights);
  } else if (type === "match") readPairs(question, interaction, rights);
  else if (type === "extendedtext")
    Object.assign(question, { kind: "text", explanation: convertPlainText(stated.join("\n")) });
  else if (type !== "textentry" && type !== "slider")
    question.notes.push(createNote("otherKind", question.line, type));
  else if (/float|integer/.test(declared?.attributes["basetype"] ?? ""))
    readNumber(question, [...stated, ...earning], item, declared?.attributes["identifier"]);
  else {
    const strict = entries.some(({ casesensitive }) => casesensitive === "true");
    setSpellings(question, [...stated, ...earning], strict);
  }
}

const indexChoicesById = (choices: Tag[]) =>
  new Map(choices.map((one) => [one.attributes["identifier"], readRichText(one)]));

function readChoices(question: FoundQuestion, interaction: Tag, rights: string[]): void {
  const tags = findAll(interaction, /^(simple|inline)choice$/);
  const [choices, named] = [indexChoicesById(tags), new Set<string | undefined>(rights)];
  const known = choices.size === tags.length && rights.every((id) => choices.has(id));
  const ordered = interaction.name === "orderinteraction";
  if (ordered && known && named.size === choices.size) {
    setOrder(
      question,
      rights.flatMap((id) => choices.get(id) ?? []),
    );
    return;
  }
  const answers = tags.map((one) =>
    Object.assign(readRichText(one), {
      weight: Number(known && !ordered && named.has(one.attributes["identifier"])),
    }),
  );
  setChoices(question, answers, false);
  const fixed = tags.some(({ attributes }) => attributes["fixed"] === "true");
  if (ordered) Object.assign(question, { kind: "ranking", shuffle: true });
  else if (interaction.attributes["shuffle"] === "true" && !fixed) allowShuffling(question);
}

function readPairs(question: FoundQuestion, interaction: Tag, rights: string[]): void {
  const sets = findChildren(interaction, "simplematchset").map((one) =>
    indexChoicesById(findChildren(one)),
  );
  const links = rights.map((one) => one.split(/\s+/));
  // Either set may be the one whose members each have one partner.
  for (const side of [0, 1]) {
    const [from, to] = [sets[side], sets[1 - side]];
    const partners = new Map(links.map((ids) => [ids[side], to?.get(ids[1 - side])]));
    if (!from || !to || partners.size !== links.length || links.length !== from.size) continue;
    const pairs = Array.from(from, ([id, own]): Pair => [own, partners.get(id) ?? {}]);
    setPairs(question, [...pairs, ...Array.from(to.values(), (one): Pair => [{}, one])]);
    return;
  }
  question.notes.push(createNote("otherKind", question.line, "matrix"));
}

function readNumber(
  question: FoundQuestion,
  values: string[],
  item: Tag,
  id: string | undefined,
): void {
  const [test, ...more] = findAll(item, /^(equal(rounded)?|[gl]te?)$/).filter((one) =>
    findAll(one, "variable").some(({ attributes }) => attributes["identifier"] === id),
  );
  const { tolerancemode = "exact", tolerance = "" } = test?.attributes ?? {};
  const [below = "", above = below] =
    tolerancemode === "exact" ? [] : tolerance.trim().split(/\s+/);
  setNumberKeys(
    question,
    values.map((one) => parseToleranceKey(one, tolerancemode === "relative" ? `${below}%` : below)),
  );
  if (test && (test.name !== "equal" || more.length > 0 || below !== above))
    question.notes.push(createNote("wildcard", question.line, values[0] ?? ""));
}
