/** QTI items: versions 2 and 3, and version 1.2 as Canvas, Blackboard and text2qti write it. */

import { fromHtml, fromPlain, type Rich } from "./inline";
import { type Found, found, note, type Reading } from "./model";
import { all, child, children, parse, type Tag, textOf } from "./xml";

export function readQti(root: Tag): Reading {
  const items = all(root, /^(assessmentitem|item)$/);
  const questions = items.flatMap((item) => {
    if (item.cutOff) return [found(item.line, { notes: [note("cutOff", item.line)] })];
    const read = item.name === "item" ? [readOld(item)] : readNew(item);
    if (all(item, /feedback/).some((one) => textOf(one).trim()))
      read[0]?.notes.push(note("feedback", item.line));
    return read;
  });
  const cut = children(root)[0]?.cutOff && !items.some(({ cutOff }) => cutOff);
  const title = all(root, "assessment")[0]?.attributes["title"] ?? "";
  return { format: "QTI", title, found: questions, notes: cut ? [note("cutOff", 0)] : [] };
}

function setOptions(question: Found, choices: (Rich & { right: boolean })[]): void {
  question.options = choices.map(({ text, right }) => ({ text, right }));
  if (choices.some(({ pictures }) => pictures.length > 0))
    question.notes.push(note("pictureOptions", question.line));
}

/** Feedback and notes for markers may stand anywhere in the text. */
const HIDDEN = /feedback|^rubricblock$|^endattemptinteraction$/;

/** The item's text as it leads up to one interaction. Others are left out, or shown as blanks. */
function around(tag: Tag, own: Tag | undefined): Tag {
  const kept = tag.children.flatMap((one): Tag["children"] => {
    if (typeof one === "string") return [one];
    if (HIDDEN.test(one.name)) return [];
    if (/^(inlinechoice|textentry)interaction$/.test(one.name))
      return [one === own ? "_____" : "…"];
    if (!one.name.endsWith("interaction")) return [around(one, own)];
    return one === own ? children(one, "prompt").map((prompt) => around(prompt, own)) : [];
  });
  return { ...tag, children: kept };
}

function readNew(item: Tag): Found[] {
  const body = child(item, "itembody") ?? { ...item, children: [] };
  const interactions = all(body, /(?<!endattempt)interaction$/);
  if (interactions.length > 50)
    return [found(item.line, { notes: [note("otherKind", item.line, "composite")] })];
  return (interactions.length > 0 ? interactions : [undefined]).map((interaction) => {
    const { line } = interaction ?? item;
    const { text, pictures } = fromHtml(around(body, interaction));
    const question = found(line, {
      question: text || fromPlain(item.attributes["title"] ?? ""),
      pictures,
    });
    const type = interaction?.name.replace("interaction", "");
    const declared = children(item, "responsedeclaration").find(
      ({ attributes }) =>
        attributes["identifier"] === interaction?.attributes["responseidentifier"],
    );
    // Such an item is filled in by a program at each attempt.
    if (child(item, "templateprocessing")) question.notes.push(note("otherKind", line, "template"));
    else if (item.attributes["adaptive"] === "true")
      question.notes.push(note("otherKind", line, "adaptive"));
    else if (type === undefined) question.kind = "slide";
    else if (type === "choice" || type === "inlinechoice" || type === "order")
      readChoices(question, interaction, declared);
    else if (type === "textentry") question.notes.push(note("answerDropped", line));
    else if (type !== "extendedtext") question.notes.push(note("otherKind", line, type));
    return question;
  });
}

function readChoices(
  question: Found,
  interaction: Tag | undefined,
  declared: Tag | undefined,
): void {
  const ordered = interaction?.name === "orderinteraction";
  const stated = all(child(declared, "correctresponse"), "value").map((one) => textOf(one).trim());
  const scored = all(declared, "mapentry").filter(
    ({ attributes }) => Number(attributes["mappedvalue"]) > 0,
  );
  const several = declared?.attributes["cardinality"] === "multiple";
  const best = Math.max(...scored.map(({ attributes }) => Number(attributes["mappedvalue"])));
  const earning = scored.filter(
    ({ attributes }) => several || Number(attributes["mappedvalue"]) === best,
  );
  const rights = stated.length > 0 ? stated : earning.map(({ attributes }) => attributes["mapkey"]);
  const choices = all(interaction, /^(simple|inline)choice$/);
  const ids = choices.map(({ attributes }) => attributes["identifier"]);
  const known = rights.every((id) => ids.includes(id));
  setOptions(
    question,
    choices.map((one, at) =>
      Object.assign(fromHtml(around(one, undefined)), {
        right: known && !ordered && rights.includes(ids[at]),
      }),
    ),
  );
  if (ordered) Object.assign(question, { kind: "ranking", shuffle: true });
  else if (!known) question.notes.push(note("unclearMark", question.line));
  else if (rights.length === 0) question.notes.push(note("noAnswer", question.line));
  if (several) question.kind = "multiple";
}

/** The text of version 1.2's `material` elements, without those of the options. */
function material(tag: Tag | undefined): Rich {
  const parts = all(tag, /^(mattext|matemtext|mat_formattedtext|matimage|response_label)$/).map(
    (one): Rich => {
      if (one.name === "response_label") return { text: "", pictures: [] };
      if (one.name === "matimage")
        return {
          text: "",
          pictures: [{ alt: one.attributes["label"] ?? "", source: one.attributes["uri"] ?? "" }],
        };
      if (children(one).length > 0) return fromHtml(one);
      const html =
        /html/i.test(one.attributes["texttype"] ?? "") || one.name === "mat_formattedtext";
      return html
        ? fromHtml(parse(textOf(one), "html"))
        : { text: fromPlain(textOf(one).trim()), pictures: [] };
    },
  );
  return {
    text: parts
      .map(({ text }) => text)
      .filter(Boolean)
      .join("\n"),
    pictures: parts.flatMap(({ pictures }) => pictures),
  };
}

function readOld(item: Tag): Found {
  const { line } = item;
  const presentation = child(item, "presentation");
  const { text, pictures } = material(presentation);
  const question = found(line, { question: text, pictures });
  const field = all(item, "qtimetadatafield").find((one) =>
    /question_?type|cc_profile/.test(textOf(child(one, "fieldlabel"))),
  );
  const type = textOf(child(field, "fieldentry") ?? all(item, "bbmd_questiontype")[0]).trim();
  const responses = all(presentation, /^response_(lid|str|num|xy|grp)$/);
  const [response] = responses;
  if (
    responses.length > 1 ||
    /matching|calculated|upload|blanks|dropdowns/i.test(type) ||
    /xy|grp/.test(response?.name ?? "")
  ) {
    question.notes.push(note("otherKind", line, type.replace(/_question$/, "") || "matching"));
  } else if (response === undefined) question.kind = /essay/i.test(type) ? "text" : "slide";
  else if (response.name !== "response_lid") {
    if (all(item, /^var(equal|gte)$/).length > 0) question.notes.push(note("answerDropped", line));
  } else {
    const cardinality = response.attributes["rcardinality"]?.toLowerCase();
    const rights = cardinality === "ordered" ? [] : rightIds(item, cardinality === "multiple");
    setOptions(
      question,
      all(response, "response_label").map((one) =>
        Object.assign(material(one), { right: rights.includes(one.attributes["ident"] ?? "") }),
      ),
    );
    if (cardinality === "ordered") Object.assign(question, { kind: "ranking", shuffle: true });
    else if (!question.options.some(({ right }) => right))
      question.notes.push(note("noAnswer", line));
    if (cardinality === "multiple") question.kind = "multiple";
  }
  return question;
}

/** The options that the conditions with points ask for. */
function rightIds(item: Tag, several: boolean): string[] {
  const conditions = all(item, "respcondition").map((condition) => {
    const points = children(condition, "setvar")
      .filter(
        ({ attributes }) =>
          !/subtract/i.test(attributes["action"] ?? "") &&
          !/incorrect/i.test(attributes["varname"] ?? ""),
      )
      .map((one) => (/max/i.test(textOf(one)) ? 100 : Number(textOf(one)) || 0));
    const ids = all(condition, /^(not|varequal)$/).filter(({ name }) => name === "varequal");
    return { points: Math.max(0, ...points), ids: ids.map((one) => textOf(one).trim()) };
  });
  const best = Math.max(...conditions.map(({ points }) => points));
  return conditions
    .filter(({ points }) => points > 0 && (several || points === best))
    .flatMap(({ ids }) => ids);
}
