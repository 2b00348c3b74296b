"""Installs the packages that an app asks for, in versions that tabs can run.

- uv chooses the versions for Pyodide's platform and writes them to ``requirements.lock``, with
  their hashes. It does so again when the requirements have changed, and keeps the versions of
  those whose lines have not. Authors commit both files. A web app's lock is in ``.ftweb``, since
  its project is to stay as it is.
- A native host's versions, or else those in ``uv.lock``, are taken where tabs can run them.
- An older version with a wheel is better than a newer one without. But what the app itself asks
  for never falls behind by a major version, or by a minor one before 1.0.
- The packages are kept in ``.ftweb`` in the app's directory, so later runs need no network.
  ``tabs`` travels with the app; another folder lets this machine import the app, to check it.
  That one stays as it is while it is a native host's environment, and tabs lack no package.
- ftweb and msgspec are left out, since tabs already have them. So is what only speeds up a server
  with sockets of its own.

For a package without a wheel for tabs, the first of these that works is taken:

1. A build without a compiler, since many C extensions have a Python fallback.
2. The wheel of Pyodide's own distribution, in the version that it has there. That overrules the
   app's own pin, but not what other packages need.
3. A build by pyodide-build, whose wheels go to ``wheels`` and should be committed too. That takes
   long, so for a web app it is tried only once an import has missed the package, and no other
   version has a wheel.
4. It is left out. The lock's comments record that, and step 2.
"""

from __future__ import annotations

import json
import re
import shutil
import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

import click

from ftweb.app.api.loader import HERE, KEPT, SHARED_LIBRARIES, SITE, TABS
from ftweb.app.web_app import read_web_app
from ftweb.bridge.base.virtual_environment import VirtualEnvironment
from ftweb.bridge.pages.assets import find_runtime
from ftweb.cli.checks.distribution import Distribution, DownloadError
from ftweb.cli.checks.lock_migration import upgrade_lock
from ftweb.cli.checks.requirements import (
    WANTED,
    find_requirements,
    list_entries,
    list_pins,
    load_requirements,
    normalise_name,
)
from ftweb.cli.checks.uv import UvError, run_uv
from ftweb.errors import AppLoadError

LOCK: Final = "requirements.lock"
WHEELS: Final = "wheels"
FROM_PYODIDE: Final = f"{KEPT}/pyodide"

OWN_PINS: Final = "ftweb-pins.txt"
"""The file among the packages for tabs with the app's pins that Pyodide's versions replace."""

NO_COMPILER: Final = {
    **dict.fromkeys(("CC", "CXX", "CARGO", "RUSTC"), "false"),
    "MATURIN_NO_INSTALL_RUST": "1",
    "PYYAML_FORCE_LIBYAML": "0",
}
"""Native code from this machine's compiler cannot run in a tab. Unless PyYAML is told, it marks its
wheel as native even when it has compiled nothing."""

LEFT_OUT: Final = ("ftweb", "httptools", "uvloop", "watchfiles")
"""The last three are compiled, and come with ``uvicorn[standard]``, which FastHTML requires."""

NOT_FOR_TABS = ("*.po", "*.pyi", "*.dist-info/RECORD")
"""Tabs never read these. RECORD also contains local paths, which would make bundles differ."""

_DRIVER: Final = re.compile(r"psycopg.*|asyncpg|mysqlclient|mariadb|pyodbc|pymssql|cx-oracle")
_DRIVER_REASON: Final = "it talks to a database server, and tabs have only SQLite"

_MODULES: Final = {"mysqlclient": "mysqldb", "pillow": "pil"}


@dataclass(frozen=True, slots=True)
class Packages:
    """What tabs get of an app's requirements."""

    installed: tuple[str, ...] = ()
    """Names and versions: ``fastapi==0.168.3``."""
    left_out: dict[str, str] = field(default_factory=dict)
    """Why, by name and version."""
    replaced: dict[str, str] = field(default_factory=dict)
    """For each package from Pyodide's distribution, what was asked for."""

    def find_left_out(self, module: str) -> str | None:
        """Return the package that is left out and would probably have brought a module."""
        top = normalise_name(module.partition(".")[0])
        for package in self.left_out:
            name = normalise_name(package)
            if top in (name, _MODULES.get(name)) or top in name.split("-") or name == f"py{top}":
                return package
        return None


def prepare(
    app_dir: Path, *, needed: str | None = None, only_if_complete: bool = False
) -> Packages:
    """Install an app's packages, unless they are up to date.

    Args:
        needed: one that is left out, and that an import has missed. All means are tried for it.
        only_if_complete: give up at the first that is left out, and build none.

    Raises:
        AppLoadError: ``packages_failed``: they are unavailable.
    """
    if (listing := find_requirements(app_dir)) is None:
        for name in (TABS, HERE):
            shutil.rmtree(app_dir / KEPT / name, ignore_errors=True)
        return Packages()
    if getattr(sys, "frozen", False):
        raise AppLoadError(
            f"The standalone file cannot install what {listing.name} names. Install ftweb with "
            "Python.",
            code="packages_failed",
        )
    try:
        installer = _Installer(app_dir.absolute(), listing.absolute(), find_runtime())
        return installer.prepare(needed, only_if_complete=only_if_complete)
    except OSError as error:
        raise AppLoadError(
            f"The packages of the app cannot be kept in {app_dir}: {error.strerror}. Copy it to a "
            "directory of yours.",
            code="packages_failed",
        ) from error


def has_current_lock(app_dir: Path, listing: Path) -> bool:
    """Return whether tabs have all that the app now asks for, and none of it from Pyodide."""
    lock = _read(app_dir / KEPT / TABS / LOCK)
    digest = load_requirements(app_dir, listing).digest
    return f" {digest} " in lock and not re.search(r"(?m)^# (?:Left out|Pyodide's) ", lock)


class _Installer:
    """The packages of one app."""

    def __init__(self, folder: Path, listing: Path, runtime: Path) -> None:
        self._folder, self._listing = folder, listing
        self._kept = folder / KEPT
        self._is_web_app = read_web_app(folder) is not None
        self._lock = (self._kept if self._is_web_app else folder) / LOCK
        self._distribution = Distribution.load(runtime)
        tabs = json.loads((runtime / "pyodide" / "ftweb-lock.json").read_text("utf-8"))
        platform = f"wasm32-pyemscripten_{tabs['info']['abi_version']}"
        self._python = tabs["info"]["python"].rpartition(".")[0]
        self._for_tabs = ("--python-version", self._python, "--python-platform", platform)
        self._msgspec = tabs["packages"]["msgspec"]["version"]
        self._asked = asked = load_requirements(folder, listing)
        self._stamp = f"# Made by ftweb from {WANTED} {asked.digest} for {platform}\n"
        lock = upgrade_lock(_read(self._lock))
        self._is_locked = lock.startswith(self._stamp)
        comments = lock if self._is_locked else ""
        self._left_out = dict(re.findall(r"(?m)^# Left out (\S+): (.*)$", comments))
        self._replaced: dict[str, str] = dict(
            re.findall(r"(?m)^# Pyodide's (\S+) replaces (\S+)$", comments)
        )
        self._built: set[str] = set()
        self._refused: set[str] = set()
        """The packages whose version in Pyodide's distribution others do not allow."""
        pins = VirtualEnvironment.of_project(folder).read_pins()
        self._native_pins = pins if pins.startswith(asked.native_stamp) else ""

    def prepare(self, needed: str | None, *, only_if_complete: bool) -> Packages:
        """Resolve and install. If a package has no wheel, find a remedy and retry."""
        if not self._kept.is_dir():
            self._kept.mkdir()
            (self._kept / ".gitignore").write_text("*\n", "utf-8")
        if needed is not None:
            self._find_wheel(needed, may_build=True)
        failed: set[str] = set()
        while True:
            if only_if_complete and self._left_out:
                return Packages(left_out=self._left_out)
            try:
                if not self._is_locked:
                    self._choose()
                self._install(TABS, *self._for_tabs, environment=NO_COMPILER)
                break
            except UvError as error:
                package = error.package
                if package is None or normalise_name(package) in failed:
                    package = self._take_back_replacement(error)
                if package is None:
                    raise self._make_install_error(error) from None
                failed.add(normalise_name(package))
                may_build = package == needed or not (self._is_web_app or only_if_complete)
                self._find_wheel(package, may_build=may_build)
        # For a package built for tabs, the lock file has only that wheel's hash.
        options = ("--no-verify-hashes",) if self._list_wheel_folders() else ()
        try:
            if self._left_out or not self._native_pins:
                # An app's import writes no byte code, so each would compile the packages anew.
                self._install(HERE, "--compile-bytecode", *options)
        except UvError as error:
            raise self._make_install_error(error) from None
        return Packages(tuple(list_pins(_read(self._lock))), self._left_out, self._replaced)

    def _take_back_replacement(self, error: UvError) -> str | None:
        """Give up a version of Pyodide's that a conflict names. Return what it had replaced."""
        named = set(map(normalise_name, re.findall(r"[\w.-]*\w", error.conflict)))
        for new in reversed(self._replaced):
            if normalise_name(new) in named:
                self._refused.add(normalise_name(new))
                return self._replaced.pop(new)
        return None

    def _make_install_error(self, error: UvError) -> AppLoadError:
        old = (
            f"\nIf {error.package} is too old for this Python, update it there."
            if error.package
            else ""
        )
        # uv names a line of its own copy.
        lines = dict(enumerate(_read(self._kept / "wanted.txt").splitlines(), 1))
        reason = re.sub(
            r"\S*wanted\.txt:(\d+):\d+", lambda found: lines.get(int(found[1]), ""), error.reason
        )
        return AppLoadError(
            f"Cannot install the packages in {self._listing}: {reason}{old}"
            + "\n" * error.is_build_failure,  # so that the build's errors keep their lines
            code="packages_failed",
        )

    def _find_wheel(self, package: str, *, may_build: bool) -> None:
        """Get a wheel for tabs of a package that has none, or else leave the package out."""
        name, self._is_locked = normalise_name(package), False
        self._left_out.pop(package, None)
        if _DRIVER.fullmatch(name):
            self._left_out[package] = _DRIVER_REASON
            return
        reason = "it has compiled code and no wheel for Pyodide"
        if name in self._refused:
            reason = (
                "it has compiled code. Pyodide has a wheel of version "
                f"{self._distribution.packages[name].version}, which other packages do not allow"
            )
        elif name in self._distribution.packages:
            click.echo(f"Fetching {name} from Pyodide's distribution.", err=True)
            try:
                self._distribution.fetch(name, self._folder / FROM_PYODIDE)
            except DownloadError as error:
                reason = f"it has compiled code. Pyodide has a wheel of it, but {error}"
            else:
                self._replaced[f"{name}=={self._distribution.packages[name].version}"] = package
                return
        if may_build and self._is_web_app and (usable := self._find_usable_version(name)):
            reason = f"that version has no wheel for tabs, but {usable} has one. Update your pin"
        elif may_build:
            try:
                self._build(package)
            except UvError as error:
                reason += f". pyodide-build could not make one: {' '.join(error.reason.split())}"
            else:
                self._built.add(name)
                return
        self._left_out[package] = reason

    def _find_usable_version(self, name: str) -> str:
        """Return the newest version of a package that has a wheel for tabs; empty if none has."""
        asked, chosen = self._write("asked.txt", name), self._write("chosen.txt", "")
        options = ("--no-deps", "--no-header", "--no-annotate", "--only-binary", ":all:")
        try:
            self._uv("pip", "compile", asked, "--output-file", chosen, *options, *self._for_tabs)
        except UvError:
            return ""
        return _read(self._folder / chosen).strip()

    def _choose(self) -> None:
        if not (self._left_out or self._replaced or self._built):
            click.echo(f"Choosing versions for {self._listing.name} that run in tabs.", err=True)
        given = [f"msgspec=={self._msgspec}", *self._replaced]
        wanted = _unpin(self._asked.wanted, given)
        fixed = _unpin(self._asked.constraints, given) + "".join(f"{pin}\n" for pin in given)
        excluded = [*LEFT_OUT, *map(normalise_name, self._left_out)]
        constraints = self._write("constraints.txt", fixed)
        command = [
            *("pip", "compile", self._write("wanted.txt", wanted), "--no-header"),
            *("--no-emit-package", "msgspec", "--constraints", constraints),
            *("--excludes", self._write("excludes.txt", "\n".join(excluded))),
            # Otherwise uv spends seconds on looking for the tabs' version of Python.
            *("--python", sys.executable, *self._for_tabs),
        ]
        for name in (*map(normalise_name, self._replaced), *self._built):
            command += ("--upgrade-package", name)  # or its old hashes would stay
        # uv keeps versions that are locked already.
        own = list_pins(self._native_pins or self._asked.locked)
        preferred = "\n".join(own) or self._asked.drop_changed(_read(self._lock))
        asked, chosen = (self._write(name, preferred) for name in ("asked.txt", "chosen.txt"))
        locking = [*command, "--output-file", chosen, "--generate-hashes", "--no-annotate"]
        try:
            self._uv(*command, "--no-deps", "--output-file", asked, environment=NO_COMPILER)
            self._write("constraints.txt", fixed + _floors(_read(self._folder / asked)))
        except UvError:
            pass  # its newest source cannot even be read here: only a wheel can help
        if re.search(r"(?im)^django\b", _read(self._folder / asked) or wanted):
            # Django asks for the time zones only on Windows, but tabs lack them too.
            locking.append(self._write("added.txt", "tzdata\n"))
        try:
            self._uv(*locking, "--only-binary", ":all:")
        except UvError:
            self._write("constraints.txt", fixed)
            self._uv(*locking, environment=NO_COMPILER)
        comments = [f"# Left out {name}: {why}\n" for name, why in self._left_out.items()]
        comments += (f"# Pyodide's {new} replaces {old}\n" for new, old in self._replaced.items())
        comments.append(self._asked.asked_comment)
        text = "".join([self._stamp, *comments, _read(self._folder / chosen)])
        self._lock.write_text(text, "utf-8")
        self._is_locked = True
        names = set(map(normalise_name, own)) - set(map(normalise_name, self._replaced))
        if other := [
            pin for pin in list_pins(text) if normalise_name(pin) in names and pin not in own
        ]:
            click.echo(
                f"Tabs cannot run all locked versions, and get {', '.join(other)}.", err=True
            )

    def _write(self, name: str, text: str) -> str:
        """Write a file for uv, and return its path from the app's directory."""
        (self._kept / name).write_text(text, "utf-8")
        return f"{KEPT}/{name}"

    def _install(self, name: str, *options: str, environment: Mapping[str, str] = {}) -> None:
        """Install into the folder ``name``, unless it matches the lock file already."""
        lock, place = _read(self._lock), self._kept / name
        if _strip_reasons(_read(place / LOCK)) == _strip_reasons(lock):
            return
        if not place.exists() or (place / LOCK).exists():  # otherwise this is a further attempt
            whom = "tabs" if name == TABS else "this machine"
            click.echo(f"Fetching the packages in {LOCK} for {whom}.", err=True)
        shutil.rmtree(place, ignore_errors=True)
        (place / SITE).mkdir(parents=True)
        if name == TABS:
            self._unpack_libraries(place / SITE / SHARED_LIBRARIES)
        self._uv(
            *("pip", "install", "--requirements", str(self._lock.relative_to(self._folder))),
            *("--no-deps", "--target", f"{KEPT}/{name}/{SITE}", "--python", sys.executable),
            # Links would lead out of the app's directory.
            *("--link-mode", "copy", *options),
            *["--no-cache"] * self._asked.has_local,  # uv's cache misses a change in their modules
            environment=environment,
        )
        for scripts in ("bin", "Scripts"):
            shutil.rmtree(place / SITE / scripts, ignore_errors=True)
        if name == TABS:
            for path in [path for pattern in NOT_FOR_TABS for path in place.rglob(pattern)]:
                path.unlink()
            if own := [old for new, old in self._replaced.items() if "==" in old and old != new]:
                (place / SITE / OWN_PINS).write_bytes("\n".join(sorted(own)).encode())
        (place / LOCK).write_text(lock, "utf-8")

    def _unpack_libraries(self, target: Path) -> None:
        """Fetch what the lock takes from Pyodide's distribution, and unpack its libraries."""
        for name in map(normalise_name, self._replaced):
            try:
                _, *archives = self._distribution.fetch(name, self._folder / FROM_PYODIDE)
            except DownloadError as error:
                message = f"Tabs need {name} from Pyodide's distribution, but {error}."
                raise AppLoadError(message, code="packages_failed") from None
            for archive in archives:
                shutil.unpack_archive(archive, target)

    def _build(self, package: str) -> None:
        click.echo(f"{package} has no wheel for tabs. Building one, which may take long.", err=True)
        self._uv(
            *("tool", "run", "--python", self._python, "--from", "pyodide-cli"),
            *("--with", "pyodide-build", "pyodide", "build", package),
            *("--outdir", FROM_PYODIDE if self._is_web_app else WHEELS),
        )

    def _list_wheel_folders(self) -> list[str]:
        return [name for name in (WHEELS, FROM_PYODIDE) if (self._folder / name).is_dir()]

    def _uv(self, *arguments: str, environment: Mapping[str, str] = {}) -> None:
        wheels = self._list_wheel_folders()
        run_uv(arguments, folder=self._folder, wheels=wheels, environment=environment)


def _unpin(requirements: str, packages: Sequence[str]) -> str:
    """Return requirements in which these packages may have any version."""
    names, text = set(map(normalise_name, packages)), ""
    for entry in list_entries(requirements):
        found = re.match(r"([\w.-]+)\s*(\[.*?\])?\s*\(?[<>=!~][^;]*(;.*?)?(?: --hash.*)?$", entry)
        if found and normalise_name(found[1]) in names:
            text += "".join(found.groups("")) + "\n"
        else:
            text += f"{entry}\n"
    return text


def _strip_reasons(lock: str) -> str:
    return re.sub(r"(?m)^# (?:Left out|Asked for:).*\n", "", lock)


def _floors(pins: str) -> str:
    """For each pinned package, a constraint that keeps it within its series."""
    series = re.findall(r"^([\w.-]+)==(0\.\d+|\d+)", pins, re.MULTILINE)
    return "".join(f"{name}>={version}\n" for name, version in series)


def _read(path: Path) -> str:
    return path.read_text("utf-8") if path.is_file() else ""
