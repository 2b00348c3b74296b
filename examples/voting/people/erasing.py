"""Deleting a student for good. Only a presenter's page can open what holds her, so the page does
the work (``web/classes/erasing.ts``), and these handlers put its result in place.

1. ``begin_erasing`` notes what the archive and the class's edits are like.
2. The page uploads a sealed file for each run that it has rewritten. It then sends the whole
   archive and all the edits as they shall be, in parts. Nothing in them is readable.
3. ``finish_erasing`` swaps both at once, unless something has changed since the beginning. So an
   interruption changes nothing.
"""

from __future__ import annotations

import hashlib
from typing import Any, Final

import msgspec
import runs
from serving import Tag, Title, server

from ftweb import Refusal, files
from people.roll import get_roll

ABANDONED_SECONDS: Final = 1800.0
"""After this long the parts are dropped, since they keep files alive that may get deleted."""


@server.on("begin_erasing", presenter=True, sealed=True)
def begin_erasing(class_id: Title, tag: Tag) -> None:
    """Begin to rewrite the archive and a class's edits, in place of any earlier attempt."""
    with server.change() as state:
        if _is_in_use(state, class_id):
            raise Refusal("class_in_use", "End the class first.")
        if any("waiting" in item for item in state["_archive"].values()):
            raise Refusal("archive_unsaved", "The laptop has not saved the last lesson yet.")
        server.cancel(state.pop("_erasing", {}).get("job"))
        state["_erasing"] = {
            "tag": tag,
            "class_id": class_id,
            "basis": _hash_basis(state, class_id),
            "job": server.after(ABANDONED_SECONDS, abandon_erasing),
            "result": {},
        }


@server.job
def abandon_erasing() -> None:
    """Drop the parts of an attempt that was never finished."""
    with server.change() as state:
        state.pop("_erasing", None)


@server.on("erase_part", presenter=True, sealed=True)
def erase_part(tag: Tag, path: list[str], value: dict[str, object] | list[object]) -> None:
    """Add members or items to the result, which is ``{"archive": …, "edits": …}``."""
    with server.change() as state:
        place = _find_attempt(state, tag)["result"]
        try:
            for step in path:
                place = place[step]
            place.extend(value) if isinstance(value, list) else place.update(value)
        except KeyError, TypeError, AttributeError:
            raise Refusal("bad_message", "This part does not fit the earlier ones.") from None
    runs.check_room(server)


@server.on("finish_erasing", presenter=True)
def finish_erasing(tag: Tag) -> None:
    """Replace the archive and the class's edits with those that have come."""
    with server.change() as state:
        attempt = _find_attempt(state, tag)
        class_id = attempt["class_id"]
        if _is_in_use(state, class_id) or attempt["basis"] != _hash_basis(state, class_id):
            raise _overtaken()
        edits = _list_edits(state, class_id)
        _check_result(attempt["result"].copy(), state["_archive"].copy(), len(edits))
        server.cancel(attempt["job"])
        if class_id in state["_classes"]:
            state["_classes"][class_id]["erased_at"] = server.accepted_at()
        state.pop("_reopening", None)  # it may be a copy of an old file
    server.move("/_erasing/result/archive", "/_archive")
    if edits:
        server.move("/_erasing/result/edits", f"/_classes/{class_id}/edits")
    with server.change() as state:
        del state["_erasing"]


class _Item(msgspec.Struct, forbid_unknown_fields=True):
    about: dict[str, object]
    file: dict[str, object]


class _Result(msgspec.Struct):
    archive: dict[str, _Item]
    edits: list[str]


def _check_result(given: object, archive: dict[str, Any], edits: int) -> None:
    """Refuse a result that would lose a lesson or an edit. Runs that nobody used may go."""
    try:
        result = msgspec.convert(given, _Result)
    except msgspec.ValidationError as error:
        raise Refusal("bad_message", f"The parts are no archive with edits: {error}.") from None
    used = {run_id for run_id, item in archive.items() if not item["about"].get("unused")}
    if result.archive.keys() != used or len(result.edits) != edits:
        raise Refusal("bad_message", "The parts must have every lesson and every edit.")
    for item in result.archive.values():
        files.check_manifest(item.file)


def _is_in_use(state: Any, class_id: str) -> bool:
    """Whether a run in the state is the class's, or has its list."""
    current = {"class_id": state["run"]["_class"], "names": get_roll(state)}
    return any(
        class_id in (run["class_id"], run["names"].get("_listed", {}).get("class"))
        for run in (current, *state["_paused"].values())
    )


def _list_edits(state: Any, class_id: str) -> list[str]:
    return list(state["_classes"].get(class_id, {}).get("edits", ()))


def _hash_basis(state: Any, class_id: str) -> str:
    basis = [state["_archive"].copy(), _list_edits(state, class_id)]
    return hashlib.sha256(msgspec.json.encode(basis, order="sorted")).hexdigest()


def _find_attempt(state: Any, tag: str) -> Any:
    if state.get("_erasing", {}).get("tag") != tag:
        raise _overtaken()
    return state["_erasing"]


def _overtaken() -> Refusal:
    return Refusal("erasing_overtaken", "Something changed meanwhile. Nothing was deleted.")
