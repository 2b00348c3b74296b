"""Packs an app into its *bundle*: a zip that is the same, byte for byte, wherever it is made.

- It holds the files of the app's directory that :mod:`.selection` picks: no development files, and
  no data. Of a database it has only the outline, and of an unlisted file at most a stand-in. An
  empty folder has one too. The app's dependencies are in ``site-packages``.
- Entries are sorted by path. Timestamps, permissions and the creating system are fixed. Nothing is
  compressed, since deflate's output depends on the version of zlib. HTTP compresses instead.
  A native host tells programs by their content (:mod:`ftweb.native.folder`).
- Its name is the SHA-256 of its bytes.
- Tabs get a second zip, without the pages that the app lists in :data:`NOT_FOR_TABS`.
- Names that differ only in case or Unicode form are refused, since some machines would take them
  for one file.
"""

from __future__ import annotations

import hashlib
import io
import unicodedata
import zipfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from types import MappingProxyType
from typing import Final

from ftweb.app.api.loader import APP_FILE, KEPT, SITE, TABS, uses_disk
from ftweb.app.disk import schema
from ftweb.app.disk.path_list import (
    ONLY,
    PART_OF_APP,
    STAND_IN,
    advise_listing,
    is_listed,
    is_path,
    parse_paths,
)
from ftweb.app.native_lock import NATIVE_LOCK, SAVED_NATIVE_LOCK, NativeLock
from ftweb.app.web_app import SAVED_WEB_APP, WEB_APP_FILE, read_web_app
from ftweb.bridge.base.selection.pages import PAGES, select_pages
from ftweb.bridge.base.selection.rules import DATA_DIRECTORY, NOT_FOR_TABS, Selection, select_files
from ftweb.bridge.base.selection.walk import Listing, list_folder
from ftweb.errors import AppLoadError
from ftweb.limits import BUNDLE_BYTES
from ftweb.native.folder import OWN_WHEELS

PACKAGES: Final = f"{KEPT}/{TABS}/{SITE}"
"""The folder in an app's directory that holds its dependencies for tabs."""

DECLARED: Final = f"{KEPT}/folders.txt"
"""The file that lists what the app declares as its data, where no other rule would withhold that
from phones. Only importing the app can tell, so a check writes the file.
"""

TABS_LACK: Final = "They lack"
"""How a native lock's reason begins if tabs cannot have all of the app's packages."""

_ENTRIES: Final = ("app.py", WEB_APP_FILE)

_EPOCH = (1980, 1, 1, 0, 0, 0)
_UNIX = 3


@dataclass(frozen=True, kw_only=True, slots=True)
class Bundle:
    """A zipped app."""

    sha256: str
    data: bytes
    pages: Mapping[str, bytes]
    """Files below ``pages/``, by their path from there."""
    tab_sha256: str
    """The hash by which tabs and the log know the app."""
    tab_data: bytes
    selection: Selection = field(compare=False)
    """What was left out, and why."""
    native_lock: NativeLock = field(default_factory=NativeLock)


def make_bundle(app_dir: Path) -> Bundle:
    """Read an app's directory into a bundle.

    Raises:
        AppLoadError: ``app_missing``: no such directory, or no ``app.py`` in it;
            ``app_broken``: too large, unreadable, or ambiguous names.
    """
    if not (app_dir / "app.py").is_file() and read_web_app(app_dir) is None:
        raise AppLoadError(
            f"There is no app in {app_dir}: it must be a directory with an app.py. `ftweb run`"
            " takes that directory.",
            code="app_missing",
        )
    contents: dict[str, bytes] = {}
    folded: dict[str, str] = {}
    size = 0
    try:
        members, selection = select_members(app_dir)
        for name, path in sorted(members.items()):
            if name.endswith(STAND_IN):
                contents[name] = b""
                continue
            key = unicodedata.normalize("NFC", name).casefold()
            if key in folded:
                raise AppLoadError(
                    f"{app_dir}: {folded[key]} and {name} are the same name on some systems;"
                    " rename one."
                )
            folded[key] = name
            if name.endswith(schema.OUTLINE) and not path.name.endswith(schema.OUTLINE):
                contents[name] = schema.make_outline(path).encode()
                continue
            size += path.stat().st_size
            if size > BUNDLE_BYTES:
                raise AppLoadError(
                    f"{app_dir} holds more than {BUNDLE_BYTES // 2**20} MiB (at {name}). Every"
                    " tab loads it all: move large files elsewhere, or use fewer packages."
                )
            contents[name] = path.read_bytes()
    except OSError as error:
        raise AppLoadError(
            f"{error.filename or app_dir} cannot be read: {error.strerror}."
        ) from error
    return _make(_zip(contents), contents, selection)


def read_bundle(data: bytes, *, sha256: str) -> Bundle:
    """Verify and read a bundle from another bridge.

    This bridge will send it to phones, so it applies its own rules for what stays on the laptop,
    whoever has made the bundle. Taking a file out changes the hash.

    Raises:
        AppLoadError: ``app_broken``: it has the wrong hash, is too large, or is damaged.
    """
    if len(data) > BUNDLE_BYTES or hashlib.sha256(data).hexdigest() != sha256:
        raise AppLoadError("The app that came from the other bridge is not what it announced.")
    contents: dict[str, bytes] = {}
    try:
        with zipfile.ZipFile(io.BytesIO(data)) as archive:
            if sum(info.file_size for info in archive.infolist()) > BUNDLE_BYTES:
                raise AppLoadError("The app that came from the other bridge is too large.")
            for info in archive.infolist():
                contents[info.filename] = archive.read(info)
    except (zipfile.BadZipFile, NotImplementedError, RuntimeError, OSError) as error:
        raise AppLoadError(f"The app that came from the other bridge is damaged: {error}") from None
    own = {name for name in contents if not name.startswith(f"{SITE}/")}
    selection = select_files(own, lambda name: io.BytesIO(contents[name]))
    stand_ins = {name + STAND_IN: b"" for name in selection.stand_ins}
    if unwanted := own.difference(selection.sent, stand_ins):
        contents = {name: content for name, content in contents.items() if name not in unwanted}
        contents = dict(sorted((contents | stand_ins).items()))
        data = _zip(contents)
    return _make(data, contents, selection)


def _make(data: bytes, contents: Mapping[str, bytes], selection: Selection) -> Bundle:
    unwanted = _not_for_tabs(contents)
    wanted = {name: content for name, content in contents.items() if name not in unwanted}
    tab_data = _zip(wanted) if unwanted else data
    return Bundle(
        tab_sha256=hashlib.sha256(tab_data).hexdigest(),
        tab_data=tab_data,
        sha256=hashlib.sha256(data).hexdigest(),
        data=data,
        pages=MappingProxyType(select_pages(contents)),
        selection=selection,
        native_lock=NativeLock.parse(contents.get(NATIVE_LOCK, b"")),
    )


def _not_for_tabs(contents: Mapping[str, bytes]) -> set[str]:
    """Return the names of the files that the app lists in :data:`NOT_FOR_TABS`."""
    paths = parse_paths(contents.get(NOT_FOR_TABS, b""))
    return {name for name in contents if name not in _ENTRIES and is_listed(name, paths)}


def select_members(app_dir: Path) -> tuple[dict[str, Path], Selection]:
    """Return the source of each member of the bundle, and what became of the app's own files."""
    listing = list_folder(app_dir)
    files = listing.files
    if (app_dir / SAVED_WEB_APP).is_file():
        files[WEB_APP_FILE] = app_dir / SAVED_WEB_APP
    lock = NativeLock()
    if (app_dir / SAVED_NATIVE_LOCK).is_file():
        files[NATIVE_LOCK] = app_dir / SAVED_NATIVE_LOCK
        lock = NativeLock.parse(files[NATIVE_LOCK].read_bytes())
    _check_list(PART_OF_APP, listing)
    _check_list(NOT_FOR_TABS, listing)
    noted = app_dir / DECLARED
    is_noted = uses_disk(app_dir) and noted.exists()
    declared = list(filter(None, noted.read_text("utf-8").splitlines())) if is_noted else []
    selection = select_files(files, lambda name: files[name].open("rb"), declared)
    for one in selection.withheld:
        if one.name == APP_FILE and WEB_APP_FILE not in files:
            raise AppLoadError(
                f"{app_dir / APP_FILE} is {one.description}, which every host would get. Take that "
                f"out. {advise_listing(APP_FILE)}"
            )
    selection.stand_ins += _select_empty_folders(listing, selection)
    members = {name: files[name] for name in selection.sent}
    members |= {name + STAND_IN: app_dir / name for name in selection.stand_ins}
    members |= {name + schema.OUTLINE: files[name] for name in selection.outlined}
    packages = {} if lock.reason.startswith(TABS_LACK) else list_folder(app_dir / PACKAGES).files
    if lock.pins:
        wheels = (app_dir / KEPT / OWN_WHEELS).glob("*.whl")
        packages |= {f"{OWN_WHEELS}/{path.name}": path for path in wheels}
    return members | {f"{SITE}/{name}": path for name, path in packages.items()}, selection


def _select_empty_folders(listing: Listing, selection: Selection) -> list[str]:
    """Return the empty folders that hosts get. An app may expect one, as for its logs."""
    listed = listing.files.get(PART_OF_APP)
    paths = parse_paths(listed.read_bytes()) if listed else []
    of_data = (*selection.kept_with_data, *(one.name for one in selection.withheld))
    tops = tuple(name for name in of_data if name.endswith("/"))
    folders = (name for name in listing.empty_folders if not name.startswith(tops))
    # A data directory's empty folders come and go, and the app's folder may itself be one.
    is_data_dir = any(
        one.description == DATA_DIRECTORY and one.name[-1] != "/" for one in selection.withheld
    )
    return sorted(
        name for name in folders if is_listed(name, paths) or not (ONLY in paths or is_data_dir)
    )


def _check_list(list_name: str, listing: Listing) -> None:
    """Raise AppLoadError for a line that names no file, since it may be misspelt."""
    files, names = listing.files, [*listing.files, *listing.empty_folders]
    for path in parse_paths(files[list_name].read_bytes()) if list_name in files else ():
        is_exempt = list_name == PART_OF_APP and not is_path(path)
        if not (is_exempt or any(is_listed(name, [path]) for name in names)):
            raise AppLoadError(
                f"{list_name} names {path!r}, which is not in the app's folder, or is only for "
                "development. Each line has one path from that folder, or a comment after #."
            )


def note_declared_data(app_dir: Path, *, databases: Sequence[str], folders: Sequence[str]) -> None:
    """Write :data:`DECLARED`, so that bundles leave out the content of this data.

    Raises:
        AppLoadError: that cannot be noted.
    """
    noted, has_list = app_dir / DECLARED, (app_dir / PART_OF_APP).exists()
    # No more than is needed, since an app's folder may be read-only.
    names = [name for name in folders if any((app_dir / name).glob("*"))]
    names += [name for name in databases if has_list or name.startswith(PAGES)]
    text = "".join(f"{name}\n" for name in names)
    try:
        if text != (noted.read_text("utf-8") if noted.exists() else ""):
            noted.parent.mkdir(exist_ok=True)
            noted.with_name(".gitignore").write_text("*\n", "utf-8")
            noted.write_text(text, "utf-8")
    except OSError as error:
        raise AppLoadError(f"{noted} cannot be written: {error.strerror}.") from error


def _zip(contents: Mapping[str, bytes]) -> bytes:
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as archive:
        for name, content in contents.items():
            info = zipfile.ZipInfo(name, date_time=_EPOCH)
            info.create_system = _UNIX
            info.external_attr = 0o644 << 16
            info.compress_type = zipfile.ZIP_STORED
            archive.writestr(info, content)
    return buffer.getvalue()
