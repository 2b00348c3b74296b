// Keeps a box's type as large as fits. The box may be in another window, or be moved there.

/** Rather than take smaller type than this share of the width, a long word is broken. */
const WHOLE_WORDS = 1 / 50;
const SMALLEST = 1 / 110;

/**
 * Sets `--fit` on the box. Returns a function to call after each change of its content.
 *
 * @param {HTMLElement} box
 * @param {number} ems The width of the box in its largest type.
 */
export function createFitter(box, ems) {
  /** @type {(Window & typeof globalThis) | null} */
  let view = null;
  /** @type {ResizeObserver | undefined} */
  let sizes;
  let frame = 0;

  /** @param {number} size */
  function fits(size) {
    box.style.setProperty("--fit", `${size}px`);
    return box.scrollHeight <= box.clientHeight && box.scrollWidth <= box.clientWidth;
  }

  function search() {
    frame = 0;
    const width = box.offsetWidth;
    box.removeAttribute("data-tight");
    if (!width || fits(width / ems)) return;
    const tight = !fits(width * WHOLE_WORDS);
    box.toggleAttribute("data-tight", tight);
    let [small, large] = [width * (tight ? SMALLEST : WHOLE_WORDS), width / ems];
    while (large > small * 1.02) {
      const size = (small + large) / 2;
      if (fits(size)) small = size;
      else large = size;
    }
    fits(small);
  }

  /** A window that is covered draws no frames, so the box's own window must do the watching. */
  function follow() {
    if (view === box.ownerDocument.defaultView) return;
    view = box.ownerDocument.defaultView;
    frame = 0;
    sizes?.disconnect();
    sizes = view ? new view.ResizeObserver(fit) : undefined;
    sizes?.observe(box);
    // The styles and fonts of maths load late.
    box.ownerDocument.addEventListener("load", fit, true);
    box.ownerDocument.fonts.addEventListener("loadingdone", fit);
  }

  function fit() {
    follow();
    frame ||= view?.requestAnimationFrame(search) ?? 0;
  }

  new MutationObserver((changes) => {
    // A changed number takes no more room.
    const nodes = changes.flatMap((change) => [...change.addedNodes, ...change.removedNodes]);
    if (changes.some(({ type }) => type === "attributes") || nodes.some((node) => node.nodeType === Node.ELEMENT_NODE)) fit();
  }).observe(box, { childList: true, subtree: true, attributeFilter: ["hidden"] });
  return follow;
}
