// Shows and checks texts that people have typed.

import type { VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { rich } from "/lib/rich.js";
import { t } from "/lib/words.js";

/** A teacher's text, with its code, emphasis and maths. Students' answers stay plain. */
export function RichText({ text }: { text: string }): VNode {
  const element = useRef<HTMLSpanElement>(null);
  useLayoutEffect(() => element.current?.replaceChildren(...rich(text)), [text]);
  return <span dir="auto" ref={element} />;
}

/**
 * Returns an error text if a text has too many characters, and else "". `maxlength` would cut what
 * is pasted.
 */
export function describeExcessLength(text: string, most: number): string {
  const { length } = Array.from(text.trim().normalize());
  return length > most ? t("textTooLong", length, most) : "";
}
