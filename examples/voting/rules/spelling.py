"""Decides whether a typed answer is the right one.

``isSpellingOf`` and ``foldAnswer`` in ``/ftweb/answers.js`` have the same rules, and ftweb's
docs/reference/marking.md describes them. Questions that ftweb 1.3 asked are marked by
``fold_answer`` alone, so its results never change.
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

# These are ranges, since Python and JavaScript have no class of letters in common.
_LETTER: Final = "[a-z\xdf-\u1fff]"
_UNSPACED: Final = "[\u0e00-\u109f\u1780-\u17ff\u3005-\u30fa\u30fc-\u30ff\u3400-\u9fff]"
"""The scripts from Thai to Myanmar, Khmer, kana and Han, which put no spaces between words."""

_GAP: Final = re.compile(f"({_UNSPACED})(?:[ ・]|\\*(?={_UNSPACED}))| (?={_UNSPACED})")
"""A space in such a script, or the dot between the parts of a foreign name."""
_UNIT_POWER: Final = re.compile(
    r"(^|[ -@])([kcdmnμ]?m|m?s|kgm?|mol|ft|in|yd|mi|[кдс]?м|с|[سك]?م)\^(?=-?[1-4](?!\d))"
)
"""The caret of ``m/s^2``. Only a list can tell a unit from ``x^2`` or ``sin^2``."""
_HYPHEN: Final = re.compile(
    f"(?<={_LETTER}{{3}})-(?={_LETTER}|\\d)|(?<={_LETTER})-(?={_LETTER}{{3}})"
)
"""A hyphen beside a word of three letters. That of ``a-b`` is a minus."""
_AMOUNT: Final = re.compile(r"(.*[$=¢-¥฿₠-₿]|)(-?\d*[.,]\d+)([$%a-z\xa2-\uffff]\D*\d?|)")
"""One number with its currency or unit. That of ``Python 3.10`` has neither."""
_THOUSANDS: Final = re.compile(r"[1-9]\d{0,2}\.\d\d0")
"""A number whose final zero may be no decimal: ``1.500`` is 1500 in German."""
_ABBREVIATION: Final = re.compile(r"[A-Za-z\xc0-\u1fff]\.[ A-Z\xc0-\xde\u0100-\u1fff]|\.[a-z]\.")
"""The dot of ``St. Louis``, ``Ph.D`` or ``a.m.``, but not that of ``os.path``."""
_SEPARATOR: Final = re.compile(f"({_LETTER})[ ,.]+")
_ACCENT: Final = re.compile("[\u0300-\u036f]")
_SYLLABLE_LETTERS: Final = 3
"""In a word this short, as in ``ma`` or ``ou``, an added accent makes another word."""


@lru_cache(maxsize=8192)  # every reveal marks all answers so far
def is_spelling_of(typed: str, accepted: str, *, strict: bool = False) -> bool:
    """Whether a typed answer is a way to write an accepted one.

    With ``strict``, capitals, accents and punctuation count.
    """
    given, wanted = (_fold_further(text, strict=strict) for text in (typed, accepted))
    if strict:
        return given == wanted
    if _ABBREVIATION.search(typed) or _ABBREVIATION.search(accepted):
        given, wanted = (_SEPARATOR.sub(r"\1", text) for text in (given, wanted))
    if given != wanted or _list_thousands(accepted) not in ([], _list_thousands(typed)):
        return False
    return not _has_wrong_accent(typed, accepted)


def _list_thousands(answer: str) -> list[str]:
    """Return the numbers whose final zeros count, although a fold removes them."""
    numbers = re.findall(r"\d+\.\d+", fold_answer(answer, strict=True))
    return [one for one in numbers if _THOUSANDS.fullmatch(one)]


def _fold_further(answer: str, *, strict: bool) -> str:
    """Fold an answer, and remove what else does not matter."""
    text = _UNIT_POWER.sub(r"\1\2", _GAP.sub(r"\1", fold_answer(answer, strict=strict)))
    if strict:
        return text
    text = _remove_spaces(_HYPHEN.sub(" ", text.replace("ة", "ه").replace("ى", "ي")))
    amount = _AMOUNT.fullmatch(text)
    if not amount:
        return text
    return amount[1] + _normalize_decimal(re.sub("^-?(?=[.,])", r"\g<0>0", amount[2])) + amount[3]


def _has_wrong_accent(typed: str, accepted: str) -> bool:
    """Whether an answer has an accent that the accepted one lacks there. Its letters are the same.

    An accepted answer without any may have been typed in a hurry: ``Bogota``.
    """
    wanted = _list_letters(accepted)
    if len(wanted) > _SYLLABLE_LETTERS and not _ACCENT.search(wanted):
        return False
    rest = iter(wanted)
    return not all(character in rest for character in _list_letters(typed))


def _list_letters(answer: str) -> str:
    """Return the small letters of the alphabets that have accents, each followed by its own."""
    text = unicodedata.normalize("NFD", fold_answer(answer.lower(), strict=True))
    text = re.sub("[^\u0345]+", lambda run: run[0].upper().lower(), text)
    text = re.sub("[\xc0-\u02af]", lambda letter: _find_base(letter) + "\u0335", text)
    text = re.sub("[^a-z\xdf-\u052f]", "", text)
    # Neither the dot of İ nor the breve of й is an accent. Keyboards mix up ș and ş, and ǎ and ă.
    text = re.sub("(i)\u0307|(и)\u0306", r"\1\2", text)
    text = text.replace("\u0326", "\u0327").replace("\u030c", "\u0306")
    # Vietnamese writes both hòa and hoà.
    return re.sub("([ou])([\u0300\u0301\u0303\u0309\u0323])([aey])", r"\1\3\2", text)


@lru_cache(maxsize=8192)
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
    text = re.sub(r"\^[({]([-+]?\d+|\d*[-+]|-?[a-z])[)}]", r"^\1", text.replace("''", '"'))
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
