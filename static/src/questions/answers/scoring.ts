/**
 * Reads and writes a question's marking, which says how it is scored. Each export writes it as
 * `weight=2 partial strict shuffled`, or a part of that.
 */

import { type Draft, type Kind, LIMITS } from "../model";

const SWITCHES = ["partial", "strict", "shuffled"] as const;

export type Marking = Pick<Draft, "weight" | (typeof SWITCHES)[number]>;

/** The kinds of question that each switch applies to. */
export const KINDS_BY_SWITCH: Record<(typeof SWITCHES)[number], Kind[]> = {
  partial: ["multiple", "matching", "ordering"],
  strict: ["short", "number"],
  shuffled: ["single", "multiple", "ranking"],
};

/**
 * Matches a line that gives the marking. It is strict, since a question's own text may have a line
 * that begins with "Marking:".
 */
export const MARKING_LINE =
  /^marking: *(?=\w)((?:(?:partial|strict|shuffled) *)*(?:weight *=.*)?)$/i;

export function writeMarking(marking: Marking): string {
  const { weight = 1 } = marking;
  const words = SWITCHES.filter((name) => marking[name]);
  return (weight === 1 ? words : [`weight=${weight}`, ...words]).join(" ");
}

/**
 * Parses a marking. Returns undefined if the text is not one, or does not fit the question's kind.
 */
export function readMarking(text: string, { kind }: Draft): Marking | undefined {
  const marking: Marking = {};
  for (const word of text.toLowerCase().trim().replace(/ *= */, "=").split(/\s+/)) {
    const name = SWITCHES.find((one) => one === word && KINDS_BY_SWITCH[one].includes(kind));
    const weight = Number(/^weight=([\d.,]+)$/.exec(word)?.[1]?.replace(",", "."));
    if (name) marking[name] = true;
    else if (!(weight <= LIMITS.weight)) return undefined;
    else if (weight !== 1) marking.weight = weight;
  }
  return marking;
}
