/** The check of `make lint` against the oldest browsers. */

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

import { OLDEST, TARGETS } from "../scripts/browsers/oldest.mjs";

/** A file's ending, its text, and the feature that is refused. */
const PLANTED: [string, string, string?][] = [
  ["js", "list.findLast(Boolean)", ".findLast"],
  ["js", "structuredClone(1)", "structuredClone"],
  ["js", "AbortSignal.timeout(1)", "AbortSignal.timeout"],
  ["js", "crypto.randomUUID()", "crypto.randomUUID"],
  ["js", "form.requestSubmit()", ".requestSubmit"],
  ["js", "map.values().map(String)", "Iterator.map"],
  ["js", "new RegExp(`(?<!${a})b`)", "lookbehind"],
  ["js", "export class A { static { f() } }", "syntax"],
  ["js", "row.closest('li:has(b)')", ":has"],
  ["js", "Object.values(a).map((structuredClone) => structuredClone.at)"],
  ["tsx", "export const a = <p popover='auto' />", "[popover]"],
  ["css", ".option:has(:checked) { top: 0 }", ":has"],
  ["css", "a { b { top: 0 } }", "nesting"],
  ["css", "@media (width < 9em) {}", "@media range_syntax"],
  ["css", "a { color: color-mix(in srgb, red, blue) }", "color-mix()"],
  ["css", "a { height: 9dvh }", "dvh"],
  ["css", "a { height: 9vh; height: 9dvh } @supports (zoom: 2) { a { zoom: 2 } }"],
  ["html", "<script type=module>a.at(-1)</script>", ".at"],
  ["html", "<p x-text='a.toSorted()'></p>", ".toSorted"],
];

test("what the oldest browsers lack is refused, unless it has a fallback", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "ftweb-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const files = PLANTED.map(([ending, text, feature], index) => {
    const path = join(folder, `${index}.${ending}`);
    writeFileSync(path, text);
    return { path, feature };
  });
  const command = ["static/scripts/browsers/check.mjs", ...files.map(({ path }) => path)];
  const { status, stderr } = spawnSync(process.execPath, command, { encoding: "utf8" });
  assert.equal(status, 1);
  assert.deepEqual(
    stderr.match(/^.*(?= needs )/gm),
    files.flatMap(({ path, feature }) => (feature ? `${path}: ${feature}` : [])),
  );
});

test("the docs and the presenter's build name the same browsers", () => {
  assert.ok(
    readFileSync("docs/reference/browsers.md", "utf8").includes(Object.values(OLDEST).join(" | ")),
  );
  assert.ok(readFileSync("examples/voting/web/build.mjs", "utf8").includes(TARGETS.join('", "')));
});
