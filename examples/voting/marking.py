"""Says how right a ballot is. ``pages/lib/marks.js`` has the same rules.

A poll is marked by the rules that held when it was asked, so a better rule never changes a finished
lesson. Its member ``rules`` names them. A poll without it was asked by ftweb 1.2 or earlier.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final, NotRequired, TypedDict

from ballots import spelling
from spelling import fold_answer

RULES: Final = 2
"""The rules for polls that are asked today."""

TOLERATED: Final = "~~ "
"""The prefix of a key's entry that counts, but that students are not shown."""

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
    return {"rules": RULES} if kind in ("short", "number", "ordering") else {}


def compute_credit(poll: MarkedPoll, choice: str | list[str]) -> float:
    """Return how right a choice is, from 0 to 1. Choosing every option earns no partial credit."""
    right = poll["right"]
    if isinstance(choice, str):
        return float(any(_is_accepted(poll, choice, one.removeprefix(TOLERATED)) for one in right))
    if poll["kind"] == "ordering":
        share = _compute_order_credit(poll, choice)
    elif poll["kind"] == "matching":
        share = _compute_share_in_place(choice, right)
    else:
        hits, wrong = sum(one in right for one in choice), len(poll["options"]) - len(right)
        share = max(0.0, hits / (len(right) or 1) - (len(choice) - hits) / (wrong or 1))
    return share if poll.get("partial") else float(share == 1)


def _is_accepted(poll: MarkedPoll, answer: str, accepted: str) -> bool:
    if poll["kind"] == "number":
        value, tolerance, *_ = map(float, f"{accepted}±0".split("±"))
        return abs(float(answer) - value) <= tolerance + ROUNDING * (abs(value) + tolerance)
    if poll["kind"] != "short":
        return answer == accepted
    if "rules" not in poll:
        return spelling(poll, answer) == spelling(poll, accepted)
    strict = poll.get("strict", False)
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
