"""Defines what a partial replica has in place of a private value (:mod:`.private`)."""

from __future__ import annotations

import re
from typing import Final

from ftweb.app.state import payload
from ftweb.raft.types import Json

PLACEHOLDER: Final = "_ftweb_locked"
"""A placeholder's only member. It has the value's size, so that all replicas measure alike."""

_ENCODED: Final = re.compile(rb'\{"%b":([0-9]{1,9})\}' % PLACEHOLDER.encode())


class PrivateDataNeeded(BaseException):
    """A function cannot go on with a partial state. No app should catch this."""


def make_placeholder(value: Json) -> Json:
    """Return what stands for a private value."""
    return {PLACEHOLDER: payload.size(value)}


def has_placeholder(value: Json) -> bool:
    """Return whether a part of a partial state lacks something."""
    return _ENCODED.search(payload.encode(value)) is not None


def measure_whole(value: Json, *, is_partial: bool) -> int:
    """Return the bytes that a part of a state has as JSON in a whole replica."""
    if not is_partial:
        return payload.size(value)
    text = payload.encode(value)
    return len(text) + sum(int(one[1]) - len(one[0]) for one in _ENCODED.finditer(text))
