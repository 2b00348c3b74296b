/** The box in which a message is written, and the ways to add a file. */

import { filesFrom } from "/ftweb/files.js";
import { byId, errorInWords, setText } from "/ftweb/kit.js";
import { isComposing, limitLength } from "/ftweb/text.js";

/** As in app.py. */
const TEXT_CHARS = 2000;
/** The box grows up to this height. */
const ROWS = 6;

/** @param {(text: string) => void} say @param {(file: File) => void} attach - throws if it cannot. */
export function createComposer(say, attach) {
  const form = /** @type {HTMLFormElement} */ (byId("compose"));
  const box = /** @type {HTMLTextAreaElement} */ (byId("text"));
  const chooser = /** @type {HTMLInputElement} */ (byId("file"));

  /** @param {string} text */
  function write(text) {
    box.value = text;
    box.dispatchEvent(new Event("input"));
  }

  /** @param {Promise<File[]> | File[]} files */
  async function take(files) {
    try {
      for (const file of await files) attach(file);
    } catch (error) {
      setText(byId("notice"), errorInWords(error));
    }
  }

  limitLength(box, TEXT_CHARS);
  box.oninput = () => (box.rows = Math.min(ROWS, box.value.split("\n").length));
  box.onkeydown = (event) => {
    // A phone has no Shift+Enter, so Enter makes a line while a block of code is open.
    const inCode = /^```[\w+#.-]*$/m.test(box.value) && box.value.split("```").length % 2 === 0;
    if (event.key !== "Enter" || event.shiftKey || inCode || isComposing(event)) return;
    event.preventDefault();
    form.querySelector("button")?.click();
  };
  form.onsubmit = (event) => {
    event.preventDefault();
    const text = box.value.trimEnd().replace(/^\s*\n/, "");
    if (text) say(text.includes("\n") ? text : text.trim());
    write("");
    box.focus();
  };
  byId("attach").onclick = () => chooser.click();
  chooser.onchange = () => {
    void take([...(chooser.files ?? [])]);
    chooser.value = "";
  };
  box.onpaste = (event) => void take(filesFrom(event));
  document.ondragover = document.ondrop = (event) => {
    if (!event.dataTransfer?.types.includes("Files")) return;
    event.preventDefault(); // or the browser would leave the chat for the file
    if (event.type === "drop") void take(filesFrom(event));
  };
  return { box, write };
}
