"""Apps made by ``ftweb new`` pass their own tests, in a real browser whose host is killed.

The npm package works with Vite, and its adapters render the server's state.
"""

from __future__ import annotations

import functools
import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import expect, sync_playwright

from ftweb.testing.classroom import open_classroom
from tests.docs.test_tutorial import first_version
from tests.e2e.classroom import APPS, PATIENCE, ROOT
from tests.lan.browsers import LAUNCH_FLAGS, find_headless_shell
from tests.lan.diagnosis import sync_chromium

CONFTEST = """\
import pytest


@pytest.fixture(scope="session")
def browser_type_launch_args():
    return {{"executable_path": {path!r}, "args": {flags!r}}}
"""


def install(app: Path) -> None:
    """What ``npm install`` does for an app's pages, without a network."""
    (app.parent / "node_modules").symlink_to(ROOT / "node_modules")
    modules = app / "web" / "node_modules"
    with tarfile.open(ROOT / "static" / "dist" / "ftweb.tgz") as package:
        package.extractall(modules, filter="data")
    (modules / "package").rename(modules / "ftweb")


def build(app: Path) -> None:
    """Check and bundle an app's pages."""
    path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"  # for "ftweb types"
    done = subprocess.run(
        ["npm", "run", "build"],
        cwd=app / "web",
        env={**os.environ, "PATH": path},
        capture_output=True,
        text=True,
        timeout=60,
    )
    assert done.returncode == 0, done.stdout + done.stderr


@functools.cache
def find_browser() -> str:
    with sync_playwright() as playwright:
        return find_headless_shell(playwright)  # may differ from Playwright's own


def passed(app: Path, status: int = 0) -> str:
    """Run an app's own tests as its author would, and return pytest's output."""
    (app / "conftest.py").write_text(CONFTEST.format(path=find_browser(), flags=LAUNCH_FLAGS))
    done = subprocess.run(
        [sys.executable, "-m", "pytest", "-p", "no:cacheprovider"],
        cwd=app,
        capture_output=True,
        text=True,
        env={key: value for key, value in os.environ.items() if not key.startswith("PYTEST")},
    )
    assert done.returncode == status, done.stdout
    return done.stdout


@pytest.fixture
def app(tmp_path: Path) -> Path:
    """An app fresh from ``ftweb new``."""
    subprocess.run([sys.executable, "-m", "ftweb", "new", tmp_path / "sale"], check=True)
    return tmp_path / "sale"


def test_a_new_app_passes_its_tests(app: Path) -> None:
    assert "2 passed" in passed(app)


def test_both_tests_of_a_new_app_fail_if_it_stores_the_order_of_a_set(app: Path) -> None:
    source, line = (app / "app.py").read_text("utf-8"), '        state["hands"].append('
    stored = '        state["names"] = list(set([name, "the teacher"]))\n'
    (app / "app.py").write_text(source.replace(line, stored + line), "utf-8")
    output = passed(app, status=1)
    assert re.search("1 failed, 1 passed, .*1 error", output)  # the fixture reports after its test
    assert output.count("Failed: Handler raise_hand (app.py:") >= 2


def test_a_new_poll_counts_every_vote_when_its_host_is_killed(tmp_path: Path) -> None:
    app = tmp_path / "mine"
    subprocess.run([sys.executable, "-m", "ftweb", "new", app, "--template", "poll"], check=True)
    assert "12 passed" in passed(app)


def test_a_new_flask_app_stays_logged_in_when_its_host_is_killed(tmp_path: Path) -> None:
    app = tmp_path / "site"
    subprocess.run([sys.executable, "-m", "ftweb", "new", app, "--template", "flask"], check=True)
    assert re.search('secret_key = "[0-9a-f]{64}"', (app / "board.py").read_text())
    shutil.copytree(ROOT / "examples" / "flask" / ".ftweb", app / ".ftweb")  # without a registry
    assert "2 passed" in passed(app)


@pytest.mark.release(part="install")
def test_a_new_typescript_app_passes_its_tests(tmp_path: Path) -> None:
    app = tmp_path / "mine"
    command = [sys.executable, "-m", "ftweb", "new", str(app), "--template", "typescript"]
    subprocess.run(command, check=True)
    install(app)
    (app / "web" / "src" / "requests.ts").unlink()  # the build writes it
    build(app)
    assert "2 passed" in passed(app)


@pytest.mark.release(part="install")
def test_the_tutorials_app_passes_the_tutorials_tests(app: Path) -> None:
    (app / "pages" / "presenter.html").unlink()
    for name, text in first_version().items():
        assert (app / name).exists()
        (app / name).write_text(text, "utf-8")
    assert "2 passed" in passed(app)
    simulated = [sys.executable, "-m", "ftweb", "simulate", "--app", str(app), "--schedules", "10"]
    subprocess.run(simulated, check=True)


@pytest.mark.release(part="install")
def test_the_queue_passes_its_tests(tmp_path: Path) -> None:
    app = shutil.copytree(ROOT / "examples" / "queue", tmp_path / "queue")
    assert "2 passed" in passed(app)


def test_the_template_uses_the_package_versions_that_we_test() -> None:
    mine = json.loads((ROOT / "ftweb" / "cli" / "typescript" / "web" / "package.json").read_text())
    ours = json.loads((ROOT / "package.json").read_text())["devDependencies"]
    wanted = {**mine["dependencies"], **mine["devDependencies"]}
    assert wanted == {"ftweb": "file:ftweb.tgz"} | {
        name: ours[name] for name in wanted if name in ours
    }


@contextmanager
def vite(app: Path, bridge: int) -> Iterator[int]:
    """Run Vite's dev server in front of a bridge, and yield its port."""
    command = ["node", str(ROOT / "node_modules/vite/bin/vite.js"), "--port", "0"]
    environment = {**os.environ, "BRIDGE": f"http://127.0.0.1:{bridge}", "NO_COLOR": "1"}
    with subprocess.Popen(
        command, cwd=app / "web", env=environment, stdout=subprocess.PIPE, text=True
    ) as process:
        assert process.stdout is not None
        try:
            found = (re.search(r"localhost:(\d+)", line) for line in process.stdout)
            yield int(next(port[1] for port in found if port))
        finally:
            process.terminate()


@pytest.mark.release(part="install")
def test_react_and_svelte_draw_the_state(tmp_path: Path) -> None:
    app = shutil.copytree(APPS / "frameworks", tmp_path / "app")
    install(app)
    build(app)
    with sync_chromium() as browser:
        context = browser.new_context(bypass_csp=True)
        with open_classroom(app, tmp_path / "data", context) as room:
            page, other = room.join().page, room.join().page
            expect(other.get_by_text("0 in Svelte")).to_be_visible()
            page.get_by_role("button", name="0 in React").click()
            for text in ("1 in React", "1 in Svelte"):
                expect(other.get_by_text(text)).to_be_visible(timeout=PATIENCE * 1000)
            for text in ("React has a blue cat", "Svelte has a blue cat"):
                expect(page.get_by_text(text)).to_be_visible(timeout=PATIENCE * 1000)
            address = urlsplit(page.url)
            assert address.port is not None
            with vite(app, address.port) as port:
                page.goto(f"http://localhost:{port}/#{address.fragment}")
                expect(page.get_by_text("1 in Svelte")).to_be_visible(timeout=PATIENCE * 1000)
            assert room.errors == []
