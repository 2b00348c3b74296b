"""The ballot box of one poll.

1. A ballot belongs to a device, so a reload or a second tab gives no second vote. Which of a
   device's ballots stands is decided in ``rules/union.py``.
2. ``_of`` holds the ballots. Presenters see them all; a phone sees its own, as ``mine``.
3. Everybody sees ``counts``. A written answer is left out of them while it is hidden, or waits for
   approval, so it reaches no other student's page. A quiz is counted in ``_counts`` until its
   results are shown, and the kinds in ``SOLVED`` stay there. Any other poll is counted in ``_all``
   while it is hidden or large (``digest.py``).
4. Where students ask questions, a ballot lists the questions that the device supports. Asking and
   upvoting are the same message.
5. Written answers with the same fold (``folds.py``) are one answer. Those that may get
   different marks are counted apart (``marking.find_row``).
6. Free text that a phone has sent unfinished waits for approval, until its student sends it.
"""

from __future__ import annotations

import math
import re
from collections import Counter
from typing import Any, Final

from questions import clean
from rules.folds import choose_fold
from rules.kinds import ARRANGED, FREE_TEXT, WRITTEN
from rules.limits import (
    ANSWER_CHARS,
    CLOUD_WORD_CHARS,
    CLOUD_WORDS,
    POLL_BYTES,
    SUPPORTED_QUESTIONS,
)
from rules.marking import find_row
from rules.numerals import FRACTION
from rules.union import UNMATCHED, move_records

from ftweb import Refusal

type Choice = str | int | list[str]

STEPS: Final = ["1", "2", "3", "4", "5"]

LISTS: Final = {
    "cloud": (CLOUD_WORDS, CLOUD_WORD_CHARS),
    "questions": (SUPPORTED_QUESTIONS, ANSWER_CHARS),
}
"""How many texts a ballot may list, and how many characters each may have."""

UNFINISHED: Final = "unfinished"
"""In ``_held``, a device that is held back for one ballot only."""

ANSWER: Final = "="
"""The prefix of a written answer in ``counts``. A leading underscore would hide the answer."""

_NUMBER: Final = r"(?!-?[1-9]\d{0,2},\d{3}$)-?\d{1,30}([.,]\d{1,30})?(e[-+]?\d{1,3})?"


def option_ids(poll: Any) -> list[str]:
    """Return the names that messages use for the options."""
    return STEPS if poll["kind"] == "rating" else [str(at) for at in range(len(poll["options"]))]


def check_choice(poll: Any, choice: Choice) -> str | list[str]:
    """Return the choice as it is stored, or refuse it."""
    ids = option_ids(poll)
    match poll["kind"], choice:
        case ("single", str()) | ("rating", str() | int()) if str(choice) in ids:
            return str(choice)
        case "multiple", [_, *_] as chosen if len(set(chosen) & set(ids)) == len(chosen):
            return sorted(chosen, key=int)
        case "ranking" | "ordering", list(order) if sorted(order) == sorted(ids):
            return order
        case "matching", list(matched) if len(matched) == len(ids):
            if set(matched) <= {UNMATCHED, *map(str, range(len(poll["targets"])))}:
                return matched
        case "number", str() | int():
            return check_number(str(choice))
        case "text" | "short", str(text):
            return check_text(text, ANSWER_CHARS)
        case "cloud" | "questions" as kind, list(texts):
            most, chars = LISTS[kind]
            if len(texts) > most:
                raise Refusal("too_many_answers", f"You can give up to {most} answers.")
            checked = [check_text(text, chars) for text in texts]
            fold = choose_fold(poll)
            return list({fold(text): text for text in checked}.values())
    raise Refusal("bad_choice", "That is not a possible answer to this question.")


def check_text(text: str, chars: int) -> str:
    """Return a written answer as it is stored, or refuse it."""
    answer = clean(text, chars)
    if answer is None:
        raise Refusal("bad_choice", f"Write an answer of up to {chars} characters.")
    return answer


def check_number(text: str) -> str:
    """Return a fraction or a number with a point, or refuse it. ``1,500`` has two readings."""
    if re.fullmatch(FRACTION, text, re.ASCII):
        return text
    number = text.replace(",", ".")
    if not re.fullmatch(_NUMBER, text, re.ASCII) or not math.isfinite(float(number)):
        raise Refusal("bad_choice", "Write a number such as 1500, -1.5, 3/4 or 6e23.")
    return number


def cast(poll: Any, device_id: str, choice: str | list[str], unfinished: bool = False) -> None:
    """Put a ballot into the box, in place of the device's earlier one."""
    box = poll["_of"]
    earlier = box.get(device_id)
    if poll["kind"] in WRITTEN:
        poll["_bytes"] = poll.get("_bytes", 0) + size(choice) - size(earlier or "")
        if poll["_bytes"] > POLL_BYTES:
            raise Refusal("poll_full", "This question has no room for more answers.")
    if poll["kind"] == "questions" and poll.get("named"):
        note_upvotes(poll, device_id, listed(choice))
    before = None if earlier is None else weigh(poll, device_id, earlier)
    if unfinished and poll["kind"] in FREE_TEXT:
        hold_unfinished(poll, device_id)
    elif poll.get("_held", {}).get(device_id) == UNFINISHED:
        del poll["_held"][device_id]
    change = weigh(poll, device_id, choice)
    if before is None:
        poll["voters"] += 1
    else:
        change.subtract(before)
    box[device_id] = choice
    add(poll[counted_in(poll)], change)


def hold_unfinished(poll: Any, device_id: str) -> None:
    """Make a device's next ballot wait for approval. What it has sent before stays public."""
    approved = len(poll.get("_approved", ()))
    approve_public(poll, device_id)
    poll.setdefault("_held", {}).setdefault(device_id, UNFINISHED)
    if len(poll["_approved"]) > approved:
        recount(poll)  # others may have been waiting with the same answer


def approve_public(poll: Any, device_id: str) -> None:
    """Approve those of a device's answers that the class can see."""
    fold, approved = choose_fold(poll), poll.setdefault("_approved", [])
    texts = listed(poll["_of"].get(device_id, []))
    staying = [fold(text) for text in texts if is_public(poll, device_id, text)]
    approved.extend([text for text in staying if text not in approved])


def note_upvotes(poll: Any, device_id: str, texts: list[str]) -> None:
    """Note which questions of a new ballot somebody else has asked, for the table by student."""
    upvoted, fold = poll.setdefault("_upvoted", {}), choose_fold(poll)
    before = upvoted.pop(device_id, [])
    was = {fold(text): at in before for at, text in enumerate(poll["_of"].get(device_id, ()))}
    public = poll[counted_in(poll)]
    if now := [at for at, text in enumerate(texts) if was.get(fold(text), ANSWER + text in public)]:
        upvoted[device_id] = now


def counted_in(poll: Any) -> str:
    """Return the name of the member that has all the counts."""
    return "_all" if "_all" in poll else "_counts" if "_counts" in poll else "counts"


def hand_over(poll: Any, earlier: str, device_id: str) -> None:
    """Give a device the ballot of a student's earlier one. A student has one, and the first
    counts."""
    if earlier == device_id:
        return
    move_records(poll, earlier, device_id)
    if earlier not in poll["_of"]:
        return
    twice = device_id in poll["_of"]
    if twice:
        poll["voters"] -= 1
        if poll["kind"] in WRITTEN:
            poll["_bytes"] -= size(poll["_of"][device_id])
    poll.get("_upvoted", {}).pop(device_id, None)
    for member in ("_of", "_left", "_held", "_upvoted"):
        if earlier in poll.get(member, ()):
            poll[member][device_id] = poll[member].pop(earlier)
    if twice or poll["kind"] in WRITTEN:
        recount(poll)


def adopt(poll: Any, ballots: dict[str, Any]) -> None:
    """Make the box from ballots that were cast already. No limit may turn those away."""
    poll.update(counts={}, voters=len(ballots), _of=ballots)
    if poll["kind"] in WRITTEN:
        poll["_bytes"] = sum(map(size, ballots.values()))
    recount(poll)


def size(choice: str | list[str]) -> int:
    """Return how many bytes a written ballot has."""
    return len("".join(choice).encode())


def judge(poll: Any, answer: str, *, show: bool) -> None:
    """Approve or hide a written answer, in all its spellings.

    If just one device wrote a hidden answer, its later answers wait for approval. Otherwise it
    could send the same again with a letter added.
    """
    fold = choose_fold(poll)
    key = fold(answer)
    approved, hidden = poll.setdefault("_approved", []), poll.setdefault("_hidden", [])
    for verdicts in (approved, hidden, [] if show else poll.get("answered", [])):
        if key in verdicts:
            verdicts.remove(key)
    (approved if show else hidden).append(key)
    texts = {device: listed(choice) for device, choice in poll["_of"].copy().items()}
    authors = [device for device in texts if key in map(fold, texts[device])]
    if not show and len(authors) == 1:
        approve_public(poll, authors[0])
        poll.setdefault("_held", {})[authors[0]] = True
    recount(poll)


def mark_answered(poll: Any, answer: str, *, answered: bool) -> None:
    """Mark a student's question as answered, or as open again. Phones see the mark."""
    fold = choose_fold(poll)
    key, marked = fold(answer), poll.setdefault("answered", [])
    if key in marked:
        marked.remove(key)
    if answered and any(fold(name.removeprefix(ANSWER)) == key for name in poll[counted_in(poll)]):
        marked.append(key)


def recount(poll: Any) -> None:
    """Update ``counts`` after answers have been hidden, approved or withdrawn."""
    plain = poll.copy()  # quicker to read than a draft
    counts: Counter[str] = Counter()
    for device_id, choice in plain["_of"].items():
        counts.update(weigh(plain, device_id, choice))
    where = counted_in(plain)
    if where == "_all" and counts != plain[where]:
        poll.setdefault("_due", 0)
        if "digest" in plain and plain[where].keys() - counts.keys():
            poll["digest"]["withdrawn"] += 1
    if 2 * len(counts) < len(plain[where]):
        poll[where] = dict(counts)  # removing so many one by one could be too large a change
    else:
        counts.subtract(plain[where])
        add(poll[where], counts)


def listed(choice: Any) -> list[str]:
    """Return a choice as a list."""
    return [choice] if isinstance(choice, str) else list(choice)


def weigh(poll: Any, device_id: str, choice: Any) -> Counter[str]:
    """Return what a ballot adds to ``counts``. A ranking is scored by the Borda count."""
    chosen = listed(choice)
    if poll["kind"] == "ranking":
        return Counter({option: len(chosen) - place for place, option in enumerate(chosen)})
    if poll["kind"] in ARRANGED:
        return Counter(f"{at}:{one}" for at, one in enumerate(chosen))
    if poll["kind"] in WRITTEN:
        return Counter(ANSWER + text for text in chosen if is_public(poll, device_id, text))
    return Counter(chosen)


def is_public(poll: Any, device_id: str, answer: str) -> bool:
    """Return whether the class may see a device's written answer."""
    if poll.get("moderated") or device_id in poll.get("_held", ()):
        return choose_fold(poll)(answer) in poll.get("_approved", ())
    return "_hidden" not in poll or choose_fold(poll)(answer) not in poll["_hidden"]


def add(counts: Any, change: Counter[str]) -> None:
    """Apply a change to ``counts``, which holds no zeros."""
    for name, more in change.items():
        if not more:
            continue
        if votes := counts.get(name, 0) + more:
            counts[name] = votes
        else:
            del counts[name]


def count(poll: Any, *, with_secret: bool = False) -> dict[str, int]:
    """Return the votes by option, or by written answer with the most frequent first.

    The spellings of an answer count together, under the most frequent one. Ties are
    ordered as JavaScript orders strings, since ``pages/lib/polls.js`` must get the same result.
    """
    where = counted_in(poll)
    is_secret = where == "_counts" and not poll["shown"] and not with_secret
    counts: dict[str, int] = {} if is_secret else poll[where].copy()
    if poll["kind"] in ARRANGED:
        return counts
    if poll["kind"] not in WRITTEN:
        return {option: counts.get(option, 0) for option in option_ids(poll)}

    def ranked(votes: dict[str, int]) -> list[tuple[str, int]]:
        return sorted(votes.items(), key=lambda one: (-one[1], one[0].encode("utf-16-be")))

    spellings: dict[object, str] = {}
    totals: Counter[str] = Counter()
    for name, votes in ranked(counts):
        answer = name.removeprefix(ANSWER)
        totals[spellings.setdefault(find_row(poll, answer), answer)] += votes
    return dict(ranked(totals))
