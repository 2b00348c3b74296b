// A browser's tab, which loads page.js for one school after another.
//
// Each load runs all modules anew, so a page has none of the last one's variables. It has the code
// that Node has compiled, which saves most of what a short test would cost in a new process.

import { createRequire, flushCompileCache } from "node:module";
import { createInterface } from "node:readline";
import runPage from "./page.mjs";

/** All that ties a page to the process, so that nothing of it runs or is seen after `close`. */
class Tab {
  #isOpen = true;
  #undoing = [];

  constructor(key) {
    this.key = key;
  }

  /** Sends a line to page.py, and resolves to its answer. */
  exchange(request) {
    if (this.#isOpen) console.log(JSON.stringify(request));
    return new Promise((resolve) => (this.answer = resolve));
  }

  setGlobal(name, value) {
    if (!this.#isOpen) return;
    const before = Object.getOwnPropertyDescriptor(globalThis, name);
    Object.defineProperty(globalThis, name, { value, configurable: true, writable: true });
    this.#undoing.push(() =>
      before ? Object.defineProperty(globalThis, name, before) : delete globalThis[name],
    );
  }

  /** Returns a `setTimeout` or `setInterval` whose timers end with the page. */
  bindTimers(start) {
    return (...given) => {
      const timer = this.#isOpen ? start(...given) : undefined;
      this.#undoing.push(() => clearTimeout(timer));
      return timer;
    };
  }

  close() {
    this.#isOpen = false;
    for (const undo of this.#undoing.toReversed()) undo();
  }
}

const require = createRequire(import.meta.url);
let tab;
createInterface({ input: process.stdin }).on("line", (line) => {
  const told = JSON.parse(line);
  if ("open" in told) {
    tab = new Tab(told.open);
    runPage(tab, require, tab.bindTimers(setTimeout), tab.bindTimers(setInterval));
  } else if ("close" in told) {
    tab.close();
    console.log("closed");
  } else tab.answer(told);
});
flushCompileCache(); // Node would do so at its exit, but it is killed
