"""``/ftweb/host``: the page of a tab that serves an app which has no pages of its own.

An ASGI application answers every address, so it needs a separate page for the tab that runs it.
Every tab with this page open volunteers to stand by, or asks the presenter if the app says so.
"""

from __future__ import annotations

from typing import Final

PATH: Final = "/ftweb/host"

FILES: Final[dict[str, str]] = {
    "host.html": """<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>This tab serves</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="/ftweb/kit.css">
<link rel="stylesheet" href="/ftweb/host.css">
<script type="module" src="/ftweb/host.js"></script>
</head>
<body>
<main>
<h1 id="name">Connecting…</h1>
<p id="role" role="status" aria-live="polite"></p>
<p id="loading" hidden><label><span id="loaded"></span><br><progress></progress></label></p>
<p>Visitors open <a id="address" href="/" target="_blank">this address</a>.
Keep this tab open: while it is, it can answer for the others.</p>
<div id="code"></div>
<p>
<button type="button" class="plain" id="other" hidden>Doesn’t open? Try another address</button>
</p>
<p><ftweb-status></ftweb-status></p>
</main>
</body>
</html>
""",
    "host.js": """import { connect, qrSvg } from "/ftweb/client.js";
import { createHelpers } from "/ftweb/helpers.js";

const ROLES = {
  ready: "This tab is ready to take over.",
  loading: "This tab is getting ready.",
  waiting: "This tab will get ready when it is needed.",
  unable: "This tab cannot take over now.",
};
const element = (id) => document.getElementById(id);
let shown = "";
async function show(address) {
  if (address === shown) return;
  shown = address;
  element("address").textContent = element("address").href = address;
  const code = await qrSvg(address, "QR code of that address");
  if (address === shown) element("code").replaceChildren(code);
}
let isLoading = false;
// The worker that loads the app says how far it has got (static/src/tab/python.ts).
new BroadcastChannel("ftweb-progress").onmessage = ({ data: { loaded, total } }) => {
  const [done, all] = [loaded, total].map((bytes) => Math.round(bytes / 1e6));
  element("loaded").textContent =
    loaded < total ? `Loading the app: ${done} of ${all} MB.` : "Starting the app.";
  document.querySelector("progress").value = loaded / total;
  element("loading").hidden = !isLoading;
};
try {
  const connection = await connect();
  element("name").textContent = document.title = connection.name;
  element("other").onclick = () => connection.nextJoinUrl();
  const helpers = createHelpers();
  element(connection.presenter ? "code" : "role").after(helpers.element);
  connection.onStatus((status) => {
    helpers.update(connection);
    element("other").hidden = connection.joinUrls.length < 2;
    // On the presenter's own machine this page is at an address that only that machine can open.
    void show(new URL("/", connection.joinUrl || location.href).href);
    const role = status.hosting ? "This tab is serving now." : ROLES[status.standby];
    element("role").textContent = role;
    isLoading = status.standby === "loading";
    if (!isLoading) element("loading").hidden = true;
  });
} catch (error) {
  element("name").textContent = "Not connected";
  element("role").textContent = error.message;
}
""",
    "host.css": """main { max-width: 40rem; margin: auto; padding: min(5vh, 3rem) 1.5rem; }
main > * + * { margin-top: 1rem; }
h1 { font-size: 1.7rem; overflow-wrap: anywhere; }
#role { font-size: 1.3rem; }
progress { width: min(16rem, 100%); }
#address { overflow-wrap: anywhere; }
#code { width: min(16rem, 100%); }
#code svg { display: block; width: 100%; height: auto; background: #fff; border-radius: 8px; }
""",
}
"""Name → content, below ``/ftweb/``."""
