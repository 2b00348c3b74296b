"""Decides which of a student's ballots counts. ``web/rules/union.ts`` has the same rules.

1. A *ballot* is one press: a choice or a withdrawal, and when it was accepted. Its *key* in a poll
   is a device or a parked place, and the seat of that key says whose it is (``people/roll.py``).
2. Ballots from anywhere are joined by one *union*, in which order and repeats make no difference.
3. Her latest ballot from before the reveal *stands*, unless the teacher has ruled otherwise. In a
   quiz question a draft gives way to a finished answer. Elsewhere it may be the longer essay.
4. A ballot names options by their places in the *version* of the question that the phone showed. It
   is carried over to the poll's version by their texts. If that fails it keeps its ``version``, and
   never stands.
5. ``_of`` has the choices that stand, so counting and marking need none of this. One plain ballot
   only adds its time to ``_at``. Anything else is in ``_history``.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, Any, Final, NotRequired, TypedDict

from msgspec import Meta

from rules.kinds import ORDERED
from rules.settings import list_settings

CLOCK_SECONDS: Final = 0.1
"""How far the clocks of two hosts may differ. Nobody reads a key and answers this quickly."""
KEPT_BALLOTS: Final = 8
"""Of a student's ballots in a quiz question. A reveal elsewhere may yet void the later ones."""
UNMATCHED: Final = "-"
"""In a matching ballot, an option that the student has not matched."""

_MEANING: Final = ("kind", *list_settings("meaning"))
VERSIONED: Final = (*_MEANING, "question", "options", "targets")
"""The members of a question that say what a ballot means."""

type Choice = str | list[str]
type Version = dict[str, str | float | bool | list[str]]


class Ruling(TypedDict):
    """The teacher's decision whether a ballot may count. Her latest one holds."""

    at: float
    counts: bool


class Ballot(TypedDict):
    """One press of a student."""

    choice: Choice | int | None
    """None takes her answer back."""
    at: float
    unfinished: NotRequired[bool]
    """It is a draft, which her phone has handed in."""
    left: NotRequired[Annotated[float, Meta(ge=0, le=1)]]
    """The share of the time that was left."""
    undated: NotRequired[bool]
    """It was stored without a time, and has that of its poll's last vote. No reveal voids it."""
    version: NotRequired[Version]
    ruling: NotRequired[Ruling]


def unite(ballots: list[Ballot], poll: Mapping[str, Any]) -> list[Ballot]:
    """Return the union of a student's ballots in a poll, the earliest first.

    It has one for each instant: the latest ones, and the latest to another version.
    """
    if len(ballots) < 2:
        return ballots
    by_instant: dict[tuple[bool, float], Ballot] = {}
    for ballot in ballots:
        instant = ("version" in ballot, ballot["at"])
        known = by_instant.get(instant)
        by_instant[instant] = ballot if known is None else _join_copies(known, ballot)
    ordered = [by_instant[instant] for instant in sorted(by_instant)]
    own = [one for one in ordered if "version" not in one]
    kept = _keep_in_quiz(own, poll.get("_revealed_at")) if "commitment" in poll else own[-1:]
    return sorted(kept + ordered[len(own) :][-1:], key=lambda one: one["at"])


def _keep_in_quiz(ballots: list[Ballot], revealed_at: float | None) -> list[Ballot]:
    """Return the latest ballots, and those that no number of drafts or late ones may push out."""
    if len(ballots) <= KEPT_BALLOTS:
        return ballots
    timely = [one for one in ballots if _is_timely(one["at"], revealed_at)]
    finished = [one for one in timely if "unfinished" not in one]
    kept = [*ballots[-KEPT_BALLOTS:], *timely[-1:], *finished[-1:]]
    return [one for one in ballots if one in kept]


def _is_timely(at: float, revealed_at: float | None) -> bool:
    return revealed_at is None or at <= revealed_at + CLOCK_SECONDS


def _join_copies(one: Ballot, other: Ballot) -> Ballot:
    """Return one ballot for two of the same instant, with the later ruling."""
    joined = max(one, other, key=_rank_copy).copy()
    if ("unfinished" in one) != ("unfinished" in other):
        return joined  # the draft may have been dropped elsewhere, so its ruling cannot matter
    if rulings := [copy["ruling"] for copy in (one, other) if "ruling" in copy]:
        joined["ruling"] = max(rulings, key=lambda ruling: (ruling["at"], ruling["counts"]))
    return joined


def _rank_copy(ballot: Ballot) -> tuple[bool, bool, bool, float, bytes]:
    """Order copies that differ, by anything that both languages compare alike."""
    version = ballot.get("version", {})
    parts = [ballot["choice"], *(version.get(name) for name in VERSIONED)]
    texts = [part if isinstance(part, list) else [part] for part in parts]
    text = "\1".join("\0".join(one for one in part if isinstance(one, str)) for part in texts)
    flags = ("unfinished" not in ballot, ballot["choice"] is not None, "undated" not in ballot)
    return (*flags, ballot.get("left", -1), text.encode("utf-16-be"))


def may_count(ballot: Ballot, revealed_at: float | None) -> bool:
    """Return whether a ballot counts unless a later one does."""
    if "version" in ballot:
        return False
    if "ruling" in ballot:
        return ballot["ruling"]["counts"]
    return "undated" in ballot or _is_timely(ballot["at"], revealed_at)


def find_standing(ballots: list[Ballot], revealed_at: float | None) -> Ballot | None:
    """Return the ballot of a union that counts. None if she has none, or has taken it back."""
    draft = None  # her latest, which counts unless a finished answer precedes it
    for ballot in reversed(ballots):
        if not may_count(ballot, revealed_at):
            continue
        if "unfinished" not in ballot or "ruling" in ballot:
            if ballot["choice"] is not None:
                return ballot
            break
        draft = draft or ballot
    return draft if draft and draft["choice"] is not None else None


def read_version(question: Mapping[str, Any]) -> Version:
    """Return what a ballot's meaning depends on."""
    values = ((name, question.get(name)) for name in VERSIONED)
    return {
        name: value if isinstance(value, str | int | float) else list(value)
        for name, value in values
        if value
    }


def carry_over(
    choice: Choice | int, version: Version, poll: Mapping[str, Any]
) -> Choice | int | None:
    """Return a choice as the poll has it now, or None if it may have meant something else.

    ``_versions`` has the earlier versions whose ballots the teacher's corrections have kept.
    """
    if [poll.get(name) for name in VERSIONED] == [version.get(name) for name in VERSIONED]:
        return choice  # as for nearly every vote, so nothing is copied
    shown = read_version(version)
    versions = [read_version(poll), *map(read_version, poll.get("_versions", ()))]
    if shown in versions:
        return choice
    asking = (*_MEANING, "question")
    alike = [one for one in versions if all(one.get(name) == shown.get(name) for name in asking)]
    return next((found for one in alike if (found := _move(choice, shown, one)) is not None), None)


def _move(choice: Choice | int, shown: Version, version: Version) -> Choice | None:
    """Return the choice that names the same texts in another version, if they are all there."""
    kind, options = shown["kind"], _find_places(shown, version, "options")
    chosen = choice if isinstance(choice, list) else [str(choice)]
    is_whole = (
        len(options) == len(_list_texts(shown, "options")) == len(_list_texts(version, "options"))
    )
    if kind == "matching":
        targets = _find_places(shown, version, "targets") | {UNMATCHED: UNMATCHED}
        if not is_whole or len(chosen) != len(options) or not set(chosen) <= targets.keys():
            return None
        matched = {int(options[str(place)]): targets[one] for place, one in enumerate(chosen)}
        return [matched[place] for place in sorted(matched)]
    if kind == "rating" or not set(chosen) <= options.keys() or (kind in ORDERED and not is_whole):
        return None
    moved = [options[one] for one in chosen]
    return moved if isinstance(choice, list) else moved[0]


def _find_places(shown: Version, version: Version, member: str) -> dict[str, str]:
    """Return the new place of each text that both versions have exactly once, by its old one."""
    old, new = _list_texts(shown, member), _list_texts(version, member)
    if old == new:
        return {str(place): str(place) for place in range(len(old))}
    unique = [text for text in old if old.count(text) == 1 == new.count(text)]
    return {str(old.index(text)): str(new.index(text)) for text in unique}


def _list_texts(version: Version, member: str) -> list[str]:
    texts = version.get(member)
    return texts if isinstance(texts, list) else []


def read_ballots(poll: Any, key: str) -> list[Ballot]:
    """Return the union that a poll has under a key."""
    if "_history" in poll and key in poll["_history"]:
        return list(poll["_history"][key].copy())
    if (choice := poll["_of"].get(key)) is None:
        return []
    ballot = Ballot(choice=choice if isinstance(choice, str) else list(choice), at=0)
    if (at := poll.get("_at", {}).get(key)) is None:
        ballot.update({"at": poll.get("_voted_at", 0), "undated": True})
    else:
        ballot["at"] = at
    if (left := poll.get("_left", {}).get(key)) is not None:
        ballot["left"] = left
    return [ballot]


def store_ballots(poll: Any, key: str, ballots: list[Ballot]) -> Ballot | None:
    """Note a union under a key. Return the ballot that stands, whose choice belongs in ``_of``."""
    standing = find_standing(ballots, poll.get("_revealed_at"))
    is_plain = ballots == [standing] and ballots[0].keys() <= {"choice", "at", "left"}
    member, other = ("_at", "_history") if is_plain else ("_history", "_at")
    if other in poll:
        poll[other].pop(key, None)
    poll.setdefault(member, {})[key] = ballots[0]["at"] if is_plain else ballots
    return standing


def move_records(poll: Any, earlier: str, key: str) -> None:
    """Move a key's union to another. What that one had was not hers yet, and gives way."""
    has_choice = earlier in poll["_of"]
    is_replaced = has_choice or (earlier in poll.get("_history", ()) and key not in poll["_of"])
    for records in (poll[member] for member in ("_at", "_history", "_tickets") if member in poll):
        if is_replaced:
            records.pop(key, None)
        if earlier in records:
            moved = records.pop(earlier)
            if is_replaced:
                records[key] = moved
