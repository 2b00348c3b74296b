// The dialog that asks for a class's name and its join code.

import type { VNode } from "preact";
import { TITLE_CHARS } from "../rules/generated";
import { showDialog } from "../ui/dialog";
import { describeExcessLength } from "../ui/text";
import type { CodeChoice } from "./pending";

interface ClassChoice {
  name: string;
  code: CodeChoice;
  /** The id of the column to go on with, or "" to begin one. */
  column: string;
}

/** Returns a class's name without spaces around it. Throws if it is too long. */
export function checkClassName(typed: string): string {
  const name = typed.trim();
  const excess = describeExcessLength(name, TITLE_CHARS);
  if (excess) throw new Error(excess);
  return name;
}

/** Resolves to the fields `name`, `code` and `column`, or to undefined if the teacher cancels. */
export async function askForClass(
  title: string,
  fields: VNode,
  yes: string,
): Promise<ClassChoice | undefined> {
  let answer: ClassChoice | undefined;
  await showDialog([<h2>{title}</h2>, fields], yes, (form) => {
    const name = checkClassName((form.get("name") ?? "") as string);
    const column = (form.get("column") ?? "") as string;
    answer = { name, code: form.get("code") as CodeChoice, column };
  });
  return answer;
}
