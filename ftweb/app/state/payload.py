"""Validates and copies JSON values in one pass.

Rules:

1. A value is None, a bool, a number, a string, or a list or dict of values. Tuples become lists;
   subclasses (enumerations, ordered dicts) become the plain type; drafts become plain values.
2. Integers stay within ±(2**53 - 1), since browsers silently round larger ones (RFC 7493, section
   2.2). NaN and infinities are not JSON.
3. Text must encode as UTF-8, which rules out lone surrogates.
4. Nesting and keys stay within :mod:`ftweb.limits`. The limit on nesting also ends cycles.
5. The copy shares nothing mutable with the original, so the app may keep changing its own objects.

Errors name the place: ``the reply, at ballots/7: a set is not JSON``.
"""

from __future__ import annotations

import hashlib
import json
import math
import re
from collections.abc import Coroutine, Iterator, Mapping, MappingView, Sequence
from datetime import date
from types import BuiltinFunctionType, FunctionType, MethodType
from typing import Any, Final

import msgspec

from ftweb.errors import LimitError, Refusal
from ftweb.limits import JSON_DEPTH, JSON_KEY_CHARS, PAYLOAD_BYTES
from ftweb.raft.types import Json

SAFE_INTEGER: Final = 2**53 - 1
"""The largest integer that JavaScript represents exactly."""

_ENCODER: Final = msgspec.json.Encoder()

_COMPACT: Final = json.JSONEncoder(separators=(",", ":")).encode
"""Reused, because ``json.dumps`` with separators spends half its time building an encoder."""

_ENCODERS_DIFFER: Final = re.compile(rb"[^ -~]|[0-9][.eE]")
"""All encoders agree on the length of compact JSON, except for floats and non-ASCII text."""

_SHAPES: Final = bytes.maketrans(b"123456789E{}", b"000000000e[]")
_NO_BRACKETS: Final = bytes(set(range(256)) - set(b"[]"))

_CANONICAL: Final = json.JSONEncoder(
    sort_keys=True, separators=(",", ":"), ensure_ascii=False
).encode

_INSTEAD: Final = (
    ((set, frozenset, range, MappingView, Iterator), "use a list"),
    (date, "use seconds, as from server.time(), or .isoformat()"),
    ((FunctionType, BuiltinFunctionType, MethodType), "call it, with parentheses"),
    (Coroutine, "await it"),
    (Refusal, "raise it"),
)
"""What an author should do with a value of these types."""


class _Bad(Exception):  # noqa: N818 - a signal within this module
    """An invalid value. The exception collects the value's path as it propagates."""

    def __init__(self, reason: str, error: type[Exception], code: str | None = None) -> None:
        super().__init__(reason)
        self.reason = reason
        self.error = error
        self.code = code
        self.path: list[str | int] = []


def plain(value: Any, *, what: str = "The value", depth: int = 0) -> Json:
    """Validate a value and return a copy made of plain JSON types.

    Args:
        value: anything that app code may hand over.
        what: the value's name in error messages.
        depth: the nesting depth at which it will be stored.

    Raises:
        TypeError: something in it is not JSON.
        ValueError: a number or text in it that JSON cannot hold.
        LimitError: ``too_deep``.
    """
    try:
        return _copy(value, depth)
    except _Bad as bad:
        place = "/".join(str(step) for step in reversed(bad.path))
        message = f"{what}{', at ' + place if place else ''}: {bad.reason}."
        if bad.code is not None:
            raise LimitError(message, code=bad.code) from None
        raise bad.error(message) from None


def check(
    value: Any, *, what: str = "The value", limit: int = PAYLOAD_BYTES, depth: int = 0
) -> Json:
    """Like :func:`plain`, and bounded in size.

    Raises:
        LimitError: also ``too_large``.
    """
    copied = plain(value, what=what, depth=depth)
    length = size(copied)
    if length > limit:
        raise LimitError(f"{what} has {length} bytes as JSON; at most {limit} may travel.")
    return copied


def is_surely_plain(text: bytes) -> bool:
    """Whether well-formed JSON would pass :func:`plain`. False if its bytes do not show that.

    This takes a few calls for a whole batch, whereas :func:`plain` takes some for each value.
    """
    if b"\\" in text:
        text = text.replace(b"\\\\", b"..").replace(b'\\"', b"..")
        if b"\\ud" in text.lower():
            return False
    pieces = text.split(b'"')
    if max(map(len, pieces[1::2]), default=0) > JSON_KEY_CHARS:
        return False
    shape = b"".join(pieces[::2]).translate(_SHAPES)
    if b"0" * 16 in shape or b"0e" in shape:  # no safe integer, or longer when written again
        return False
    brackets = shape.translate(None, _NO_BRACKETS)
    for _ in range(JSON_DEPTH):
        brackets = brackets.replace(b"[]", b"")  # removes the innermost level
    return not brackets


def size(value: Json) -> int:
    """Bytes of a plain value as JSON."""
    return len(_ENCODER.encode(value))


def encode(value: Json) -> bytes:
    """Compact JSON of a plain value, keys in their order."""
    return _ENCODER.encode(value)


def decode(data: bytes | str) -> Json:
    return msgspec.json.decode(data)


def clone(value: Json) -> Json:
    """A copy of a value that is known to be plain: no checks, so faster than :func:`plain`."""
    kind = type(value)
    if kind is dict:
        return {key: clone(item) for key, item in value.items()}
    if kind is list:
        return [clone(item) for item in value]
    return value


def same(a: Json, b: Json) -> bool:
    """Whether two plain values encode alike. 1, 1.0 and true differ, and key order matters."""
    kind = type(a)
    if kind is not type(b):
        return False
    if kind is dict or kind is list or kind is float:
        return _ENCODER.encode(a) == _ENCODER.encode(b)
    return bool(a == b)


def canonical(value: Json) -> bytes:
    """Encode a value identically on all replicas, with sorted keys.

    This uses the standard library, since CPython and Pyodide may have different msgspec versions.
    """
    return _CANONICAL(value).encode()


def weight(value: Json) -> int:
    """A size that every replica computes alike: characters as compact ASCII JSON.

    Replicated decisions (which cached reply goes first) may depend on it; see
    :func:`canonical` for why it is not :func:`size`.
    """
    encoded = _ENCODER.encode(value)
    return len(_COMPACT(value) if _ENCODERS_DIFFER.search(encoded) else encoded)


def digest(value: Json) -> str:
    """SHA-256 of the canonical form, as hex digits."""
    return hashlib.sha256(canonical(value)).hexdigest()


def _copy(value: Any, depth: int) -> Json:
    kind = type(value)
    if kind is str:
        return value if value.isascii() else _text(value)
    if value is None or kind is bool:
        return value
    if kind is int:
        if not -SAFE_INTEGER <= value <= SAFE_INTEGER:
            raise _Bad(
                "a whole number beyond ±(2**53 - 1) is rounded by browsers; use text", ValueError
            )
        return value
    if kind is float:
        if not math.isfinite(value):
            raise _Bad(f"{value} is not JSON", ValueError)
        return value
    if kind is dict:
        return _copy_object(value, depth)
    if kind is list or kind is tuple:
        return _copy_array(value, depth)
    return _copy_other(value, depth)


def _copy_object(value: Mapping[Any, Any], depth: int) -> dict[str, Json]:
    if depth >= JSON_DEPTH:
        raise _Bad(f"nested deeper than {JSON_DEPTH}", LimitError, "too_deep")
    result: dict[str, Json] = {}
    key: Any = None
    try:
        for key, item in value.items():
            # Most keys and items are plain text, and a call costs more than this check.
            kind = type(item)
            if not (type(key) is str and len(key) <= JSON_KEY_CHARS and key.isascii()):
                result[_check_key(key)] = _copy(item, depth + 1)
            elif (kind is str and item.isascii()) or (kind is int and 0 <= item <= SAFE_INTEGER):
                result[key] = item
            else:
                result[key] = _copy(item, depth + 1)
    except _Bad as bad:
        bad.path.append(_format_key(key))
        raise
    return result


def _copy_array(value: Sequence[Any], depth: int) -> list[Json]:
    if depth >= JSON_DEPTH:
        raise _Bad(f"nested deeper than {JSON_DEPTH}", LimitError, "too_deep")
    result: list[Json] = []
    try:
        for item in value:
            result.append(_copy(item, depth + 1))
    except _Bad as bad:
        bad.path.append(len(result))
        raise
    return result


def _copy_other(value: Any, depth: int) -> Json:
    """Drafts and subclasses; everything else is refused."""
    reveal = getattr(type(value), "__ftweb_plain__", None)
    if reveal is not None:
        return _copy(reveal(value), depth)
    if isinstance(value, str):
        return _copy(str.__str__(value), depth)
    if isinstance(value, int):
        return _copy(int.__int__(value), depth)
    if isinstance(value, float):
        return _copy(float.__float__(value), depth)
    if isinstance(value, Mapping):
        return _copy_object(value, depth)
    if isinstance(value, list | tuple):
        return _copy_array(value, depth)
    name = type(value).__name__
    hint = next((f" ({text})" for kinds, text in _INSTEAD if isinstance(value, kinds)), "")
    raise _Bad(f"{'an' if name[:1] in 'aeiou' else 'a'} {name} is not JSON{hint}", TypeError)


def _check_key(key: Any) -> str:
    """Return a key as a plain string. Raises ``_Bad``, which :func:`plain` translates."""
    if not isinstance(key, str):
        raise _Bad(f"JSON keys must be strings, not {type(key).__name__}; use str()", TypeError)
    if type(key) is not str:
        key = str.__str__(key)
    if len(key) > JSON_KEY_CHARS:
        raise _Bad(f"a key is longer than {JSON_KEY_CHARS} characters", LimitError, "too_deep")
    return key if key.isascii() else _text(key)


def plain_key(key: Any, *, what: str) -> str:
    """Validate a single key.

    Raises:
        TypeError, ValueError, LimitError: as :func:`plain`.
    """
    if type(key) is str and len(key) <= JSON_KEY_CHARS and key.isascii():
        return key
    checked: str = next(iter(plain({key: None}, what=what)))
    return checked


def _text(value: str) -> str:
    try:
        value.encode()
    except UnicodeEncodeError:
        raise _Bad("a text with half a surrogate pair is not Unicode", ValueError) from None
    return value


def _format_key(key: Any) -> str:
    text = str(key) if isinstance(key, str | int | float | tuple) else type(key).__name__
    return text.encode(errors="replace").decode()[:40]
