// Holds back changes of the layout during a click, which is lost if its button moves between the
// press and the release.

import { signal } from "@preact/signals";
import { useRef } from "preact/hooks";

const pressed = signal(false);
addEventListener("pointerdown", () => (pressed.value = true), true);
// A menu or a list of options swallows the release, so whatever follows it counts too.
addEventListener("pointermove", ({ buttons }) => buttons || (pressed.value = false), true);
for (const type of ["pointerup", "pointercancel", "change", "keydown"]) {
  addEventListener(type, () => (pressed.value = false), true);
}

/**
 * Returns the value, or during a press the value from before it. Use it for news that takes up
 * room.
 */
export function useStableDuringPress<Value>(value: Value): Value {
  const held = useRef(value);
  if (held.current !== value && !pressed.value) held.current = value;
  return held.current;
}
