"""A client's copy of the app's state, kept up to date by the change stream.

- A whole ``state`` replaces the copy if it is newer. After a reconnect a bridge whose replica lags
  may send an older one.
- A ``change`` applies only to the index that it names. Older ones are ignored. After any other
  gap, or if a patch does not apply, the client asks for the whole state.
- Within an epoch the index grows. Another epoch is another history, whatever its number: it begins
  with a whole state, and earlier positions mean nothing in it.
- A value that was handed out never changes. Patches copy only the path to each change and share
  the rest (:func:`apply_patch`), so their cost does not depend on the size of the state.
"""

from __future__ import annotations

from typing import Any

from ftweb.protocol import frames


class PatchError(Exception):
    """A JSON Patch that does not apply to this document."""


class StateCopy:
    """The latest state known to a client.

    Attributes:
        value: the state; ``None`` before the first.
        epoch: the epoch of ``value``.
        index: the log index of ``value``; 0 before the first.
    """

    def __init__(self) -> None:
        self.value: Any = None
        self.epoch = 0
        self.index = 0

    @property
    def position(self) -> tuple[int, int]:
        return (self.epoch, self.index)

    def replace(self, frame: frames.State) -> bool:
        """Take a whole state. Returns whether the copy changed."""
        if frame.epoch == self.epoch and frame.index <= self.index:
            return False
        self.value, self.epoch, self.index = frame.value, frame.epoch, frame.index
        return True

    def change(self, frame: frames.Change) -> bool | None:
        """Take a change. Returns whether the copy changed; ``None``: a resync is needed."""
        if frame.epoch == self.epoch and frame.index <= self.index:
            return False
        if (frame.epoch, frame.after) != self.position:
            return None
        try:
            value = apply_patch(self.value, frame.patch)
        except PatchError:
            return None
        self.value, self.index = value, frame.index
        return True


def apply_patch(document: Any, patch: list[dict[str, Any]]) -> Any:
    """Apply an RFC 6902 patch without changing ``document``.

    Returns:
        The new value; what the patch did not touch is shared with ``document``.

    Raises:
        PatchError: an operation is malformed, or its path does not exist.
    """
    own = _CopiedContainers()
    for operation in patch:
        document = _apply(document, operation, own)
    return document


class _CopiedContainers:
    """The containers that this patch has already copied, and may modify in place. Holding on to
    them prevents their ids from being reused."""

    def __init__(self) -> None:
        self._copies: dict[int, Any] = {}

    def changeable(self, container: Any) -> Any:
        """Return a copy that may be modified, or the container itself if it is one already."""
        if not isinstance(container, (dict, list)):
            raise PatchError("the path leads into a value that has no members")
        if id(container) in self._copies:
            return container
        copied: Any = container.copy()
        self._copies[id(copied)] = copied
        return copied

    def forget(self) -> None:
        """Start over, since a ``copy`` operation may have put a container in two places."""
        self._copies = {}


def _apply(document: Any, operation: dict[str, Any], own: _CopiedContainers) -> Any:
    try:
        op, path = operation["op"], _parse(operation["path"])
        if op in ("add", "replace", "test"):
            value = operation["value"]
        elif op in ("copy", "move"):
            source = _parse(operation["from"])
            value = _get(document, source)
            if op == "copy":
                own.forget()
            elif path[: len(source)] == source and len(path) > len(source):
                raise PatchError("cannot move a value into itself")
            else:
                document = _edit(document, source, "remove", None, own)
        elif op == "remove":
            value = None
        else:
            raise PatchError(f"unknown operation {op!r}")
    except (KeyError, TypeError, AttributeError) as error:
        raise PatchError(f"malformed operation: {error}") from None
    if op == "test":
        if not _same(_get(document, path), value):
            raise PatchError("a tested value differs")
        return document
    return _edit(document, path, op if op in ("remove", "replace") else "add", value, own)


def _edit(document: Any, path: list[str], op: str, value: Any, own: _CopiedContainers) -> Any:
    """``document`` with one place added, replaced or removed; copies only along ``path``."""
    if not path:
        return value
    root = parent = own.changeable(document)
    for key in path[:-1]:
        place = _place(parent, key)
        parent[place] = child = own.changeable(parent[place])
        parent = child
    key = path[-1]
    if op != "add":
        place = _place(parent, key)
        if op == "remove":
            del parent[place]
        else:
            parent[place] = value
    elif isinstance(parent, dict):
        parent[key] = value
    else:
        length = len(parent)
        parent.insert(length if key == "-" else _index(key, length, True), value)
    return root


def _place(parent: Any, key: str) -> Any:
    """Resolve ``key`` to the key or index of an existing member."""
    if isinstance(parent, list):
        return _index(key, len(parent), False)
    if key not in parent:
        raise PatchError(f"no member {key!r}")
    return key


def _get(document: Any, path: list[str]) -> Any:
    for key in path:
        if not isinstance(document, dict | list):
            raise PatchError("the path leads into a value that has no members")
        document = document[_place(document, key)]
    return document


def _parse(pointer: str) -> list[str]:
    """RFC 6901."""
    if pointer == "":
        return []
    if not pointer.startswith("/"):
        raise PatchError("a path starts with '/'")
    parts = pointer[1:].split("/")
    if "~" not in pointer:
        return parts
    return [part.replace("~1", "/").replace("~0", "~") for part in parts]


def _index(key: str, length: int, appends: bool) -> int:
    if not (key.isascii() and key.isdigit()) or (key[0] == "0" and key != "0"):
        raise PatchError(f"{key!r} is no index")
    index = int(key)
    if index > length or (index == length and not appends):
        raise PatchError(f"index {index} is outside the list")
    return index


def _same(one: Any, other: Any) -> bool:
    """JSON equality: true is not 1."""
    if isinstance(one, bool) or isinstance(other, bool):
        return one is other
    if isinstance(one, dict) and isinstance(other, dict):
        return one.keys() == other.keys() and all(_same(one[key], other[key]) for key in one)
    if isinstance(one, list) and isinstance(other, list):
        return len(one) == len(other) and all(map(_same, one, other, strict=True))
    return bool(one == other)
