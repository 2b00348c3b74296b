"""Finds what an app's folder has and a tab lacks, so that checks and tests can leave it out too."""

from __future__ import annotations

import re
from functools import lru_cache
from pathlib import Path, PurePosixPath

from ftweb.app.api.loader import KEPT, load_app, uses_disk
from ftweb.app.api.server import Server
from ftweb.app.disk.path_list import STAND_IN, is_listed, parse_paths
from ftweb.app.disk.schema import is_database
from ftweb.bridge.base.bundle import select_members
from ftweb.bridge.base.selection.rules import NOT_FOR_TABS, is_project_file
from ftweb.bridge.base.selection.walk import Listing, list_folder
from ftweb.errors import AppLoadError


def load_app_as_in_tab(app_dir: Path) -> Server:
    """Import an app with the files of a tab, so that its handlers give the same results here."""
    return load_app(app_dir, outlined=True, absent=find_absent_files(app_dir.absolute()))


def find_absent_files(app_dir: Path) -> tuple[str, ...]:
    """Return the files and folders that the app could miss in a tab. A folder ends in a slash.

    A file for which a tab has a stand-in is there twice, once with :data:`STAND_IN` at its end.
    Development files count only if the app's Python has their name. Then most apps lack nothing,
    and are imported where they are, as debuggers and coverage tools expect.
    """
    try:
        listing = list_folder(app_dir)
        statuses = ((name, path.stat()) for name, path in listing.files.items())
        stamps = frozenset((name, one.st_mtime_ns, one.st_size) for name, one in statuses)
        return _find_absent_files(app_dir, stamps, frozenset(listing.skipped))
    except AppLoadError, OSError:
        return ()  # making the bundle reports it


@lru_cache(maxsize=16)
def _find_absent_files(app_dir: Path, *_version: object) -> tuple[str, ...]:
    """Read the whole app. Each test of an app asks, so the result is cached by its ``_version``."""
    listing, (_, selection) = list_folder(app_dir), select_members(app_dir)
    absent = [one.name for one in selection.withheld if one.may_be_listed]
    absent += [name for name in selection.unlisted if not is_project_file(name)]
    absent += [name for name in selection.stand_ins if name + STAND_IN in listing.files]
    if uses_disk(app_dir):  # it may declare any of them, and the import gets only their outlines
        absent = [name for name in absent if not is_database(app_dir / name)]
    sources = (listing.files[name] for name in selection.sent if name.endswith(".py"))
    code = "".join(path.read_text("utf-8", "replace") for path in sources)
    words = set(re.findall(r"""(?<=["'/])[^"'/\n]+(?=["'/])""", code))
    others = [*_list_files_not_for_tabs(listing), *listing.skipped, *selection.unlisted]
    others += [one.name for one in selection.withheld]
    others += set(listing.empty_folders).difference(selection.stand_ins)
    absent += [name for name in others if PurePosixPath(name).name in words - {KEPT}]
    absent += [name + STAND_IN for name in set(selection.stand_ins).intersection(absent)]
    return tuple(sorted(set(absent)))


def _list_files_not_for_tabs(listing: Listing) -> list[str]:
    """Return them without modules, since the laptop itself imports the one that describes data."""
    listed = listing.files.get(NOT_FOR_TABS)
    paths = parse_paths(listed.read_bytes()) if listed else []
    return [name for name in listing.files if is_listed(name, paths) and not name.endswith(".py")]
