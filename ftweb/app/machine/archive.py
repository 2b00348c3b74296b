"""Reads and changes the state's member ``_archive``, which has an item for each archived value.

1. ``server.archive`` moves a value there: ``{"about": …, "waiting": VALUE}``.
2. A bridge seals the value for presenters, saves it as a shared file, and then tells the host
   (:mod:`ftweb.bridge.archivist`).
3. If the value is still the one that was saved, the host logs an ``archived`` command. The item
   becomes ``{"about": …, "file": MANIFEST}``. Until then the value stays in the state, so no crash
   loses it.
4. Replicas then drop the log up to that command, and the journal. So a phone that stands by later
   gets none of the requests that made the value.

An app that has never called ``server.archive`` may keep anything under that name.
"""

from __future__ import annotations

from typing import Final

from ftweb.app.state import aliases, payload
from ftweb.app.state.draft import escape
from ftweb.protocol.frames import ArchiveFile
from ftweb.raft.types import Json

ARCHIVE: Final = "_archive"
WAITING: Final = "waiting"
FILE: Final = "file"
_ROOT: Final = f"/{ARCHIVE}"


def items(state: Json) -> dict[str, dict[str, Json]]:
    """The archive's items, by key. An app may have anything else under that name."""
    found = state.get(ARCHIVE) if type(state) is dict else None
    if type(found) is not dict:
        return {}
    return {key: item for key, item in found.items() if type(item) is dict and "about" in item}


def list_waiting_values(state: Json) -> dict[str, Json]:
    """Return the values that no bridge has saved yet, by key, as their files will have them."""
    return {
        key: aliases.expand(item[WAITING]) for key, item in items(state).items() if WAITING in item
    }


def path_of(key: str, member: str) -> str:
    """Return the JSON Pointer to a member of an archive's item."""
    return f"{_ROOT}/{escape(key)}/{member}"


def is_touched(patch: list[dict[str, Json]]) -> bool:
    """Whether a change may concern the archive."""
    return any(not one["path"] or one["path"].startswith(_ROOT) for one in patch)


def is_used(patch: list[dict[str, Json]]) -> bool:
    """Whether a change archives a value. The moves of a JSON Patch are not logged as moves."""
    return any(
        one["op"] == "move" and one["path"].split("/")[1::2] == [ARCHIVE, WAITING] for one in patch
    )


def is_current(state: Json, saved: ArchiveFile) -> bool:
    """Whether a file holds the very value that is waiting. A merge may have changed that."""
    values = list_waiting_values(state)
    return saved.key in values and payload.digest(values[saved.key]) == saved.digest


def change(state: Json, saved: ArchiveFile) -> list[dict[str, Json]]:
    """Return the patch that replaces a waiting value by its file; empty if none is waiting."""
    if saved.key not in list_waiting_values(state):
        return []
    return [
        {"op": "remove", "path": path_of(saved.key, WAITING)},
        {"op": "add", "path": path_of(saved.key, FILE), "value": saved.manifest},
    ]
