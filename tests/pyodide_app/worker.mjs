// A node worker without a browser: boots a copy of static/dist/pyodide under Node with the tab's
// loader, which is python.mjs there, and joins pyodide_app to stdin and stdout, one message a line.
//
//     node worker.mjs DIST OPTIONS_JSON

import { readFile } from "node:fs/promises";
import { createInterface } from "node:readline";

const [folder, options] = process.argv.slice(2);
const { loadPython, prefetch } = await import(`${folder}/python.mjs`);

// Under Node the runtime's addresses are paths.
const { fetch } = globalThis;
globalThis.fetch = async (url) =>
  url.startsWith("/") ? new Response(await readFile(url)) : fetch(url);

// Pyodide looks late at a download that failed. Browsers log that, and Node would end.
process.on("unhandledRejection", console.error);
const download = prefetch(JSON.parse(options).bundleUrl);
const pyodide = await loadPython(`${folder}/`);
process.off("unhandledRejection", console.error);
pyodide.setStdout({ batched: (line) => console.error(line) });
const boot = pyodide.pyimport("pyodide_app.boot");
const receive = await boot.start(
  options,
  download,
  (text) => process.stdout.write(`${text}\n`),
  (socket, bytes) => {
    const view = bytes.getBuffer("u8");
    socket.send(view.data);
    view.release();
  },
);
if (receive === undefined) {
  process.exit(3);
}
createInterface({ input: process.stdin })
  .on("line", (line) => receive(line))
  .on("close", () => process.exit(0));
