/** The tables in docs/reference/javascript-api.md must match the code. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { NOTHING_KNOWN, toStatus } from "../src/client/status";

declare const FTWEB_ROOT: string;

const docs = readFileSync(`${FTWEB_ROOT}/docs/reference/javascript-api.md`, "utf8");

/** The first column of the table that begins with this heading. */
function table(heading: string): string[] {
  const lines = docs.split("\n");
  const from = lines.findIndex((line) => line.startsWith(heading));
  assert.ok(from >= 0, heading);
  const rows = lines.slice(from + 2);
  return rows
    .slice(
      0,
      rows.findIndex((line) => !line.startsWith("|")),
    )
    .flatMap((row) => {
      const name = /^\| `([A-Za-z-]+)/.exec(row)?.[1];
      return name === undefined ? [] : [name];
    });
}

test("every field of the status is documented", () => {
  const fields = Object.keys(toStatus(NOTHING_KNOWN, "offline"));
  assert.deepEqual(table("| field |").sort(), fields.sort());
});

test("every state is documented", () => {
  assert.deepEqual(table("| `state` | means |").sort(), [
    "connected",
    "no-bridge",
    "no-quorum",
    "offline",
    "provisional",
    "taking-over",
  ]);
});

test("every public member of Connection is documented", () => {
  const source = readFileSync(`${FTWEB_ROOT}/static/src/client/connection.ts`, "utf8");
  const start = source.indexOf("export class Connection");
  const body = source.slice(start, source.indexOf("\n}\n", start));
  const members = Array.from(
    body.matchAll(/^ {2}(?:get |async )?([a-z]\w*)(?:<.*>)?\(/gm),
    ([, name]) => name ?? "",
  ).filter((name) => name !== "constructor");
  assert.deepEqual(table("| member |").sort(), members.sort());
});

function exportsOf(bundle: string): string[] {
  const source = readFileSync(`${FTWEB_ROOT}/static/src/entry/${bundle}.ts`, "utf8");
  return [...source.matchAll(/^export \{([^}]+)/gm)].flatMap(
    ([, list]) => list?.match(/\w+/g) ?? [],
  );
}

test("every export of client.js is documented", () => {
  const names = exportsOf("client");
  assert.ok(names.length >= 4);
  for (const name of names) assert.ok(docs.includes(`\`${name}`), name);
});

test("every export of kit.js is documented", () => {
  const names = exportsOf("kit");
  assert.ok(names.length >= 8);
  const kit = docs.slice(docs.indexOf("## The kit"));
  for (const name of names) assert.match(kit, new RegExp(`^\\| .*\`${name}\\b`, "m"), name);
});

test("every export of files.js is documented", () => {
  const names = exportsOf("files");
  const text = readFileSync(`${FTWEB_ROOT}/docs/reference/files.md`, "utf8");
  assert.ok(names.length >= 7);
  for (const name of names) assert.match(text, new RegExp(`^\\| \`${name}\\b`, "m"), name);
  const messages = readFileSync(`${FTWEB_ROOT}/static/src/files/messages.ts`, "utf8");
  const phases = messages.slice(messages.indexOf("Phase"), messages.indexOf("FileProgress"));
  const words = Array.from(phases.matchAll(/\| "(\w+)"/g), ([, word]) => word ?? "");
  assert.ok(words.length >= 6);
  for (const word of words) assert.ok(text.includes(`\`${word}\``), word);
});
