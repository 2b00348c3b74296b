"""Installs the packages in an app's ``requirements.txt``, in versions that tabs can run.

- uv chooses the versions for Pyodide's platform and writes them to ``requirements.lock``, with
  their hashes. It does so again when ``requirements.txt`` has changed. Authors commit both files.
- An older version with a wheel is better than a newer one without. But what the app itself asks
  for never falls behind by a major version, or by a minor one before 1.0.
- The packages are kept in ``.ftweb`` in the app's directory, so later runs need no network.
  ``tabs`` travels with the app; another folder lets this machine import the app, to check it.
- A package without a wheel for tabs is built from source. The first attempt uses no compiler,
  since many C extensions have a Python fallback. The second uses pyodide-build, whose wheels go to
  ``wheels`` and should be committed too.
- ftweb and msgspec are left out, since tabs already have them. So is what only speeds up a server
  with sockets of its own.
"""

from __future__ import annotations

import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Final

import click

from ftweb.app.api.loader import HERE, KEPT, SITE, TABS
from ftweb.bridge.pages.assets import find_runtime
from ftweb.errors import AppLoadError

WANTED: Final = "requirements.txt"
LOCK: Final = "requirements.lock"
WHEELS: Final = "wheels"

NO_COMPILER: Final = {"CC": "false", "CXX": "false", "PYYAML_FORCE_LIBYAML": "0"}
"""Native code from this machine's compiler cannot run in a tab. Unless PyYAML is told, it marks its
wheel as native even when it has compiled nothing."""

LEFT_OUT: Final = ("ftweb", "httptools", "uvloop", "watchfiles")
"""The last three are compiled, and come with ``uvicorn[standard]``, which FastHTML requires."""

NOT_FOR_TABS = ("*.po", "*.pyi", "*.dist-info/RECORD")
"""Tabs never read these. RECORD also contains local paths, which would make bundles differ."""

SHOWN_CHARS = 500


def prepare(app_dir: Path) -> tuple[str, ...]:
    """Install an app's packages, unless they are up to date.

    Returns:
        Their names and versions: ``fastapi==0.168.3``.

    Raises:
        AppLoadError: ``packages_failed``: they are unavailable, or cannot run in tabs.
    """
    if not (app_dir / WANTED).is_file():
        for name in (TABS, HERE):
            shutil.rmtree(app_dir / KEPT / name, ignore_errors=True)
        return ()
    if getattr(sys, "frozen", False):
        raise AppLoadError(
            f"The standalone file cannot install what {WANTED} names. Install ftweb with Python.",
            code="packages_failed",
        )
    try:
        _Packages(app_dir.absolute(), find_runtime()).prepare()
    except OSError as error:
        raise AppLoadError(
            f"The packages of the app cannot be kept in {app_dir}: {error.strerror}. Copy it to a "
            "directory of yours.",
            code="packages_failed",
        ) from error
    return tuple(re.findall(r"^[\w.-]+==[^\s;]+", _read(app_dir / LOCK), re.MULTILINE))


class _UvError(Exception):
    """uv failed.

    Attributes:
        reason: its error message.
        package: the name and version of the package that failed to build, if any.
    """

    def __init__(self, stderr: str) -> None:
        last = stderr.strip().rpartition("\n")[2]  # pyodide-build prints a traceback
        self.reason = (stderr.partition("error: ")[2] or last)[:SHOWN_CHARS]
        found = re.search(r"build `([\w.-]+==[^`]+)`", stderr)
        self.package = found[1] if found else None


class _Packages:
    """The packages of one app."""

    def __init__(self, folder: Path, runtime: Path) -> None:
        self._folder = folder
        self._kept = folder / KEPT
        self._lock = folder / LOCK
        tabs = json.loads((runtime / "pyodide" / "ftweb-lock.json").read_text("utf-8"))
        platform = f"wasm32-pyemscripten_{tabs['info']['abi_version']}"
        self._python = tabs["info"]["python"].rpartition(".")[0]
        self._for_tabs = ("--python-version", self._python, "--python-platform", platform)
        self._msgspec = tabs["packages"]["msgspec"]["version"]
        wanted = hashlib.sha256((folder / WANTED).read_text("utf-8").encode()).hexdigest()
        self._stamp = f"# Made by ftweb from {WANTED} {wanted[:16]} for {platform}\n"

    def prepare(self) -> None:
        """Resolve and install. If a package has no wheel, build one and retry."""
        if not self._kept.is_dir():
            self._kept.mkdir()
            (self._kept / ".gitignore").write_text("*\n", "utf-8")
        built: set[str] = set()
        while True:
            try:
                if built or not _read(self._lock).startswith(self._stamp):
                    self._choose()
                self._install(TABS, *self._for_tabs, environment=NO_COMPILER)
                break
            except _UvError as error:
                if error.package is None or error.package in built:
                    raise self._make_install_error(error) from None
                self._build(error.package)
                built.add(error.package)
        # For a package built for tabs, the lock file has only that wheel's hash.
        options = ("--no-verify-hashes",) if (self._folder / WHEELS).is_dir() else ()
        try:
            self._install(HERE, *options)
        except _UvError as error:
            raise self._make_install_error(error) from None

    def _make_install_error(self, error: _UvError) -> AppLoadError:
        return AppLoadError(
            f"Cannot install the packages in {self._folder / WANTED}: {error.reason}",
            code="packages_failed",
        )

    def _choose(self) -> None:
        click.echo(f"Choosing versions for {WANTED} that run in tabs.", err=True)
        constraints, msgspec = self._kept / "constraints.txt", f"msgspec=={self._msgspec}\n"
        constraints.write_text(msgspec, "utf-8")
        (self._kept / "excludes.txt").write_text("\n".join(LEFT_OUT), "utf-8")
        command = [
            *("pip", "compile", WANTED, "--no-header", "--no-emit-package", "msgspec"),
            *("--constraints", f"{KEPT}/constraints.txt", "--excludes", f"{KEPT}/excludes.txt"),
            *self._for_tabs,
        ]
        locking = [*command, "--output-file", LOCK, "--generate-hashes", "--no-annotate"]
        asked = self._kept / "asked.txt"
        asked.write_text(_read(self._lock), "utf-8")  # uv keeps versions that are locked already
        try:
            self._uv(*command, "--no-deps", "--output-file", str(asked), environment=NO_COMPILER)
            constraints.write_text(msgspec + _floors(_read(asked)), "utf-8")
        except _UvError:
            pass  # its newest source cannot even be read here: only a wheel can help
        if re.search(r"^django\b", _read(asked), re.MULTILINE):
            # Django asks for the time zones only on Windows, but tabs lack them too.
            (self._kept / "added.txt").write_text("tzdata\n", "utf-8")
            locking.append(f"{KEPT}/added.txt")
        try:
            self._uv(*locking, "--only-binary", ":all:")
        except _UvError:
            constraints.write_text(msgspec, "utf-8")
            self._uv(*locking, environment=NO_COMPILER)
        self._lock.write_text(self._stamp + _read(self._lock), "utf-8")

    def _install(self, name: str, *options: str, environment: Mapping[str, str] = {}) -> None:
        """Install into the folder ``name``, unless it matches the lock file already."""
        lock, place = _read(self._lock), self._kept / name
        if _read(place / LOCK) == lock:
            return
        whom = "tabs" if name == TABS else "this machine"
        click.echo(f"Fetching the packages in {LOCK} for {whom}.", err=True)
        shutil.rmtree(place, ignore_errors=True)
        (place / SITE).mkdir(parents=True)
        self._uv(
            *("pip", "install", "--requirements", LOCK, "--no-deps"),
            *("--target", f"{KEPT}/{name}/{SITE}", "--python", sys.executable),
            # Links would lead out of the app's directory.
            *("--link-mode", "copy", *options),
            environment=environment,
        )
        for scripts in ("bin", "Scripts"):
            shutil.rmtree(place / SITE / scripts, ignore_errors=True)
        if name == TABS:
            for path in [path for pattern in NOT_FOR_TABS for path in place.rglob(pattern)]:
                path.unlink()
        (place / LOCK).write_text(lock, "utf-8")

    def _build(self, package: str) -> None:
        click.echo(f"{package} has no wheel for tabs. Building one, which may take long.", err=True)
        try:
            self._uv(
                *("tool", "run", "--python", self._python, "--from", "pyodide-cli"),
                *("--with", "pyodide-build", "pyodide", "build", package, "--outdir", WHEELS),
            )
        except _UvError as error:
            raise AppLoadError(
                f"Tabs cannot run {package}: it has compiled code and no wheel for Pyodide. Take "
                "another package, or another version. pyodide-build could not make one: "
                f"{error.reason}",
                code="packages_failed",
            ) from None

    def _uv(self, *arguments: str, environment: Mapping[str, str] = {}) -> None:
        environment = {**os.environ, **environment}
        if (self._folder / WHEELS).is_dir():
            places = (environment.get("UV_FIND_LINKS"), WHEELS)
            environment["UV_FIND_LINKS"] = ",".join(filter(None, places))
        done = subprocess.run(
            [_find_uv(), "--no-progress", "--color", "never", *arguments],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            encoding="utf-8",
            errors="replace",
            cwd=self._folder,
            env=environment,
            check=False,
        )
        if done.returncode != 0:
            raise _UvError(done.stderr)


def _floors(pins: str) -> str:
    """For each pinned package, a constraint that keeps it within its series."""
    series = re.findall(r"^([\w.-]+)==(0\.\d+|\d+)", pins, re.MULTILINE)
    return "".join(f"{name}>={version}\n" for name, version in series)


def _find_uv() -> str:
    """Look for uv beside this Python, which may not be on PATH, and then on PATH."""
    found = shutil.which("uv", path=str(Path(sys.executable).parent)) or shutil.which("uv")
    if found is None:
        raise AppLoadError(
            f"The app has a {WANTED}. Its packages are fetched with uv, which is not installed: "
            "pip install uv",
            code="packages_failed",
        )
    return found


def _read(path: Path) -> str:
    return path.read_text("utf-8") if path.is_file() else ""
