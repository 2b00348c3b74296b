// Where things go on the projector: pages of a list, places with ties, and the words of a cloud.

/**
 * Cuts a list into pages that can be read from the back row.
 *
 * @template {{label: string}} Item
 * @param {Item[]} items
 * @param {number} most Items on a page.
 * @param {number} chars Characters on a page.
 */
export function paginate(items, most, chars) {
  /** @type {Item[][]} */
  const pages = [];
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

/** @typedef {{place: number, points: number, names: string[]}} Tie */

/** The students who have points, by place. It is empty if the leaderboard is off. @param {Lesson} lesson @returns {Tie[]} */
export function standings({ scores, names }) {
  /** @type {Map<number, Tie>} */
  const ties = new Map();
  for (const [device, { place, points }] of Object.entries(scores._of ?? {})) {
    const name = names._of[device];
    if (!place || !points || !name) continue;
    const tie = ties.get(place) ?? { place, points, names: [] };
    tie.names.push(name);
    ties.set(place, tie);
  }
  for (const tie of ties.values()) tie.names.sort(new Intl.Collator(undefined, { numeric: true }).compare);
  return [...ties.values()].sort((a, b) => a.place - b.place);
}

/** @typedef {{width: number, height: number}} Size */

/** A cloud is this much wider than high. */
const ASPECT = 2.2;

/**
 * Puts each box on the first free spot of a spiral, so the first ones are in the middle. Returns
 * their centres, measured from the centre of the whole, and its size.
 *
 * @param {Size[]} sizes
 */
export function scatter(sizes) {
  /** @type {(Size & {x: number, y: number})[]} */
  const boxes = [];
  for (const [index, { width, height }] of sizes.entries()) {
    for (let turn = 0; ; turn += 0.15) {
      // Each starts in another direction, or the cloud would lean to one side.
      const angle = turn + index * 2.4;
      const [x, y] = [(ASPECT * turn * Math.cos(angle)) / 20, (turn * Math.sin(angle)) / 20];
      if (boxes.some((box) => 2 * Math.abs(box.x - x) < box.width + width && 2 * Math.abs(box.y - y) < box.height + height)) continue;
      boxes.push({ x, y, width, height });
      break;
    }
  }
  /** @param {"x" | "y"} axis @param {keyof Size} side */
  function extent(axis, side) {
    const edges = [0, ...boxes.flatMap((box) => [box[axis] - box[side] / 2, box[axis] + box[side] / 2])];
    const [from, to] = [Math.min(...edges), Math.max(...edges)];
    return { middle: (from + to) / 2, length: to - from };
  }
  const [across, down] = [extent("x", "width"), extent("y", "height")];
  return { width: across.length, height: down.length, centres: boxes.map(({ x, y }) => ({ x: x - across.middle, y: y - down.middle })) };
}
