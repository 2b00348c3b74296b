"""Tells people which files of an app's folder go to phones, and which stay on the laptop."""

from __future__ import annotations

import io
import zipfile
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path, PurePosixPath
from typing import Final, TypedDict

from ftweb.app.disk.path_list import PART_OF_APP, STAND_IN
from ftweb.app.disk.schema import OUTLINE
from ftweb.bridge.base.bundle import Bundle
from ftweb.bridge.base.selection.pages import PAGES
from ftweb.bridge.base.selection.rules import NOT_FOR_TABS, is_project_file
from ftweb.bridge.base.selection.walk import list_folder
from ftweb.bridge.replica.inventory import printable

_MAX_NOTES: Final = 20
"""On files that stay. More would push the address to join off the screen."""

_OUTLINED: Final = "a SQLite database; phones get only its empty tables"

_REMEDY: Final = f" If the app needs it, list it in {PART_OF_APP}, by its whole name."

_UNLISTED: Final = f"not in {PART_OF_APP}"

_MAX_UNLISTED: Final = 8


class SentFile(TypedDict):
    path: str
    bytes: int
    page: bool
    """Anybody on the network can load it."""
    remark: str


class StayingFile(TypedDict):
    path: str
    why: str


def describe_data_files(bundle: Bundle, databases: Collection[str] = ()) -> list[str]:
    """Return notes on the files that stay, but none for the declared ``databases``.

    Pages come first, since links to them fail. The last note offers the lines for the app's list.
    """
    selection = bundle.selection
    staying = []
    for one in sorted(
        selection.withheld, key=lambda one: (not one.name.startswith(PAGES), not one.may_be_listed)
    ):
        remedy = _REMEDY if one.may_be_listed else ""
        staying.append(f"{one.name} is {one.description}, so it stays on this laptop.{remedy}")
    staying += [
        f"{name} is {_OUTLINED}.{_REMEDY}" for name in selection.outlined if name not in databases
    ]
    if (more := len(staying) - _MAX_NOTES) > 0:
        staying[_MAX_NOTES:] = [f"And {more} more that stay. See `ftweb check --files`."]
    if lines := _offer_lines(selection.unlisted):
        more = len(lines) - _MAX_UNLISTED
        names = ", ".join(lines[:_MAX_UNLISTED])
        names += f" and {more} more, which `ftweb check --files` shows" * (more > 0)
        staying.append(
            f"These files stay on this laptop: {names}. Add each that the app needs to "
            f"{PART_OF_APP}, on a line of its own."
        )
    return [printable(note) for note in staying]


def _offer_lines(unlisted: Iterable[str]) -> list[str]:
    """Return lines for the app's list that would send its unlisted files. None of them sends data.

    Several files of one type in a folder share a pattern, such as ``quizzes/*.md``.
    """
    groups: defaultdict[str, list[str]] = defaultdict(list)
    for path in map(PurePosixPath, unlisted):
        if not is_project_file(str(path)):
            has_pattern = path.suffix and len(path.parts) > 1
            groups[f"{path.parent}/*{path.suffix}" if has_pattern else str(path)].append(str(path))
    lines = (pattern if len(names) > 1 else names[0] for pattern, names in groups.items())
    return sorted(lines, key=lambda line: (not line.startswith(PAGES), line))


def list_sent_files(bundle: Bundle) -> list[SentFile]:
    """Return every file that a phone can get, with the bundle or as a page."""
    remarks = {name: f"{kind}; listed" for name, kind in bundle.selection.admitted.items()}
    remarks |= {name + STAND_IN: "only its name" for name in bundle.selection.stand_ins}
    remarks |= {name + OUTLINE: "empty tables" for name in bundle.selection.outlined}
    with zipfile.ZipFile(io.BytesIO(bundle.tab_data)) as archive:
        sizes = {member.filename: member.file_size for member in archive.infolist()}
    pages = {PAGES + name: len(content) for name, content in bundle.pages.items()}
    remarks |= dict.fromkeys(pages.keys() - sizes.keys(), f"only as a page, by {NOT_FOR_TABS}")
    return [
        SentFile(path=name, bytes=size, page=name in pages, remark=remarks.get(name, ""))
        for name, size in sorted((sizes | pages).items())
    ]


def list_staying_files(app_dir: Path, bundle: Bundle) -> list[StayingFile]:
    """Return the rest of an app's folder. A folder that stays is one entry."""
    selection = bundle.selection
    reasons = list_folder(app_dir).skipped | selection.kept_with_data
    reasons |= {one.name: one.description for one in selection.withheld}
    reasons |= dict.fromkeys(selection.outlined, _OUTLINED)
    reasons |= dict.fromkeys(selection.unlisted, _UNLISTED)
    return [StayingFile(path=name, why=why) for name, why in sorted(reasons.items())]


def format_file_lists(sent: list[SentFile], staying: list[StayingFile]) -> Iterator[str]:
    """Yield the lines of ``ftweb check --files``."""
    for title, is_page in (
        ("Pages, which anybody on the network can load:", True),
        ("Further files, which devices that may host can get:", False),
    ):
        files = [one for one in sent if one["page"] == is_page]
        yield f"\n{title}" + ("" if files else " none")
        for one in files:
            remark = one["remark"] and f"  ({one['remark']})"
            yield printable(f"  {one['bytes']:>10,}  {one['path']}{remark}")
    yield "\nStays on the laptop:" + ("" if staying else " nothing")
    for entry in staying:
        yield printable(f"  {entry['path']}  ({entry['why']})")
    if offered := _offer_lines(one["path"] for one in staying if one["why"] == _UNLISTED):
        yield f"\nLines for {PART_OF_APP}. Copy those that the app needs:"
        yield from (printable(f"  {line}") for line in offered)
