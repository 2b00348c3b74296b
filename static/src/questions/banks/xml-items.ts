/** Lists the items of an XML file as a person would read them, whatever kind of question they are. */

import { children, parse, type Tag, textOf } from "../files/xml";
import { fromHtml } from "../markup/convert";
import { last, type Reading } from "../model";

/** An item whose end tag is missing holds the next ones. They are taken out of it. */
export function takeItems(tag: Tag, name: RegExp, into: Tag[] = []): Tag[] {
  for (const one of children(tag)) {
    if (name.test(one.name)) into.push(one);
    takeItems(one, name, into);
  }
  tag.children = tag.children.filter((one) => typeof one === "string" || !name.test(one.name));
  return into;
}

/** Pictures' data, and settings whose bare values say nothing. */
const UNSPOKEN =
  /^(file|image_base64|itemmetadata|outcome.*|setvar|responseprocessing|default.*|penalty|hidden|idnumber|single|shuffleanswers|answernumbering|show.*|usecase|unit(grad|pen|sleft).*)$/;

function readable(tag: Tag): string {
  if (UNSPOKEN.test(tag.name)) return "";
  if (children(tag).length === 0) {
    const text = textOf(tag);
    return /<\/\w|<br|<img/i.test(text) ? fromHtml(parse(text, "html")).text : text.trim();
  }
  const running = tag.children.some((one) => typeof one === "string" && one.trim());
  const text = tag.children
    .map((one) => (typeof one === "string" ? one.replace(/\s+/g, " ").trim() : readable(one)))
    .filter(Boolean)
    .join(running ? " " : "\n");
  const { fraction, ident, identifier } = tag.attributes;
  const label = /_label$|choice$/.test(tag.name)
    ? (ident ?? identifier)
    : fraction && `${fraction}%`;
  return label ? `[${label}] ${text}` : text;
}

/** Adds an item to the source, and returns its line. Items that share one get the next numbers. */
export function list({ source }: Reading, item: Tag): number {
  const line = Math.max(item.line, (last(source)?.line ?? 0) + 1);
  source.push({ line, text: readable(item) || `<${item.name}>` });
  return line;
}
