"""Installs an app's packages for a native host, whatever system it runs on.

- Where tabs can have them all, the host runs the same versions. If none has compiled code, they
  come from the bundle itself, so a second machine needs no package index.
- Otherwise uv chooses versions for all systems at once (:mod:`ftweb.app.native_lock`), and each
  machine fetches its own wheels.
"""

from __future__ import annotations

import compileall
import hashlib
import io
import re
import shutil
import sys
import zipfile
from importlib.metadata import version
from pathlib import Path
from typing import Final

import click

from ftweb.app.api.loader import HERE, KEPT, SITE
from ftweb.app.native_lock import SAVED_NATIVE_LOCK, NativeLock
from ftweb.bridge.base.bundle import Bundle
from ftweb.bridge.base.disk import make_storage_error
from ftweb.bridge.base.layout import NATIVE_FOLDER
from ftweb.cli.checks.packages import LEFT_OUT, LOCK, Packages, prepare
from ftweb.cli.checks.requirements import find_requirements, read_requirements
from ftweb.cli.checks.uv import UvError, run_uv
from ftweb.errors import AppLoadError
from ftweb.native.folder import HostFolder

_STAMP: Final = "ftweb-stamp"


def load_native_lock(app_dir: Path) -> NativeLock:
    """Return what the last check has saved in the project."""
    path = app_dir / SAVED_NATIVE_LOCK
    return NativeLock.parse(path.read_bytes()) if path.is_file() else NativeLock()


def save_native_lock(app_dir: Path, lock: NativeLock) -> None:
    """Save a lock in the project. One without a reason removes the file.

    Raises:
        AppLoadError: it cannot be written.
    """
    path = app_dir / SAVED_NATIVE_LOCK
    try:
        if lock.reason:
            path.parent.mkdir(exist_ok=True)
            path.with_name(".gitignore").write_text("*\n", "utf-8")
            path.write_bytes(lock.encode())
        elif path.exists():
            path.unlink()
    except OSError as error:
        raise AppLoadError(f"{path} cannot be written: {error.strerror}.") from error


def prepare_for_native_host(app_dir: Path) -> tuple[Packages, NativeLock]:
    """Install an app's packages in its project, also for tabs if they can have them all.

    Raises:
        AppLoadError: ``packages_failed``: not even this machine can have them.
    """
    if (listing := find_requirements(app_dir)) is None or getattr(sys, "frozen", False):
        return prepare(app_dir), NativeLock()
    wanted = read_requirements(app_dir, listing)
    stamp = f"# For requirements {hashlib.sha256(wanted.encode()).hexdigest()[:16]}\n"
    lock = load_native_lock(app_dir)
    if not lock.pins.startswith(stamp):
        try:
            packages = prepare(app_dir, only_if_complete=True)
            if not packages.left_out:
                return packages, NativeLock()
            reason = f"They lack {', '.join(packages.left_out)}."
        except AppLoadError as error:
            reason = error.message
        lock = NativeLock(reason, stamp + _choose_versions(app_dir, listing, wanted, lock.pins))
    place = app_dir / KEPT / HERE
    if not (place / LOCK).is_file() or (place / LOCK).read_text("utf-8") != lock.pins:
        (place / LOCK).unlink(missing_ok=True)
        _install(lock.pins, place / SITE, folder=app_dir)
        (place / LOCK).write_text(lock.pins, "utf-8")
    return Packages(tuple(re.findall(r"(?m)^[\w.-]+==[^\s;]+", lock.pins))), lock


def _choose_versions(app_dir: Path, listing: Path, wanted: str, earlier: str) -> str:
    """Return pins with hashes that hold for all systems. The ``earlier`` ones stay if they can."""
    click.echo(f"Choosing versions for {listing.name} that run without a browser.", err=True)
    kept = app_dir / KEPT
    kept.mkdir(exist_ok=True)
    files = {
        "wanted.txt": wanted,
        "chosen.txt": earlier,
        "constraints.txt": f"msgspec=={version('msgspec')}",
        "excludes.txt": "\n".join(LEFT_OUT),
    }
    for name, text in files.items():
        (kept / name).write_text(text, "utf-8")
    command = (
        *("pip", "compile", f"{KEPT}/wanted.txt", "--output-file", f"{KEPT}/chosen.txt"),
        *("--constraints", f"{KEPT}/constraints.txt", "--excludes", f"{KEPT}/excludes.txt"),
        *("--universal", "--generate-hashes", "--no-header", "--no-annotate"),
        *("--no-emit-package", "msgspec", "--python", sys.executable),
    )
    try:
        run_uv(command, folder=app_dir, wheels=(), environment={})
    except UvError as error:
        message = f"Cannot install the packages in {listing}: {error.reason}"
        raise AppLoadError(message, code="packages_failed") from None
    return (kept / "chosen.txt").read_text("utf-8")


def install_for_host(data_dir: Path, bundle: Bundle) -> None:
    """Give the native host of a data directory the packages of this bundle.

    Raises:
        AppLoadError: ``packages_failed``.
        StorageError: the directory cannot be written.
    """
    target = HostFolder(data_dir.absolute() / NATIVE_FOLDER).packages
    with zipfile.ZipFile(io.BytesIO(bundle.tab_data)) as archive:
        members = [one for one in archive.infolist() if one.filename.startswith(f"{SITE}/")]
        pins = bundle.native_lock.pins
        if any(one.filename.endswith(".so") for one in members):
            names = "\n".join(one.filename for one in members)
            found = re.findall(rf"(?m)^{SITE}/([^/-]+)-([^/]+)\.dist-info/METADATA$", names)
            pins = "".join(f"{name}=={number}\n" for name, number in found)
        content = pins or "".join(f"{one.filename} {one.CRC}\n" for one in members)
        stamp = hashlib.sha256(f"{HERE} {content}".encode()).hexdigest()
        try:
            if (target / _STAMP).is_file() and (target / _STAMP).read_text("ascii") == stamp:
                return
            shutil.rmtree(target, ignore_errors=True)
            if pins:
                _install(pins, target, folder=data_dir)
            elif members:
                archive.extractall(target.parent, members)
            else:
                return
            compileall.compile_dir(target, quiet=2)  # or each start of the host would
            (target / _STAMP).write_text(stamp, "ascii")
        except OSError as error:
            raise make_storage_error(data_dir, error) from error


def _install(pins: str, target: Path, *, folder: Path) -> None:
    """Install pinned packages into an empty folder. The index is asked only if uv lacks some."""
    if getattr(sys, "frozen", False):
        raise AppLoadError(
            "The standalone file cannot install the app's compiled packages. Install ftweb with "
            "Python.",
            code="packages_failed",
        )
    click.echo("Fetching the app's packages for this machine.", err=True)
    shutil.rmtree(target, ignore_errors=True)
    target.mkdir(parents=True)
    listing = target.absolute() / LOCK
    listing.write_text(pins, "utf-8")
    command = (
        *("pip", "install", "--requirements", str(listing), "--no-deps", "--link-mode", "copy"),
        *("--target", str(target.absolute()), "--python", sys.executable),
    )
    try:
        try:
            run_uv((*command, "--offline"), folder=folder, wheels=(), environment={})
        except UvError:
            run_uv(command, folder=folder, wheels=(), environment={})
    except UvError as error:
        raise AppLoadError(
            f"Cannot install the app's packages on this machine: {error.reason.strip()}\nFor its "
            "first start with --native it has to reach the package index.",
            code="packages_failed",
        ) from None
