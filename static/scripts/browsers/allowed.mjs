/** What check.mjs lets pass, and why. */

export const NOT_SENT = [
  /\/(\.[^/]*|node_modules|tests|test-results)$|\.d\.ts$/,
  // Read as built.
  /^examples\/[^/]+\/web$/,
  // Hosting needs newer browsers, and an old one says so.
  /^static\/dist\/pyodide$/,
  // For the simulator and the developer's own browser.
  /^static\/dist\/(simulation|playground)\./,
  // Only the laptop draws a PDF.
  /\/built\/pdf\.js$/,
];

/** @type {(where: RegExp, features: string) => Record<string, RegExp>} */
const only = (where, features) =>
  Object.fromEntries(features.split(", ").map((one) => [one, where]));
/** @param {string} features */
const anywhere = (features) => only(/./, features);

/**
 * For each feature, a pattern for its uses: the path, a space, and the code around it.
 *
 * @type {Record<string, RegExp>}
 */
export const ALLOWED = {
  // Supplied by client/dialogs.ts, kit.css, has-own-polyfill.ts and voting's polyfills.ts and fallbacks.css.
  ...anywhere(".showModal, :backdrop, overflow-wrap: anywhere"),
  ...only(/questions-worker/, "Object.hasOwn"),
  ...only(/built\/presenter/, ".at, .findLast, contain, cqh, cqw, translate"),

  // The code looks first, or catches the error.
  ...only(/flyweb/, ".adoptedStyleSheets, .replaceSync"),
  ...only(/awake/, "navigator.wakeLock"),
  ...only(/files-worker/, "navigator.storage"),
  ...only(/vibrate\?\./, "navigator.vibrate"),
  ...only(/built\/presenter/, ".requestFullscreen, document.exitFullscreen"),
  ...only(/built\/presenter/, "document.fullscreenElement, documentPictureInPicture"),
  // So do these libraries.
  ...only(
    /backups|digest|file-formats|files-worker|passwords|sealing|verdicts/,
    ".toHex, Uint8Array.fromHex",
  ),
  ...only(/file-formats|questions-worker|sealing|xlsx/, "Error.captureStackTrace"),
  ...only(/sealing/, "SharedArrayBuffer, Uint8Array.fromBase64"),
  ...only(/built\/presenter/, ".moveBefore, Symbol.dispose"),
  // Alpine only passes on a page's own calls.
  ...only(/dist\/alpine/, ".toReversed, .toSorted, .toSpliced"),
  // Only on localhost, for ftweb dev.
  ...only(/dev-page|node-worker/, "BroadcastChannel"),

  // Without these, a page is only plainer. Browsers draw a focus ring of their own.
  ...anywhere(":focus-visible, [autocorrect], [autofocus], accent-color, text-wrap"),
  ...anywhere("resize, scroll-behavior, scrollbar-width, text-size-adjust"),
  ...anywhere("@media forced-colors, @media prefers-contrast, forced-color-adjust"),
  ...only(/math\.css/, "font-family: math, font-size-adjust, math-shift, math-style"),
  ...only(/voting/, "scale"),
  ...only(
    /built\/presenter/,
    ".inert, [inert], field-sizing, float: inline-end, lh, light-dark(), zoom",
  ),
  // Grids know these, and flexboxes fall back to their start.
  ...anywhere("align-content: start, align-self: end, justify-content: end, place-items: end"),
  // The narrow layout comes first.
  ...only(/files\.css|built\/presenter/, "@container, container-type"),
  ":has": new RegExp(
    [
      // Sizes and spacing.
      /\.status:has\(button|label:has\(>\.field|\.talk:has\(#register/,
      /dialog\.panel:has|\.connection>:has|:has\(\.unreached|#review li:has|\.steps:not\(:has/,
      // Without it, the timer scrolls with the page.
      /\.bar:has\(\.timer/,
      // A second focus ring.
      /quiz\/.*:has\(:focus-visible/,
      // These hide a page while it loads, and idle buttons on a projector.
      /:has\(script|:not\(\[data-awake/,
    ]
      .map(({ source }) => source)
      .join("|"),
  ),
};
