/**
 * The node worker: loads Pyodide from the bridge, then hands over to Python (pyodide_app.boot).
 *
 * It reads only the first message between the net worker and Python.
 */

import type { PyodideAPI } from "pyodide";
import type { PyBuffer, PyCallable } from "pyodide/ffi";

import { sharePrinted } from "../dev/printed";
import type { NetToNode, NodeToNet } from "../protocol/workers";
import { IPAD } from "./apple";
import type { PresenterKeys } from "./presenter-keys";
import { isUnsupported, loadPython, prefetch } from "./python";
import { PING, PONG } from "./watchdog";

type Start = Extract<NetToNode, { kind: "start" }>;
type Receive = (text: string) => void;

/** pyodide_app.boot. `start` returns the message handler, or nothing after reporting a failure. */
interface Boot {
  start(
    options: string,
    download: (url: string) => Promise<ArrayBuffer>,
    post: (text: string) => void,
    sendBytes: (socket: WebSocket, bytes: PyBuffer) => void,
    keys: PresenterKeys | undefined,
  ): Promise<PyCallable | undefined>;
}

// Pyodide avoids a crash on iOS, and knows an iPad from a Mac by this. Workers do not have it.
if (location.hash === IPAD) Object.defineProperty(navigator, "maxTouchPoints", { value: 5 });

sharePrinted();

function tell(message: NodeToNet): void {
  self.postMessage(JSON.stringify(message));
}

/**
 * Sends bytes straight from Python's memory. The socket copies them before `send` returns; an extra
 * copy was a third of the cost of serving a download.
 */
function sendBytes(socket: WebSocket, bytes: PyBuffer): void {
  const view = bytes.getBuffer("u8");
  try {
    socket.send(view.data as Uint8Array<ArrayBuffer>); // no threads here, so no SharedArrayBuffer
  } finally {
    view.release();
  }
}

async function loadKeys(runtime: string, token: string): Promise<PresenterKeys> {
  const script = (await import(`${runtime}presenter-keys.js`)) as {
    PresenterKeys: typeof PresenterKeys;
  };
  return new script.PresenterKeys(token);
}

async function boot({ presenterToken, ...options }: Start): Promise<Receive | undefined> {
  performance.mark("ftweb:start");
  const download = prefetch(options.bundleUrl, `${options.bundleProof} ${options.welcome.ticket}`);
  let python: PyodideAPI;
  let keys: PresenterKeys | undefined;
  try {
    [python, keys] = await Promise.all([
      loadPython(`${options.runtime}pyodide/`),
      presenterToken ? loadKeys(options.runtime, presenterToken) : undefined,
    ]);
  } catch (error) {
    tell({
      kind: "failed",
      stage: isUnsupported(error) ? "browser" : "pyodide",
      message: String(error),
    });
    return undefined;
  }
  performance.mark("ftweb:python");
  try {
    const module = python.pyimport("pyodide_app.boot") as unknown as Boot;
    const receive = await module.start(
      JSON.stringify(options),
      download,
      (text) => self.postMessage(text),
      sendBytes,
      keys,
    );
    performance.mark("ftweb:booted");
    return receive === undefined ? undefined : (text) => void receive(text);
  } catch (error) {
    tell({ kind: "failed", stage: "boot", message: String(error) });
    return undefined;
  }
}

let receive: Receive | undefined;
const early: string[] = [];
let starting = false;

self.onmessage = (event: MessageEvent<string>) => {
  if (event.data === PING) {
    self.postMessage(PONG);
    return;
  }
  if (receive !== undefined) {
    receive(event.data);
    return;
  }
  if (starting) {
    early.push(event.data);
    return;
  }
  starting = true;
  void start(JSON.parse(event.data) as Start);
};

async function start(options: Start): Promise<void> {
  receive = await boot(options);
  for (const text of early.splice(0)) receive?.(text);
}
