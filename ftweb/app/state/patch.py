"""JSON Patch (RFC 6902): patches that apps write by hand, and patches from the log.

There are two functions, for two kinds of trust:

- :func:`perform` takes a patch that an app wrote. It checks the patch and carries it out through
  drafts, so that it can be undone. The log gets only ``add``, ``remove`` and ``replace``: ``move``
  and ``copy`` become the values they move, or a small patch could double the state again and again,
  and ``test`` is left out. Only :func:`move` logs a ``move``.
- :func:`apply` takes a patch from the log and changes the state in place, atomically. If it does
  not apply, the host is defective or lies. This is a replica's hottest path: the ``jsonpatch``
  library makes several objects for each operation, and took half the time of applying an entry. The
  tests compare both functions with that library.

Between the two, :func:`shorten` makes what was recorded smaller, before it goes into the log.
"""

from __future__ import annotations

import re
from itertools import groupby
from typing import Any, Final, cast

from ftweb.app.state import cut, payload
from ftweb.app.state.diff import diff
from ftweb.app.state.draft import DraftDict, DraftList, Scope
from ftweb.app.state.recorder import Recorder
from ftweb.errors import FrameError, FtwebError, LimitError
from ftweb.limits import CHANGE_BYTES, JSON_KEY_CHARS, MOVES
from ftweb.raft.types import Json

type Patch = list[dict[str, Json]]

RECORDED: Final = frozenset({"add", "remove", "replace"})
"""The operations that are sent to clients."""

LOGGED: Final = RECORDED | {"cut", "move"}
"""The operations that appear in the log."""

SMALL_BYTES: Final = 200
"""A patch up to this size is not worth shortening."""

_MEMBERS: Final = {
    "add": {"value"},
    "remove": set(),
    "replace": {"value"},
    "move": {"from"},
    "copy": {"from"},
    "test": {"value"},
}
_INDEX: Final = re.compile(r"0|[1-9][0-9]{0,9}")
_BAD_ESCAPE: Final = re.compile(r"~(?![01])")


def apply(state: Json, operations: Patch) -> Json:
    """Apply a patch from the log.

    Args:
        state: changed in place, unless the patch replaces it as a whole.
        operations: as recorded; their values are copied, never shared.

    Returns:
        The new state.

    Raises:
        FrameError: ``bad_change``; the state is as it was.
    """
    if not operations:
        return state
    recorder = Recorder(state)  # only for its undo
    try:
        for operation in operations:
            _apply(recorder, operation)
    except (KeyError, IndexError, TypeError, ValueError) as error:  # the same on every replica
        recorder.rollback()
        # This message is logged, so omit the operation: it may contain hidden state.
        raise FrameError(
            f"A change does not apply: {type(error).__name__}.", code="bad_change"
        ) from None
    return recorder.root


def outcome(state: Json, operations: Patch) -> bytes | None:
    """The encoded state after a patch from the log; None if it does not apply. Changes nothing."""
    recorder = Recorder(state)
    try:
        for operation in operations:
            _apply(recorder, operation)
        return payload.encode(recorder.root)
    except KeyError, IndexError, TypeError, ValueError:
        return None
    finally:
        recorder.rollback()


def shorten(recorder: Recorder) -> None:
    """Turn each replaced list or object into its difference, and rows of removals into cuts.

    The changes are undone and made again, so each value is compared with just what a replica will
    have in its place. The state ends up equal, and can still be rolled back. Drafts of it cannot be
    used afterwards.
    """
    operations = recorder.operations
    if len(operations) <= cut.FEW and not any(map(_replaces_container, operations)):
        return
    encoded = payload.encode(operations)
    if len(encoded) <= SMALL_BYTES:
        return
    recorder.rollback()
    shorter: Patch = []
    for operation in _with_cuts(payload.decode(encoded)):
        parts = [operation]
        if _replaces_container(operation):
            path = operation["path"]
            parts = diff(_at(recorder.root, path), operation["value"], path)
        for part in parts:
            _apply(recorder, part)
        shorter += parts
    recorder.operations = shorter


def move(recorder: Recorder, source: str, target: str) -> None:
    """Move a value of any size, and record it as one ``move``.

    Raises:
        FtwebError: ``bad_change``; nothing was changed.
    """
    for pointer in (source, target):
        if not split_pointer(pointer):
            raise _bad_patch_error("the whole state can be neither moved nor replaced by a move")
    if sum(operation["op"] == "move" for operation in recorder.operations) >= MOVES:
        raise _bad_patch_error(f"one request may move {MOVES} values")
    operation = {"op": "move", "from": source, "path": target}
    recorder.freeze()
    mark = recorder.mark()
    try:
        _apply(recorder, operation)
    except (KeyError, IndexError, TypeError, ValueError) as error:
        recorder.rollback(mark)
        why = f"{type(error).__name__}: {error}"
        raise _bad_patch_error(f"{source!r} cannot be moved to {target!r} ({why})") from None
    recorder.operations.append(operation)


def _replaces_container(operation: dict[str, Json]) -> bool:
    return operation["op"] == "replace" and type(operation["value"]) in (dict, list)


def _with_cuts(operations: Patch) -> Patch:
    """Join repeated removals at one path, as ``pop(0)`` in a loop records them, into cuts.

    Only a list can lose the same place twice.
    """
    joined: Patch = []
    for (op, path), group in groupby(operations, lambda one: (one["op"], one["path"])):
        row = list(group)
        if op == "remove" and len(row) > cut.FEW:
            parent, _, position = path.rpartition("/")
            row = [{"op": "cut", "path": parent, "runs": [int(position), len(row)]}]
        joined += row
    return joined


def _at(value: Json, path: str) -> Json:
    first, *steps = path.split("/")
    if first:
        raise ValueError("a path starts with /")
    for step in steps:
        key = step.replace("~1", "/").replace("~0", "~")
        value = value[key] if type(value) is dict else value[_place(value, key)]
    return value


def _apply(recorder: Recorder, operation: dict[str, Json]) -> None:
    """Apply one operation from the log.

    Raises KeyError, IndexError, TypeError or ValueError if the operation does not fit.
    """
    op, path = operation["op"], operation["path"]
    if op == "cut":
        recorder.cut(_at(recorder.root, path), operation["runs"])
        return
    if op == "move":
        op, value = "add", _take(recorder, operation["from"], path)
    else:
        value = payload.clone(operation["value"]) if op != "remove" else None
    if path == "":
        if op == "remove":
            raise ValueError("the whole state cannot be removed")
        recorder.replace_root(value)
        return
    steps = path.split("/")
    if steps[0]:
        raise ValueError("a path starts with /")
    if "~" in path:
        steps = [step.replace("~1", "/").replace("~0", "~") for step in steps]
    parent = recorder.root
    for step in steps[1:-1]:
        parent = parent[step] if type(parent) is dict else parent[_place(parent, step)]
    key = steps[-1]
    if type(parent) is dict:
        if key in parent:
            if op == "remove":
                recorder.will_delete(parent, key)
                del parent[key]
            else:
                recorder.will_set(parent, key)
                parent[key] = value
        elif op == "add" and len(key) <= JSON_KEY_CHARS:  # snapshots have this limit too
            recorder.will_add(parent, key)
            parent[key] = value
        else:
            raise KeyError(key)
    elif op == "add":
        place = _place(parent, key, more=1)
        recorder.will_insert(parent, place)
        parent.insert(place, value)
    elif op == "remove":
        place = _place(parent, key)
        recorder.will_delete(parent, place)
        del parent[place]
    else:
        place = _place(parent, key)
        recorder.will_set(parent, place)
        parent[place] = value


def _take(recorder: Recorder, source: str, target: str) -> Json:
    """Remove the value that a ``move`` carries, and return a copy."""
    if not target or target.startswith(f"{source}/"):
        raise ValueError("a value cannot be moved into itself, or onto the whole state")
    try:
        value = payload.plain(_at(recorder.root, source), depth=target.count("/"))
    except LimitError:
        raise ValueError("it would be nested too deeply") from None
    _apply(recorder, {"op": "remove", "path": source})
    return value


def _place(parent: Json, step: str, *, more: int = 0) -> int:
    """Parse a list index. ``more=1`` also allows the position past the end, or ``-``."""
    if type(parent) is not list:
        raise TypeError(f"{step!r} is looked for in a {type(parent).__name__}")
    if step == "-" and more:
        return len(parent)
    if not _INDEX.fullmatch(step) or int(step) >= len(parent) + more:
        raise IndexError(step)
    return int(step)


def check(patch: Any, *, limit: int = CHANGE_BYTES) -> Patch:
    """Check the form of a patch, and copy it.

    Raises:
        FtwebError: ``bad_change``: not a list of RFC 6902 operations. The message says which one.
        LimitError: ``too_large`` or ``too_deep``.
        TypeError, ValueError: a value in it is not JSON.
    """
    # The list and its operations are not part of the state, so they do not count as nesting.
    copied = payload.check(patch, what="The patch", limit=limit, depth=-2)
    if not isinstance(copied, list):
        raise _bad_patch_error("it is not a list of operations")
    for number, operation in enumerate(copied):
        if not isinstance(operation, dict):
            raise _bad_patch_error("not an object", number)
        members = _MEMBERS.get(cast(str, operation.get("op")))
        if members is None:
            raise _bad_patch_error(f"there is no operation {operation.get('op')!r}", number)
        for member in ("path", "from"):
            if member == "path" or member in members:
                split_pointer(operation.get(member), number)
        if "value" in members and "value" not in operation:
            raise _bad_patch_error("it has no value", number)
    return copied


def perform(patch: Patch, scope: Scope) -> None:
    """Apply a checked patch to a scope's state, atomically.

    Args:
        patch: from :func:`check`.
        scope: an open scope, which records the changes.

    Raises:
        FtwebError: ``bad_change``; nothing was changed.
        LimitError: ``too_large``: it moves and copies more than a change may hold; likewise.
    """
    recorder = scope.recorder
    mark = recorder.mark()
    carried = 0
    try:
        for number, operation in enumerate(patch):
            carried += _perform(operation, number, scope, CHANGE_BYTES - carried)
    except BaseException:
        recorder.rollback(mark)
        raise


def split_pointer(pointer: Any, number: int | None = None) -> list[str]:
    """The steps of a JSON Pointer (RFC 6901).

    Raises:
        FtwebError: ``bad_change``: the pointer is malformed.
    """
    if not isinstance(pointer, str):
        raise _bad_patch_error("a path must be a string", number)
    if pointer == "":
        return []
    if not pointer.startswith("/"):
        raise _bad_patch_error(f"the path {pointer!r} does not start with /", number)
    if _BAD_ESCAPE.search(pointer):
        raise _bad_patch_error(
            f"in the path {pointer!r} a ~ is followed by neither 0 nor 1", number
        )
    return [step.replace("~1", "/").replace("~0", "~") for step in pointer[1:].split("/")]


def _perform(operation: dict[str, Json], number: int, scope: Scope, budget: int) -> int:
    """Apply one operation. Returns the number of bytes moved or copied."""
    op = operation["op"]
    path = split_pointer(operation["path"], number)
    if op == "test":
        if not _equal(_find(scope, path, number), operation["value"]):
            raise _bad_patch_error(f"the test of {operation['path']!r} failed", number)
        return 0
    if op == "remove":
        _remove(scope, path, number)
        return 0
    if op == "replace":
        _find(scope, path, number)
        _put(scope, path, operation["value"], number, replace=True)
        return 0
    if op == "add":
        _put(scope, path, operation["value"], number)
        return 0
    source = split_pointer(operation["from"], number)
    value = _find(scope, source, number)
    # Check first: copying a list into itself a few dozen times would exhaust memory.
    size = payload.size(value)
    if size > budget:
        raise LimitError(f"The patch moves or copies more than {CHANGE_BYTES} bytes.")
    value = payload.clone(value)
    if op == "move":
        if source == path:
            return 0
        if path[: len(source)] == source:
            raise _bad_patch_error("a value cannot be moved into itself", number)
        _remove(scope, source, number)
    _put(scope, path, value, number)
    return size


def _find(scope: Scope, path: list[str], number: int) -> Json:
    """The plain value at a path. Read-only."""
    value = scope.recorder.root
    for step in path:
        if isinstance(value, dict) and step in value:
            value = value[step]
        elif isinstance(value, list) and _INDEX.fullmatch(step) and int(step) < len(value):
            value = value[int(step)]
        else:
            raise _missing_path_error(path, number)
    return value


def _parent(scope: Scope, path: list[str], number: int) -> DraftDict | DraftList:
    """The draft of the container that holds, or is to hold, the value at a path."""
    if not isinstance(scope.recorder.root, dict | list):
        raise _missing_path_error(path, number)
    draft: Any = scope.root()
    for step in path[:-1]:
        if isinstance(draft, DraftDict) and step in draft:
            draft = draft[step]
        elif isinstance(draft, DraftList) and _INDEX.fullmatch(step) and int(step) < len(draft):
            draft = draft[int(step)]
        else:
            raise _missing_path_error(path, number)
    if not isinstance(draft, DraftDict | DraftList):
        raise _missing_path_error(path, number)
    return draft


def _put(scope: Scope, path: list[str], value: Json, number: int, *, replace: bool = False) -> None:
    if not path:
        scope.recorder.replace_root(payload.plain(value, what="The state"))
        return
    parent, step = _parent(scope, path, number), path[-1]
    if isinstance(parent, DraftDict):
        parent[step] = value
    elif replace:
        parent[int(step)] = value
    elif step == "-":
        parent.append(value)
    elif _INDEX.fullmatch(step) and int(step) <= len(parent):
        parent.insert(int(step), value)
    else:
        raise _missing_path_error(path, number)


def _remove(scope: Scope, path: list[str], number: int) -> None:
    if not path:
        raise _bad_patch_error("the whole state cannot be removed; replace it", number)
    _find(scope, path, number)
    parent, step = _parent(scope, path, number), path[-1]
    if isinstance(parent, DraftDict):
        del parent[step]
    else:
        del parent[int(step)]


def _equal(a: Json, b: Json) -> bool:
    """Equal in the sense of RFC 6902, section 4.6: numbers by value, key order does not count."""
    if isinstance(a, bool) or isinstance(b, bool) or a is None or b is None:
        return a is b
    if isinstance(a, dict) and isinstance(b, dict):
        return a.keys() == b.keys() and all(_equal(item, b[key]) for key, item in a.items())
    if isinstance(a, list) and isinstance(b, list):
        return len(a) == len(b) and all(map(_equal, a, b, strict=True))
    return bool(a == b)


def _missing_path_error(path: list[str], number: int) -> FtwebError:
    return _bad_patch_error(f"there is nothing at {path!r}", number)


def _bad_patch_error(reason: str, number: int | None = None) -> FtwebError:
    where = "The patch" if number is None else f"Operation {number} of the patch"
    return FtwebError(f"{where} cannot be carried out: {reason}.", code="bad_change")
