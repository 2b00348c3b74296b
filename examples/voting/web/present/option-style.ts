// Gives an element of the stage the colour and shape of an option.

import { useCallback } from "preact/hooks";
import { dress } from "/lib/inputs.js";

/** Returns a ref that gives an element the colour and shape that this option has on phones. */
export const useOptionStyle = (index: number): ((element: HTMLElement | null) => void) =>
  useCallback((element) => void (element && dress(element, index)), [index]);
