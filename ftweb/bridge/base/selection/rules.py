"""Decides which of an app's files are data that must stay on the laptop.

The first rule that applies to a file decides:

1. What is ftweb's own always stays: a backup, the keys, the files of a data directory.
2. What the app lists in :data:`PART_OF_APP` is sent.
3. An app that keeps a database or a folder sends only the outlines of its SQLite files outside
   ``pages/``.
4. Other data (:mod:`.content`) is sent only if the app refers to it (:mod:`.references`). So is a
   stranger's file in a data directory. Modules and front pages need no reference.
5. Everything else is sent.

The rules see only names and contents, so a second laptop can apply them to the bundle of an earlier
release. Applied to their own result, they change nothing.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from typing import IO, Final

from ftweb.app.api.loader import APP_FILE, declares_disk
from ftweb.app.disk.path_list import PART_OF_APP, is_listed, parse_paths
from ftweb.app.disk.schema import OUTLINE
from ftweb.app.disk.workspace import SIDE_FILES
from ftweb.app.native_lock import NATIVE_LOCK
from ftweb.app.web_app import WEB_APP_FILE
from ftweb.bridge.base.layout import find_row, is_half_written
from ftweb.bridge.base.selection.content import (
    BACKUP_MARKER,
    DATABASE,
    PRESENTER_TOKEN,
    SEEDED_SCHEMA,
    DataKind,
    recognise,
)
from ftweb.bridge.base.selection.pages import PAGES
from ftweb.bridge.base.selection.references import References

DATA_DIRECTORY: Final = "a data directory of ftweb"

_MARKERS: Final = {
    "identity.json": re.compile(rb'"presenter_token"'),
    "bridge-id": re.compile(rb"\A[0-9a-f]{32}\s*\Z"),
    "ftweb-app.json": re.compile(rb'"built_in"'),
    "notice.json": re.compile(rb'\A\{"kind":"(?:data|requests)","made":'),
    BACKUP_MARKER: re.compile(rb'"format"'),
}
"""Small files that show a data directory, an unzipped backup, or a folder that was set aside.

The database is not among them: closing any handle to a file releases a process's locks on it, and
``ftweb dev`` looks at the folder while its bridge holds that lock.
"""

_MARKER_BYTES: Final = 4096

type Opener = Callable[[str], IO[bytes]]


@dataclass(frozen=True, slots=True)
class WithheldFile:
    """A file or folder that stays on the laptop because it is data."""

    name: str
    """A folder's ends in a slash."""
    description: str
    may_be_listed: bool = False
    """Whether :data:`PART_OF_APP` could send it."""


@dataclass(frozen=True, slots=True)
class AdmittedFile:
    """A file that looks like data, and is sent because the app needs it."""

    name: str
    description: str
    source: str
    """The file that says so."""
    is_exact: bool
    """That file spells its name."""
    is_expected: bool = False
    """Nobody needs to be told: it is listed, or a schema with seeds that Python names."""


@dataclass(slots=True)
class Selection:
    """What becomes of an app's files."""

    sent: list[str] = field(default_factory=list)
    outlined: list[str] = field(default_factory=list)
    withheld: list[WithheldFile] = field(default_factory=list)
    admitted: list[AdmittedFile] = field(default_factory=list)
    """Those of ``sent`` that look like data."""
    kept_with_data: dict[str, str] = field(default_factory=dict)
    """What stays as a matter of course, and why: declared folders, and SQLite's working files."""


def select_files(
    names: Collection[str], open_file: Opener, declared: Collection[str] = ()
) -> Selection:
    """Apply the rules to an app's own files.

    Args:
        declared: its databases and folders, as far as they are known. Their content is never sent.

    Raises:
        OSError: one cannot be read.
    """
    selection = Selection()
    directories = find_data_directories(names, open_file)
    kinds: dict[str, DataKind | None] = {}
    for name in sorted(names):
        if folder := next((one for one in declared if one[-1] == "/" and name.startswith(one)), ""):
            selection.kept_with_data[folder] = "the first content of a folder that the app keeps"
        elif (entry := _find_data_entry(name, directories)) is not None:
            selection.withheld.append(WithheldFile(entry, DATA_DIRECTORY))
        else:
            kinds[name] = _recognise_file(name, directories, open_file)
    selection.withheld = list(dict.fromkeys(selection.withheld))
    judge = _Judge(kinds, open_file)
    for name, kind in kinds.items():
        if kind is DATABASE and name in declared:
            selection.outlined.append(name)
        else:
            judge.place(name, kind, selection)
    return selection


def find_data_directories(names: Collection[str], open_file: Opener) -> list[str]:
    """Return the data directories, outermost first. Each ends in a slash, and the top is empty."""
    found = set()
    for name in names:
        folder, slash, base = name.rpartition("/")
        if marker := _MARKERS.get(base):
            try:
                with open_file(name) as file:
                    if marker.search(file.read(_MARKER_BYTES)):
                        found.add(folder + slash)
            except FileNotFoundError:
                continue  # a running bridge has just moved it
    return sorted(found)


def is_ftwebs_file(name: str, directories: Collection[str]) -> bool:
    """Return whether a path is one that ftweb uses in one of these data directories."""
    return _find_data_entry(name, directories) is not None


def _find_data_entry(name: str, directories: Collection[str]) -> str | None:
    """Return the name by which to report one of ftweb's files; None for any other file."""
    for directory in directories:
        inner = name.removeprefix(directory).removesuffix(OUTLINE)
        is_ours = (
            find_row(inner) is not None
            or is_half_written(inner)
            or inner in (*_MARKERS, "requests.jsonl")
        )
        if name.startswith(directory) and is_ours and not name.endswith(".py"):
            if directory in ("", PAGES):  # the app's own files are there too
                return directory + "".join(inner.partition("/")[:2])
            return directory
    return None


def _recognise_file(name: str, directories: list[str], open_file: Opener) -> DataKind | None:
    if name.endswith(OUTLINE) or name in (WEB_APP_FILE, NATIVE_LOCK):
        return None
    with open_file(name) as file:
        kind = recognise(file)
    if name.endswith(".py"):  # source may quote anything, and is needed without being named
        is_misnamed = kind is not None and kind.is_ftwebs and name != APP_FILE
        return kind if is_misnamed or kind is PRESENTER_TOKEN else None
    around = [one for one in directories if one not in ("", PAGES) and name.startswith(one)]
    return kind or (DataKind(f"a file in {DATA_DIRECTORY}") if around else None)


def _is_code_with_token(name: str, kind: DataKind | None) -> bool:
    """Return whether the token is in a file that is loaded without being named."""
    is_front_page = name in (f"{PAGES}index.html", f"{PAGES}presenter.html")
    return kind is PRESENTER_TOKEN and (is_front_page or name.endswith(".py"))


class _Judge:
    """Applies the rules to the files that are not ftweb's by their place."""

    def __init__(self, kinds: dict[str, DataKind | None], open_file: Opener) -> None:
        def read(name: str) -> bytes:
            with open_file(name) as file:
                return file.read()

        self._kinds = kinds
        data = [
            name for name, kind in kinds.items() if kind and not _is_code_with_token(name, kind)
        ]
        self._references = References(kinds, read, data)
        self._listed = parse_paths(read(PART_OF_APP)) if PART_OF_APP in kinds else []
        source = read(APP_FILE) if APP_FILE in kinds else b""
        self._is_web_app = WEB_APP_FILE in kinds
        self._has_disk = self._is_web_app or declares_disk(source.decode(errors="replace"))

    def place(self, name: str, kind: DataKind | None, selection: Selection) -> None:
        """Add a file to the right part of the selection."""
        database = name.rpartition("-")[0] if name.endswith(SIDE_FILES) else ""
        # Such an app names its own database, and an export in pages/ may be called the same.
        may_be_own = kind is DATABASE and self._has_disk
        if self._kinds.get(database) is not None:
            if database in selection.sent:  # it comes first in the alphabet
                selection.sent.append(name)
            else:
                selection.kept_with_data[name] = f"a working file of {database}"
        elif kind is None:
            selection.sent.append(name)
        elif kind.is_ftwebs:
            selection.withheld.append(WithheldFile(name, kind.description))
        elif is_listed(name, self._listed):
            selection.sent.append(name)
            selection.admitted.append(
                AdmittedFile(name, kind.description, PART_OF_APP, is_exact=True, is_expected=True)
            )
        elif _is_code_with_token(name, kind):
            selection.sent.append(name)
            selection.admitted.append(
                AdmittedFile(name, kind.description, "the app", is_exact=False)
            )
        elif may_be_own and (self._is_web_app or not name.startswith(PAGES)):
            selection.outlined.append(name)
        elif use := self._references.find(name, through="pages" if may_be_own else ""):
            selection.sent.append(name)
            is_schema = kind is SEEDED_SCHEMA and use.is_exact and use.source.endswith(".py")
            selection.admitted.append(
                AdmittedFile(
                    name, kind.description, use.source, use.is_exact, is_expected=is_schema
                )
            )
        else:
            selection.withheld.append(WithheldFile(name, kind.description, may_be_listed=True))
