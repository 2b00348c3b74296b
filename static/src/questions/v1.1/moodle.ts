/** Moodle XML. Feedback and hints are in elements of their own, which are never read. */

import { categoryName, credit } from "./gift";
import { fromHtml, fromMarkdown, fromPlain, type Rich } from "./inline";
import { type Found, found, last, note, type Reading } from "./model";
import { pictureType } from "./pictures";
import { all, child, children, parse, type Tag, textOf } from "./xml";

export function readMoodle(quiz: Tag): Reading {
  const items = all(quiz, "question");
  const category = items.find(({ attributes }) => attributes["type"] === "category");
  return {
    format: "Moodle XML",
    title: categoryName(textOf(child(category, "category"))),
    found: items.filter(({ attributes }) => attributes["type"] !== "category").map(readQuestion),
    notes: quiz.cutOff && !last(items)?.cutOff ? [note("cutOff", last(items)?.line ?? 1)] : [],
  };
}

function richOf(holder: Tag | undefined): Rich {
  const text = child(holder, "text") ?? holder;
  const format = holder?.attributes["format"] ?? "html";
  let rich: Rich;
  if (format === "plain_text") rich = { text: fromPlain(textOf(text).trim()), pictures: [] };
  else if (format === "markdown") rich = fromMarkdown(textOf(text).trim());
  else rich = fromHtml(text && children(text).length > 0 ? text : parse(textOf(text), "html"));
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

function readQuestion(item: Tag): Found {
  const { line } = item;
  const type = item.attributes["type"]?.toLowerCase() ?? "";
  const { text, pictures } = richOf(child(item, "questiontext"));
  const question = found(line, { question: text || richOf(child(item, "name")).text, pictures });
  // Moodle 1.9 kept a picture beside the text.
  const [name, image] = [textOf(child(item, "image")).trim(), child(item, "image_base64")];
  if (name) pictures.push({ alt: "", source: (image && embedded(name, image)) ?? name });
  const answers = children(item, "answer").map((answer) => ({
    text: richOf(answer).text,
    pictured: richOf(answer).pictures.length > 0,
    weight:
      Number.parseFloat(answer.attributes["fraction"] ?? textOf(child(answer, "fraction"))) || 0,
  }));
  if (item.cutOff) question.notes.push(note("cutOff", line));
  else if (["multichoice", "multichoiceset", "oumultiresponse", "truefalse"].includes(type)) {
    const single =
      /^(multichoice|truefalse)$/.test(type) &&
      !/^(false|0)$/i.test(textOf(child(item, "single")).trim());
    if (type === "truefalse")
      for (const one of answers)
        one.text = one.text.replace(/^[tf]/, (first) => first.toUpperCase());
    if (answers.some((one) => one.pictured)) question.notes.push(note("pictureOptions", line));
    credit(question, answers, single);
    if (!single) question.kind = "multiple";
  } else if (type === "ordering" || type === "order") {
    const items = type === "order" ? children(item, "subquestion").map(richOf) : answers;
    Object.assign(question, {
      kind: "ranking",
      shuffle: true,
      options: items.map((one) => ({ text: one.text, right: false })),
    });
  } else if (type === "shortanswer" || type === "numerical")
    question.notes.push(note("answerDropped", line));
  else if (type === "description") question.kind = "slide";
  else if (type !== "essay") question.notes.push(note("otherKind", line, type));
  if (all(item, /feedback$|^hint$/).some((one) => textOf(one).trim()))
    question.notes.push(note("feedback", line));
  return question;
}
