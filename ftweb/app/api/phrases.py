"""Phrases: English words with typed values, which a page translates without parsing anything.

- Whatever carries a phrase has its English beside it, for terminals, and for whoever cannot read
  the phrase, such as one that is nested too deep.
- In JSON a phrase is ``{"key", "values"}``. A value is a string, a whole number, a phrase or a
  :class:`Day`. ``static/src/client/notice-translator.ts`` reads that.
"""

from __future__ import annotations

import datetime
import re
import time
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any, Final

import msgspec

GAP: Final = re.compile(r"\{[nd]?\}")

PHRASE_DEPTH: Final = 24
"""How deep phrases are read. The voting app's are nested eight deep."""


class Day(msgspec.Struct, frozen=True, omit_defaults=True):
    """A day on the laptop's calendar. What is 0 is not said."""

    text: str
    """How it is written in English."""
    day: int = 0
    month: int = 0
    year: int = 0

    def __str__(self) -> str:
        return self.text


type PhraseValue = str | int | Phrase | Day

_GAP_TYPES: Final = {"{}": "a string or a Phrase", "{n}": "an int", "{d}": "a datetime.date"}


@dataclass(frozen=True, slots=True, init=False)
class Phrase:
    """Words that a page can translate: ``Phrase("the recipe {}", title)``.

    The page looks the key up, and fills its gaps. ``str(phrase)`` is the English.

    Args:
        key: the English, with a gap for each value. Never put somebody's text into it.
        values: for ``{}`` a string, which stays as it is, or a phrase; for ``{n}`` an int; for
            ``{d}`` a ``datetime.date``, whose year is said unless it is the present one.

    Raises:
        TypeError: the values do not fit the gaps.
    """

    key: str
    values: tuple[PhraseValue, ...]

    def __init__(self, key: str, *values: PhraseValue | datetime.date) -> None:
        if type(key) is not str:
            raise TypeError(f"A Phrase's key must be a string, not {type(key).__name__}.")
        gaps = GAP.findall(key)
        if len(gaps) != len(values):
            raise TypeError(
                f"Phrase({key!r}) needs a value for each gap: {len(gaps)}, not {len(values)}."
            )
        for gap, value in zip(gaps, values, strict=True):
            if _choose_gap(value) != gap:
                wanted, given = _GAP_TYPES[gap], type(value).__name__
                raise TypeError(f"In Phrase({key!r}), {gap} takes {wanted}, not {given}.")
        made = (_make_day(one) if isinstance(one, datetime.date) else one for one in values)
        object.__setattr__(self, "key", key)
        object.__setattr__(self, "values", tuple(made))

    @classmethod
    def join(cls, separator: str, values: Iterable[PhraseValue | datetime.date | None]) -> Phrase:
        """Return a list as one phrase: ``Phrase.join(", ", names)``.

        None and empty values are left out. The separator is not translated, so give it no words.
        """
        present = [one for one in values if one is not None and str(one)]
        return cls(separator.join(_choose_gap(one) or "{}" for one in present), *present)

    def __str__(self) -> str:
        texts = (f"{one:,}" if isinstance(one, int) else str(one) for one in self.values)
        return GAP.sub(lambda _: next(texts), self.key)

    def __bool__(self) -> bool:
        return bool(str(self))


def make_phrase(words: str | Phrase) -> Phrase:
    """Return what an app has said as a phrase. A page shows a plain string as it is."""
    return words if isinstance(words, Phrase) else Phrase("{}", words)


def encode_phrase(phrase: Phrase) -> Any:
    """Return a phrase as a JSON value."""
    values = [
        encode_phrase(one) if isinstance(one, Phrase) else msgspec.to_builtins(one)
        for one in phrase.values
    ]
    return {"key": phrase.key, "values": values}


def decode_phrase(encoded: Any, english: str) -> Phrase:
    """Return the phrase in a JSON value. If that is none, return ``english`` as a plain text."""
    try:
        return _decode_nested(encoded, PHRASE_DEPTH)
    except TypeError, ValueError, KeyError:
        return Phrase("{}", english)


def _decode_nested(encoded: Any, depth: int) -> Phrase:
    if depth == 0:
        raise ValueError("The phrase is nested too deep.")
    return Phrase(encoded["key"], *(_decode_value(one, depth - 1) for one in encoded["values"]))


def _decode_value(encoded: Any, depth: int) -> Any:
    if not isinstance(encoded, dict):
        return encoded  # Phrase checks it
    if "key" in encoded:
        return _decode_nested(encoded, depth)
    return msgspec.convert(encoded, Day)


def _choose_gap(value: object) -> str | None:
    if isinstance(value, str | Phrase):
        return "{}"
    if isinstance(value, datetime.date | Day):
        return "{d}"
    return "{n}" if isinstance(value, int) and not isinstance(value, bool) else None


def _make_day(date: datetime.date) -> Day:
    year = 0 if date.year == time.localtime(time.time()).tm_year else date.year
    text = f"{date.day} {date:%B} {year or ''}".rstrip()
    return Day(text, date.day, date.month, year)
