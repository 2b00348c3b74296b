"""Makes an app's words short, and safe for a terminal. Users wrote much of them."""

from __future__ import annotations

from typing import Final

import msgspec

from ftweb.app.api.phrases import GAP, Phrase, PhraseValue, encode_phrase

SENTENCE_CHARS: Final = 1_000

BYTES_PER_CHAR: Final = 8
"""How much JSON a phrase may take for each character that it may have. Notices share a frame."""

_JOINERS: Final = "\u200c\u200d"
"""Unprintable, but Persian names and emoji are spelt with them."""


def clean_text(text: str, most: int = SENTENCE_CHARS) -> str:
    """Return one short line, without control characters and direction marks."""
    return _cut_text(" ".join(_blank_unprintable(text).split()), most)


def clean_phrase(phrase: Phrase, most: int = SENTENCE_CHARS) -> Phrase:
    """Clean a phrase's texts, and cut it to about ``most`` characters.

    A key is never cut, since no page would know the rest. A phrase that stays far too long or too
    large for that reason becomes English text.
    """
    short = _clean_nested(phrase, most)
    size = len(msgspec.json.encode(encode_phrase(short)))
    if len(str(short)) > 2 * most or size > BYTES_PER_CHAR * most:
        return Phrase("{}", clean_text(str(phrase), most))
    return short


def _clean_nested(phrase: Phrase, room: int) -> Phrase:
    key = _blank_unprintable(phrase.key)
    is_list = not any(map(str.isalpha, GAP.sub("", key)))
    values: list[PhraseValue] = []
    end = 0
    for gap, value in zip(GAP.finditer(key), phrase.values, strict=True):
        room, end = room - (gap.start() - end), gap.end()
        if is_list and room <= 0 and values:
            is_cut = str(values[-1]).endswith("…")
            return Phrase(key[: gap.start()].rstrip(",;: (") + "…" * (not is_cut), *values)
        values.append(_clean_value(value, max(room, 1)))
        room -= len(str(values[-1]))
    return Phrase(key, *values)


def _clean_value(value: PhraseValue, room: int) -> PhraseValue:
    match value:
        case str():
            return clean_text(value, room)
        case Phrase():
            return _clean_nested(value, room)
        case _:
            return value


def _blank_unprintable(text: str) -> str:
    return "".join(one if one.isprintable() or one in _JOINERS else " " for one in text)


def _cut_text(line: str, most: int) -> str:
    return line if len(line) <= most else f"{line[: most - 1]}…"
