/**
 * Guards a page against an accidental reload. Without a bridge nothing could serve it again.
 *
 * Browsers ask before they leave a page that has been tapped, except on iOS. So the gesture that
 * pulls a page down to reload it is turned off too. Neither is left on for longer than needed: a
 * `beforeunload` listener may keep a page out of Firefox's back/forward cache.
 */

const OVERSCROLL = "overscroll-behavior-y";

/** Turn the guard on, and return the function that turns it off. */
export function guardAgainstReload(): () => void {
  const { documentElement: root, body } = document;
  // Older Chrome reads the property from the body. But if the root has an overflow of its own, the
  // body may be a scroller, which would then keep the page from scrolling.
  const guarded = getComputedStyle(root).overflowY === "visible" ? [root, body] : [root];
  const before = guarded.map(({ style }) => [style, style.getPropertyValue(OVERSCROLL)] as const);
  // With "contain", Safari would still let the page be pulled.
  for (const [style] of before) style.setProperty(OVERSCROLL, "none");
  addEventListener("beforeunload", askToStay);
  return () => {
    removeEventListener("beforeunload", askToStay);
    for (const [style, value] of before) style.setProperty(OVERSCROLL, value);
  };
}

function askToStay(event: BeforeUnloadEvent): void {
  event.preventDefault();
  // oxlint-disable-next-line typescript/no-deprecated -- Chrome before 119 knows only this
  event.returnValue = true;
}
