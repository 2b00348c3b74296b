/** Finds out whether the keys of a text name their options by label or by text. */

import { parseAnswerLine } from "../answers/correct-options";
import { findKeyStyle, type KeyStyles, type RawOption, trimKey } from "../answers/named-options";
import { type Block, hasOptions } from "./blocks";

/** In Aiken's format, the key is always a letter. */
const AIKEN = /^ANSWER: ?[A-Z]$/;

/** Returns a function that lists the styles of all keys. It reads them at its first call. */
export function watchKeyStyles(
  blocks: Block[],
  listOptions: (block: Block) => RawOption[],
): () => KeyStyles {
  const listStyles = (block: Block): KeyStyles => {
    const key = block.settings.find(({ type }) => type === "answer") ?? block.key[0];
    if (!key) return [];
    if (AIKEN.test(key.raw)) return ["capital"];
    const [line = ""] = key.text.split("\n");
    const options = listOptions(block);
    return [findKeyStyle(trimKey(parseAnswerLine(line) || line, options), options)];
  };
  let styles: KeyStyles | undefined;
  return () => (styles ??= blocks.filter(hasOptions).flatMap(listStyles));
}
