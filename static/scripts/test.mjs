/**
 * Runs the tests of static/test: each is bundled into the cache folder of node_modules, from where
 * packages are found as usual, and run by Node's own test runner. Node could strip the types itself,
 * but it reads neither imports without an extension nor parameter properties.
 *
 *   npm test [-- PART_OF_A_NAME]
 *
 * FTWEB_REPORT names a file for a JUnit report.
 */

import { spawnSync } from "node:child_process";
import { readdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";

import { build } from "esbuild";

const root = dirname(dirname(import.meta.dirname));
const tests = join(root, "static", "test");
const out = join(root, "node_modules", ".cache", "ftweb-tests");
const wanted = process.argv[2] ?? "";

const names = readdirSync(tests, { encoding: "utf8", recursive: true }).filter((name) =>
  name.endsWith(".test.ts"),
);
const chosen = names.filter((name) => name.includes(wanted));
if (chosen.length === 0) throw new Error(`No test has ${wanted} in its name.`);
rmSync(out, { recursive: true, force: true });
await build({
  absWorkingDir: root,
  entryPoints: chosen.map((name) => join(tests, name)),
  outdir: out,
  outbase: tests,
  outExtension: { ".js": ".mjs" },
  bundle: true,
  packages: "external",
  platform: "node",
  format: "esm",
  target: "node26",
  sourcemap: "inline",
  define: { FTWEB_ROOT: JSON.stringify(root) },
  logLevel: "warning",
});
const files = chosen.map((name) => join(out, name.replace(/\.ts$/, ".mjs")));
// Node would run one file at a time on two cores, but most of these tests wait for sockets.
const options = ["--test-concurrency=3", `--test-reporter=${wanted === "" ? "dot" : "spec"}`];
const report = process.env["FTWEB_REPORT"];
if (report !== undefined) {
  options.push("--test-reporter-destination=stdout");
  options.push("--test-reporter=junit", `--test-reporter-destination=${report}`);
}
const run = spawnSync(process.execPath, ["--enable-source-maps", "--test", ...options, ...files], {
  stdio: "inherit",
  cwd: root,
});
process.exit(run.status ?? 1);
