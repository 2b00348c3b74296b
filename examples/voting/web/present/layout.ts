// Computes where things go on the projector: pages of a list, places with ties, and the words of a
// cloud.

import { attendees } from "../rules/roll";
import { compareNames } from "../model/compare-names";

/** Cuts a list into pages of at most so many items and characters. */
export function paginate<Item extends { label: string }>(
  items: Item[],
  most: number,
  chars: number,
): Item[][] {
  const pages: Item[][] = [];
  let used = 0;
  for (const item of items) {
    const page = pages.at(-1);
    used += item.label.length;
    if (page && page.length < most && used <= chars) page.push(item);
    else {
      pages.push([item]);
      used = item.label.length;
    }
  }
  return pages;
}

export interface Tie {
  place: number;
  points: number;
  names: string[];
}

/** Returns the students who have points, by place. Names that await approval are left out. */
export function standings({ scores, names }: Lesson): Tie[] {
  const ties = new Map<number, Tie>();
  for (const { name, devices, approved } of attendees(names)) {
    const { place, points } = devices.map((device) => scores._of?.[device]).find(Boolean) ?? {};
    if (!place || !points || !approved) continue;
    const tie = ties.get(place) ?? { place, points, names: [] };
    tie.names.push(name);
    ties.set(place, tie);
  }
  for (const tie of ties.values()) tie.names.sort(compareNames);
  return [...ties.values()].sort((a, b) => a.place - b.place);
}

interface Size {
  width: number;
  height: number;
}

interface Point {
  x: number;
  y: number;
}

/** A cloud is this much wider than high. */
const ASPECT = 2.2;

/**
 * Puts each box on the first free spot of a spiral, so the first ones are in the middle. Returns
 * their centres, measured from the centre of the whole, and its size.
 */
export function placeOnSpiral(sizes: Size[]): Size & { centres: Point[] } {
  const boxes: (Size & Point)[] = [];
  for (const [index, { width, height }] of sizes.entries()) {
    for (let turn = 0; ; turn += 0.15) {
      // Each starts in another direction, or the cloud would lean to one side.
      const angle = turn + index * 2.4;
      const [x, y] = [(ASPECT * turn * Math.cos(angle)) / 20, (turn * Math.sin(angle)) / 20];
      if (
        boxes.some(
          (box) =>
            2 * Math.abs(box.x - x) < box.width + width &&
            2 * Math.abs(box.y - y) < box.height + height,
        )
      )
        continue;
      boxes.push({ x, y, width, height });
      break;
    }
  }
  function extent(axis: keyof Point, side: keyof Size): { middle: number; length: number } {
    const edges = [
      0,
      ...boxes.flatMap((box) => [box[axis] - box[side] / 2, box[axis] + box[side] / 2]),
    ];
    const [from, to] = [Math.min(...edges), Math.max(...edges)];
    return { middle: (from + to) / 2, length: to - from };
  }
  const [across, down] = [extent("x", "width"), extent("y", "height")];
  return {
    width: across.length,
    height: down.length,
    centres: boxes.map(({ x, y }) => ({ x: x - across.middle, y: y - down.middle })),
  };
}
