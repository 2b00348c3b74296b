import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

declare const FTWEB_ROOT: string;

const COMMENTS = /\/\*[^]*?\*\/|\/\/.*/g;
const IMPORTS_AND_EXPORTS = /^(import|export) ((type )?\{[^}]*\} from )?"\.\.\/[^"]+";$/gm;

test("a file in entry/ has only imports, named exports and at most one call", () => {
  const folder = `${FTWEB_ROOT}/static/src/entry`;
  for (const name of readdirSync(folder)) {
    const code = readFileSync(`${folder}/${name}`, "utf8").replace(COMMENTS, "");
    const rest = code.replace(IMPORTS_AND_EXPORTS, "").trim();
    assert.match(rest, /^(\w+\(\);)?$/, `Move the code of entry/${name} to its feature's folder.`);
  }
});
