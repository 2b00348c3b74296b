"""Builds ``static/dist``, which a bridge serves under ``/ftweb/``. Skips what is up to date.

It runs no shell, so that the build hook can call it on Windows. It includes the steps of
``scripts/build_node.py``.

1. ``scripts/build_pyodide.py`` builds ``static/dist/pyodide`` when a module for tabs, a pin or the
   Pyodide version has changed.
2. ``static/scripts`` builds the TypeScript runtime when its source or the output of step 1 has
   changed. It includes that output's hash (``FTWEB_RUNTIME_HASH``) in the build id, and writes the
   id to ``build-id.txt``. ``LICENSES.txt`` gets the licences of all that is built.
3. This script writes ``manifest.json``, and a ``.gz`` beside each file that compresses well, so the
   bridge need not compress for each phone. (Browsers do not accept brotli over plain HTTP.)
"""

from __future__ import annotations

import gzip
import json
import os
import shutil
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import build_node
import build_pyodide
import licenses
from build_steps import DIST, ROOT, WORK, fingerprint, guard_build, is_current, mark_current, say

COMPRESSED_ENOUGH = 0.95
"""A ``.gz`` is kept only if it is below this fraction of the original size."""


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


def make_pyodide() -> None:
    """Step 1: build what a tab loads to run Python."""
    wanted = fingerprint(pyodide_inputs(), build_pyodide.ZSTD_LEVEL)
    target = DIST / "pyodide"
    if is_current("pyodide", wanted, target):
        return
    say("Browser runtime: Pyodide, standard library and wheels as byte code, a snapshot")
    fresh = WORK / "pyodide-fresh"
    shutil.rmtree(fresh, ignore_errors=True)
    build_pyodide.build(fresh)
    # Swap it in only now, so that a running bridge loses the folder for just a moment.
    DIST.mkdir(parents=True, exist_ok=True)
    shutil.rmtree(target, ignore_errors=True)
    fresh.rename(target)
    mark_current("pyodide", wanted)


def make_static() -> None:
    """Step 2: build the TypeScript runtime."""
    shipped = [path for path in (DIST / "pyodide").iterdir() if path.suffix != ".gz"]
    runtime = fingerprint(shipped)
    of_licenses = [ROOT / "scripts" / "licenses.py", licenses.OF_VOTING]
    wanted = fingerprint([*build_node.list_typescript_inputs(), *of_licenses], runtime)
    if is_current("static", wanted, DIST / "build-id.txt"):
        return
    say("Browser runtime: TypeScript")
    for path in DIST.glob("*.*"):
        path.unlink()  # stale files must not be shipped
    environment = {**os.environ, "FTWEB_RUNTIME_HASH": runtime}
    subprocess.run(["node", "static/scripts/build.mjs"], check=True, cwd=ROOT, env=environment)
    shutil.copyfile(build_node.NPM_PACKAGE, DIST / "ftweb.tgz")
    (DIST / "LICENSES.txt").write_text(licenses.of_runtime(DIST), encoding="utf-8")
    mark_current("static", wanted)


def compress_file(path: Path) -> None:
    """Write a ``.gz`` beside a file, if that is worth it."""
    content = path.read_bytes()
    packed = gzip.compress(content, compresslevel=6, mtime=0)
    if len(packed) < COMPRESSED_ENOUGH * len(content):
        path.with_name(f"{path.name}.gz").write_bytes(packed)


def finish() -> None:
    """Step 3: compress the files and write the manifest."""
    files = [path for path in sorted(DIST.rglob("*")) if path.is_file() and path.suffix != ".gz"]
    with ThreadPoolExecutor() as pool:
        list(pool.map(compress_file, files))
    sizes = {path.relative_to(DIST).as_posix(): path.stat().st_size for path in files}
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
    build_node.install_node_packages()
    with ThreadPoolExecutor() as pool:
        pyodide = pool.submit(make_pyodide)
        build_node.make_voting()
        build_node.make_npm_package()
        pyodide.result()
    make_static()
    if not (DIST / "manifest.json").exists():
        finish()
        size = sum(path.stat().st_size for path in DIST.rglob("*") if path.is_file())
        took = time.monotonic() - started
        say(f"Browser runtime: static/dist, {size / 1e6:.0f} MB, made in {took:.0f} s")


if __name__ == "__main__":
    with guard_build():
        main()
