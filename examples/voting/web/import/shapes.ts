// Groups questions by their shape. A reader that goes wrong does so for all questions that are typed
// alike, and mostly gives them a shape of their own. So one question of each shape shows the fault.

/** What a shape is told from. A draft has it. */
export interface ShapedDraft {
  kind: string;
  question: string;
  options: { text: string; right: boolean; match?: string | undefined }[];
  accepted?: string[] | undefined;
}

export interface Shape {
  kind: string;
  hasKey: boolean;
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

export function findShape({ kind, question, options, accepted }: ShapedDraft): Shape {
  const isArranged = kind === "matching" || kind === "ordering";
  return {
    kind,
    hasKey: isArranged || !!accepted?.length || options.some(({ right }) => right),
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
