// Builds the presenter's page into ../pages/built. In this folder: npm install, then npm run build.

/* oxlint-disable no-unsafe-call, no-unsafe-argument, no-unsafe-assignment, no-unsafe-member-access, no-unsafe-return -- no types for Node */

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname } from "node:path";
import { build } from "esbuild";

const BROWSERS = ["chrome91", "firefox114", "safari15"];
// The bridge serves these, and the phone's page shares them.
const SERVED = ["/ftweb/*", "/lib/*", "/words/*", "/icon.svg"];
const COMMON = {
  outdir: "../pages/built",
  bundle: true,
  minify: true,
  format: "esm",
  charset: "utf8",
  logLevel: "warning",
  metafile: true,
};

const page = await build({
  ...COMMON,
  entryPoints: [
    { in: "main.tsx", out: "presenter" },
    { in: "main.css", out: "presenter" },
  ],
  target: BROWSERS,
  tsconfigRaw: { compilerOptions: { jsx: "react-jsx", jsxImportSource: "preact" } },
  external: SERVED,
});

const formats = await build({
  ...COMMON,
  entryPoints: [
    { in: "formats/file-formats.ts", out: "file-formats" },
    { in: "slides/cipher.ts", out: "cipher" },
  ],
  target: BROWSERS,
  external: SERVED,
});

const PDFJS = dirname(createRequire(import.meta.url).resolve("pdfjs-dist/package.json"));
const ofPdfjs = (pattern) =>
  ["cmaps", "iccs", "standard_fonts", "wasm"]
    .flatMap((folder) => readdirSync(`${PDFJS}/${folder}`).map((name) => `${folder}/${name}`))
    .filter((path) => pattern.test(path));

// For the other standard fonts, pdf.js takes the system's.
const BUNDLED = /(\.bcmap|\.icc|(Symbol|Dingbats)\.pfb|(jbig2|openjpeg|qcms_bg)\.wasm)$/;
const files = ofPdfjs(BUNDLED).map((path) => [
  basename(path),
  readFileSync(`${PDFJS}/${path}`, "base64"),
]);
const prelude = await build({
  ...COMMON,
  entryPoints: ["slides/worker-prelude.ts"],
  format: "iife",
  write: false,
  define: { PDF_FILES: JSON.stringify(Object.fromEntries(files)) },
});
const worker = readFileSync(`${PDFJS}/legacy/build/pdf.worker.min.mjs`, "utf8");

const engine = await build({
  ...COMMON,
  entryPoints: [{ in: "slides/engine.ts", out: "pdf" }],
  define: {
    PDF_WORKER: JSON.stringify(prelude.outputFiles[0].text + worker),
    // A covered page gets no frames, but must go on drawing for the small window and the phones.
    "window.requestAnimationFrame": "queueMicrotask",
  },
});

// The licences of the bundled packages go wherever the app is copied.
const PACKAGE = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/;
const inputs = { ...page.metafile.inputs, ...formats.metafile.inputs, ...engine.metafile.inputs };
const folders = Object.keys(inputs).flatMap((path) => PACKAGE.exec(path) ?? []);
const licences = [...new Set(folders)].sort().map((folder) => {
  const { name, version } = JSON.parse(readFileSync(`${folder}/package.json`, "utf8"));
  const licence = readdirSync(folder).find((file) => /^LICENSE(\.md)?$/.test(file));
  return `\n##### ${name} ${version} #####\n\n${readFileSync(`${folder}/${licence}`, "utf8")}\n`;
});
for (const path of ofPdfjs(/LICENSE($|.*(FOXIT|JBIG2|OPENJPEG|QCMS))/)) {
  licences.push(
    `\n##### pdfjs-dist ${path} #####\n\n${readFileSync(`${PDFJS}/${path}`, "utf8")}\n`,
  );
}
writeFileSync("../pages/built/LICENSES.txt", licences.join(""));
