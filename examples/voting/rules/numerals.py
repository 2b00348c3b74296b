"""Reads the numbers in ballots and keys. ``pages/lib/numbers.js`` has the same rules.

A *numeral* is a number in the form in which it was typed: decimals such as ``0.75``, a fraction
such as ``6/8`` or ``1 1/2``, or a power of ten such as ``4.5e+3``. Endless decimals stand for
their fraction.
"""

from __future__ import annotations

import re
from collections import Counter
from functools import lru_cache
from typing import Final

FRACTION: Final = r"-?(\d{1,15} )?\d{1,15}/[1-9]\d{0,14}"
LARGEST_DENOMINATOR: Final = 10_000


def read_value(numeral: str) -> float:
    """Return the number that a numeral stands for."""
    if "/" not in numeral:
        return float(numeral)
    *_, whole, above, below = (0.0, *map(float, re.findall(r"\d+", numeral)))
    return (-1 if numeral.startswith("-") else 1) * (whole * below + above) / below


@lru_cache(maxsize=1024)  # finding a fraction takes thousands of steps
def _split_numeral(numeral: str) -> tuple[str, tuple[float, ...]]:
    """Return the sign of a numeral's form, which is empty for decimals, and its parts."""
    if re.search(r"\.\d{11,}$", numeral):
        value = float(numeral)
        for below in range(3, LARGEST_DENOMINATOR + 1):
            if (above := round(value * below, 0)) / below == value:
                return "/", (above, below)
    return re.sub("[^/e]", "", numeral), tuple(map(float, re.split("[ /e]", numeral)))


def is_same_numeral(one: str, other: str) -> bool:
    """Whether two numerals are written alike, but for needless zeros and signs."""
    return _split_numeral(one) == _split_numeral(other) and read_value(one) == read_value(other)


def has_form_of(answer: str, key: str) -> bool:
    """Whether a numeral has the form of a key's. ``6/8`` has not that of ``3/4``.

    A power of ten needs the key's exponent, unless both are in standard form: ``1.01e4`` may be
    within the tolerance of ``9.9e3``.
    """
    (form, wanted), (own_form, given) = _split_numeral(key), _split_numeral(answer)
    if form == "/" and read_value(answer) == read_value(key):
        return is_same_numeral(answer, key)
    if own_form == form == "e":
        return given[1] == wanted[1] or all(1 <= abs(one[0]) < 10 for one in (given, wanted))
    return own_form == form


def count_decimals(votes: dict[str, int]) -> dict[str, int]:
    """Return votes with each fraction counted as its decimals, which any script can read."""
    totals = Counter[str]()
    for numeral, more in votes.items():
        name = repr(read_value(numeral) + 0).removesuffix(".0") if "/" in numeral else numeral
        totals[name] += more
    return dict(totals.most_common())
