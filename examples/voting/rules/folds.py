"""Decides which written answers are the same. ``pages/lib/polls.js`` has the same rules.

A *fold* returns what the spellings of one answer share. Answers with the same fold are counted
and hidden together. ``spelling.py`` decides which are right, except in polls that ftweb 1.2 or
earlier has asked.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Callable, Mapping
from functools import lru_cache
from typing import Final

from rules.kinds import SOLVED

type Fold = Callable[[str], str]

_IGNORED: Final = (
    "([a-z\u03ac-\u03c9])[\u0300-\u0302\u0307\u0327]+|([ei])\u0308"
    "|[¡¿\u064b-\u0652\u200b-\u200f\ufe0f]"
)
_ENDING: Final = "([a-z\xdf-\u2dff]{2}|[\u3040-\ud7ff])[ !,.?؟।…。]+$|([^ .])[.。]$"
_DECIMAL: Final = re.compile(r"(?!-?[1-9]\d{0,2}(?:,\d{3}|\.000)$)(-?\d+)[.,](\d+)", re.ASCII)
"""A number with decimals. ``1,500`` and ``1.000`` may be thousands."""


def choose_fold(poll: Mapping[str, object]) -> Fold:
    """Return a poll's fold. Only in a question with a key is ``3.10`` taken for a number.

    Elsewhere it may be a version, a verse or a date. ``keeps_commas`` comes from
    ``migrations/moderation_upgrade.py``.
    """
    if poll["kind"] in SOLVED:
        return fold_number
    return fold_text if poll.get("keeps_commas") else fold_comma


@lru_cache(maxsize=8192)  # every digest folds all answers
def fold_text(answer: str) -> str:
    """Remove the differences that do not change a text's meaning.

    These are case, width, the kind of apostrophe, invisible characters, Arabic vowel signs, the
    accents that people leave out, and the punctuation of a sentence. Signs that carry meaning stay
    (``C++``, ``-1``, ``n!``, ``x²``), as do letters of their own (``ñ``, ``ö``, ``й``).
    """
    text = re.sub("[\uff01-\uff9f]+", lambda wide: unicodedata.normalize("NFKD", wide[0]), answer)
    text = re.sub("[\u2018\u2019\u00b4]", "'", text).lower().upper().lower()
    text = re.sub(_IGNORED, r"\1\2", unicodedata.normalize("NFD", text))
    return unicodedata.normalize("NFC", re.sub(_ENDING, r"\1\2", text)) or answer


def fold_comma(answer: str) -> str:
    """Fold a text, and make a decimal comma a point."""
    number = _DECIMAL.fullmatch(text := fold_text(answer))
    return f"{number[1]}.{number[2]}" if number else text


def fold_number(answer: str) -> str:
    """Fold a text, make a decimal comma a point, and drop the zeros that end the decimals."""
    number = _DECIMAL.fullmatch(text := fold_text(answer))
    return f"{number[1]}.{number[2].rstrip('0')}".removesuffix(".") if number else text
