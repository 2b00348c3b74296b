"""The kinds of question, and their traits. After a change, run ``web/generate.py``.

Code asks for a trait instead of listing kinds: ``poll["kind"] in WRITTEN`` in Python, and
``isWritten(poll)`` on the pages. ``settings.py`` says which kinds take which setting.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final, Literal


@dataclass(eq=False)
class Trait:
    """The kinds that have something in common. ``predicate`` is its name on the pages.

    It caches nothing: the trials of handlers import an app anew whenever a global has changed.
    """

    predicate: str
    meaning: str

    def __contains__(self, kind: object) -> bool:
        return isinstance(kind, str) and self in KINDS.get(kind, ())

    def __iter__(self) -> Iterator[Kind]:
        return (kind for kind, traits in KINDS.items() if self in traits)


# --- what a student is asked ----------------------------------------------------------------

VOTED: Final = Trait("takesVotes", "It has ballots, and may have a time limit and an explanation.")
AWAITED: Final = Trait("wantsAnswer", "Every student is expected to answer it.")
WITH_OPTIONS: Final = Trait("hasOptions", "The teacher gives it two options or more.")
REPEATING: Final = Trait("canRepeatOptions", "Some of its options may be the same.")

# --- what a ballot holds --------------------------------------------------------------------

CHOICE: Final = Trait("isChoice", "A ballot ticks options, and so does its key.")
ORDERED: Final = Trait("isOrdered", "A ballot has all options, in the student's order.")
ARRANGED: Final = Trait("isArranged", "A ballot has an item for each option, right or wrong.")
WRITTEN: Final = Trait("isWritten", "Students write their own answers.")
ONE_TEXT: Final = Trait("isOneText", "A ballot is one text.")
LISTED: Final = Trait("isListed", "A ballot lists several texts.")

# --- how it is marked -----------------------------------------------------------------------

SOLVED: Final = Trait("isSolved", "Its key lists the right answer, and no phone gets its counts.")
TYPED: Final = Trait("isTyped", "Its key lists what may be typed.")
NEEDS_KEY: Final = Trait("needsKey", "It cannot be asked without a right answer.")
BY_HAND: Final = Trait("canBeMarkedByHand", "It has no key, but the teacher may give marks.")
WITH_RULES: Final = Trait("hasRules", "Its polls note by which rules they are marked.")

# --- while the class answers ----------------------------------------------------------------

COLLECTED: Final = Trait("isCollected", "What is filled in and unsent is handed in when it closes.")
FREE_TEXT: Final = Trait("isFreeText", "What was handed in unfinished waits for approval.")
MODERATED: Final = Trait("canBeModerated", "The teacher can have all answers wait for approval.")
WATCHED: Final = Trait("isWatched", "The projector shows its results as they come.")
MANY_COUNTS: Final = Trait("changesManyCounts", "One ballot changes many counts that phones get.")

_QUESTION: Final = {VOTED, AWAITED}
_TYPED: Final = {*_QUESTION, WRITTEN, SOLVED, TYPED, WITH_RULES, COLLECTED}
_ARRANGED: Final = {*_QUESTION, WITH_OPTIONS, ARRANGED, SOLVED, NEEDS_KEY, COLLECTED}

KINDS: Final[dict[Kind, set[Trait]]] = {
    "single": {*_QUESTION, WITH_OPTIONS, CHOICE},
    "multiple": {*_QUESTION, WITH_OPTIONS, CHOICE, COLLECTED, MANY_COUNTS},
    "short": {*_TYPED, ONE_TEXT, NEEDS_KEY, MODERATED},
    "number": {*_TYPED},
    "matching": {*_ARRANGED},
    "ordering": {*_ARRANGED, ORDERED, REPEATING, WITH_RULES},
    "rating": {*_QUESTION},
    "ranking": {*_QUESTION, WITH_OPTIONS, ORDERED, COLLECTED, MANY_COUNTS},
    "text": {*_QUESTION, WRITTEN, ONE_TEXT, BY_HAND, COLLECTED, FREE_TEXT, MODERATED},
    "cloud": {*_QUESTION, WRITTEN, LISTED, COLLECTED, FREE_TEXT, MODERATED, WATCHED},
    "questions": {VOTED, WRITTEN, LISTED, MODERATED, WATCHED},
    "slide": set(),
}
"""In the order in which the form offers them."""

if TYPE_CHECKING:
    type Kind = str
else:
    type Kind = Literal[*KINDS]
