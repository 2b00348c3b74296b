"""The model of who is who: classes, students, and the *roll* of a run.

1. Classes and students are known by ids. Their names are labels, which the teacher can change.
2. A ballot belongs to a device. A *seat* says which student that device was in this run.
3. The devices in a student's entry are only hints at who sits there today.
4. Merging, deleting and the teacher's *amendments* change no ballot or seat, so all can be undone.
5. A phone that stands by has the roll of the class in progress, and the state has no other.
   A presenter's page makes the next run's list from the archive and from the class's sealed
   *edits* (``web/classes/list.ts``), and sends it with ``put_students``.

``pages/lib/types.d.ts`` has the same types, and ``web/rules/roll.ts`` the same rules.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Container
from functools import lru_cache
from typing import Annotated, Any, Final, Literal, NotRequired, TypedDict

from msgspec import Meta
from rules.limits import DEVICES, LESSON_QUESTIONS, NAMES

from ftweb import Refusal

PARKED: Final = "~"
"""Begins a key that holds ballots in place of a device (seats.py). No device's id has it."""
_COLUMN_QUESTIONS: Final = 10 * LESSON_QUESTIONS
"""A lesson may get other questions between the sittings of one column."""

type Id = Annotated[str, Meta(pattern=r"^s[0-9a-f]{1,16}x{0,50}\Z")]
type Code = Annotated[str, Meta(pattern=r"^[A-Z2-9]{6}\Z")]
type ShortId = Annotated[str, Meta(max_length=256)]
type DeviceId = Annotated[str, Meta(max_length=64)]
type Proof = Literal["device", "name", "new", "code"]
"""A device was recognised, typed a listed name, typed a new one, or had the code or consent."""


class Student(TypedDict, total=False):
    """An entry in a class's list, or the members of one that change."""

    name: str
    code: Code
    """A roll has it apart from her entry (codes.py)."""
    devices: Annotated[list[DeviceId], Meta(max_length=DEVICES)]
    addresses: Annotated[dict[DeviceId, ShortId], Meta(max_length=2 * DEVICES)]
    """By each of these, the address of the laptop at which it is known (phones.py)."""
    used: Annotated[dict[DeviceId, int], Meta(max_length=DEVICES)]
    """By each other device that she has had, how often she has since been its only user."""
    into: Id | None
    deleted: bool
    unapproved: bool
    unlisted: bool
    """She typed a name that the list lacked, and the teacher has not looked at it yet."""
    enrolled: float
    """Lessons that began before this time do not count against her."""


type Students = dict[str, Student]


class Seat(TypedDict):
    """Whose answers a device's are."""

    student: str
    by: Proof
    sitting: NotRequired[int]
    """How often the run had been reopened when the device last named itself or answered."""
    answered: NotRequired[bool]
    left: NotRequired[int]
    """This is no device, but the place of the answers that she gave on one that she has left."""
    doubted: NotRequired[bool]
    """These parked answers may be another pupil's, so the teacher is asked."""
    late: NotRequired[bool]
    """It came when the lesson was over, and may be early for the next class."""


type Marks = Annotated[float, Meta(ge=0, le=100_000)]


class GivenMarks(TypedDict):
    """Marks that the teacher gave by hand (``web/results/hand-marks.ts``)."""

    marks: Marks
    of: dict[ShortId, Annotated[float, Meta(ge=0)]]
    """The weights that the questions had for which they were given."""
    beside: NotRequired[list[ShortId]]
    """The sittings that were joined to the column since."""


class Amendments(TypedDict, total=False):
    """The teacher's corrections on top of the ballots. In a message, None undoes one."""

    owners: dict[ShortId, Id | None]
    """By device, the student who gets its answers."""
    marks: dict[Id, GivenMarks | Marks | Literal["excused", "absent"] | None]
    rounds: dict[ShortId, ShortId | None]
    """By a question's first round, the one that counts."""
    answers: dict[ShortId, Annotated[float, Meta(ge=0, le=1)] | None]
    """By question and text, an open answer's share of the weight."""


class Card(TypedDict):
    """What a phone is told about the student that it is taken for."""

    id: str
    name: str
    canDisown: NotRequired[bool]
    unlisted: NotRequired[bool]
    earlier: NotRequired[EarlierWork]


class Offer(TypedDict):
    """The listed names that are close to what a phone has typed."""

    typed: str
    names: list[str]
    tries: int


class ByDevice[Value](TypedDict):
    """Values of which each phone gets only its own."""

    _of: dict[str, Value]


ListOrigin = TypedDict("ListOrigin", {"class": str, "edits": int, "at": float})
"""Whose list a roll has, with how many of the class's edits, and since when."""


class ColumnLink(TypedDict):
    """Says whose column of the term a run shares (records/sittings.py), and since when."""

    of: ShortId | None
    at: float


class EarlierWork(TypedDict):
    """What a student has from the earlier sittings."""

    answered: Annotated[str, Meta(pattern=rf"^[0-3]{{0,{_COLUMN_QUESTIONS}}}\Z")]
    """For each earlier question, one of the digits in ``rules/earlier.py``."""
    points: Annotated[int, Meta(ge=0)]
    marks: Annotated[float, Meta(ge=0)]


class EarlierAnswer(TypedDict, total=False):
    """A student's answer from an earlier sitting, as her phone shows it."""

    choice: str | list[str]
    text: str
    """It stands in place of a choice that today's question could not show."""
    credit: Annotated[float, Meta(ge=0, le=1)] | None
    """What it has earned, if today's key cannot tell. It is None until that key is shown."""


class OwnAnswers(TypedDict):
    """The earlier answers of the students on some devices. Each phone gets only its own."""

    _of: dict[str, dict[str, EarlierAnswer]]
    _students: dict[str, str]
    """By device, whose they are."""


class Earlier(TypedDict):
    """What a run has to know of its earlier sittings."""

    questions: list[str]
    shown: dict[str, float]
    """The weights of the questions whose right answer is known. Only these have earned anything."""
    _work: dict[str, EarlierWork]
    answers: NotRequired[OwnAnswers]


class Roll(TypedDict, total=False):
    """A run's students and their devices. It is stored as the lesson's ``names``."""

    _students: Students
    _seats: dict[str, Seat]
    _amendments: Amendments
    _changed: dict[str, float]
    """When each amendment was made or undone, by its kind and key, and when the run was filed."""
    _listed: ListOrigin
    _address: str
    """Where phones join today."""
    _sitting: int
    """How often the run has been reopened. Tablets change hands between two sittings."""
    _catch_up: str
    _column: ColumnLink
    _own_devices: bool
    """The run has had marked self-paced work (hosting.py)."""
    earlier: Earlier
    codes_required: bool

    # Personal codes (codes.py), and the notes about them (code_notes.py).
    _codes: dict[str, str]
    codes: ByDevice[str]
    _void_codes: dict[str, bool]
    code_status: ByDevice[Literal["due", "shown"]]

    # Disputes (claims.py), and limits on what a phone may try (attending.py).
    claims: ByDevice[str]
    _removed: list[str]
    _former: dict[str, str]
    """By device, the name that the teacher has removed."""
    _answered: dict[str, list[str]]
    """By device, the polls that it had answered by then."""
    _shut_out: dict[str, bool]
    """Those of them that the teacher has shut out. Their answers are offered to nobody."""
    offers: ByDevice[Offer]
    _guesses: dict[str, int]
    _disowned: dict[str, int]

    # These follow from the rest (cards.py).
    _of: dict[str, str]
    cards: ByDevice[Card]


class SchoolClass(TypedDict):
    """What is stored of a class between its lessons."""

    name: str
    edits: list[str]
    codes_required: NotRequired[bool]
    changed_at: NotRequired[float]
    """When its name or its need for codes was last changed."""
    erased_at: NotRequired[float]
    """When a student was last deleted for good."""


class State(TypedDict):
    """The parts of the state that classes and students have to do with."""

    run: dict[str, Any]
    lesson: str
    lessons: dict[str, Any]
    polls: dict[str, Any]
    settings: dict[str, bool]
    _classes: dict[str, SchoolClass]
    _paused: dict[str, Any]
    _archive: dict[str, Any]


def get_roll(state: State) -> Roll:
    """Return the roll of the run in progress."""
    roll: Roll = state["lessons"][state["lesson"]]["names"]
    return roll


def copy_students(roll: Roll) -> Students:
    """Return a copy of the list, which is quicker to read than a draft."""
    return roll.get("_students", {}).copy()


def copy_seats(roll: Roll) -> dict[str, Seat]:
    """Return a copy of the seats, which is quicker to read than a draft."""
    return roll.get("_seats", {}).copy()


def copy_owners(roll: Roll, *, parked: bool = False) -> dict[str, str]:
    """Return by device to whom the teacher has given its answers. ``parked`` adds such keys."""
    owners = roll.get("_amendments", {}).get("owners", {}).copy()
    return {key: one for key, one in owners.items() if one and (parked or key[:1] != PARKED)}


@lru_cache(maxsize=4096)  # each new name is compared with all others
def normalize_name(name: str) -> str:
    """Return a name without its case, width, kind of apostrophe and invisible characters."""
    plain = unicodedata.normalize("NFKC", name).replace("\u2019", "'").casefold()
    return re.sub("[\xad\u1160\u200b-\u200f\u2060-\u2064\u2800\ufe0f\ufeff]", "", plain).strip()


def make_id(name: str, taken: Container[str] = ()) -> str:
    """Return the id for a new class or student: the FNV-1a hash of its name, unless that is taken.

    So both sides of a split make the same id, and a lesson that was held without a list finds its
    students after a renaming too.
    """
    number = 0xCBF29CE484222325
    for byte in normalize_name(name).encode():
        number = (number ^ byte) * 0x100000001B3 % 2**64
    made = f"s{number:x}"
    while made in taken:
        made += "x"
    return made


def find_student(students: Students, name: str) -> str | None:
    """Return the id of the student who has this name."""
    wanted = normalize_name(name)
    return next(
        (key for key, one in students.items() if normalize_name(one["name"]) == wanted), None
    )


def follow_merges(students: Students, student_id: str) -> str:
    """Return the id of the student that this one was merged into, or else her own."""
    for _ in students:
        into = students[student_id].get("into")
        if into is None or into not in students:
            return student_id
        student_id = into
    raise Refusal("bad_name", "A student cannot be merged into themselves.")


def list_attendees(roll: Roll) -> dict[str, list[str]]:
    """Return each present student's devices by her id, in the order in which their ballots count.

    Her own come first, then those that the teacher gave her, then those of merged students.
    """
    students, owners = copy_students(roll), copy_owners(roll, parked=True)
    places = {
        device: (seat["student"], seat.get("left", 0))
        for device, seat in copy_seats(roll).items()
        if not seat.get("late")
    }
    places |= {device: (owner, NAMES) for device, owner in owners.items() if owner in students}
    found: dict[str, list[tuple[str, int, str]]] = {}
    for device, (own, rank) in places.items():
        counted = follow_merges(students, own)
        if not students[counted].get("deleted"):
            found.setdefault(counted, []).append(("" if own == counted else own, rank, device))
    return {key: [device for *_, device in sorted(ranked)] for key, ranked in found.items()}
