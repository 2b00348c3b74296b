"""Names classes, lessons and students for ftweb's notices, commands and verdicts.

Only the laptop imports this module, so not-for-tabs.txt names it. The keys of its phrases are
translated in pages/words/presenter.
"""

from __future__ import annotations

import datetime
import math
import time
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final, NotRequired, TypedDict

import ballots
import lessons
import msgspec
from people.matching import fold_name
from people.roll import Roll, SchoolClass, get_roll, list_attendees
from records.untying import untie_run
from rules.kinds import WITH_OPTIONS

from ftweb import Item, Part, PastRequest, Phrase

ADVICE: Final = Phrase(
    "Nothing is lost: the presenter's page on the laptop whose data is set aside offers to add its "
    "lessons, classes and results."
)

NAMED_QUESTIONS: Final = 5
QUESTION_CHARS: Final = 80

_ASPECTS: Final = {
    "question": Phrase("in its text"),
    "picture": Phrase("in its picture"),
    **dict.fromkeys(("options", "targets"), Phrase("in its options")),
    **dict.fromkeys(("commitment", "_sealed", "_explanation"), Phrase("in its right answer")),
}
_MATERIAL: Final = ("_title", "_decks", "_files", "_handouts")
_UNPREPARED: Final = {"quick", "first"}
"""A quick poll and a further round come into a lesson while it is given."""


class Poll(TypedDict):
    """The members of a question or a poll that are named."""

    kind: str
    question: str
    options: NotRequired[list[str]]
    targets: NotRequired[list[str]]
    named: NotRequired[bool]


class RunLabel(TypedDict):
    """What a run is called. The archive has this under ``about``."""

    name: str
    title: str
    date: float | None
    students: int


class Run(TypedDict):
    """A run in progress, paused or archived."""

    id: str
    name: str
    title: str
    date: float | None
    polls: dict[str, Any]
    names: Roll


# --- what a state holds ---------------------------------------------------------------------


def list_items(state: Any) -> Iterator[Item]:
    """List the results, the lessons and the class lists, the latest results first."""
    yield from _list_results(state)
    for lesson_id in reversed(state["lessons"]):
        yield from _list_lesson(state, lesson_id)
    register: dict[str, SchoolClass] = state["_classes"]
    for class_id, entry in register.items():
        if entry["edits"]:
            text = Phrase("the list of class {}", entry["name"])
            yield Item(key=f"class {class_id}", text=text, version=[entry["name"], entry["edits"]])


def _list_results(state: Any) -> list[Item]:
    found: dict[str, tuple[RunLabel, object]] = {}
    for run_id, item in state["_archive"].items():
        about = item["about"]
        if not about.get("unused"):
            # Its file is no guide, since each laptop seals the same run differently.
            counts = [about["students"], about["questions"], len(about.get("amendments", ()))]
            found[run_id] = about, [about["name"], counts, sorted(about.get("corrections", ()))]
    for run in _list_open_runs(state):
        if students := _count_students(run):
            label = RunLabel(
                name=run["name"], title=run["title"], date=run["date"], students=students
            )
            votes = {poll_id: _list_votes(poll) for poll_id, poll in run["polls"].items()}
            found[run["id"]] = label, [run["name"], votes, run["names"].get("_amendments")]
    latest = sorted(found.items(), key=lambda pair: -(pair[1][0]["date"] or 0))
    return [
        # Two laptops may have counted to the same id.
        Item(key=f"run {run_id} {label['date']}", text=_name_run(label), version=version)
        for run_id, (label, version) in latest
    ]


def _list_votes(poll: Any) -> object:
    """Return a poll's answers. Anonymous ones lack their keys, which a backup changes."""
    return poll["_of"] if poll.get("named") else sorted(map(str, poll["_of"].values()))


def _list_open_runs(state: Any) -> list[Run]:
    """Return the paused runs and the one in progress."""
    run = state["run"]
    current: Any = {"id": run["id"], "name": run["_name"], "date": run["_date"]}
    current |= {"lesson_id": state["lesson"], "polls": state["polls"], "names": get_roll(state)}
    return [
        one | {"title": state["lessons"][one["lesson_id"]]["_title"]}
        for one in (*state["_paused"].values(), current)
    ]


def _count_students(run: Run) -> int:
    voters = (int(poll["voters"]) for poll in run["polls"].values())
    return max([len(list_attendees(run["names"])), *voters])


def _name_run(label: RunLabel) -> Phrase:
    count, name = label["students"], label["name"] or Phrase("a class")
    students = Phrase("1 student") if count == 1 else Phrase("{n} students", count)
    return Phrase.join(", ", [name, label["title"], _find_day(label["date"]), students])


def _name_lesson(title: str) -> Phrase:
    return Phrase("the lesson {}", title) if title else Phrase("a lesson without a title")


def _find_day(date: float | None) -> datetime.date | None:
    return None if date is None else datetime.date(*time.localtime(date)[:3])


def _list_lesson(state: Any, lesson_id: str) -> Iterator[Item]:
    """Yield a lesson's item, unless it has neither a title nor any content."""
    lesson = state["lessons"][lesson_id]
    stored = (state["_questions"][poll_id] for poll_id in lesson["_order"])
    # Quick polls belong to a run. Sealed members differ between copies of the same question.
    members = [name for name in (*lessons.WRITTEN_DOWN, "page") if not name.startswith("_")]
    questions = [[one.get(name) for name in members] for one in stored if not one.get("quick")]
    title, handouts = lesson["_title"], lesson.get("_handouts", [])
    if title or questions or handouts:
        text = _name_lesson(title)
        yield Item(key=f"lesson {lesson_id}", text=text, version=[title, questions, handouts])


# --- backups --------------------------------------------------------------------------------


def drop_transient(state: Any) -> None:
    """Untie the anonymous ballots of every run that the state holds, as ending its class would."""
    current = {"polls": state["polls"], "names": get_roll(state)}
    waiting = [item["waiting"] for item in state["_archive"].values() if "waiting" in item]
    for run in (current, *state["_paused"].values(), *waiting):
        untie_run(run, math.inf)


# --- verdicts -------------------------------------------------------------------------------


def list_parts(state: Any) -> Iterator[Part]:
    """List the runs. Each includes its class's list, which says whose marks they are."""

    def get_list(class_id: str) -> object:
        return state["_classes"].get(class_id, {}).get("edits")

    for run_id, item in state["_archive"].items():
        about = item["about"]
        version = [item, get_list(about["class_id"])]
        yield Part(key=run_id, version=version, verdict=about.get("verdict"))
    for run in state["_paused"].values():
        version = [run, get_list(run["class_id"])]
        sources = _list_used_sources(state, run["lesson_id"], run["polls"], run["class_id"])
        yield Part(key=run["id"], version=version, sources=sources)
    run, lesson, roll = state["run"], state["lessons"][state["lesson"]], get_roll(state)
    yield Part(
        key=run["id"],
        version=[run, state["polls"], roll, lesson.get("scores"), get_list(run["_class"])],
        current=True,
        blank=not (state["polls"] or roll["_of"] or roll.get("_seats")),
        sources=_list_used_sources(state, state["lesson"], state["polls"], run["_class"]),
    )


def list_sources(state: Any) -> Iterator[object]:
    """List what later runs build on: the questions, their order, and the classes' lists."""
    yield from map(_get_content, state["_questions"].values())
    for lesson_id in state["lessons"]:
        yield _get_order(state, lesson_id)
    for class_id in state["_classes"]:
        yield from _list_edits(state, class_id)


def _list_used_sources(
    state: Any, lesson_id: str, polls: Mapping[str, object], class_id: str
) -> list[object]:
    """Return the sources of a run, once it has asked something."""
    if not polls:
        return []
    asked = [_get_content(state["_questions"][one]) for one in polls if one in state["_questions"]]
    return [*asked, _get_order(state, lesson_id), *_list_edits(state, class_id)]


def _get_content(question: Any) -> dict[str, object]:
    """Return what a question has in common with its copies. Clearing a flag is no edit."""
    return {name: question.get(name) for name in (*lessons.WRITTEN_DOWN, "page") if name != "_flag"}


def _get_order(state: Any, lesson_id: str) -> list[str]:
    """Return a lesson's id, and those of its prepared questions."""
    order, stored = state["lessons"].get(lesson_id, {}).get("_order", ()), state["_questions"]
    return [lesson_id, *(one for one in order if not stored.get(one, {}).keys() & _UNPREPARED)]


def _list_edits(state: Any, class_id: str) -> list[object]:
    """Return each edit of a class's list, and all together, since a host may also drop one."""
    edits = state["_classes"].get(class_id, {}).get("edits", [])
    return [*edits, [class_id, edits]]


def describe_difference(logged: Any, signed: Any, devices: Sequence[str]) -> Phrase:
    """Name the students whose phones have hosted, and all that differs."""
    runs = {run["id"]: run for run in _list_open_runs(logged)}
    owners: dict[str, None] = {}
    places = []
    for run in _list_open_runs(signed):
        names = _list_names(run["names"])
        owners |= dict.fromkeys(names[device] for device in devices if device in names)
        if found := _list_differences(runs.get(run["id"]), run):
            places.append(_add_place(Phrase.join("; ", found), run))
    if not places and _get_scores(logged) != _get_scores(signed):
        places.append(Phrase("the points"))
    places += _list_stored_differences(logged, signed)
    if not places and logged != signed:
        rest = Phrase("neither answers nor questions nor lists")
        places.append(Phrase("the settings") if logged["settings"] != signed["settings"] else rest)
    sentences = [Phrase("{} {}.", Phrase("What differs:"), place) for place in places]
    if owners:
        sentences.insert(0, Phrase("It is the phone of {}.", Phrase.join(", ", owners)))
    return Phrase.join(" ", sentences)


def _list_stored_differences(logged: Any, signed: Any) -> Iterator[Phrase]:
    """Name the prepared lessons, the class lists and the archived results that differ."""
    for lesson_id, lesson in (logged["lessons"] | signed["lessons"]).items():
        name = _name_lesson(lesson["_title"])
        pair = [state["lessons"].get(lesson_id, {}) for state in (logged, signed)]
        orders = [one.get("_order", []) for one in pair]
        found = [
            text
            for poll_id in dict.fromkeys(orders[1] + orders[0])
            if (
                text := _compare_question(*(s["_questions"].get(poll_id) for s in (logged, signed)))
            )
        ]
        if not found and orders[0] != orders[1]:
            found = [Phrase("the order of its questions")]
        if found:
            yield Phrase("{}: {}", name, Phrase.join("; ", _shorten_questions(found)))
        elif any(pair[0].get(member) != pair[1].get(member) for member in _MATERIAL):
            yield name
    for class_id, entry in (logged["_classes"] | signed["_classes"]).items():
        if _list_edits(logged, class_id) != _list_edits(signed, class_id):
            yield Phrase("the list of class {}", entry["name"])
    for run_id, item in (logged["_archive"] | signed["_archive"]).items():
        if logged["_archive"].get(run_id) != signed["_archive"].get(run_id):
            yield _name_run(item["about"])


def _compare_question(logged: Any, signed: Any) -> Phrase | None:
    """Name a prepared question and what differs in it, if anything does."""
    if logged is None and signed is None:
        return None
    if logged is None or signed is None:
        aspects = [Phrase("which was added") if signed is None else Phrase("which was removed")]
    else:
        theirs, own = _get_content(logged), _get_content(signed)
        other = Phrase("in its settings")
        aspects = [_ASPECTS.get(one, other) for one in own if own[one] != theirs[one]]
    name = _name_question(signed or logged)
    return Phrase.join(", ", [name, *dict.fromkeys(aspects)]) if aspects else None


def _name_question(question: Poll) -> Phrase:
    return Phrase('the question "{}"', _shorten(question["question"]))


def _shorten_questions(texts: list[Phrase]) -> list[Phrase]:
    more = [Phrase("further questions")] if len(texts) > NAMED_QUESTIONS else []
    return texts[:NAMED_QUESTIONS] + more


def _list_differences(logged: Run | None, signed: Run) -> list[Phrase]:
    polls, names = logged["polls"] if logged else {}, _list_names(signed["names"])
    found = [
        Phrase.join(", ", [_name_question(poll), _name_ballots(polls.get(key, {}), poll, names)])
        for key, poll in signed["polls"].items()
        if polls.get(key) != poll
    ]
    found = _shorten_questions(found)
    if logged is not None:
        marks = [run["names"].get("_amendments") for run in (logged, signed)]
        if marks[0] != marks[1]:
            found.append(Phrase("marks by hand"))
        elif logged["names"] != signed["names"]:
            found.append(Phrase("the students' names"))
    return found


def _name_ballots(logged: Any, signed: Any, names: Mapping[str, str]) -> Phrase | None:
    """Say whose answers were changed. Those in an anonymous poll are only counted."""
    theirs, own = logged.get("_of", {}), signed["_of"]
    changed = [device for device in own | theirs if own.get(device) != theirs.get(device)]
    if not (changed and signed.get("named")):
        return Phrase("in {n} of its answers", len(changed)) if changed else None
    first, name = changed[0], names.get(changed[0]) or Phrase("a student")
    answered = Phrase("where {} answered nothing", name)
    if (choice := own.get(first)) is not None:
        answered = Phrase('where {} answered "{}"', name, _shorten(_name_answer(signed, choice)))
    counted = Phrase("but nothing was counted")
    if (choice := theirs.get(first)) is not None:
        counted = Phrase('but "{}" was counted', _shorten(_name_answer(signed, choice)))
    words = Phrase("{} {}", answered, counted)
    if len(changed) == 1:
        return words
    more = Phrase("and 1 more") if len(changed) == 2 else Phrase("and {n} more", len(changed) - 1)
    return Phrase("{}, {}", words, more)


def _get_scores(state: Any) -> object:
    return state["lessons"][state["lesson"]].get("scores")


def _shorten(question: str) -> str:
    return question if len(question) <= QUESTION_CHARS else f"{question[: QUESTION_CHARS - 1]}…"


# --- requests that were set aside -----------------------------------------------------------


def describe_requests(
    state: Any, requests: Sequence[PastRequest], archive: Mapping[str, Any]
) -> Iterator[str | None]:
    """Name the student, the question and the answer of each vote, and the names that were typed.

    A vote in an anonymous poll stays anonymous. Only terminals show this, so it is plain English.
    """
    open_runs = _list_open_runs(state)
    known: dict[str, Run] = {**archive, **{run["id"]: run for run in open_runs}}
    namings: dict[tuple[str, str], list[tuple[int, str]]] = {}
    for at, one in enumerate(requests):
        if (kind := _get_text(one, "type")) in ("set_name", "not_me"):
            typed = _get_text(one, "name") if kind == "set_name" else ""
            namings.setdefault((_get_text(one, "run"), one.source.device_id), []).append(
                (at, typed)
            )
    names: dict[str, dict[str, str]] = {}
    for at, request in enumerate(requests):
        kind, run_id, poll_id = (_get_text(request, name) for name in ("type", "run", "poll_id"))
        run, device_id = known.get(run_id), request.source.device_id
        if run is None and not run_id:  # scripts leave it out
            asked = [one for one in known.values() if poll_id in one["polls"]]
            run = asked[0] if len(asked) == 1 else None
        poll: Poll | None = run["polls"].get(poll_id) if run else None
        poll = poll or state["_questions"].get(poll_id)
        if kind == "set_name":
            yield f"A student gave the name {_add_place(_get_text(request, 'name'), run)}."
        elif kind == "vote" and poll is not None:
            name = None
            if run is not None and poll.get("named"):
                if run["id"] not in names:
                    names[run["id"]] = _list_names(run["names"])
                stored = names[run["id"]].get(device_id, "")
                name = _find_voter(namings.get((run_id, device_id), []), at, stored)
            shown = _read_shown(request.message.get("version")) or poll
            answer = _name_answer(shown, request.message.get("choice"))
            question = _add_place(f'"{shown["question"]}"', run)
            yield f'{name or "A student"} answered "{answer}" to {question}.'
        else:
            yield None


class _Shown(TypedDict):
    kind: str
    question: str
    options: list[str]
    targets: NotRequired[list[str]]


def _read_shown(version: object) -> Any:
    """Return the question as a phone has shown it, if its vote says so. It may be edited since."""
    try:
        return msgspec.convert(version, _Shown)
    except msgspec.ValidationError:
        return None


def _find_voter(namings: Sequence[tuple[int, str]], place: int, stored: str) -> str:
    """Return who had a phone at a place in the list of requests, or "" if that is not known.

    Args:
        namings: the names typed on it, each with its place. "Not me" is an empty one.
        place: that of the vote.
        stored: the name that the run has for the phone.
    """
    before = [name for at, name in namings if at < place][-1:]
    after = [name for at, name in namings if at > place]
    # A name that was typed later may have been added to the run since.
    is_later = fold_name(stored) in map(fold_name, after[1:])
    known = before[0] if before else "" if is_later else stored
    return known or next(iter(after), "")


def _get_text(request: PastRequest, member: str) -> str:
    """Return a member of a message, or "" if it is no string: any phone may have sent anything."""
    value = request.message.get(member) if isinstance(request.message, dict) else None
    return value if isinstance(value, str) else ""


def _list_names(roll: Roll) -> dict[str, str]:
    """Return the students' names by device. Who came too late is no attendee, but has a name."""
    names = dict(roll.get("_of", {}))
    for student_id, devices in list_attendees(roll).items():
        names |= dict.fromkeys(devices, roll["_students"][student_id]["name"])
    return names


def _add_place(words: str | Phrase, run: Run | None) -> Phrase:
    """Add a run's class, lesson and day, in brackets."""
    place = Phrase.join(", ", [run["name"], run["title"], _find_day(run["date"])] if run else [])
    return Phrase("{} ({})", words, place) if place else Phrase("{}", words)


def _name_answer(poll: Poll, choice: object) -> str:
    """Return a choice with the options' texts in place of their ids."""
    chosen = [str(one) for one in (choice if isinstance(choice, list) else [choice])]
    options = poll.get("options", [])
    if poll["kind"] == "matching":
        targets = {str(at): text for at, text in enumerate(poll.get("targets", ()))}
        pairs = zip(options, chosen, strict=False)
        return ", ".join(f"{option}: {targets.get(one, one)}" for option, one in pairs)
    if poll["kind"] in WITH_OPTIONS:
        texts = dict(zip(ballots.option_ids(poll), options, strict=True))
        chosen = [texts.get(one) or one for one in chosen]
    return ", ".join(chosen)
