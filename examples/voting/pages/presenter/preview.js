// Shows a draft as the projector and a phone will, while it is typed.

import { byId, setChildren } from "/ftweb/kit.js";
import { t } from "../lib/words.js";
import { blobOf } from "./drafts.js";
import { createScreen, previewBallot, unasked } from "./screen.js";

/** @returns {(draft: Draft) => void} */
export function createPreview() {
  const screen = createScreen({ element: byId("preview-screen") });
  /** A short address for the picture, since the previews are made anew with every key. */
  let picture = { source: "", address: "" };
  let frame = 0;

  /** @param {Draft} draft */
  function draw({ kind, question: text, options, picture: { source = "" } = { alt: "", source: "" } }) {
    if (source !== picture.source) {
      const { address } = picture;
      setTimeout(() => URL.revokeObjectURL(address), 10_000); // it may still be loading
      picture = { source, address: source && URL.createObjectURL(blobOf(source)) };
    }
    const blanks = ["single", "multiple", "ranking"].includes(kind) && !options.length ? ["…", "…"] : [];
    const question = { kind, question: text.trim() || t(`${kind}Kind`), options: [...options.map((one) => one.text), ...blanks] };
    screen.update({ poll: unasked(question), ...(source && { source: picture.address }) });
    setChildren(byId("preview-phone"), [previewBallot(question, picture.address || undefined)]);
  }

  return (draft) => {
    cancelAnimationFrame(frame);
    frame = requestAnimationFrame(() => draw(draft));
  };
}
