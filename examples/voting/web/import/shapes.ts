// Groups questions by their shape. A reader that goes wrong does so for all questions that are typed
// alike, and mostly gives them a shape of their own. So one question of each shape shows the fault.

import { isArranged } from "../rules/generated";

/** What a shape is told from. A draft has it. */
export interface ShapedDraft {
  kind: Kind;
  question: string;
  options: { text: string; right: boolean; match?: string | undefined }[];
  accepted?: string[] | undefined;
  explanation?: string | undefined;
  strict?: boolean | undefined;
}

export interface Shape {
  kind: string;
  hasKey: boolean;
  /** The import may have made it so, which changes marks. */
  isStrict: boolean;
  options: "none" | "two" | "more";
  /** Whether the question spans several lines. */
  hasLongQuestion: boolean;
  /** Whether an option, or what belongs to it, spans several lines. */
  hasLongOption: boolean;
}

export interface ShapeGroup<Item> {
  /** It is the same for equal shapes, and for no others. */
  key: string;
  shape: Shape;
  /** In the given order. */
  items: [Item, ...Item[]];
}

const hasSeveralLines = (text = ""): boolean => text.trim().includes("\n");

export function findShape({ kind, question, options, accepted, strict }: ShapedDraft): Shape {
  return {
    kind,
    hasKey: isArranged({ kind }) || !!accepted?.length || options.some(({ right }) => right),
    isStrict: !!strict,
    options: options.length === 0 ? "none" : options.length <= 2 ? "two" : "more",
    hasLongQuestion: hasSeveralLines(question),
    hasLongOption: options.some(({ text, match }) => [text, match].some(hasSeveralLines)),
  };
}

/**
 * Groups items, such as a report's `questions`, by the shape of their drafts. The rarest shape comes
 * first, and equally rare ones keep their order.
 */
export function groupByShape<Item extends { draft: ShapedDraft }>(
  items: readonly Item[],
): ShapeGroup<Item>[] {
  const groups = new Map<string, ShapeGroup<Item>>();
  for (const item of items) {
    const shape = findShape(item.draft);
    const key = Object.values(shape).join(" ");
    if (!groups.get(key)?.items.push(item)) groups.set(key, { key, shape, items: [item] });
  }
  return [...groups.values()].sort((a, b) => a.items.length - b.items.length);
}

/** It is added to each length, so that "7" and "12" are alike. */
const SLACK = 8;

/** Returns the lengths of a draft's parts as logarithms, so that their differences are ratios. */
function measureParts(draft: ShapedDraft): number[] {
  const { question, options, accepted = [], explanation = "" } = draft;
  const lengths = options.map(({ text, match = "" }) => text.length + match.length);
  const parts = [question, accepted.join(" "), explanation].map(({ length }) => length);
  const counts = [options.length, options.filter(({ right }) => right).length];
  return [
    ...[...parts, Math.max(0, ...lengths)].map((length) => Math.log(length + SLACK)),
    ...counts.map((count) => Math.log(count + 1)),
  ];
}

/**
 * Sorts the items of one shape so that the best sample comes first: the one that differs most from
 * their median, in the lengths of its question, typed key, explanation and longest option, and in
 * its numbers of options and right ones. A typical question would hide a misread one.
 */
export function rankSamples<Item extends { draft: ShapedDraft }>(items: readonly Item[]): Item[] {
  const measured = items.map((item) => ({ item, parts: measureParts(item.draft) }));
  // Of two in the middle it is the shorter, since a misread mostly adds text.
  const medians = (measured[0]?.parts ?? []).map(
    (_, at) =>
      measured.map(({ parts }) => parts[at] ?? 0).sort((a, b) => a - b)[(items.length - 1) >> 1],
  );
  return measured
    .map(({ item, parts }) => ({
      item,
      distance: Math.hypot(...parts.map((part, at) => part - (medians[at] ?? 0))),
    }))
    .sort((a, b) => b.distance - a.distance)
    .map(({ item }) => item);
}
