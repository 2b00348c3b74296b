/** QTI files, and the items of versions 2 and 3. Those of version 1.2 are read by qti1.ts. */

import { allowShuffling } from "../answers/shuffling";
import { all, child, children, type Tag, textOf } from "../files/xml";
import { fromHtml, fromPlain, type Rich } from "../markup/convert";
import { type Found, found, note, type Reading } from "../model";
import {
  bestOf,
  BLANK,
  setFeedback,
  near,
  type Pair,
  setChoices,
  setKeys,
  setOrder,
  setPairs,
  setSpellings,
  type Weighted,
} from "./answers";
import { fieldOf, readOld } from "./qti1";
import { list, takeItems } from "./xml-items";

export function readQti(root: Tag): Reading {
  const cut = children(root)[0]?.cutOff;
  const items = takeItems(root, /^(assessmentitem|item)$/);
  const title =
    all(root, /^(assessment|objectbank)$/)[0]?.attributes["title"] ?? fieldOf(root, /bank_title/);
  const reading: Reading = { format: "QTI", title, found: [], notes: [], source: [], frame: [] };
  // A section may have a text that its questions are about.
  const texts = all(root, /^(presentation_material|rubric)$/).filter((one) => textOf(one).trim());
  for (const item of [...items, ...texts].sort((a, b) => a.line - b.line)) {
    const line = list(reading, item);
    if (item.cutOff) reading.found.push(found(line, { notes: [note("cutOff", line)] }));
    else if (item.name === "item") reading.found.push(readOld(item, line));
    else if (item.name === "assessmentitem") reading.found.push(...readNew(item, line, reading));
  }
  if (cut && !items.some(({ cutOff }) => cutOff)) reading.notes.push(note("cutOff", 0));
  if (all(root, /^(sourcebank_ref|bankentry_item|itemref)$/).length > 0)
    reading.notes.push(note("bank", 0));
  return reading;
}

/** Feedback and notes for markers may stand anywhere in the text. */
const HIDDEN = /feedback|^rubricblock$|^endattemptinteraction$/;

/** The item's text as it leads up to one interaction. Others are left out, or shown as blanks. */
function around(tag: Tag, own: Tag | undefined): Tag {
  const kept = tag.children.flatMap((one): Tag["children"] => {
    if (typeof one === "string") return [one];
    if (HIDDEN.test(one.name)) return [];
    if (/^(inlinechoice|textentry)interaction$/.test(one.name)) return [one === own ? BLANK : "…"];
    if (!one.name.endsWith("interaction")) return [around(one, own)];
    return one === own ? children(one, "prompt").map((prompt) => around(prompt, own)) : [];
  });
  return { ...tag, children: kept };
}

const richOf = (tag: Tag): Rich => fromHtml(around(tag, undefined));

/** Each interaction is a question. */
function readNew(item: Tag, first: number, reading: Reading): Found[] {
  const body = child(item, "itembody") ?? { ...item, children: [] };
  const interactions = all(body, /^(?!endattempt).*interaction$/);
  // A template is filled in by a program at each attempt.
  const other =
    (interactions.length > 50 && "composite") ||
    (child(item, "templateprocessing") && "template") ||
    (item.attributes["adaptive"] === "true" && "adaptive");
  if (other) return [found(first, { notes: [note("otherKind", first, other)] })];
  const feedback = all(item, /feedback/);
  const named = (name: RegExp) =>
    feedback
      .filter(
        ({ attributes: { identifier = "", showhide } }) =>
          name.test(identifier) && showhide !== "hide" && interactions.length === 1,
      )
      .map(richOf);
  return (interactions.length > 0 ? interactions : [undefined]).map((interaction, at) => {
    const { text, pictures } = fromHtml(around(body, interaction));
    const question = found(interaction && at > 0 ? list(reading, interaction) : first, {
      question: text || fromPlain(item.attributes["title"] ?? ""),
      pictures,
    });
    if (interaction) readInteraction(question, interaction, item);
    else question.kind = "slide";
    if (at === 0)
      setFeedback(
        question,
        named(/general|solution|explanation/i),
        named(/^correct/i),
        feedback.map(richOf),
      );
    return question;
  });
}

function readInteraction(question: Found, interaction: Tag, item: Tag): void {
  const type = interaction.name.replace("interaction", "");
  const declared = children(item, "responsedeclaration").find(
    ({ attributes }) => attributes["identifier"] === interaction.attributes["responseidentifier"],
  );
  const stated = all(child(declared, "correctresponse"), "value").map((one) => textOf(one).trim());
  const entries = all(declared, "mapentry").map(({ attributes }) => attributes);
  const scored = entries
    .map(({ mapkey = "", mappedvalue }): Weighted => ({
      text: mapkey,
      weight: Number(mappedvalue),
    }))
    .filter(({ weight }) => weight > 0);
  const several = declared?.attributes["cardinality"] === "multiple";
  const earning = (several ? scored : bestOf(question, scored)).map(({ text }) => text);
  const rights = stated.length > 0 ? stated : earning;
  if (type === "choice" || type === "inlinechoice" || type === "order") {
    if (several) question.kind = "multiple";
    readChoices(question, interaction, rights);
  } else if (type === "match") readPairs(question, interaction, rights);
  else if (type === "extendedtext")
    Object.assign(question, { kind: "text", explanation: fromPlain(stated.join("\n")) });
  else if (type !== "textentry" && type !== "slider")
    question.notes.push(note("otherKind", question.line, type));
  else if (/float|integer/.test(declared?.attributes["basetype"] ?? ""))
    readNumber(question, [...stated, ...earning], item, declared?.attributes["identifier"]);
  else {
    const strict = entries.some(({ casesensitive }) => casesensitive === "true");
    setSpellings(question, [...stated, ...earning], strict);
  }
}

const byId = (choices: Tag[]) =>
  new Map(choices.map((one) => [one.attributes["identifier"], richOf(one)]));

function readChoices(question: Found, interaction: Tag, rights: string[]): void {
  const tags = all(interaction, /^(simple|inline)choice$/);
  const [choices, named] = [byId(tags), new Set<string | undefined>(rights)];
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
    Object.assign(richOf(one), {
      weight: Number(known && !ordered && named.has(one.attributes["identifier"])),
    }),
  );
  setChoices(question, answers, false);
  const fixed = tags.some(({ attributes }) => attributes["fixed"] === "true");
  if (ordered) Object.assign(question, { kind: "ranking", shuffle: true });
  else if (interaction.attributes["shuffle"] === "true" && !fixed) allowShuffling(question);
}

function readPairs(question: Found, interaction: Tag, rights: string[]): void {
  const sets = children(interaction, "simplematchset").map((one) => byId(children(one)));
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
  question.notes.push(note("otherKind", question.line, "matrix"));
}

function readNumber(question: Found, values: string[], item: Tag, id: string | undefined): void {
  const [test, ...more] = all(item, /^(equal(rounded)?|[gl]te?)$/).filter((one) =>
    all(one, "variable").some(({ attributes }) => attributes["identifier"] === id),
  );
  const { tolerancemode = "exact", tolerance = "" } = test?.attributes ?? {};
  const [below = "", above = below] =
    tolerancemode === "exact" ? [] : tolerance.trim().split(/\s+/);
  setKeys(
    question,
    values.map((one) => near(one, tolerancemode === "relative" ? `${below}%` : below)),
  );
  if (test && (test.name !== "equal" || more.length > 0 || below !== above))
    question.notes.push(note("wildcard", question.line, values[0] ?? ""));
}
