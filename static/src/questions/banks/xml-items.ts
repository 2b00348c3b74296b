/**
 * Finds the items of an XML question bank, and lists each as readable text for the report, whatever
 * kind of question it is.
 */

import { findChildren, getText, parseTree, type Tag } from "../files/xml";
import { convertHtml } from "../markup/convert";
import { last, type ReaderResult } from "../model";

/**
 * Removes the items from the tree and returns them. An item whose end tag is missing holds the next
 * ones, which are taken out of it too.
 */
export function takeItems(tag: Tag, name: RegExp, into: Tag[] = []): Tag[] {
  for (const one of findChildren(tag)) {
    if (name.test(one.name)) into.push(one);
    takeItems(one, name, into);
  }
  tag.children = tag.children.filter((one) => typeof one === "string" || !name.test(one.name));
  return into;
}

/**
 * The elements that the report does not show: pictures' data, and settings whose values say nothing
 * by themselves.
 */
const UNLISTED_TAGS =
  /^(file|image_base64|itemmetadata|outcome.*|setvar|responseprocessing|default.*|penalty|hidden|idnumber|single|shuffleanswers|answernumbering|show.*|usecase|unit(grad|pen|sleft).*)$/;

function toReadableText(tag: Tag): string {
  if (UNLISTED_TAGS.test(tag.name)) return "";
  if (findChildren(tag).length === 0) {
    const text = getText(tag);
    return /<\/\w|<br|<img/i.test(text) ? convertHtml(parseTree(text, "html")).text : text.trim();
  }
  const running = tag.children.some((one) => typeof one === "string" && one.trim());
  const text = tag.children
    .map((one) => (typeof one === "string" ? one.replace(/\s+/g, " ").trim() : toReadableText(one)))
    .filter(Boolean)
    .join(running ? " " : "\n");
  const { fraction, ident, identifier } = tag.attributes;
  const label = /_label$|choice$/.test(tag.name)
    ? (ident ?? identifier)
    : fraction && `${fraction}%`;
  return label ? `[${label}] ${text}` : text;
}

/** Adds an item to the source, and returns its line. Items that share one get the next numbers. */
export function addItemToSource({ source }: ReaderResult, item: Tag): number {
  const line = Math.max(item.line, (last(source)?.line ?? 0) + 1);
  source.push({ line, text: toReadableText(item) || `<${item.name}>` });
  return line;
}
