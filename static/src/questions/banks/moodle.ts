/** Moodle XML. */

import { allowShuffling } from "../answers/shuffling";
import { pictureType } from "../files/pictures";
import { all, child, children, parse, type Tag, textOf } from "../files/xml";
import { fromHtml, fromMarkdown, fromPlain, type Rich } from "../markup/convert";
import { type Found, found, last, note, type Reading } from "../model";
import {
  bestOf,
  BLANK,
  categoryName,
  setFeedback,
  near,
  setChoices,
  setKeys,
  setOrder,
  setPairs,
  setPatterns,
} from "./answers";
import { GAPS, readCloze } from "./cloze";
import { list, takeItems } from "./xml-items";

export function readMoodle(root: Tag): Reading {
  const reading: Reading = {
    format: "Moodle XML",
    title: "",
    found: [],
    notes: [],
    source: [],
    frame: [],
  };
  const items = takeItems(root, /^question$/);
  const strays = children(root).flatMap((quiz) => children(quiz));
  for (const item of [...items, ...strays].sort((a, b) => a.line - b.line)) {
    const line = list(reading, item);
    if (item.attributes["type"] === "category") {
      reading.title ||= categoryName(textOf(child(item, "category")));
      reading.frame.push(line);
    } else if (item.name === "question") reading.found.push(readQuestion(item, line));
  }
  if (last(children(root))?.cutOff && !last(items)?.cutOff)
    reading.notes.push(note("cutOff", (last(reading.source)?.line ?? 0) + 1));
  return reading;
}

const plainOf = (holder: Tag | undefined): string => textOf(child(holder, "text") ?? holder).trim();
const setting = (item: Tag | undefined, name: string): string => plainOf(child(item, name));
const isOn = (item: Tag, name: string): boolean => /^(1|true)$/i.test(setting(item, name));

/** What matches `gaps` becomes a blank. */
function richOf(holder: Tag | undefined, gaps?: RegExp): Rich {
  const tag = child(holder, "text") ?? holder;
  const text = gaps ? plainOf(holder).replace(gaps, BLANK) : plainOf(holder);
  const format = holder?.attributes["format"] ?? "html";
  let rich: Rich;
  if (format === "plain_text" || text === "") rich = { text: fromPlain(text), pictures: [] };
  else if (format === "markdown") rich = fromMarkdown(text);
  else rich = fromHtml(parse(text, "html"));
  if (tag && children(tag).length > 0 && !gaps) rich = fromHtml(tag);
  for (const picture of rich.pictures) {
    const file = children(holder, "file").find(({ attributes: { name = "" } }) =>
      [name, encodeURIComponent(name), name.replaceAll(" ", "%20")].some((one) =>
        picture.source.replace(/\?.*/, "").endsWith(`/${one}`),
      ),
    );
    if (file) picture.source = embedded(file.attributes["name"] ?? "", file) ?? picture.source;
  }
  return rich;
}

function embedded(name: string, file: Tag): string | undefined {
  const type = pictureType(name);
  return type && `data:image/${type};base64,${textOf(file).replace(/\s/g, "")}`;
}

const weightOf = (answer: Tag): number =>
  Number.parseFloat(answer.attributes["fraction"] ?? setting(answer, "fraction")) || 0;

const typedAnswers = (item: Tag) =>
  children(item, "answer").map((one) => ({
    text: plainOf(one),
    weight: weightOf(one),
    tolerance: setting(one, "tolerance"),
  }));

/** A gap that is filled from a list has the number of its word. */
const SLOTS = /\[\[(\d+)\]\]/g;

function readQuestion(item: Tag, line: number): Found {
  const type = item.attributes["type"]?.toLowerCase() ?? "";
  const stem = child(item, "questiontext");
  const [cloze, slotted] = [/^(cloze|multianswer)$/.test(type), /^(gapselect|ddwtos)$/.test(type)];
  const { text, pictures } = richOf(stem, cloze ? GAPS : slotted ? SLOTS : undefined);
  const question = found(line, { question: text || richOf(child(item, "name")).text, pictures });
  // Moodle 1.9 kept a picture beside the text.
  const [name, image] = [setting(item, "image"), child(item, "image_base64")];
  if (name) pictures.push({ alt: "", source: (image && embedded(name, image)) ?? name });
  if (item.cutOff) question.notes.push(note("cutOff", line));
  else if (cloze) readCloze(question, plainOf(stem));
  else if (slotted) readSlot(question, item);
  else if (/^(multichoice(set)?|oumultiresponse|truefalse)$/.test(type))
    readChoices(question, item, type);
  else if (type === "shortanswer") setPatterns(question, typedAnswers(item), isOn(item, "usecase"));
  else if (type === "numerical") readNumber(question, item);
  else if (/^(matching|match|ddmatch)$/.test(type)) {
    const pairs = children(item, "subquestion");
    setPairs(
      question,
      pairs.map((one) => [richOf(one), richOf(child(one, "answer"))]),
    );
  } else if (type === "ordering" || type === "order") {
    const items = children(item, type === "order" ? "subquestion" : "answer");
    const partial = !/^(ALL_OR_NOTHING|-1)$/.test(setting(item, "gradingtype"));
    setOrder(
      question,
      items.map((one) => richOf(one)),
      partial,
    );
    // An old plugin numbers its items, and programs disagree on what other numbers mean.
    const places = items.map((one) => setting(one, "answer"));
    if (places.some((place, at) => place && Number(place) !== at + 1))
      question.notes.push(note("twoReadings", line, places.join(", ")));
  } else if (type === "description") question.kind = "slide";
  else if (type === "essay") question.kind = "text";
  else question.notes.push(note("otherKind", line, type));
  if (isOn(item, "shuffleanswers") && type !== "truefalse") allowShuffling(question);
  const least = question.kind === "multiple" ? 1 : 100;
  const rights = children(item, "answer").filter((one) => weightOf(one) >= least);
  setFeedback(
    question,
    [richOf(child(item, "generalfeedback"))],
    [...rights.map((one) => child(one, "feedback")), child(item, "correctfeedback")].map((one) =>
      richOf(one),
    ),
    all(item, /^((in|partially)correct)?feedback$|^(hint|graderinfo)$/).map((one) => richOf(one)),
  );
  return question;
}

function readChoices(question: Found, item: Tag, type: string): void {
  const answers = children(item, "answer").map((one) =>
    Object.assign(richOf(one), { weight: weightOf(one) }),
  );
  const single =
    /^(multichoice|truefalse)$/.test(type) && !/^(false|0)$/i.test(setting(item, "single"));
  if (type === "truefalse")
    for (const one of answers) one.text = one.text.replace(/^[tf]/, (first) => first.toUpperCase());
  // Moodle shows "True" first, so a file may always have the right one in the same place.
  if (type === "truefalse" && answers[0]?.text === "False") answers.reverse();
  setChoices(question, answers, single);
  question.kind = single ? "single" : "multiple";
}

function readNumber(question: Found, item: Tag): void {
  const answers = bestOf(question, typedAnswers(item));
  setKeys(
    question,
    answers.map(({ text, tolerance }) => near(text, tolerance)),
  );
  for (const unit of all(item, "unit")) {
    const name = setting(unit, "unit_name");
    if (!question.unit && Number(setting(unit, "multiplier") || 1) === 1) question.unit = name;
    else if (name) question.notes.push(note("unit", question.line, name));
  }
}

function readSlot(question: Found, item: Tag): void {
  const [slot, another] = setting(item, "questiontext").matchAll(SLOTS);
  const words = all(item, /^(selectoption|dragbox)$/);
  const right = words[Number(slot?.[1]) - 1];
  if (another || !right) question.notes.push(note("otherKind", question.line, "cloze"));
  const answers = words
    .filter((one) => setting(one, "group") === setting(right, "group"))
    .map((one) => Object.assign(richOf(one), { weight: Number(one === right) }));
  setChoices(question, answers, true);
  // Its editor has people write the right word first.
  question.shuffle = isOn(item, "shuffleanswers");
}
