"""What phones get of a poll's counts: only what they show, and of a large poll only a digest.

1. A small poll that is shown has all its votes in ``counts``, at once.
2. Any other is counted in ``_all``, which presenters and the archive also get as ``counts``. For
   phones, ``counts`` is empty while the poll is hidden. Else it is a *digest*, since every vote to
   every phone would grow with the class squared: all options, or the top written answers. A phone
   asks for the others with :func:`page`.
3. A job renews the digest, less often if it is long. Closing, showing and hiding renew it at once.
   ``_due`` is there while it is out of date.
4. With written answers, ``digest`` tells phones how many there are, and when those that they have
   asked for are out of date (``edition``) or must leave the screen (``withdrawn``).
"""

from __future__ import annotations

from typing import Any, Final

import ballots
from ballots import ANSWER
from rules.folds import choose_fold
from rules.kinds import MANY_COUNTS, WRITTEN
from rules.limits import DIGEST_ANSWERS

TOP_BYTES: Final = 2_000
"""The size of all written answers in a digest."""
TICKS: Final = 60
"""A poll with options is large once its ballots can name more than this many together."""
BYTES_PER_SECOND: Final = 400


def is_on_phones(poll: Any) -> bool:
    """Return whether phones show a poll's counts.

    They always list the class's questions, and a slide has no counts to hide.
    """
    return "_counts" not in poll and bool(poll["shown"] or poll["kind"] in ("questions", "slide"))


def note_change(poll: Any, now: float) -> float | None:
    """Call this after counting. Returns in how many seconds a new job must :func:`renew`."""
    if not is_on_phones(poll):
        return None
    if "_all" not in poll:
        if _is_large(poll):
            poll["_all"] = poll["counts"].copy()
            begin(poll)
        return None
    if poll.get("_due", 0) > now:
        return None
    pause = max(1, ballots.size(list(poll["counts"])) / BYTES_PER_SECOND)
    poll["_due"] = now + pause
    return pause


def begin(poll: Any) -> None:
    """Make the first digest of a poll that has just got ``_all``."""
    poll["_due"] = 0
    add_alias(poll)
    renew(poll)


def renew(poll: Any) -> None:
    """Bring what phones get up to date, also after a poll has been shown or hidden."""
    if "_counts" in poll:
        return
    is_due = poll.pop("_due", None) is not None
    was_hidden = "_all" in poll and not poll["counts"] and "digest" not in poll
    if not is_on_phones(poll):
        _withhold(poll)
    elif is_due or was_hidden:
        _publish(poll)


def _withhold(poll: Any) -> None:
    if "_all" not in poll:
        poll["_all"] = poll["counts"].copy()
        add_alias(poll)
    poll.pop("digest", None)
    poll["counts"] = {}


def _publish(poll: Any) -> None:
    if "digest" not in poll and not _is_large(poll):
        poll["counts"] = poll.pop("_all")
        del poll["_ftweb_alias"]
        return
    if poll["kind"] not in WRITTEN:
        poll["counts"] = poll["_all"]
        return
    ranked, top, room = _ranked(poll), {}, TOP_BYTES
    for answer, votes in ranked[:DIGEST_ANSWERS]:
        if (room := room - ballots.size(answer)) < 0:
            break
        top[ANSWER + answer] = votes
    # In the order of arrival, since a new order would send every text again.
    poll["counts"] = {name: top[name] for name in poll["_all"] if name in top}
    digest = poll.setdefault("digest", {"answers": 0, "edition": 0, "withdrawn": 0})
    digest.update(answers=len(ranked), edition=digest["edition"] + 1)


def add_alias(poll: Any) -> None:
    """Let presenters find all counts in ``counts``, whatever phones get there."""
    if "_all" in poll:
        poll["_ftweb_alias"] = ["counts", "_all"]


def clear(poll: Any) -> bool:
    """Empty a reopened poll's digest, which comes back with all answers. Return if it has one."""
    if "digest" in poll:
        poll.update(counts={}, _due=0)
    return "digest" in poll


def limit_counts(poll: Any, *, presenter: bool) -> Any:
    """Return a poll for a reply: without its counts, if the asker's page would not show them."""
    if presenter or is_on_phones(poll):
        return poll
    return poll.copy() | {ballots.counted_in(poll): {}}


def page(poll: Any, device_id: str, start: int, count: int) -> dict[str, Any]:
    """Return some of the public answers with their votes, and those that a device has given."""
    ranked, fold = _ranked(poll), choose_fold(poll)
    own = set(map(fold, ballots.listed(poll["_of"].get(device_id, []))))
    return {
        "answers": [list(row) for row in ranked[start : start + count]],
        "own": [list(row) for row in ranked if fold(row[0]) in own],
        "total": len(ranked),
    }


def _is_large(poll: Any) -> bool:
    kind, voters = poll["kind"], poll["voters"]
    if kind in WRITTEN:
        return bool(
            max(voters, len(poll[ballots.counted_in(poll)])) > DIGEST_ANSWERS
            or poll.get("_bytes", 0) > TOP_BYTES
        )
    return bool(voters * (len(poll["options"]) if kind in MANY_COUNTS else 1) > TICKS)


def _ranked(poll: Any) -> list[tuple[str, int]]:
    """Answered questions come last. A tie goes to the earlier answer, so the top stays put."""
    votes, answered = ballots.count(poll), set(poll.get("answered", ()))
    arrived = (name.removeprefix(ANSWER) for name in poll[ballots.counted_in(poll)])
    rows = [(answer, votes[answer]) for answer in arrived if answer in votes]
    fold = choose_fold(poll)
    return sorted(rows, key=lambda row: (fold(row[0]) in answered, -row[1]))
