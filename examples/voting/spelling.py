"""Decides whether a typed answer is the right one.

``foldAnswer`` in ``/ftweb/answers.js`` has the same rule, and ftweb's docs/marks.md describes it.
"""

from __future__ import annotations

import re
import unicodedata
from functools import lru_cache
from typing import Final

_SIGNS: Final = {
    "'": "‘’‚‛‹›′ʻʼ׳٬",
    '"': "“”„‟«»「」״",
    "-": "−",
    "*": "×·⋅∙∗",
    "/": "÷⁄∕",
    ".": "。٫۔",
    ",": "،、",
    "?": "؟",
    "<=": "≤",
    ">=": "≥",
    "!=": "≠",
    "->": "→",
    # Persian and Arabic keyboards have different codes for these two letters.
    "ي": "ی",
    "ك": "ک",
}
"""Each character in a value stands for the key. Unicode's compatibility forms cover the rest."""
_TYPED_AS: Final = {sign: typed for typed, signs in _SIGNS.items() for sign in signs}

_BASE: Final = re.compile(r"LATIN SMALL (?:LETTER|LIGATURE) ([A-Z]|[AO]E)(?: WITH .+)?")
"""The names of letters that Unicode does not decompose, such as "L WITH STROKE"."""
_DECIMAL: Final = re.compile(r"(?!-?[1-9]\d{0,2}(?:,\d{3}|\.000)$)(-?\d+)[.,](\d+)")
"""A number with decimals. ``1,500`` and ``1.000`` may be thousands."""


@lru_cache(maxsize=8192)  # every reveal marks all answers so far
def fold_answer(answer: str, *, strict: bool = False) -> str:
    """Return what all ways to type one answer have in common.

    With ``strict``, capitals, accents and punctuation count.
    """
    text = _normalize_typing(answer)
    if not strict:
        plain = _remove_accents(text).lower().upper().lower()
        text = _normalize_decimal(_remove_punctuation(re.sub("[\xc0-\u02af]", _find_base, plain)))
    # An ion's charge may follow a space or a caret, and an x between two numbers multiplies them.
    text = re.sub(r"(\d) ?x ?(?=\d)", r"\1*", re.sub(r"[ ^](\d*[+-])$", r"\1", text))
    return unicodedata.normalize("NFC", _remove_spaces(text)) or answer


def _normalize_typing(given: str) -> str:
    """Return one line in which ``H₂O`` is ``H2O``, ``x²`` is ``x^2`` and ``Na⁺`` is ``Na+``."""
    text = re.sub("[²³¹⁰-ⁿ]+", lambda run: run[0] if run[0][-1] in "⁺⁻" else f"^{run[0]}", given)
    text = re.sub("[¼-¾⅐-⅞]", r" \g<0>", text).replace("´", "'")
    text = "".join(map(_replace_character, unicodedata.normalize("NFKC", text)))
    text = re.sub(r"\^[({]([-+]?\d+|\d*[-+]|[a-z])[)}]", r"^\1", text.replace("''", '"'))
    return " ".join(text.split())


def _replace_character(character: str) -> str:
    category = unicodedata.category(character)
    if category == "Cf" or "\ufe00" <= character <= "\ufe0f":
        return ""
    if category == "Pd":
        return "-"
    return str(int(character)) if category == "Nd" else _TYPED_AS.get(character, character)


def _remove_accents(text: str) -> str:
    """Remove accents. Unicode's collation takes ``й`` for a letter of its own."""
    kept, base = [""], ""
    for character in unicodedata.normalize("NFD", text):
        if not unicodedata.category(character).startswith("M"):
            base = character
        is_short_i = kept[-1] + character in ("и\u0306", "И\u0306")
        if is_short_i or not (base.isalpha() and _is_optional_mark(character)):
            kept.append(character)
    return "".join(kept).replace("\u0640", "")


def _is_optional_mark(character: str) -> bool:
    """Whether it is a mark in Unicode's blocks of combining accents, Hebrew or Arabic.

    The marks of other scripts are vowels or make other consonants, so nobody leaves them out.
    """
    is_in_block = "\u0300" <= character <= "\u036f" or "\u0590" <= character <= "\u06ff"
    return is_in_block and unicodedata.category(character) == "Mn"


def _find_base(letter: re.Match[str]) -> str:
    name = _BASE.fullmatch(unicodedata.name(letter[0]))
    return name[1].lower() if name else letter[0]


def _is_letter(character: str) -> bool:
    return bool(character) and unicodedata.category(character)[0] in "LM"


def _remove_punctuation(given: str) -> str:
    """Remove the punctuation of a sentence. ``n!`` and ``5!`` are no sentences."""
    text = re.sub("[¡¿]", "", given).strip()
    words = text.rstrip(" !,.?।")
    last = words[-1:]
    if _is_letter(last) and (_is_letter(words[-2:-1]) or unicodedata.category(last) == "Lo"):
        return words
    return re.sub(r"([^ .])\.$", r"\1", text)


def _normalize_decimal(text: str) -> str:
    """Write ``3.10`` as ``3,1``. With a comma, ``2,3`` is also the list ``2, 3``."""
    number = _DECIMAL.fullmatch(text)
    return f"{number[1]},{number[2].rstrip('0')}".removesuffix(",") if number else text


def _remove_spaces(text: str) -> str:
    """Remove spaces, except between words, between numbers, and before the ``-l`` of ``ls -l``."""
    words = text.split(" ")
    return "".join(
        f" {word}" if _is_separate(before, word) else word
        for before, word in zip(["", *words], words, strict=False)
    )


def _is_separate(before: str, word: str) -> bool:
    if _is_letter(before[-1:]):
        return _is_letter(word.lstrip("-.")[:1])
    return before[-1:].isdecimal() and word[:1].isdecimal()
