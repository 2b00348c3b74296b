"""Converts the teacher's verdicts on written answers from an earlier release's fold to today's.

ftweb 1.1 told ``3,1``, ``3.1`` and ``3.10`` apart, and 1.2 took them for one answer. An archived
poll does not say which release saved it. But its counts show which answers were public, and the
conversion keeps that.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

import ballots
from rules.folds import Fold, choose_fold, fold_comma, fold_number, fold_text


def convert(poll: Any) -> None:
    """Convert a poll's verdicts. Those that are in today's form stay as they are."""
    if "_hidden" not in poll and "answered" not in poll:
        return
    saved = poll.copy()
    if choose_fold(saved) is fold_comma and _count_conflicts(saved, fold_comma) > _count_conflicts(
        saved, fold_text
    ):
        poll["keeps_commas"] = True
    fold = choose_fold(poll)
    if "answered" in saved:
        public, _ = _split_answers(saved)
        poll["answered"] = _convert_keys(saved["answered"], _find_unlisted(public, public), fold)
    if "_hidden" in saved:
        hidden, approved = _convert_moderation(saved, fold)
        # Where two spellings of one answer disagree, it stays hidden.
        poll.update(_hidden=hidden, _approved=[key for key in approved if key not in hidden])
        ballots.recount(poll)


def _convert_moderation(poll: Any, fold: Fold) -> tuple[list[str], list[str]]:
    """Return the keys of the hidden answers, and those of the approved ones."""
    public, withheld = _split_answers(poll)
    if poll.get("moderated"):  # an answer that is withheld may be waiting, not hidden
        withheld = _find_unlisted(withheld, public + withheld)
    return (
        _convert_keys(poll.get("_hidden", []), withheld, fold),
        _convert_keys(poll.get("_approved", []), public, fold),
    )


def _convert_keys(keys: list[str], answers: Iterable[str], fold: Fold) -> list[str]:
    """Fold keys again, and add those of the answers that 1.2 had filed under one of them."""
    known = set(keys)
    covered = [answer for answer in answers if fold_number(answer) in known]
    return list(dict.fromkeys(map(fold, keys + covered)))


def _find_unlisted(answers: list[str], others: list[str]) -> list[str]:
    """Return the answers whose key of 1.2 none of the others has today, as with a lone ``3.10``."""
    keys = set(map(fold_comma, others))
    return [answer for answer in answers if fold_number(answer) not in keys]


def _count_conflicts(poll: Any, fold: Fold) -> int:
    """Return how many answers a fold would hide although they were public, or the reverse."""
    hidden, approved = map(set, _convert_moderation(poll, fold))
    public, withheld = _split_answers(poll)
    return sum(fold(answer) in hidden for answer in public) + sum(
        fold(answer) in approved for answer in withheld
    )


def _split_answers(poll: Any) -> tuple[list[str], list[str]]:
    """Return the answers that the class could see when the poll was saved, and the others."""
    counts = poll[ballots.counted_in(poll)]
    answers = dict.fromkeys(text for one in poll["_of"].values() for text in ballots.listed(one))
    return (
        [answer for answer in answers if ballots.ANSWER + answer in counts],
        [answer for answer in answers if ballots.ANSWER + answer not in counts],
    )
