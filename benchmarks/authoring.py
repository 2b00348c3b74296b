"""Writing an app: from the wheel to a new app on three devices, and from saving to seeing.

- ``start_s``: a new environment, ``pip install`` of the wheel (its packages come from the disk),
  ``ftweb new``, ``ftweb dev``, until three phones show the app and one of them hosts. The baseline
  is pip's share.
- ``style_ms``, ``page_ms``, ``app_ms``: from saving a style sheet, a page or ``app.py`` until
  three phones show the change. A page is reloaded. For ``app.py``, the new handler must
  answer each phone. The baseline is one reload of a page. Each save starts with all replicas up.
- ``restart_ms``: pages show a saved page → their replicas are up again. No request is answered
  until the first one is.
"""

from __future__ import annotations

import argparse
import json
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from playwright.sync_api import Browser, Error, sync_playwright
from shared import ROOT
from shared.results import finish, machine, say, summary

from ftweb.testing.classroom import Classroom
from tests.lan.browsers import find_chromium

PATIENCE = 30.0
"""Seconds."""

HANDLER = """

@server.on("probe")
def probe():
    return {n}
"""

ASKED = """async () => {
  const { connect } = await import("/ftweb/client.js");
  const connection = await connect();
  const signal = AbortSignal.timeout(1000);
  return connection.send({ type: "probe" }, { signal }).catch((error) => error.code);
}"""

SAVED = {
    "style": ("pages/style.css", ":root {{ --probe: {n}; }}"),
    "page": ("pages/index.html", '<p id="probe">{n}</p>'),
    "app": ("app.py", HANDLER),
}
"""File, and what is added to it."""

SEEN = {
    "style": "Number(getComputedStyle(document.documentElement).getPropertyValue('--probe'))",
    "page": "Number(document.getElementById('probe')?.textContent)",
    "app": ASKED,
}


def install(folder: Path) -> tuple[Path, float]:
    """Install the wheel in a new environment. Return its Python and the seconds taken."""
    build = [sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", str(folder)]
    subprocess.run(build, check=True, cwd=ROOT, capture_output=True)
    (wheel,) = folder.glob("*.whl")
    began = time.monotonic()
    python = folder / "venv" / "bin" / "python"
    subprocess.run([sys.executable, "-m", "venv", folder / "venv"], check=True)
    packages = ["--no-index", "--find-links", str(ROOT / "build" / "wheelhouse"), str(wheel)]
    subprocess.run([python, "-m", "pip", "install", "-qq", *packages], check=True)
    return python, time.monotonic() - began


@contextmanager
def developing(python: Path, app: Path, browser: Browser) -> Iterator[Classroom]:
    """``ftweb dev`` with three phones."""
    command = [str(python), "-m", "ftweb", "dev", str(app), "--json", "--port", "0"]
    command += ["--data", str(app.parent / "data")]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout is not None
        room = Classroom(
            browser.new_context(bypass_csp=True), json.loads(process.stdout.readline())
        )
        for _ in range(3):
            room.join()
        yield room
        process.terminate()


def save(room: Classroom, path: Path, text: str, seen: str, wanted: int) -> float:
    """Milliseconds from saving until all devices show it."""
    path.write_text(text, "utf-8")
    began = time.monotonic()
    left = [device.page for device in room.devices]
    while left:
        if time.monotonic() - began > PATIENCE:
            raise TimeoutError(f"{path.name} was not taken up on {len(left)} devices.")
        with suppress(Error):  # the page is reloading
            if left[0].evaluate(seen) == wanted:
                del left[0]
    return (time.monotonic() - began) * 1000


def settle(room: Classroom) -> float:
    """Milliseconds until all replicas are up and one hosts."""
    began = time.monotonic()
    room.until(lambda: all(one.status.get("ready") for one in room.devices))
    room.host()
    return (time.monotonic() - began) * 1000


def main() -> None:
    parser = argparse.ArgumentParser(description=(__doc__ or "").partition("\n")[0])
    parser.add_argument("--runs", type=int, default=9)
    runs: int = parser.parse_args().runs
    result: dict[str, Any] = {"machine": machine()}
    with sync_playwright() as playwright, TemporaryDirectory() as name:
        browser = playwright.chromium.launch(
            executable_path=find_chromium(playwright), args=["--no-sandbox"]
        )
        python, packages = install(Path(name))
        began, app = time.monotonic(), Path(name) / "mine"
        subprocess.run([python, "-m", "ftweb", "new", app], check=True, stdout=sys.stderr)
        (app / "pages" / "style.css").touch()
        with (app / "pages" / "index.html").open("a") as page:
            page.write('<link rel="stylesheet" href="/style.css">\n')
        with developing(python, app, browser) as room:
            result["start_s"] = round(packages + time.monotonic() - began, 1)
            result["start_packages_s"] = round(packages, 1)
            say(f"three devices after {result['start_s']} s")
            settle(room)
            for kind, (file, addition) in SAVED.items():
                before = (app / file).read_text("utf-8")
                times, restarts = [], []
                for n in range(1, runs + 1):
                    text = before + addition.format(n=n)
                    times.append(save(room, app / file, text, SEEN[kind], n))
                    restarts.append(settle(room))
                if kind == "page":
                    result["restart_ms"] = summary(restarts)
                result[f"{kind}_ms"] = summary(times)
                say(f"{kind}: {result[f'{kind}_ms']['median']} ms")
            reloads = []
            for _ in range(runs):
                began = time.monotonic()
                room.devices[0].page.reload()
                reloads.append((time.monotonic() - began) * 1000)
            result["baseline_reload_ms"] = summary(reloads)
    finish(result, ok=True)


if __name__ == "__main__":
    main()
