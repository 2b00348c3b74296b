// A text field of the form, with a limit on its length.

import type { RefObject, VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { describeExcessLength } from "../ui/text";
import { locked } from "./editor";

const MOST_ROWS = 12;

interface Props {
  value: string;
  most: number;
  onText: (text: string) => void;
  multiline?: boolean;
  fieldRef?: RefObject<HTMLTextAreaElement | null>;
  id?: string;
  required?: boolean;
  /** What else is wrong with the text. */
  fault?: string;
  onKeyDown?: (event: KeyboardEvent) => void;
  onPaste?: (event: ClipboardEvent) => void;
}

/** The field takes text of any length. One that is too long keeps the form from being saved. */
export function TextField({
  most,
  onText,
  multiline,
  fieldRef,
  fault = "",
  ...rest
}: Props): VNode {
  const [input, own] = [useRef<HTMLInputElement>(null), useRef<HTMLTextAreaElement>(null)];
  const area = fieldRef ?? own;
  const problem = describeExcessLength(rest.value, most) || fault;
  useLayoutEffect(() => (area.current ?? input.current)?.setCustomValidity(problem), [problem]);
  const shared = {
    ...rest,
    class: "field",
    readOnly: locked.value,
    "aria-invalid": problem ? true : undefined,
    onInput: (event: { currentTarget: { value: string } }) => onText(event.currentTarget.value),
  };
  if (!multiline) return <input type="text" dir="auto" ref={input} {...shared} />;
  const rows = Math.min(MOST_ROWS, rest.value.split("\n").length);
  return <textarea dir="auto" ref={area} rows={rows} {...shared} />;
}
