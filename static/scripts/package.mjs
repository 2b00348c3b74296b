/**
 * Makes the npm package in build/npm. scripts/build_node.py packs it, and the wheel carries it.
 *
 * It holds no copy of what bridges serve. Its modules load that from the page's own bridge, so the two
 * are always the same version. Declarations come from the same sources.
 */

import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

import { build } from "esbuild";

const root = dirname(dirname(import.meta.dirname));
const source = join(root, "static", "src");
const out = join(root, "build", "npm");

rmSync(out, { recursive: true, force: true });
cpSync(join(root, "static", "npm"), out, { recursive: true });
cpSync(join(root, "LICENSE"), join(out, "LICENSE"));
/** @type {(folder: string) => { version: string }} */
const about = (folder) =>
  /** @type {{ version: string }} */ (
    JSON.parse(readFileSync(join(folder, "package.json"), "utf8"))
  );
const { version } = about(root);
writeFileSync(join(out, "package.json"), JSON.stringify({ ...about(out), version }, null, 2));

const served = [
  "answers",
  "backups",
  "client",
  "door",
  "files",
  "helpers",
  "kit",
  "math",
  "optimistic",
  "text",
  "verdicts",
  "xlsx",
];
const { metafile } = await build({
  absWorkingDir: root,
  entryPoints: served.map((name) => join(source, "entry", `${name}.ts`)),
  outdir: out,
  write: false,
  metafile: true,
});
for (const [file, { exports }] of Object.entries(metafile.outputs)) {
  const address = `location.origin + "/ftweb/${file.slice(file.lastIndexOf("/") + 1)}"`;
  // Compute the URL, or bundlers would try to resolve it.
  const module = `import(/* @vite-ignore */ /* webpackIgnore: true */ ${address})`;
  writeFileSync(join(root, file), `export const { ${exports.join(", ")} } = await ${module};\n`);
}

await build({
  absWorkingDir: root,
  entryPoints: [join(source, "npm", "*.ts")],
  outdir: out,
  bundle: true,
  packages: "external",
  format: "esm",
  target: "es2021",
});

const types = join(root, "build", "types");
const tsc = join(root, "node_modules", "typescript", "bin", "tsc");
execFileSync(process.execPath, [tsc, "-p", "tsconfig.types.json", "--outDir", types], {
  cwd: root,
  stdio: "inherit",
});
/** @type {Set<string>} */
const taken = new Set();

/** Copy a declaration file and its imports, in a form that all settings of tsc understand.
 * @type {(path: string) => void} */
function take(path) {
  if (taken.has(path)) return;
  taken.add(path);
  const text = readFileSync(join(types, path), "utf8")
    .replaceAll('"/ftweb/client.js"', '"../entry/client"')
    .replaceAll(/from "(\.[^"]+)"/g, 'from "$1.js"');
  mkdirSync(join(out, "types", dirname(path)), { recursive: true });
  writeFileSync(join(out, "types", path), text);
  for (const [, named = ""] of text.matchAll(/from "(\.[^"]+)\.js"/g)) {
    take(join(dirname(path), `${named}.d.ts`));
  }
}
for (const name of served) take(join("entry", `${name}.d.ts`));
for (const name of readdirSync(join(source, "npm"))) {
  take(join("npm", name.replace(/\.ts$/, ".d.ts")));
}
