"""Holds the private part of a partial replica's state, which that replica cannot read.

:mod:`ftweb.app.state.private` says what is private. A result that concerns such a place has a
:class:`SharedChange`, which is all that a partial replica learns of it. The replica passes its
vault on in snapshots, so a presenter's tab or a rescuing laptop gets the whole state from any
phone.
"""

from __future__ import annotations

import base64
import zlib
from collections.abc import Sequence
from typing import Any, Final, Protocol

import msgspec

from ftweb.app import commands
from ftweb.app.state import payload
from ftweb.app.state.private import Places, PrivateChange
from ftweb.errors import FrameError, FtwebError
from ftweb.limits import SNAPSHOT_CHARS
from ftweb.protocol.frames import Forward
from ftweb.raft.types import Json, Record

_BAD_DATA: Final = (TypeError, ValueError, RecursionError, zlib.error, FtwebError)


class PresenterKeys(Protocol):
    """What the presenter token gives a bridge or a presenter's tab. Other tabs have none."""

    def lock(self, data: bytes) -> bytes:
        """Encrypt bytes, so that only holders of the token can read or alter them."""

    def unlock(self, box: bytes) -> bytes:
        """Undo :meth:`lock`, also for a token that was replaced since. Raise ``ValueError``."""

    def open_request(self, key: str, box: bytes) -> bytes:
        """Decrypt what a client has sealed with its one-time ``key``, or raise ``ValueError``."""

    def is_signed(self, forward: Forward, guid: str) -> bool:
        """Return whether a request's source has made it, for the server with this GUID."""


class SharedChange(Record, frozen=True, kw_only=True):
    """What a private result does to a partial replica."""

    operations: list[dict[str, Any]]
    box: str
    """A locked :class:`ftweb.app.state.private.PrivateChange`."""


def lock_value(value: object, keys: PresenterKeys) -> str:
    """Return a value as a text that only holders of the keys can read or alter."""
    return base64.b64encode(keys.lock(zlib.compress(payload.encode(value), 1))).decode()


def unlock_value[T](text: str, keys: PresenterKeys, kind: type[T]) -> T:
    """Undo :func:`lock_value`, or raise ``FrameError``."""
    try:
        return msgspec.json.decode(zlib.decompress(keys.unlock(base64.b64decode(text))), type=kind)
    except _BAD_DATA:
        raise FrameError("Private data is damaged, or was locked with another token.") from None


def lock_state(state: Json, keys: PresenterKeys) -> tuple[Json, str]:
    """Return a state as a partial replica has it, and its locked private part."""
    shared, private = Places(state).split(state)
    return shared, lock_value(PrivateChange(parts={"": private}), keys)


def unlock_state(shared: Json, boxes: Sequence[str], keys: PresenterKeys) -> Json:
    """Undo :func:`lock_state` in place, or raise ``FrameError``."""
    changes = [unlock_value(box, keys, PrivateChange) for box in boxes]
    try:
        return Places(shared).join(shared, changes)
    except AttributeError, LookupError, TypeError:
        raise FrameError("The private data does not belong to this state.") from None


def describe_private_change(
    before: Places, operations: list[dict[str, Json]], state: Json, keys: PresenterKeys
) -> tuple[str, bool]:
    """Return a change's :class:`SharedChange` as text, and whether it hides what was shared."""
    shared, private, hides = before.split_change(operations, state)
    change = SharedChange(operations=shared, box=lock_value(private, keys))
    return base64.b64encode(zlib.compress(payload.encode(change), 1)).decode(), hides


def read_shared_change(text: str) -> SharedChange:
    """Read the text of :func:`describe_private_change`, or raise ``FrameError``."""
    try:
        data = zlib.decompressobj().decompress(base64.b64decode(text), SNAPSHOT_CHARS)
        change = msgspec.json.decode(data, type=SharedChange)
        commands.check_change(payload.plain(change.operations, depth=-2))
    except _BAD_DATA:
        raise FrameError("The shared half of a private change is malformed.") from None
    return change
