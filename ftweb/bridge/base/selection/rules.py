"""Decides which of an app's files go to hosts, and which stay on the laptop.

The first rule that applies to a file decides:

1. What is ftweb's own always stays: a backup, the keys, the files of a data directory.
2. What the app lists in :data:`PART_OF_APP` by its path is sent. A listed folder does not send what
   must be named, such as marks.
3. Other data (:mod:`.content`) stays. Of its SQLite files outside ``pages/``, an app that keeps a
   database or a folder sends the outlines, unless its list has the line :data:`ONLY`.
4. What fits a pattern of the list is sent. In a folder that is served to anybody, a pattern that
   ends in ``*`` fits only code, templates and pages (:mod:`.file_types`).
5. Without the line :data:`ONLY`, all code, templates and pages are sent.
6. Everything else stays.

An app may still need a file that stays. Unless its list rules that out, hosts get a stand-in for
it, which fails when it is read (:mod:`ftweb.app.disk.stand_ins`).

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

from ftweb.app.api.loader import APP_FILE, SITE, declares_disk
from ftweb.app.disk.path_list import ONLY, PART_OF_APP, STAND_IN, is_listed, is_named, parse_paths
from ftweb.app.disk.schema import OUTLINE
from ftweb.app.disk.workspace import SIDE_FILES
from ftweb.app.native_lock import NATIVE_LOCK
from ftweb.app.web_app import WEB_APP_FILE
from ftweb.bridge.base.layout import find_row, is_half_written
from ftweb.bridge.base.selection.content import (
    BACKUP_MARKER,
    DATABASE,
    FOLDER_EXPORT,
    PRESENTER_TOKEN,
    RESULTS,
    TERM,
    Claim,
    DataKind,
    recognise,
)
from ftweb.bridge.base.selection.export_migration import is_unmarked_export
from ftweb.bridge.base.selection.file_types import is_code_template_or_page, is_in_served_folder
from ftweb.bridge.base.selection.pages import PAGES

NOT_FOR_TABS: Final = "not-for-tabs.txt"

_PROJECT_FILES: Final = re.compile(
    r"(?i)(.*/)?(readme|licen[cs]e|copying|changelog|contributing)(\.(md|rst|txt))?|.*\.lock"
    r"|(docker|make|pip|proc)file|(docker-)?compose\.ya?ml|pyproject\.toml|setup\.cfg"
    r"|(pytest|tox)\.ini|package(-lock)?\.json|requirements.*\.txt"
)

DATA_DIRECTORY: Final = "a data directory of ftweb"

_ALWAYS_LISTED: Final = (APP_FILE, WEB_APP_FILE, NATIVE_LOCK, PART_OF_APP, NOT_FOR_TABS)

_SETTINGS: Final = DataKind("a file of environment variables", Claim.NAME)
_CODE_SUFFIXES: Final = (".js", ".mjs")
_LESSON: Final = DataKind("a lesson that may be an export")
_STRANGER: Final = DataKind(f"a file in {DATA_DIRECTORY}")

_WITHOUT_STAND_IN: Final = (FOLDER_EXPORT, RESULTS, TERM, _STRANGER)
"""What ftweb itself saves. A stand-in would make the next start one of a changed app."""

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


@dataclass(slots=True)
class Selection:
    """What becomes of an app's files."""

    sent: list[str] = field(default_factory=list)
    outlined: list[str] = field(default_factory=list)
    withheld: list[WithheldFile] = field(default_factory=list)
    unlisted: list[str] = field(default_factory=list)
    """Files that stay although they do not look like data."""
    stand_ins: list[str] = field(default_factory=list)
    """Those of ``withheld`` and ``unlisted`` for which hosts get a stand-in."""
    admitted: dict[str, str] = field(default_factory=dict)
    """Those of ``sent`` that look like data, with what they look like."""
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
        elif name.endswith(STAND_IN):  # these files are those of a bundle
            selection.stand_ins.append(name.removesuffix(STAND_IN))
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


def is_project_file(name: str) -> bool:
    """Return whether most projects have such a file, so that nobody need be told that it stays."""
    return _PROJECT_FILES.fullmatch(name) is not None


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
    if name.endswith(OUTLINE) or name.startswith(f"{SITE}/") or name in (WEB_APP_FILE, NATIVE_LOCK):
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


class _Judge:
    """Applies the rules to the files that are not ftweb's by their place."""

    def __init__(self, kinds: dict[str, DataKind | None], open_file: Opener) -> None:
        def read(name: str) -> bytes:
            if name not in kinds:
                return b""
            with open_file(name) as file:
                return file.read()

        self._kinds, self._open_file = kinds, open_file
        self._listed = parse_paths(read(PART_OF_APP))
        self._patterns = [line.replace("[", "[[]") for line in self._listed if "*" in line]
        self._is_complete = ONLY in self._listed
        self._is_web_app = WEB_APP_FILE in kinds
        self._has_disk = self._is_web_app or declares_disk(read(APP_FILE).decode(errors="replace"))

    def place(self, name: str, kind: DataKind | None, selection: Selection) -> None:
        """Add a file to the right part of the selection."""
        database = name.rpartition("-")[0] if name.endswith(SIDE_FILES) else ""
        if self._kinds.get(database) is not None:
            if database in selection.sent:  # it comes first in the alphabet
                selection.sent.append(name)
            else:
                selection.kept_with_data[name] = f"a working file of {database}"
        elif kind is not None:
            self._place_data(name, kind, selection)
        elif self._is_included(name):
            selection.sent.append(name)
        else:
            selection.unlisted.append(name)
            if not self._is_complete or self._find_patterns(name):
                selection.stand_ins.append(name)

    def _place_data(self, name: str, kind: DataKind, selection: Selection) -> None:
        is_served = name.startswith(PAGES) and not self._is_web_app
        claim = Claim.NAME if is_named(name, self._listed) else Claim.FOLDER
        if kind.needs is Claim.UNATTAINABLE:
            selection.withheld.append(WithheldFile(name, kind.description))
        elif is_listed(name, self._listed) and claim >= kind.needs:
            selection.sent.append(name)
            selection.admitted[name] = kind.description
        elif kind is DATABASE and self._has_disk and not (self._is_complete or is_served):
            selection.outlined.append(name)
        else:
            selection.withheld.append(WithheldFile(name, kind.description, may_be_listed=True))
            if not (self._is_complete or kind in _WITHOUT_STAND_IN):
                selection.stand_ins.append(name)

    def _is_included(self, name: str) -> bool:
        """Return whether a file that is no data is sent."""
        is_ftwebs = name in _ALWAYS_LISTED or name.endswith(OUTLINE) or name.startswith(f"{SITE}/")
        if is_ftwebs or is_listed(name, self._listed):
            return True
        is_usual = is_code_template_or_page(name)
        if patterns := self._find_patterns(name):
            names_type = not all(pattern.endswith("*") for pattern in patterns)
            if is_usual or names_type or not is_in_served_folder(name):
                return True
        return not self._is_complete and (is_usual or self._is_empty(name))

    def _find_patterns(self, name: str) -> list[str]:
        """Return the list's patterns that fit a file."""
        name = unicodedata.normalize("NFC", name)
        return [pattern for pattern in self._patterns if fnmatchcase(name, pattern)]

    def _is_empty(self, name: str) -> bool:
        """Return whether a file has no content. It may be a database that has no tables yet."""
        with self._open_file(name) as file:
            return not file.read(1)
