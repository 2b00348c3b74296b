/**
 * Builds the TypeScript part of static/dist: client.js, files.js, their workers and
 * parts, kit.js, helpers.js, their styles and build-id.txt. build/bundled.txt lists the npm packages
 * in them, for scripts/licenses.py.
 *
 * The build id names the folder that browsers cache for a year, so it must change with anything in
 * it: it is a hash over the built workers, and over FTWEB_RUNTIME_HASH, which stands for the
 * Pyodide folder (scripts/build_dist.py). client.js, files.js, kit.js and helpers.js are revalidated
 * on each load and hold the id, so they are built last and are not part of it. The same inputs give
 * the same bytes.
 */

import { createHash } from "node:crypto";
import { mkdir, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";

import { build } from "esbuild";

import { TARGETS } from "./browsers/oldest.mjs";

const root = dirname(dirname(import.meta.dirname));
const dist = join(root, "static", "dist");

/** Temml's styles name a font that its package lacks. @type {import("esbuild").Plugin} */
const mathFont = {
  name: "math font",
  setup(plugin) {
    const font = "@fontsource/stix-two-math/files/stix-two-math-latin-400-normal.woff2";
    const path = join(root, "node_modules", font);
    plugin.onResolve({ filter: /STIXTwoMath\.woff2$/ }, () => ({ path }));
  },
};

/**
 * The targets are the oldest browsers with module workers (Pyodide needs newer ones). Phones load
 * this before they can vote, so avoid transpiling: Chrome 90's `?.` bug would cost 400 bytes.
 */
/** @satisfies {import("esbuild").BuildOptions} */
const options = {
  absWorkingDir: root,
  bundle: true,
  minify: true,
  format: /** @type {const} */ ("esm"),
  target: TARGETS,
  /** Otherwise esbuild rewrites a long regex in valibot, and then cannot tree-shake it. */
  supported: { "regexp-unicode-property-escapes": true },
  loader: { ".woff2": "file" },
  plugins: [mathFont],
  assetNames: "[name]",
  charset: "utf8",
  legalComments: /** @type {const} */ ("none"),
  /** The bridge serves these separately. */
  external: ["/ftweb/client.js", "/icon.svg"],
  write: /** @type {const} */ (false),
  logLevel: /** @type {const} */ ("warning"),
};

const simulation = join(root, "static", "src", "simulation");

/**
 * For the simulator's engine. It stays readable, for stack traces and planted bugs.
 *
 * @type {import("esbuild").BuildOptions}
 */
const simulated = {
  format: "iife",
  globalName: "simulation",
  minify: false,
  target: "es2022",
  inject: [join(simulation, "globals.ts")],
  plugins: [
    {
      name: "cheap proofs",
      setup(plugin) {
        const path = join(simulation, "proofs.ts");
        plugin.onResolve({ filter: /protocol\/(proof|senders|tokens|whereabouts)$/ }, () => ({
          path,
        }));
      },
    },
  ],
};

/** These get source maps. Only `ftweb dev` links to them, which saves phones the bytes. */
const WITH_MAP = new Set(["client.ts", "files.ts", "helpers.ts", "kit.ts", "optimistic.ts"]);

/** The folders of the packages that the bundles import, and of zstd.wasm. @type {Set<string>} */
const packages = new Set(["node_modules/zstddec"]);

/** @type {(name: string, define?: Record<string, string>, more?: import("esbuild").BuildOptions) => Promise<{file: string, contents: Uint8Array}[]>} */
async function bundle(name, define = {}, more = {}) {
  const { outputFiles, metafile } = await build({
    ...options,
    ...more,
    write: false,
    // Styles export nothing, so they need no file in entry/.
    entryPoints: [join("static", "src", name.endsWith(".css") ? "" : "entry", name)],
    outdir: dist,
    sourcemap: WITH_MAP.has(name) && "external",
    define,
    metafile: true,
  });
  for (const input of Object.keys(metafile.inputs)) {
    const folder = /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(input);
    if (folder) packages.add(folder[0]);
    // Alpine's bundle has these in it.
    if (input.includes("@alpinejs/")) {
      packages.add("node_modules/@vue/reactivity").add("node_modules/@vue/shared");
    }
  }
  return outputFiles.map(({ path, contents }) => ({ file: basename(path), contents }));
}

const inFolder = await Promise.all(
  [
    "net-worker.ts",
    "standby.ts",
    "node-worker.ts",
    "files-worker.ts",
    "awake.ts",
    "kit/helpers.css",
    "client/code.css",
    "code.ts",
    "digest.ts",
    "encoding.ts",
    "kit/join-help.css",
    "join-help.ts",
    "lexer.ts",
    "joined.ts",
    "text/math.css",
    "client/notices.css",
    "notices.ts",
    "passwords.ts",
    "presenter-keys.ts",
    "qr.ts",
    "questions-worker.ts",
    "rtc.ts",
    "sealing.ts",
  ].map((name) => bundle(name)),
);
const hash = createHash("sha256");
for (const { file, contents } of inFolder.flat()) {
  hash.update(`${file}\0${contents.length}\0`).update(contents);
}
hash.update(process.env["FTWEB_RUNTIME_HASH"] ?? "");
const id = hash.digest("hex").slice(0, 16);
const entries = await Promise.all([
  ...["alpine.ts", "client.ts", "files.ts", "helpers.ts", "kit.ts", "math.ts"].map((name) =>
    bundle(name, { FTWEB_BUILD: JSON.stringify(id) }),
  ),
  bundle("questions.ts", { FTWEB_BUILD: JSON.stringify(id) }),
  bundle("answers.ts"),
  bundle("backups.ts"),
  bundle("door.ts"),
  bundle("optimistic.ts"),
  bundle("verdicts.ts"),
  bundle("xlsx.ts"),
  bundle("text.ts", { FTWEB_BUILD: JSON.stringify(id) }),
  bundle("kit/kit.css"),
  bundle("kit/page.css"),
  // Only `ftweb dev` uses these.
  ...["dev-page.ts", "playground.ts", "dev/playground.css"].map((name) => bundle(name)),
  // FlyWeb pages load this with a classic script tag, so that it runs before their own scripts.
  bundle("flyweb.ts", {}, { format: "iife" }),
  bundle("simulation.ts", {}, simulated),
]);

await mkdir(dist, { recursive: true });
await Promise.all(
  [...inFolder, ...entries]
    .flat()
    .map(({ file, contents }) => writeFile(join(dist, file), contents)),
);
await mkdir(join(root, "build"), { recursive: true });
await writeFile(join(root, "build", "bundled.txt"), [...packages].join("\n"));
await writeFile(join(dist, "build-id.txt"), `${id}\n`);
