"""Builds ``static/dist``, which a bridge serves under ``/ftweb/``. Skips what is up to date.

It runs no shell, so that the build hook can call it on Windows. It installs ``node_modules`` first,
and builds the voting app's ``pages/built`` when its ``web`` has changed.

1. ``scripts/build_pyodide.py`` builds ``static/dist/pyodide`` when a module for tabs, a pin or the
   Pyodide version has changed.
2. ``static/scripts`` builds the TypeScript runtime when its source or the output of step 1 has
   changed. It includes that output's hash (``FTWEB_RUNTIME_HASH``) in the build id, and writes the
   id to ``build-id.txt``. ``LICENSES.txt`` gets the licences of all that is built.
3. This script writes ``manifest.json``, and a ``.gz`` beside each file that compresses well, so the
   bridge need not compress for each phone. (Browsers do not accept brotli over plain HTTP.)

Fingerprints are kept in ``build/``, because everything in ``static/dist`` is shipped.
"""

from __future__ import annotations

import filecmp
import gzip
import hashlib
import json
import os
import shutil
import sqlite3
import subprocess
import sys
import time
from collections.abc import Iterable
from contextlib import closing
from pathlib import Path

import build_pyodide
import licenses
import zopfli.gzip

ROOT = Path(__file__).resolve().parent.parent
DIST = ROOT / "static" / "dist"
WORK = ROOT / "build"
VOTING = ROOT / "examples" / "voting"

COMPRESSED_ENOUGH = 0.95
"""A ``.gz`` is kept only if it is below this fraction of the original size."""

WORTH_ZOPFLI = {"client.js", "kit.css", "kit.js", "net-worker.js", "pyodide/pyodide.asm.mjs"}
"""What a first vote waits for, and a standby's largest script. Zopfli is too slow for all files."""


def fingerprint(paths: Iterable[Path], *words: str) -> str:
    """Hash the files' names and contents, and any extra words."""
    total = hashlib.sha256()
    for path in sorted(paths):
        content = hashlib.sha256(path.read_bytes()).hexdigest()
        total.update(f"{path.relative_to(ROOT).as_posix()}\0{content}\n".encode())
    for word in words:
        total.update(f"{word}\n".encode())
    return total.hexdigest()


def pyodide_inputs() -> list[Path]:
    """The files that step 1 depends on."""
    modules = [
        path
        for folder in ("ftweb", "pyodide_app")
        for path in (ROOT / folder).rglob("*.py")
        if build_pyodide.for_tabs(path.relative_to(ROOT).as_posix())
    ]
    scripts = (
        *("build_pyodide.py", "compile_archives.py", "in_pyodide.mjs"),
        *("list_modules.py", "pack.py"),
    )
    return [
        *modules,
        *(ROOT / "scripts" / name for name in scripts),
        build_pyodide.SNAPSHOT_SCRIPT,
        *(ROOT / "static" / "src" / "tab" / name for name in ("python.ts", "snapshot.ts")),
        ROOT / "pyproject.toml",
        ROOT / "hatch_build.py",
        build_pyodide.REQUIREMENTS,
        build_pyodide.ZSTD,
        build_pyodide.NPM / "package.json",
    ]


def static_inputs() -> list[Path]:
    """The files that step 2 depends on, besides the output of step 1."""
    paths = [ROOT / "package.json", ROOT / "package-lock.json", *ROOT.glob("tsconfig*.json")]
    paths += [ROOT / "scripts" / "licenses.py", licenses.OF_VOTING]
    for folder in ("src", "scripts", "licenses"):
        paths += [path for path in (ROOT / "static" / folder).rglob("*") if path.is_file()]
    return paths


def is_current(name: str, wanted: str, made: Path) -> bool:
    """Whether ``made`` was built from inputs with the fingerprint ``wanted``."""
    stamp = WORK / f"{name}.stamp"
    return made.exists() and stamp.exists() and stamp.read_text(encoding="ascii") == wanted


def mark_current(name: str, wanted: str) -> None:
    """Remember what was built. Step 3 is then due, even if this run is interrupted."""
    (DIST / "manifest.json").unlink(missing_ok=True)
    (WORK / f"{name}.stamp").write_text(wanted, encoding="ascii")


def say(text: str) -> None:
    """Print a line of progress in the style of ``scripts/setup``."""
    print(f"\033[1m==>\033[0m {text}", flush=True)


def npm(*arguments: str | Path) -> None:
    """Run npm, which is ``npm.cmd`` on Windows. Packages' own scripts would need a shell."""
    command = [shutil.which("npm") or "npm", *arguments, "--ignore-scripts", "--loglevel=error"]
    subprocess.run(command, check=True, cwd=ROOT, stdout=subprocess.DEVNULL)


def install_node_packages() -> None:
    wanted = fingerprint([ROOT / "package.json", ROOT / "package-lock.json"])
    stamp = ROOT / "node_modules" / ".ftweb"
    if not stamp.exists() or stamp.read_text(encoding="ascii") != wanted:
        say("Node packages: node_modules (needs the package registry)")
        npm("ci", "--include=dev", "--prefer-offline")
        stamp.write_text(wanted, encoding="ascii")


def make_voting() -> None:
    """Build the presenter's page of the voting app."""
    sources = [ROOT / "package-lock.json"]
    for folder, inner, names in (VOTING / "web").walk():
        inner[:] = [name for name in inner if name != "node_modules"]
        sources += [folder / name for name in names if not name.startswith(".")]
    wanted = fingerprint(sources)
    if not is_current("voting", wanted, licenses.OF_VOTING):  # the file that is written last
        say("Voting app: the presenter's page")
        subprocess.run(["node", "build.mjs"], check=True, cwd=VOTING / "web")
        (WORK / "voting.stamp").write_text(wanted, encoding="ascii")


def make_pyodide() -> bool:
    """Step 1. Returns whether there was anything to do."""
    wanted = fingerprint(pyodide_inputs())
    target = DIST / "pyodide"
    if is_current("pyodide", wanted, target):
        return False
    say("Browser runtime: Pyodide, standard library and wheels as byte code, a snapshot")
    fresh = WORK / "pyodide-fresh"
    shutil.rmtree(fresh, ignore_errors=True)
    build_pyodide.build(fresh)
    for path in fresh.glob("*.*"):
        old, packed = target / path.name, target / f"{path.name}.gz"
        if packed.exists() and filecmp.cmp(path, old, shallow=False):
            shutil.copy(packed, fresh)  # saves step 3 most of its time
    # Swap it in only now, so that a running bridge loses the folder for just a moment.
    DIST.mkdir(parents=True, exist_ok=True)
    shutil.rmtree(target, ignore_errors=True)
    fresh.rename(target)
    mark_current("pyodide", wanted)
    return True


def make_static() -> bool:
    """Step 2. Returns whether there was anything to do."""
    shipped = [path for path in (DIST / "pyodide").iterdir() if path.suffix != ".gz"]
    runtime = fingerprint(shipped)
    wanted = fingerprint(static_inputs(), runtime)
    if is_current("static", wanted, DIST / "build-id.txt"):
        return False
    say("Browser runtime: TypeScript")
    for path in DIST.glob("*.*"):
        path.unlink()  # stale files must not be shipped
    environment = {**os.environ, "FTWEB_RUNTIME_HASH": runtime}
    for script in ("static/scripts/build.mjs", "static/scripts/package.mjs"):
        subprocess.run(["node", script], check=True, cwd=ROOT, env=environment)
    npm("pack", "--pack-destination", DIST, WORK / "npm")
    next(DIST.glob("ftweb-*.tgz")).replace(DIST / "ftweb.tgz")
    (DIST / "LICENSES.txt").write_text(licenses.of_runtime(DIST), encoding="utf-8")
    mark_current("static", wanted)
    return True


def compress_file(name: str, content: bytes) -> bytes:
    """Return a file of ``static/dist`` in gzip's format."""
    if name in WORTH_ZOPFLI:
        return bytes(zopfli.gzip.compress(content))
    return gzip.compress(content, compresslevel=9, mtime=0)


def finish() -> None:
    """Step 3: compress the files and write the manifest."""
    sizes = {}
    for path in sorted(DIST.rglob("*")):
        name = path.relative_to(DIST).as_posix()
        if not path.is_file() or path.suffix == ".gz" or name == "manifest.json":
            continue
        content = path.read_bytes()
        sizes[name] = len(content)
        sibling = path.with_name(f"{path.name}.gz")
        if sibling.exists() and gzip.decompress(sibling.read_bytes()) == content:
            continue
        sibling.unlink(missing_ok=True)
        packed = compress_file(name, content)
        if len(packed) < COMPRESSED_ENOUGH * len(content):
            sibling.write_bytes(packed)
    pyodide = json.loads((build_pyodide.NPM / "package.json").read_text(encoding="utf-8"))
    manifest = {
        "build": (DIST / "build-id.txt").read_text(encoding="ascii").strip(),
        "pyodide": pyodide["version"],
        "files": sizes,
    }
    text = json.dumps(manifest, indent=1)
    (DIST / "manifest.json").write_text(f"{text}\n", encoding="utf-8")


def main() -> None:
    started = time.monotonic()
    WORK.mkdir(exist_ok=True)
    # Two builds at a time (a test run beside a set-up) would write the same files.
    with closing(sqlite3.connect(WORK / "lock", timeout=3600)) as lock:
        lock.execute("BEGIN EXCLUSIVE")  # SQLite has a file lock for every system
        install_node_packages()
        make_voting()
        made = [make_pyodide(), make_static()]
        if any(made) or not (DIST / "manifest.json").exists():
            finish()
            size = sum(path.stat().st_size for path in DIST.rglob("*") if path.is_file())
            took = time.monotonic() - started
            say(f"Browser runtime: static/dist, {size / 1e6:.0f} MB, made in {took:.0f} s")


if __name__ == "__main__":
    try:
        main()
    except subprocess.CalledProcessError as error:
        output = (error.stderr or b"").decode(errors="replace")
        command = " ".join(map(str, error.cmd))
        online = " Is this machine online?" if {"ci", "download"} & set(error.cmd) else ""
        failed = f"'{command}' failed ({error.returncode}).{online}"
        sys.exit(f"{output}ftweb: the build stopped: {failed}")
