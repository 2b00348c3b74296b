"""Says how right a ballot is. ``pages/lib/marks.js`` has the same rules.

A poll is marked by the rules that held when it was asked, so a better rule never changes a finished
lesson. Its member ``rules`` names them. A poll without it was asked by ftweb 1.2 or earlier.
From rules 3 on, the ballot of a number has the form in which it was typed (``numerals.py``).
"""

from __future__ import annotations

import re
from collections.abc import Hashable, Sequence
from typing import Final, NotRequired, TypedDict

from rules.folds import choose_fold
from rules.kinds import WITH_RULES
from rules.numerals import has_form_of, is_same_numeral, read_value
from rules.spelling import fold_answer, is_spelling_of

RULES: Final = 3
"""The rules for polls that are asked today."""

TOLERATED: Final = "~~ "
"""The prefix of a key's entry that counts, but that students are not shown."""

REFUSED: Final = f"{TOLERATED}✗ "
"""The prefix of an answer that earns nothing, although leniency would take it."""

ROUNDING: Final = 1e-15
"""In binary, 9.86 - 9.81 is not quite 0.05."""


class MarkedPoll(TypedDict):
    """The members of a poll that decide a mark."""

    kind: str
    options: list[str]
    right: list[str]
    rules: NotRequired[int]
    partial: NotRequired[bool]
    strict: NotRequired[bool]


def get_rules(kind: str) -> dict[str, int]:
    """Return the member for a new poll. Only the kinds whose rules have changed need it."""
    return {"rules": RULES} if kind in WITH_RULES else {}


def compute_credit(poll: MarkedPoll, choice: str | list[str]) -> float:
    """Return how right a choice is, from 0 to 1. Choosing every option earns no partial credit."""
    right = poll["right"]
    if isinstance(choice, str):
        return float(_is_right(poll, choice))
    if poll["kind"] == "ordering":
        share = _compute_order_credit(poll, choice)
    elif poll["kind"] == "matching":
        share = _compute_share_in_place(choice, right)
    else:
        hits, wrong = sum(one in right for one in choice), len(poll["options"]) - len(right)
        share = max(0.0, hits / (len(right) or 1) - (len(choice) - hits) / (wrong or 1))
    return share if poll.get("partial") else float(share == 1)


def find_row(poll: MarkedPoll, answer: str) -> Hashable:
    """Return what the written answers share that are counted as one.

    In a question with a key, they have the same mark, and accepting one accepts all. So from
    rules 3 on they have the same accents.
    """
    row: list[object] = [_fold_as_first(poll, answer)]
    if poll["kind"] == "short" and "rules" in poll and not poll.get("strict"):
        if poll["rules"] >= 3:
            row = [re.sub("[ !,.?¡¿0-9]", "", fold_answer(answer.lower(), strict=True))]
        row.append(fold_answer(answer))
    for entry in poll.get("right", ()):
        fits = _is_written_as if entry.startswith(REFUSED) else _is_accepted
        row.append(fits(poll, answer, entry.removeprefix(REFUSED).removeprefix(TOLERATED)))
    return tuple(row)


def _fold_as_first(poll: MarkedPoll, answer: str) -> str:
    """Fold an answer by the first rules. Phones choose the apostrophe, so it never counts."""
    fold = choose_fold(poll)
    return re.sub("[\u2018\u2019]", "'", answer) if poll.get("strict") else fold(answer)


def _is_right(poll: MarkedPoll, answer: str) -> bool:
    """Whether the key takes an answer. A refusal never hits one that the key itself lists."""
    refused = [one.removeprefix(REFUSED) for one in poll["right"] if one.startswith(REFUSED)]
    listed = [one.removeprefix(TOLERATED) for one in poll["right"] if not one.startswith(REFUSED)]
    is_refused = any(_is_written_as(poll, answer, one) for one in refused)
    fits = _is_written_as if is_refused else _is_accepted
    return any(fits(poll, answer, one) for one in listed)


def _has_forms(poll: MarkedPoll) -> bool:
    """Whether a number's ballots say how they were typed. Earlier ones have only the value."""
    return poll.get("rules", 0) >= 3


def _is_written_as(poll: MarkedPoll, answer: str, entry: str) -> bool:
    if poll["kind"] == "number":
        return _has_forms(poll) and is_same_numeral(answer, entry.partition("±")[0])
    return _is_accepted({**poll, "strict": True}, answer, entry)


def _is_accepted(poll: MarkedPoll, answer: str, accepted: str) -> bool:
    strict = poll.get("strict", False)
    if poll["kind"] == "number":
        numeral, _, width = accepted.partition("±")
        if strict and _has_forms(poll) and not has_form_of(answer, numeral):
            return False
        value, tolerance = read_value(numeral), float(width or 0)
        return abs(read_value(answer) - value) <= tolerance + ROUNDING * (abs(value) + tolerance)
    if poll["kind"] != "short":
        return answer == accepted
    if "rules" not in poll:
        return _fold_as_first(poll, answer) == _fold_as_first(poll, accepted)
    if poll["rules"] >= 3:
        return is_spelling_of(answer, accepted, strict=strict)
    return fold_answer(answer, strict=strict) == fold_answer(accepted, strict=strict)


def _compute_order_credit(poll: MarkedPoll, choice: list[str]) -> float:
    """Return 1, less a step for each item that has to move. Equal items are interchangeable."""
    texts = {str(at): text for at, text in enumerate(poll["options"])}
    given, right = ([texts.get(one) for one in order] for order in (choice, poll["right"]))
    if "rules" not in poll:
        return _compute_share_in_place(given, right)
    return max(0, _count_in_order(given, right) - 1) / (len(right) - 1)


def _compute_share_in_place(given: Sequence[object], right: Sequence[object]) -> float:
    return sum(one == other for one, other in zip(given, right, strict=False)) / len(right)


def _count_in_order(given: Sequence[object], right: Sequence[object]) -> int:
    """Return the length of the longest common subsequence."""
    lengths = [0] * (len(right) + 1)
    for item in given:
        before = lengths.copy()
        for at, other in enumerate(right):
            lengths[at + 1] = before[at] + 1 if item == other else max(before[at + 1], lengths[at])
    return lengths[-1]
