/** The presenter's panel of notices. */

import assert from "node:assert/strict";
import { test } from "node:test";

import { NOTHING_KNOWN, toStatus } from "../../src/client/status";
import { createNotices } from "../../src/client/notices";
import type { Welcome } from "../../src/protocol/frames";
import type { Notice } from "../../src/protocol/page-status";
import { fakeDocument, FakeElement } from "../support/elements";

const LIST = { id: "r", kind: "requests", text: "Late.", command: "ftweb open x", choices: [] };

/** Tells the newest panel that the page has changed. */
let onMutation = (): void => undefined;
Object.defineProperty(globalThis, "MutationObserver", {
  value: class {
    readonly observe = (): void => undefined;
    readonly disconnect = (): void => undefined;
    constructor(callback: () => void) {
      onMutation = callback;
    }
  },
});

function conflict(text: string): Notice {
  const choices = ["a", "b"].map((id) => ({ id, text, command: "" }));
  return { id: "c", kind: "conflict", text: "Choose.", command: "", choices };
}

function press(body: FakeElement, label: string): void {
  const found = body.all("button").filter((one) => one.textContent === label);
  assert.ok(found.pop()?.dispatchEvent(new Event("click")), label);
}

test("a choice is sent only once confirmed, even if the counts grow meanwhile", () => {
  const body = fakeDocument();
  const sent: string[][] = [];
  const show = createNotices((...answer) => void sent.push(answer));
  show([conflict("3 changes")]);
  for (const label of ["Keep these results", "Cancel", "Keep these results"]) press(body, label);
  show([conflict("4 changes")]);
  assert.match(body.textContent, /4 changes/);
  assert.equal(sent.length, 0);
  press(body, "Yes, keep these");
  show([LIST]);
  press(body, "Dismiss");
  assert.deepEqual(sent, [
    ["c", "b"],
    ["r", ""],
  ]);
});

test("a notice is left out for as long as the page shows it in its own way", () => {
  const body = fakeDocument();
  createNotices(() => assert.fail("nothing was pressed"))([conflict("3"), LIST]);
  const own = new FakeElement("div");
  own.setAttribute("data-ftweb-replaces", "other r");
  body.append(own);
  onMutation();
  assert.doesNotMatch(body.textContent, /Late\./);
  assert.match(body.textContent, /Choose\./);
  own.remove();
  onMutation();
  assert.match(body.textContent, /Late\./);
});

test("the panel unfolds once for a conflict, and never for requests", () => {
  const body = fakeDocument();
  const show = createNotices(() => assert.fail("nothing was pressed"));
  const [panel] = body.all("details");
  show([LIST]);
  assert.equal(panel?.hasAttribute("open"), false);
  show([conflict("3"), LIST]);
  assert.equal(panel.hasAttribute("open"), true);
  panel.removeAttribute("open");
  show([]);
  assert.equal(panel.hasAttribute("hidden"), true);
  show([conflict("4")]);
  assert.deepEqual([panel.hasAttribute("open"), panel.hasAttribute("hidden")], [false, false]);
});

test("a phone that relays cannot put a notice on the presenter's page", () => {
  const welcome = { notices: [LIST] } as unknown as Welcome;
  const facts = { ...NOTHING_KNOWN, connected: true, welcome };
  assert.deepEqual(toStatus({ ...facts, via: "http://laptop" }, "connected").notices, [LIST]);
  assert.deepEqual(toStatus({ ...facts, via: "tab 1" }, "connected").notices, []);
});

test("the panel unfolds again for a conflict that returns after it was decided", () => {
  const body = fakeDocument();
  const show = createNotices(() => undefined);
  show([conflict("3")]);
  for (const label of ["Keep these results", "Yes, keep these"]) press(body, label);
  show([]);
  show([conflict("3")]);
  assert.equal(body.all("details")[0]?.hasAttribute("open"), true);
  assert.doesNotMatch(body.textContent, /Waiting/);
});

function difference(...ids: string[]): Notice {
  const choices = ids.map((id) => ({ id, text: `The ${id} results.`, command: "" }));
  return { id: "d", kind: "audit", text: "Ada’s phone.", command: "", choices };
}

test("a difference gives the title, and only a click shows whose phone it was", () => {
  const body = fakeDocument();
  const show = createNotices(() => assert.fail("nothing was pressed"));
  const [panel] = body.all("details");
  show([conflict("3")]);
  show([conflict("3"), difference()]);
  assert.equal(panel?.hasAttribute("open"), false);
  assert.equal(panel.hasAttribute("data-urgent"), true);
  assert.match(body.all("summary")[0]?.textContent ?? "", /^Results differ from the signed/);
  show([{ ...conflict("3"), id: "another" }, difference()]);
  assert.equal(panel.hasAttribute("open"), false);
  panel.setAttribute("open", "");
  show([difference()]);
  assert.equal(panel.hasAttribute("open"), true);
  show([LIST]);
  assert.equal(panel.hasAttribute("data-urgent"), false);
});

test("a difference has its own words for each choice, and without any it can be dismissed", () => {
  const body = fakeDocument();
  const sent: string[] = [];
  const show = createNotices((_, choice) => void sent.push(choice));
  show([difference("signed", "logged")]);
  assert.doesNotMatch(body.textContent, /Dismiss|Keep/);
  for (const label of ["Take these results", "Leave them as they are"]) press(body, label);
  assert.equal(sent.length, 0);
  for (const label of ["Yes, take these", "Yes, leave them"]) press(body, label);
  show([difference()]);
  press(body, "Dismiss");
  assert.deepEqual(sent, ["signed", "logged", ""]);
});

test("a name stands in an element of its own, which an unchanged notice leaves in place", () => {
  const body = fakeDocument();
  const show = createNotices(() => assert.fail("nothing was pressed"));
  const phrase = { key: "The list is kept on {}.", values: ["<b>علي</b>"] };
  show([{ ...LIST, phrase }, conflict("3")]);
  const [name] = body.all("bdi");
  assert.equal(name?.textContent, "<b>علي</b>");
  assert.equal(body.all("summary")[0]?.textContent, "Some answers need a look (and 1 more)");
  show([{ ...LIST, phrase }]);
  assert.equal(body.all("bdi")[0], name);
});

test("English in an Arabic panel has its own language and direction", () => {
  const body = fakeDocument();
  document.documentElement.lang = "ar";
  const phrase = { key: "{n} eggs.", values: [1200] };
  createNotices(() => assert.fail("nothing was pressed"))([{ ...LIST, phrase }]);
  const [english] = body.all("bdi");
  assert.equal(english?.textContent, "1,200 eggs.");
  assert.deepEqual([english.getAttribute("lang"), english.getAttribute("dir")], ["en", "ltr"]);
});
