/** The playground's view of current and past states: a tree with the changes highlighted. */

import { h, setAttribute, setChildren, setText } from "../kit/dom";

const KEPT = 200;

export interface States {
  readonly element: HTMLElement;
  add(state: unknown): void;
}

/** @param goBack - restarts the app from the given state. */
export function createStates(goBack: (state: unknown) => void): States {
  const kept: unknown[] = [];
  const closed = new Set<string>();
  const tree = h("div", { class: "tree" });
  const label = h("output", {});
  const slider = h("input", { type: "range", min: 1, "aria-label": "Which state", oninput: show });
  const back = h(
    "button",
    { type: "button", class: "plain", onclick: () => goBack(kept[at()]) },
    "Go back to this state",
  );

  const at = (): number => Number(slider.value) - 1;

  function show(): void {
    const number = at();
    const newest = number === kept.length - 1;
    setText(label, newest ? "now" : `${kept.length - 1 - number} changes ago`);
    setAttribute(back, "hidden", newest);
    setChildren(tree, [branch(kept[number], kept[Math.max(0, number - 1)], "")]);
  }

  /** A value, with what differs from `before` marked. */
  function branch(value: unknown, before: unknown, path: string): Node {
    if (typeof value !== "object" || value === null || Object.keys(value).length === 0) {
      const changed = JSON.stringify(value) !== JSON.stringify(before);
      return h("span", { class: changed ? "changed" : null }, JSON.stringify(value) ?? "");
    }
    const earlier = typeof before === "object" && before !== null ? before : {};
    return h(
      "ul",
      {},
      ...Object.entries(value).map(([name, part]: [string, unknown]) => {
        const place = `${path}/${name}`;
        const old = (earlier as Record<string, unknown>)[name];
        const inner = branch(part, old, place);
        if (!(inner instanceof HTMLUListElement)) return h("li", {}, `${name}: `, inner);
        const fold = h("details", { open: !closed.has(place) }, h("summary", {}, name), inner);
        fold.addEventListener("toggle", () => {
          if (fold.open) closed.delete(place);
          else closed.add(place);
        });
        return h("li", {}, fold);
      }),
    );
  }

  return {
    element: h(
      "section",
      {},
      h("h2", {}, "State"),
      h("div", { class: "travel" }, slider, label, back),
      tree,
    ),
    add(state) {
      if (JSON.stringify(state) === JSON.stringify(kept.at(-1))) return;
      const follows = at() >= kept.length - 1;
      kept.push(state);
      if (kept.length > KEPT) kept.shift();
      setAttribute(slider, "max", kept.length);
      if (follows) slider.value = String(kept.length);
      show();
    },
  };
}
