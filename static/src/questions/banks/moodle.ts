/** Reads Moodle XML. */

import { allowShuffling } from "../answers/shuffling";
import { getPictureType } from "../files/pictures";
import { findAll, findChild, findChildren, getText, parseTree, type Tag } from "../files/xml";
import { convertHtml, convertMarkdown, convertPlainText, type RichText } from "../markup/convert";
import { createNote, createQuestion, type FoundQuestion, last, type ReaderResult } from "../model";
import {
  BLANK,
  parseCategoryName,
  parseToleranceKey,
  pickBestAnswers,
  setChoices,
  setFeedback,
  setNumberKeys,
  setOrder,
  setPairs,
  setWildcardSpellings,
} from "./answers";
import { GAPS, readCloze } from "./cloze";
import { addItemToSource, takeItems } from "./xml-items";

export function readMoodle(root: Tag): ReaderResult {
  const reading: ReaderResult = {
    format: "Moodle XML",
    title: "",
    found: [],
    notes: [],
    source: [],
    frame: [],
  };
  const items = takeItems(root, /^question$/);
  const strays = findChildren(root).flatMap((quiz) => findChildren(quiz));
  for (const item of [...items, ...strays].sort((a, b) => a.line - b.line)) {
    const line = addItemToSource(reading, item);
    if (item.attributes["type"] === "category") {
      reading.title ||= parseCategoryName(getText(findChild(item, "category")));
      reading.frame.push(line);
    } else if (item.name === "question") reading.found.push(readQuestion(item, line));
  }
  if (last(findChildren(root))?.cutOff && !last(items)?.cutOff)
    reading.notes.push(createNote("cutOff", (last(reading.source)?.line ?? 0) + 1));
  return reading;
}

const getPlainText = (holder: Tag | undefined): string =>
  getText(findChild(holder, "text") ?? holder).trim();
const getSetting = (item: Tag | undefined, name: string): string =>
  getPlainText(findChild(item, name));
const isOn = (item: Tag, name: string): boolean => /^(1|true)$/i.test(getSetting(item, name));

/** Reads an element's text and its pictures. What matches `gaps` becomes a blank. */
function readRichText(holder: Tag | undefined, gaps?: RegExp): RichText {
  const tag = findChild(holder, "text") ?? holder;
  const text = gaps ? getPlainText(holder).replace(gaps, BLANK) : getPlainText(holder);
  const format = holder?.attributes["format"] ?? "html";
  let rich: RichText;
  if (format === "plain_text" || text === "") rich = { text: convertPlainText(text), pictures: [] };
  else if (format === "markdown") rich = convertMarkdown(text);
  else rich = convertHtml(parseTree(text, "html"));
  if (tag && findChildren(tag).length > 0 && !gaps) rich = convertHtml(tag);
  for (const picture of rich.pictures) {
    const file = findChildren(holder, "file").find(({ attributes: { name = "" } }) =>
      [name, encodeURIComponent(name), name.replaceAll(" ", "%20")].some((one) =>
        picture.source.replace(/\?.*/, "").endsWith(`/${one}`),
      ),
    );
    if (file) picture.source = toDataUrl(file.attributes["name"] ?? "", file) ?? picture.source;
  }
  return rich;
}

function toDataUrl(name: string, file: Tag): string | undefined {
  const type = getPictureType(name);
  return type && `data:image/${type};base64,${getText(file).replace(/\s/g, "")}`;
}

const getWeight = (answer: Tag): number =>
  Number.parseFloat(answer.attributes["fraction"] ?? getSetting(answer, "fraction")) || 0;

const listTypedAnswers = (item: Tag) =>
  findChildren(item, "answer").map((one) => ({
    text: getPlainText(one),
    weight: getWeight(one),
    tolerance: getSetting(one, "tolerance"),
  }));

/** A gap that is filled from a list has the number of its word. */
const SLOTS = /\[\[(\d+)\]\]/g;

function readQuestion(item: Tag, line: number): FoundQuestion {
  const type = item.attributes["type"]?.toLowerCase() ?? "";
  const stem = findChild(item, "questiontext");
  const [cloze, slotted] = [/^(cloze|multianswer)$/.test(type), /^(gapselect|ddwtos)$/.test(type)];
  const { text, pictures } = readRichText(stem, cloze ? GAPS : slotted ? SLOTS : undefined);
  const question = createQuestion(line, {
    question: text || readRichText(findChild(item, "name")).text,
    pictures,
  });
  // Moodle 1.9 kept a picture beside the text.
  const [name, image] = [getSetting(item, "image"), findChild(item, "image_base64")];
  if (name) pictures.push({ alt: "", source: (image && toDataUrl(name, image)) ?? name });
  if (item.cutOff) question.notes.push(createNote("cutOff", line));
  else if (cloze) readCloze(question, getPlainText(stem));
  else if (slotted) readSlot(question, item);
  else if (/^(multichoice(set)?|oumultiresponse|truefalse)$/.test(type))
    readChoices(question, item, type);
  else if (type === "shortanswer")
    setWildcardSpellings(question, listTypedAnswers(item), isOn(item, "usecase"));
  else if (type === "numerical") readNumber(question, item);
  else if (/^(matching|match|ddmatch)$/.test(type)) {
    const pairs = findChildren(item, "subquestion");
    setPairs(
      question,
      pairs.map((one) => [readRichText(one), readRichText(findChild(one, "answer"))]),
    );
  } else if (type === "ordering" || type === "order") {
    const items = findChildren(item, type === "order" ? "subquestion" : "answer");
    const partial = !/^(ALL_OR_NOTHING|-1)$/.test(getSetting(item, "gradingtype"));
    setOrder(
      question,
      items.map((one) => readRichText(one)),
      partial,
    );
    // An old plugin numbers its items, and programs disagree on what other numbers mean.
    const places = items.map((one) => getSetting(one, "answer"));
    if (places.some((place, at) => place && Number(place) !== at + 1))
      question.notes.push(createNote("twoReadings", line, places.join(", ")));
  } else if (type === "description") question.kind = "slide";
  else if (type === "essay") question.kind = "text";
  else question.notes.push(createNote("otherKind", line, type));
  if (isOn(item, "shuffleanswers") && type !== "truefalse") allowShuffling(question);
  const least = question.kind === "multiple" ? 1 : 100;
  const rights = findChildren(item, "answer").filter((one) => getWeight(one) >= least);
  setFeedback(
    question,
    [readRichText(findChild(item, "generalfeedback"))],
    [...rights.map((one) => findChild(one, "feedback")), findChild(item, "correctfeedback")].map(
      (one) => readRichText(one),
    ),
    findAll(item, /^((in|partially)correct)?feedback$|^(hint|graderinfo)$/).map((one) =>
      readRichText(one),
    ),
  );
  return question;
}

function readChoices(question: FoundQuestion, item: Tag, type: string): void {
  const answers = findChildren(item, "answer").map((one) =>
    Object.assign(readRichText(one), { weight: getWeight(one) }),
  );
  const single =
    /^(multichoice|truefalse)$/.test(type) && !/^(false|0)$/i.test(getSetting(item, "single"));
  if (type === "truefalse")
    for (const one of answers) one.text = one.text.replace(/^[tf]/, (first) => first.toUpperCase());
  // Moodle shows "True" first, so a file may always have the right one in the same place.
  if (type === "truefalse" && answers[0]?.text === "False") answers.reverse();
  setChoices(question, answers, single);
  question.kind = single ? "single" : "multiple";
}

function readNumber(question: FoundQuestion, item: Tag): void {
  const answers = pickBestAnswers(question, listTypedAnswers(item));
  setNumberKeys(
    question,
    answers.map(({ text, tolerance }) => parseToleranceKey(text, tolerance)),
  );
  for (const unit of findAll(item, "unit")) {
    const name = getSetting(unit, "unit_name");
    if (!question.unit && Number(getSetting(unit, "multiplier") || 1) === 1) question.unit = name;
    else if (name) question.notes.push(createNote("unit", question.line, name));
  }
}

/** Reads a question whose one gap is filled from a list of words. */
function readSlot(question: FoundQuestion, item: Tag): void {
  const [slot, another] = getSetting(item, "questiontext").matchAll(SLOTS);
  const words = findAll(item, /^(selectoption|dragbox)$/);
  const right = words[Number(slot?.[1]) - 1];
  if (another || !right) question.notes.push(createNote("otherKind", question.line, "cloze"));
  const answers = words
    .filter((one) => getSetting(one, "group") === getSetting(right, "group"))
    .map((one) => Object.assign(readRichText(one), { weight: Number(one === right) }));
  setChoices(question, answers, true);
  // Its editor has people write the right word first.
  question.shuffle = isOn(item, "shuffleanswers");
}
