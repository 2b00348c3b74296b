"""Compares what a student types with the names on the list.

``foldName`` in ``web/rules/roll.ts`` is :func:`fold_name`.
"""

from __future__ import annotations

import re
import unicodedata
from difflib import SequenceMatcher
from functools import lru_cache
from typing import Final

from people.roll import normalize_name

LIKENESS: Final = 0.75
"""Two words this alike may be one, mistyped: ``Jhon`` and ``John``, ``Mueller`` and ``Müller``."""
WEAK_LIKENESS: Final = 0.6
"""This is enough for a word if another word of the name is the same."""
SHORTEST: Final = 3
"""Fewer letters than this are no sign by themselves, or one letter would show half of the list."""

# Other scripts' marks are vowels or consonants, which nobody leaves out.
_ACCENTS: Final = (
    "[\u0300-\u036f\u0591-\u05bd\u05bf-\u05c7\u0640\u064b-\u065f\u0670'`\u02bb\u02bc\u2018]"
)
_SEPARATORS: Final = "[\\s,.;\\-\u2010-\u2015\u00b7\u05be\u060c\u3001\u30fb]+"
_PLAIN: Final = str.maketrans(
    {"ø": "o", "ł": "l", "đ": "d", "ð": "d", "ħ": "h", "\u0131": "i", "æ": "ae", "œ": "oe"}
)

_CYRILLIC: Final = "a b v g d e zh z i i k l m n o p r s t u f kh ts ch sh shch - y - e yu ya"
_GREEK: Final = "a v g d e z i th i k l m n x o p r s s t y f ch ps o"
_LATIN: Final = (
    dict(enumerate(_CYRILLIC.split(), 0x430))
    | dict(enumerate(_GREEK.split(), 0x3B1))
    | {0x454: "ye", 0x456: "i", 0x458: "j", 0x491: "g"}
)
"""Roughly how these letters are written on a Latin keyboard, in the order of Unicode."""


@lru_cache(maxsize=4096)  # each new name is compared with all others
def split_name(name: str) -> tuple[str, ...]:
    """Return a name's words, without accents and apostrophes."""
    bare = re.sub(_ACCENTS, "", unicodedata.normalize("NFD", normalize_name(name)))
    plain = unicodedata.normalize("NFC", bare).translate(_PLAIN)
    return tuple(word for word in re.split(_SEPARATORS, plain) if word) or (name,)


@lru_cache(maxsize=4096)
def fold_name(name: str) -> str:
    """Return what a name's spellings share, in any order and with or without accents."""
    return " ".join(sorted(split_name(name)))


def rate_likeness(typed: str, listed: str) -> float:
    """Return how likely two names are one person's. It is 0 if nobody would ask."""
    one, other = sorted((_romanize(typed), _romanize(listed)), key=len)
    if re.sub(r"\D", "", typed) != re.sub(r"\D", "", listed) and len(one) == len(other):
        return 0  # "Anna 1" and "Anna 2"
    if "".join(one) in ("".join(other), "".join(reversed(other))):
        return 2
    rest = list(other)
    ratings = []
    for word in sorted(one, key=len, reverse=True):
        rating, best = max((_rate_words(word, candidate), candidate) for candidate in rest)
        rest.remove(best)
        ratings.append(rating)
    is_alike = min(ratings) >= LIKENESS or (min(ratings) > 0 and max(ratings) == 1)
    # Of two names that fit equally well, the one with more words in common comes first.
    return sum(ratings) / len(ratings) + len(ratings) / 100 if is_alike else 0


@lru_cache(maxsize=4096)
def _romanize(name: str) -> tuple[str, ...]:
    return tuple(word.translate(_LATIN).replace("-", "") or word for word in split_name(name))


def _rate_words(one: str, other: str) -> float:
    short, long = sorted((one, other), key=len)
    if short == long:
        return 1 if len(short) > 1 or _is_wide(short) else LIKENESS / 2
    if _is_wide(short):  # Chinese, Japanese and Korean names have no spaces
        return LIKENESS if len(short) > 1 and short in long else 0
    if long.startswith(short):  # "Alex", or an initial
        return LIKENESS if len(short) >= SHORTEST else LIKENESS / 2
    matcher = SequenceMatcher(None, short, long)
    is_alike = len(short) >= SHORTEST and matcher.quick_ratio() >= WEAK_LIKENESS
    return ratio if is_alike and (ratio := matcher.ratio()) >= WEAK_LIKENESS else 0


def _is_wide(word: str) -> bool:
    return unicodedata.east_asian_width(word[0]) == "W"
