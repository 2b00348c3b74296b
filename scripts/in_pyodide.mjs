// Runs a Python script inside Pyodide under Node, with the work tree mounted at /tree:
//
//     node scripts/in_pyodide.mjs [--runtime FOLDER] SCRIPT.py ARGUMENTS…
//
// Use it for work that needs Pyodide's Python version, such as compiling to .pyc. Paths are
// relative to the work tree. --runtime loads a built runtime, with everything that an app can
// import in a tab.

import { readFileSync } from "node:fs";
import { dirname, posix, resolve } from "node:path";
import { parseArgs } from "node:util";
import { loadPyodide } from "pyodide";

const root = dirname(import.meta.dirname);
const { values, positionals } = parseArgs({
  options: { runtime: { type: "string" } },
  allowPositionals: true,
});
const [script, ...args] = positionals;
if (script === undefined) {
  console.error("usage: node scripts/in_pyodide.mjs [--runtime FOLDER] SCRIPT.py ARGUMENTS…");
  process.exit(2);
}

async function loadRuntime(folder) {
  const lockFileURL = resolve(root, folder, "ftweb-lock.json");
  const locked = Object.keys(JSON.parse(readFileSync(lockFileURL, "utf8")).packages);
  const packages = locked.filter((name) => name !== "more-stdlib");
  return loadPyodide({ indexURL: resolve(root, folder), lockFileURL, packages });
}

// Columns in byte code only serve to underline a traceback's source, which tabs do not get.
const env = { PYTHONNODEBUGRANGES: "1" };
const { runtime } = values;
const pyodide = await (runtime === undefined ? loadPyodide({ env }) : loadRuntime(runtime));
pyodide.mountNodeFS("/tree", root);
pyodide.FS.chdir("/tree");
const run = pyodide.runPython(`
def run(script, args):
    import runpy, sys
    sys.argv = [script, *args]
    try:
        runpy.run_path(script, run_name="__main__")
    except SystemExit as exit:
        return exit.code or 0
    return 0
run
`);
try {
  process.exitCode = run(posix.resolve("/tree", script), pyodide.toPy(args));
} catch (error) {
  console.error(String(error));
  process.exitCode = 1;
}
