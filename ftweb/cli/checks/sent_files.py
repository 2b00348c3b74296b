"""Tells people which files of an app's folder go to phones, and which stay on the laptop."""

from __future__ import annotations

import io
import zipfile
from collections.abc import Collection, Iterator
from pathlib import Path
from typing import Final, TypedDict

from ftweb.app.disk.path_list import PART_OF_APP
from ftweb.app.disk.schema import OUTLINE
from ftweb.bridge.base.bundle import Bundle
from ftweb.bridge.base.selection.content import Claim
from ftweb.bridge.base.selection.pages import PAGES
from ftweb.bridge.base.selection.rules import ALWAYS_UNLISTED, NOT_FOR_TABS
from ftweb.bridge.base.selection.walk import list_folder
from ftweb.bridge.replica.inventory import printable

_MAX_NOTES: Final = 20
"""On files that stay. More would push the address to join off the screen."""

_OUTLINED: Final = "a SQLite database; phones get only its empty tables"

_REMEDY: Final = f" If the app needs it, list it in {PART_OF_APP}, by its whole name."

_MAX_UNLISTED: Final = 8

_REASONS: Final = {
    Claim.NAME: ("{} names it", "named in {}"),
    Claim.PATTERN: ("{} may read it", "may be read by {}"),
    Claim.FOLDER: ("{} may read or serve its folder", "in a folder that {} may read or serve"),
}
"""Why a file is sent, for a note and for the list of files."""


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
    """Return notes on the files that look like data, but none for the declared ``databases``.

    What is sent comes first, and is never cut short. Then come pages whose links may now fail.
    """
    selection = bundle.selection
    sent = [
        f"{one.name} is {one.description}, and phones get it, since {PART_OF_APP} lists its folder."
        if one.source == PART_OF_APP
        else f"{one.name} looks like {one.description}, but phones get it, since "
        f"{_REASONS[one.claim][0].format(one.source)}. If the app needs it, list it in "
        f"{PART_OF_APP}. If not, move it out of the folder."
        for one in selection.admitted
        if not one.is_expected
    ]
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
    if unlisted := [name for name in selection.unlisted if name not in ALWAYS_UNLISTED]:
        more = len(unlisted) - _MAX_UNLISTED
        names = ", ".join(unlisted[:_MAX_UNLISTED]) + f" and {more} more" * (more > 0)
        staying.append(f"Phones do not get what {PART_OF_APP} does not list: {names}.")
    return [printable(note) for note in sent + staying]


def list_sent_files(bundle: Bundle) -> list[SentFile]:
    """Return every file that a phone can get, with the bundle or as a page."""
    remarks = {
        one.name: f"looks like {one.description}; "
        + _REASONS[Claim.NAME if one.source == PART_OF_APP else one.claim][1].format(one.source)
        for one in bundle.selection.admitted
    }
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
    reasons |= dict.fromkeys(selection.unlisted, f"not in {PART_OF_APP}")
    return [StayingFile(path=name, why=why) for name, why in sorted(reasons.items())]


def format_file_lists(sent: list[SentFile], staying: list[StayingFile]) -> Iterator[str]:
    """Yield the lines of ``ftweb check --files``."""
    for title, is_page in (
        ("Pages, which anybody on the network can load:", True),
        ("Further files, which phones that have joined can get:", False),
    ):
        files = [one for one in sent if one["page"] == is_page]
        yield f"\n{title}" + ("" if files else " none")
        for one in files:
            remark = one["remark"] and f"  ({one['remark']})"
            yield printable(f"  {one['bytes']:>10,}  {one['path']}{remark}")
    yield "\nStays on the laptop:" + ("" if staying else " nothing")
    for entry in staying:
        yield printable(f"  {entry['path']}  ({entry['why']})")
