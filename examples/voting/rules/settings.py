"""The plain settings of a question. After a change, run ``web/generate.py``.

A row is all that messages, the state, corrections, lesson files, term files and merging need. A
question has a member for each setting that its kind takes and that differs from its default. Phones
get them all once it is asked, so none may give the answer away.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import KW_ONLY, dataclass
from typing import Final, Literal

from rules import limits
from rules.kinds import ARRANGED, CHOICE, KINDS, TYPED, VOTED, Kind

type Effect = Literal["timing", "display", "meaning", "marking"]
"""What a setting changes. That decides what happens when it is corrected.

- ``timing``: how a round is run. A correction holds from the next round on.
- ``display``: what students see. Phones draw the ballot again, and votes stay.
- ``meaning``: that, and what a ballot means. Other classes then had another question, and are
  offered no corrections of this one.
- ``marking``: the marks. Votes are marked again, and other classes are offered the correction.
"""


@dataclass(frozen=True)
class Setting:
    """One row of the table.

    Attributes:
        about: a sentence for the comment on the pages' type.
        default: what holds if a question has none. A switch is off, and a text empty.
        least, most: a number's range. A text is one line of up to ``most`` characters.
    """

    about: str
    _: KW_ONLY
    type: type[bool | int | float | str]
    effect: Effect
    kinds: Iterable[Kind]
    default: float | None = None
    least: float = 0
    most: float | None = None

    def get_default(self) -> object:
        """Return the value that is not stored."""
        return self.type() if self.type in (bool, str) else self.default


SETTINGS: Final = {
    "seconds": Setting(
        "The time limit.",
        type=int,
        effect="timing",
        kinds=VOTED,
        least=limits.LEAST_SECONDS,
        most=limits.MOST_SECONDS,
    ),
    "weight": Setting(
        "How much it counts. 0 leaves it out of the marks.",
        type=float,
        effect="marking",
        kinds=KINDS,
        default=1,
        most=limits.MOST_WEIGHT,
    ),
    "partial": Setting(
        "A part of the right answers earns a part of the mark.",
        type=bool,
        effect="marking",
        kinds=("multiple", *ARRANGED),
    ),
    "unit": Setting(
        "It stands behind the number.",
        type=str,
        effect="meaning",
        kinds=("number",),
        most=limits.UNIT_CHARS,
    ),
    "strict": Setting(
        "Capitals and accents count in a short answer, and the form in a number.",
        type=bool,
        effect="marking",
        kinds=TYPED,
    ),
    "shuffled": Setting(
        "Each phone shows the options in an order of its own.",
        type=bool,
        effect="display",
        kinds=(*CHOICE, "ranking"),
    ),
}
"""Add a row at the end, since stored questions and files have their members in this order."""


def list_settings(*effects: Effect) -> tuple[str, ...]:
    """Return the names of the settings that have one of these effects."""
    return tuple(name for name, setting in SETTINGS.items() if setting.effect in effects)
