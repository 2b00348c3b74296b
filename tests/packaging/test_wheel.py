"""The wheel of ``make build`` stands alone: no Node, no work tree, no network."""

from __future__ import annotations

import asyncio
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import zipfile
from collections.abc import Iterator
from pathlib import Path

import httpx
import pytest

from tests.lan.diagnosis import chromium
from tests.packaging.apps import count_a_vote, pin_a_note

ROOT = Path(__file__).resolve().parent.parent.parent
SECONDS = 60

PYTHONS = subprocess.run(
    ["sh", ROOT / "scripts" / "find_python", "--all"], capture_output=True, text=True, check=True
).stdout.split()
"""One of each minor version on this machine."""

OTHER_PYTHONS = [
    pytest.param(python, marks=pytest.mark.release(part="pythons"))
    for python in PYTHONS
    if Path(python).resolve() != Path(sys.executable).resolve()
]

pytestmark = pytest.mark.packaging


@pytest.fixture(scope="module")
def wheel(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The wheel, built from the source archive as pip would, so these tests cover both."""
    folder = tmp_path_factory.mktemp("wheel")
    build = [sys.executable, "-m", "hatchling", "build", "-d", str(folder), "-t"]
    subprocess.run([*build, "sdist"], check=True, cwd=ROOT, timeout=3 * SECONDS)
    (archive,) = folder.glob("*.tar.gz")
    shutil.unpack_archive(archive, folder, filter="data")
    source = folder / archive.name.removesuffix(".tar.gz")
    assert not list(source.rglob("node_modules"))
    packages = source / "examples" / "voting" / "web" / "node_modules"  # as after "npm install"
    packages.mkdir()
    (packages / "index.js").touch()
    subprocess.run([*build, "wheel"], check=True, cwd=source, timeout=SECONDS)
    (path,) = folder.glob("ftweb-*.whl")
    return path


@pytest.fixture(scope="module", params=[sys.executable, *OTHER_PYTHONS])
def installed(
    wheel: Path, tmp_path_factory: pytest.TempPathFactory, request: pytest.FixtureRequest
) -> Path:
    """For each Python, the scripts folder of a new environment with only the wheel installed."""
    wheelhouse = ROOT / "build" / "wheelhouse"
    if not wheelhouse.is_dir():
        pytest.fail("build/wheelhouse is missing; run 'make setup'.")
    environment = tmp_path_factory.mktemp("installed")
    subprocess.run(
        [request.param, "-m", "venv", "--without-pip", environment], check=True, timeout=SECONDS
    )
    scripts = environment / ("Scripts" if os.name == "nt" else "bin")
    command: list[str | Path] = [
        *(sys.executable, "-m", "pip", "--python", environment, "install", "-qq", "--no-compile"),
        *("--no-index", "--find-links", wheelhouse, wheel),
    ]
    subprocess.run(command, check=True, timeout=SECONDS, env=plain_environment())
    return scripts


def plain_environment() -> dict[str, str]:
    """An environment with nothing of the work tree in it, and no Node on its path."""
    return {"PATH": os.defpath, "PYTHONUTF8": "1", "HOME": "/nonexistent"}


def test_wheel_carries_the_runtime(wheel: Path) -> None:
    with zipfile.ZipFile(wheel) as archive:
        names = set(archive.namelist())
    dist = ROOT / "static" / "dist"
    shipped = {
        f"ftweb/_dist/{path.relative_to(dist).as_posix()}"
        for path in dist.rglob("*")
        if path.is_file()
    }
    assert shipped <= names
    assert "ftweb/_dist/pyodide/pyodide.asm.wasm.gz" in names
    assert "ftweb/py.typed" in names
    assert "ftweb/_examples/voting/pages/built/presenter.js" in names
    assert "ftweb/_examples/voting/pages/built/pdf.js" in names
    assert not [name for name in names if "node_modules" in name]
    assert not any(name.startswith(("tests/", "static/", "pyodide_app/")) for name in names)


def test_help_works_without_node(installed: Path, tmp_path: Path) -> None:
    assert shutil.which("node", path=str(installed)) is None
    done = subprocess.run(
        [installed / "ftweb", "--help"],
        capture_output=True,
        text=True,
        check=False,
        cwd=tmp_path,
        env={**plain_environment(), "PATH": str(installed)},
        timeout=SECONDS,
    )
    assert done.returncode == 0, done.stderr
    assert "run" in done.stdout


def test_simulate_works_without_node(installed: Path, tmp_path: Path) -> None:
    report = subprocess.check_output(
        [installed / "ftweb", "simulate", "--replay", "1", "--json"],
        cwd=tmp_path,
        env={**plain_environment(), "PATH": str(installed)},
        timeout=SECONDS,
    )
    assert json.loads(report)["votes_acknowledged"] > 0


@pytest.fixture
def running(
    installed: Path, tmp_path: Path, request: pytest.FixtureRequest
) -> Iterator[dict[str, object]]:
    """Run a built-in app from the installed wheel and yield its banner. It must exit cleanly."""
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    command: list[str | Path] = [
        *(installed / "ftweb", "run", request.param, "--json", "--no-browser", "--no-mdns"),
        *("--host", "127.0.0.1", "--port", str(port), "--data", tmp_path / "data"),
    ]
    environment = {**plain_environment(), "PATH": str(installed), "HOME": str(tmp_path)}
    with subprocess.Popen(
        command, stdout=subprocess.PIPE, text=True, cwd=tmp_path, env=environment
    ) as process:
        assert process.stdout is not None
        line = process.stdout.readline()
        assert line, "ftweb run ended at once"
        yield json.loads(line)
        process.send_signal(signal.SIGTERM)
        assert process.wait(SECONDS) == 0


@pytest.mark.parametrize("running", ["voting"], indirect=True)
def test_run_serves_everything_that_a_tab_loads(running: dict[str, object]) -> None:
    base = f"http://127.0.0.1:{running['port']}"
    manifest = json.loads((ROOT / "static" / "dist" / "manifest.json").read_text())
    with httpx.Client(verify=False, base_url=base, timeout=SECONDS) as client:
        assert "text/html" in client.get("/").headers["content-type"]
        assert client.get("/ftweb/client.js").headers["content-type"].startswith("text/javascript")
        assert "Mozilla Public License" in client.get("/ftweb/LICENSES.txt").text
        assert client.get(f"/ftweb/runtime/{manifest['build']}/simulation.js").is_error
        for name, size in manifest["files"].items():
            if name == "pyodide/distribution.json":  # only the commands read it
                assert client.get(f"/ftweb/runtime/{manifest['build']}/{name}").is_error
            elif name.startswith("pyodide/"):
                response = client.get(f"/ftweb/runtime/{manifest['build']}/{name}")
                assert (response.status_code, len(response.content)) == (200, size), name


@pytest.mark.browser
async def test_the_voting_app_counts_a_vote(installed: Path, tmp_path: Path) -> None:
    await count_a_vote(installed, tmp_path)


@pytest.mark.browser
@pytest.mark.release(part="install")
@pytest.mark.parametrize("installed", [sys.executable], indirect=True)
@pytest.mark.parametrize("native", [False, True])
async def test_the_flask_template_saves_a_note(installed, tmp_path, native):
    """The set-up has fetched Flask only for this Python."""
    await pin_a_note(installed, tmp_path, native=native)


@pytest.mark.browser
@pytest.mark.parametrize("running", ["quiz", "files", "asgi"], indirect=True)
@pytest.mark.release(part="install")
async def test_a_tab_hosts_each_built_in_app(running: dict[str, object]) -> None:
    async with (
        chromium() as browser,
        httpx.AsyncClient(verify=False, base_url=f"http://127.0.0.1:{running['port']}") as client,
        asyncio.timeout(SECONDS),
    ):
        page = await browser.new_page()
        await page.goto(str(running["join_url"]))
        while (await client.get("/healthz")).json()["host"] is None:  # noqa: ASYNC110 - from outside
            await asyncio.sleep(0.1)
