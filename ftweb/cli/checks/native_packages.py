"""Gives a native host a virtual environment with the app's own versions, on any system.

- uv chooses the versions for all systems at once, whatever tabs can run. They travel in the bundle
  (:mod:`ftweb.app.native_lock`), and each machine fetches its own wheels.
- A package from a folder or a file of this machine travels as a wheel.
- The project has such an environment too, in which the app is checked and migrated. The first
  machine's host gets a copy of that, so what has passed the check starts without the index.
- A machine that cannot install them does without an environment, if the bundle has the same
  versions for tabs and none has compiled code.
"""

from __future__ import annotations

import io
import re
import shutil
import sys
import tempfile
import zipfile
from collections.abc import Sequence
from pathlib import Path
from typing import Final

import click

from ftweb.app.api.loader import HERE, KEPT, SITE, TABS
from ftweb.app.native_lock import SAVED_NATIVE_LOCK, NativeLock
from ftweb.bridge.base.bundle import TABS_LACK, Bundle
from ftweb.bridge.base.disk import make_storage_error
from ftweb.bridge.base.layout import NATIVE_FOLDER
from ftweb.bridge.base.virtual_environment import PINS, VirtualEnvironment
from ftweb.cli.checks.packages import (
    LEFT_OUT,
    LOCK,
    OWN_PINS,
    WHEELS,
    Packages,
    has_current_lock,
    prepare,
)
from ftweb.cli.checks.requirements import (
    Requirements,
    find_local,
    find_requirements,
    list_entries,
    list_pins,
    load_requirements,
    normalise_name,
)
from ftweb.cli.checks.uv import NO_NETWORK, UvError, run_uv
from ftweb.errors import AppLoadError
from ftweb.native.folder import OWN_WHEELS, HostFolder

_OLDEST_PYTHON: Final = "3.15"
"""A further machine may have any Python that ftweb runs on."""

_NEEDED_BY_HOST: Final = "msgspec>=0.20"

_SAME_WHEELS: Final = {"SOURCE_DATE_EPOCH": "315532800"}
"""Without a fixed time, each build of a local package would make another bundle."""


def load_native_lock(app_dir: Path) -> NativeLock:
    """Return what the last check has saved in the project."""
    path = app_dir / SAVED_NATIVE_LOCK
    return NativeLock.parse(path.read_bytes()) if path.is_file() else NativeLock()


def save_native_lock(app_dir: Path, lock: NativeLock) -> None:
    """Save a lock's reason with the pins of the project's environment, or else remove the file.

    Raises:
        AppLoadError: it cannot be written.
    """
    path = app_dir / SAVED_NATIVE_LOCK
    try:
        lock = lock._replace(pins=VirtualEnvironment.of_project(app_dir).read_pins())
        if any(lock):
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
    app_dir, saved = app_dir.absolute(), load_native_lock(app_dir)
    try:
        pins = _prepare_project(app_dir, listing.absolute(), saved.pins)
    except (UvError, AppLoadError) as error:
        reason = _explain(error) if isinstance(error, UvError) else error.message
        message = f"Cannot install the packages in {listing}: {reason}"
        # An app that has so far run in tabs can then get a native host without the index or uv.
        if has_current_lock(app_dir, listing):
            note = f"{message.rstrip()}\nThe host takes the versions that tabs have."
            click.echo(f"Note: {note}", err=True)
            return prepare(app_dir), NativeLock()
        raise AppLoadError(message, code="packages_failed") from None
    except OSError as error:
        message = f"The packages of the app cannot be kept in {app_dir}: {error.strerror}."
        raise AppLoadError(message, code="packages_failed") from None
    is_known = saved.pins == pins and saved.reason.startswith(TABS_LACK)
    is_known &= NO_NETWORK.search(saved.reason) is None  # the index may be back
    reason = saved.reason if is_known else _prepare_for_tabs(app_dir)
    return Packages(tuple(list_pins(pins))), NativeLock(reason, pins)


def _prepare_for_tabs(app_dir: Path) -> str:
    """Install the packages for tabs. Return why they cannot have them all, if so."""
    try:
        packages = prepare(app_dir, only_if_complete=True)
    except AppLoadError as error:
        return f"{TABS_LACK} its packages. {error.message}"
    if packages.left_out:
        return f"{TABS_LACK} {', '.join(packages.left_out)}."
    for new, old in packages.replaced.items():
        if "==" in old and new != old:
            click.echo(f"Note: Tabs get Pyodide's {new}. A native host has {old}.", err=True)
    return ""


def _prepare_project(app_dir: Path, listing: Path, earlier: str) -> str:
    """Bring the project's environment up to date, and return its pins.

    Raises:
        UvError: no versions can be chosen.
    """
    asked, venv = load_requirements(app_dir, listing), VirtualEnvironment.of_project(app_dir)
    pins = venv.read_pins() or earlier
    if not pins.startswith(asked.native_stamp):
        click.echo(f"Choosing versions for {listing.name} that run without a browser.", err=True)
        (app_dir / KEPT).mkdir(exist_ok=True)
        (app_dir / KEPT / ".gitignore").write_text("*\n", "utf-8")
        pins = asked.native_stamp + asked.asked_comment + _choose_versions(app_dir, asked, pins)
    if not venv.is_usable() and venv.is_relocatable():  # the project or ftweb has moved
        venv.link_to_ftweb()
        venv.link_packages()
    if not (venv.is_usable() and venv.read_pins() == pins):
        click.echo("Fetching the app's packages for this machine.", err=True)
        venv.create()
        venv.link_packages()
        _install(pins, venv, wheels=app_dir / KEPT / OWN_WHEELS, folder=app_dir)
    return pins


def _choose_versions(app_dir: Path, asked: Requirements, earlier: str) -> str:
    """Return pins with hashes that hold for all systems. The ``earlier`` ones stay if they can."""
    wanted, wheels = f"{asked.wanted}\n{asked.locked}", app_dir / KEPT / OWN_WHEELS
    # uv keeps the versions and hashes that its output has already.
    hashed = [one for one in list_entries(wanted) if " --hash" in one and list_pins(one)]
    kept = list_pins(asked.drop_changed(earlier or _read_lock_of_tabs(app_dir)))
    files = {
        "wanted.txt": wanted,
        "chosen.txt": "\n".join(hashed or kept),
        "constraints.txt": asked.constraints + _NEEDED_BY_HOST,
        "excludes.txt": "ftweb",
    }
    for name, text in files.items():
        (app_dir / KEPT / name).write_text(text, "utf-8")
    shutil.rmtree(wheels, ignore_errors=True)
    wheels.mkdir()
    for path in (app_dir / WHEELS).glob("*.whl"):
        if not path.stem.endswith("wasm32"):
            shutil.copyfile(path, wheels / path.name)
    command = (
        *("pip", "compile", f"{KEPT}/wanted.txt", "--output-file", f"{KEPT}/chosen.txt"),
        *("--constraints", f"{KEPT}/constraints.txt", "--excludes", f"{KEPT}/excludes.txt"),
        *("--universal", "--generate-hashes", "--no-header", "--no-annotate"),
        *("--python", sys.executable),
    )
    chosen = _run_preferring(("--python-version", _OLDEST_PYTHON), command, app_dir, wheels)
    return "".join(f"{_pack_if_local(app_dir, one, wheels)}\n" for one in list_entries(chosen))


def _read_lock_of_tabs(app_dir: Path) -> str:
    """Return the versions with which the app has run so far, unless Pyodide's are among them."""
    paths = filter(Path.is_file, (app_dir / LOCK, app_dir / KEPT / TABS / LOCK))
    text = next((path.read_text("utf-8") for path in paths), "")
    return "" if "# Pyodide's " in text else text


def _pack_if_local(app_dir: Path, entry: str, wheels: Path) -> str:
    """Make a wheel of a package from a folder or a file, and return the entry that names it."""
    if (source := find_local(app_dir, entry)) is None:
        return entry
    with tempfile.TemporaryDirectory(prefix="ftweb-") as built:
        if source.suffix != ".whl":
            command = ("build", "--wheel", str(source), "-o", built, "--python", sys.executable)
            run_uv(command, folder=app_dir, environment=_SAME_WHEELS)
            source = next(Path(built).glob("*.whl"))
        shutil.copyfile(source, wheels / source.name)
    marker = re.search(r" ;.*?(?= --hash|$)", entry)
    return f"./{OWN_WHEELS}/{source.name}{marker[0] if marker else ''}"


def install_for_host(data_dir: Path, bundle: Bundle, *, app_dir: Path | None = None) -> None:
    """Give the native host of a data directory the packages of this bundle.

    A host that runs another bundle meanwhile keeps its own.

    Args:
        app_dir: the project from which the bundle was just made, if it is on this machine.

    Raises:
        AppLoadError: ``packages_failed``.
        StorageError: the directory cannot be written.
    """
    folder = HostFolder(data_dir.absolute() / NATIVE_FOLDER)
    venv = VirtualEnvironment(folder.locate_venv(bundle.tab_data))
    try:
        folder.remove_other_venvs(venv.path)
        if not (venv.is_usable() or (app_dir and _copy_from_project(app_dir, bundle, venv))):
            with zipfile.ZipFile(io.BytesIO(bundle.tab_data)) as archive:
                _install_from_bundle(archive, bundle.native_lock.pins, venv)
    except OSError as error:
        raise make_storage_error(data_dir, error) from error
    finally:
        if not venv.is_usable():  # or the host would take it
            shutil.rmtree(venv.path, ignore_errors=True)


def _copy_from_project(app_dir: Path, bundle: Bundle, venv: VirtualEnvironment) -> bool:
    """Give a host the packages with which its app was checked. Return whether there are such."""
    own, pins = VirtualEnvironment.of_project(app_dir), bundle.native_lock.pins
    if pins and own.is_relocatable() and own.read_pins() == pins:
        venv.copy_from(own)
        return True
    # No versions could be chosen for a native host, so the check took those of tabs.
    checked = app_dir / KEPT / HERE
    if not pins and (checked / LOCK).is_file() and not own.read_pins():
        venv.create()
        shutil.copytree(checked / SITE, venv.packages, dirs_exist_ok=True)
        shutil.copyfile(checked / LOCK, venv.path / PINS)
        return True
    return False


def _install_from_bundle(archive: zipfile.ZipFile, pins: str, venv: VirtualEnvironment) -> None:
    """Make the environment for a bundle, unless it has no packages or those for tabs will do."""
    names = [name for name in archive.namelist() if name.startswith(f"{SITE}/")]
    found = re.findall(rf"(?m)^{SITE}/([^/-]+)-([^/]+)\.dist-info/METADATA$", "\n".join(names))
    of_tabs = [f"{normalise_name(name)}=={number}" for name, number in found]
    is_pure = not any(name.endswith(".so") for name in names)
    own = archive.read(name).decode().split() if (name := f"{SITE}/{OWN_PINS}") in names else []
    if not pins:  # the first machine has no native host
        if is_pure and (not found or any(name.endswith("/direct_url.json") for name in names)):
            return  # the index may have another package of the same name
        pins = "\n".join({normalise_name(pin): pin for pin in (*of_tabs, *own)}.values())
    try:
        if getattr(sys, "frozen", False):
            raise AppLoadError(
                "The standalone file cannot install the app's packages. Install ftweb with Python.",
                code="packages_failed",
            )
        click.echo("Installing the app's packages for the native host.", err=True)
        venv.create()
        prefix = f"{SITE}/{OWN_WHEELS}"
        archive.extractall(venv.path, [name for name in names if name.startswith(prefix)])
        # There uv finds the project's settings, if this is the first machine.
        _install(pins, venv, wheels=venv.path / prefix, folder=Path(), is_complete=not own)
    except (UvError, AppLoadError) as error:
        reason = _explain(error) if isinstance(error, UvError) else error.message
        message = f"Cannot install the app's packages on this machine: {reason}"
        if not (is_pure and found and _has_all_pins(of_tabs, pins)):
            raise AppLoadError(message, code="packages_failed") from None
        click.echo(
            f"Note: {message.rstrip()}\nThe host takes the same versions from the app's bundle. "
            "Its subprocesses will not find those.",
            err=True,
        )


def _has_all_pins(of_tabs: Sequence[str], pins: str) -> bool:
    """Return whether tabs have these versions, but for those that a host can do without."""
    spared = {"msgspec", *LEFT_OUT}
    names = set(map(normalise_name, of_tabs))
    for entry in list_entries(pins):
        for pin in set(list_pins(entry)).difference(of_tabs):
            name = normalise_name(pin)
            if name in names or not (name in spared or ";" in entry):
                return False
    return True


def _install(
    pins: str, venv: VirtualEnvironment, *, wheels: Path, folder: Path, is_complete: bool = True
) -> None:
    """Install pins into a new environment. The index is asked only if uv lacks some.

    Args:
        is_complete: the pins include all that they depend on.

    Raises:
        UvError: they cannot be installed.
    """
    wheels.mkdir(parents=True, exist_ok=True)
    listing = venv.path / "requirements.txt"
    listing.write_text(pins.replace(f"./{OWN_WHEELS}/", f"{wheels.as_uri()}/"), "utf-8")
    command = (
        *("pip", "install", "--requirements", str(listing), "--python", str(venv.python)),
        *("--compile-bytecode", *["--no-deps"] * is_complete),
    )
    _run_preferring(("--offline",), command, folder, wheels)
    (venv.path / PINS).write_text(pins, "utf-8")


def _explain(error: UvError) -> str:
    """Return uv's error with its remedy, in lines that the terminal is to keep."""
    advice = ""
    if error.is_build_failure:
        advice = (
            f"{error.package or 'That package'} has no wheel for this Python, and its own build "
            "has failed. Take a version that has a wheel, or install what the build lacks.\n"
        )
    elif error.lacks_network:
        advice = "To get them the first time, this machine has to reach the package index.\n"
    return f"{error.reason}\n{advice}"


def _run_preferring(
    options: Sequence[str], command: Sequence[str], folder: Path, wheels: Path
) -> str:
    """Run uv with some further options, or if that fails without them. Return its output."""
    try:
        return run_uv((*command, *options), folder=folder, wheels=[wheels.as_uri()])
    except UvError:
        return run_uv(command, folder=folder, wheels=[wheels.as_uri()])
