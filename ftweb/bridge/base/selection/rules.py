"""Decides which of an app's files are data that must stay on the laptop.

The first rule that applies to a file decides:

1. What is ftweb's own always stays: a backup, the keys, the files of a data directory.
2. What the app lists in :data:`PART_OF_APP` by its path is sent. A listed folder does not send what
   must be named, such as marks.
3. If that list has the line :data:`ONLY`, what fits one of its patterns is sent unless it is data.
   Nothing else is, and nothing is guessed.
4. An app that keeps a database or a folder sends only the outlines of its SQLite files outside
   ``pages/``.
5. Other data (:mod:`.content`) is sent only if the app asks for it plainly enough
   (:mod:`.references`). So is a stranger's file in a data directory. Modules and front pages need
   no claim.
6. Everything else is sent.

The rules see only names and contents, so a second laptop can apply them to the bundle that it gets.
Applied to their own result, they change nothing.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from pathlib import PurePosixPath
from typing import IO, Final

from ftweb.app.api.loader import APP_FILE, declares_disk
from ftweb.app.disk.path_list import ONLY, PART_OF_APP, is_listed, parse_paths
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
    Claim,
    DataKind,
    recognise,
)
from ftweb.bridge.base.selection.export_migration import is_unmarked_export
from ftweb.bridge.base.selection.pages import PAGES
from ftweb.bridge.base.selection.references import Reference, References

NOT_FOR_TABS: Final = "not-for-tabs.txt"

PYTEST_SETTINGS: Final = "pytest.ini"

ALWAYS_UNLISTED: Final = frozenset({"README.md", PYTEST_SETTINGS})
"""Every template has them. They need not be listed, and nobody needs to be told that they stay."""

DATA_DIRECTORY: Final = "a data directory of ftweb"

_ALWAYS_LISTED: Final = (APP_FILE, WEB_APP_FILE, NATIVE_LOCK, PART_OF_APP, NOT_FOR_TABS)

_SETTINGS: Final = DataKind("a file of environment variables", Claim.NAME)
_CODE_SUFFIXES: Final = (".js", ".mjs")
_LESSON: Final = DataKind("a lesson that may be an export")
_STRANGER: Final = DataKind(f"a file in {DATA_DIRECTORY}", Claim.PATTERN)
_SERVED_DATABASE: Final = DataKind(DATABASE.description, Claim.PATTERN)
"""In the pages of an app that keeps a database, where it may well be an export of that one."""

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
    claim: Claim
    is_expected: bool = False
    """Nobody needs to be told: it is listed, or a schema with seeds that Python names."""


@dataclass(slots=True)
class Selection:
    """What becomes of an app's files."""

    sent: list[str] = field(default_factory=list)
    outlined: list[str] = field(default_factory=list)
    withheld: list[WithheldFile] = field(default_factory=list)
    unlisted: list[str] = field(default_factory=list)
    """Ordinary files that stay because the app's list has the line :data:`ONLY`."""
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
    judge = _Judge(kinds, open_file, declared)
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
    path = PurePosixPath(name)
    with open_file(name) as file:
        kind = recognise(file)
        is_export = is_unmarked_export(path, file)
    if name.endswith(".py"):  # source may quote anything, and is needed without being named
        is_misnamed = kind is not None and kind.needs is Claim.UNATTAINABLE and name != APP_FILE
        return kind if is_misnamed or kind is PRESENTER_TOKEN else None
    if kind is None and ".env" in path.suffixes[-2:] and path.suffix not in _CODE_SUFFIXES:
        return _SETTINGS
    if any(name.startswith(one) for one in directories if one not in ("", PAGES)):
        return kind or _STRANGER
    return kind or (_LESSON if is_export else None)


def _is_code_with_token(name: str, kind: DataKind | None) -> bool:
    """Return whether the token is in a file that is loaded without being named."""
    is_front_page = name in (f"{PAGES}index.html", f"{PAGES}presenter.html")
    return kind is PRESENTER_TOKEN and (is_front_page or name.endswith(".py"))


class _Judge:
    """Applies the rules to the files that are not ftweb's by their place."""

    def __init__(
        self, kinds: dict[str, DataKind | None], open_file: Opener, declared: Collection[str]
    ) -> None:
        def read(name: str) -> bytes:
            with open_file(name) as file:
                return file.read()

        self._kinds = kinds
        data = [
            name for name, kind in kinds.items() if kind and not _is_code_with_token(name, kind)
        ]
        self._references = References(kinds, read, data)
        self._listed = parse_paths(read(PART_OF_APP)) if PART_OF_APP in kinds else []
        self._is_complete = ONLY in self._listed
        self._declared_names = {PurePosixPath(name).name for name in declared}
        source = read(APP_FILE) if APP_FILE in kinds else b""
        self._is_web_app = WEB_APP_FILE in kinds
        self._has_disk = self._is_web_app or declares_disk(source.decode(errors="replace"))

    def place(self, name: str, kind: DataKind | None, selection: Selection) -> None:
        """Add a file to the right part of the selection."""
        database = name.rpartition("-")[0] if name.endswith(SIDE_FILES) else ""
        may_be_own = kind is DATABASE and self._has_disk
        if self._kinds.get(database) is not None:
            if database in selection.sent:  # it comes first in the alphabet
                selection.sent.append(name)
            else:
                selection.kept_with_data[name] = f"a working file of {database}"
        elif kind is None:
            (selection.sent if self._is_included(name) else selection.unlisted).append(name)
        elif kind.needs is Claim.UNATTAINABLE:
            selection.withheld.append(WithheldFile(name, kind.description))
        elif use := self._find_in_list(name, kind) or self._find_in_app(name, kind):
            selection.sent.append(name)
            is_named_schema = kind is SEEDED_SCHEMA and use.claim is Claim.NAME
            is_deliberate = use.claim > kind.needs or use.claim is Claim.NAME
            is_expected = (is_deliberate and use.source == PART_OF_APP) or (
                is_named_schema and use.source.endswith(".py")
            )
            selection.admitted.append(
                AdmittedFile(name, kind.description, use.source, use.claim, is_expected)
            )
        elif may_be_own and not (self._is_complete or self._is_served(name)):
            selection.outlined.append(name)
        else:
            selection.withheld.append(WithheldFile(name, kind.description, may_be_listed=True))

    def _is_included(self, name: str) -> bool:
        """Return whether the app's list lets a file go that is no data."""
        if not self._is_complete or name in _ALWAYS_LISTED or name.endswith(OUTLINE):
            return True
        patterns = (line.replace("[", "[[]") for line in self._listed if "*" in line)
        name = unicodedata.normalize("NFC", name)
        return is_listed(name, self._listed) or any(fnmatchcase(name, one) for one in patterns)

    def _is_served(self, name: str) -> bool:
        return name.startswith(PAGES) and not self._is_web_app

    def _find_in_list(self, name: str, kind: DataKind) -> Reference | None:
        claim = Claim.NAME if unicodedata.normalize("NFC", name) in self._listed else Claim.PATTERN
        is_enough = is_listed(name, self._listed) and claim >= kind.needs
        return Reference(PART_OF_APP, claim) if is_enough else None

    def _find_in_app(self, name: str, kind: DataKind) -> Reference | None:
        if _is_code_with_token(name, kind):
            return Reference("the app", Claim.PATTERN) if self._is_included(name) else None
        if self._is_complete:
            return None
        if kind is DATABASE and self._has_disk:
            if not self._is_served(name) or PurePosixPath(name).name in self._declared_names:
                return None
            kind = _SERVED_DATABASE
        use = self._references.find(name)
        return use if use is not None and use.claim >= kind.needs else None
