"""A script gets from today's voting app what it got from the app of its own release."""

import csv
import io
import random
import shutil
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from ftweb.errors import RequestError
from ftweb.testing import play
from ftweb.testing.room import Page, Room
from tests.examples.conftest import ada, refused, teacher
from tests.examples.test_voting_app import create, vote
from tests.examples.test_voting_lessons import KEY, committed, do, name
from tests.examples.test_voting_pages import run
from tests.examples.test_voting_results import archived, tables
from tests.examples.test_voting_runs import first_class, reopen, saved_by_1_0
from tests.versions.releases import ROOT, unpack_app

TODAY = ROOT / "examples" / "voting"
CHOICES = {
    "single": "1", "multiple": ["0", "2"], "ranking": ["2", "0", "1"], "rating": 4,
    "text": "Paris", "cloud": ["a", "b"], "questions": ["Why?"],
}  # fmt: skip
STEPS = ("open_poll", "close_poll", "select_poll", "show_results", "hide_results", "delete_poll")


def compare(release: str, script: Callable[[Room], Any], state: Any = None) -> None:
    with play(unpack_app(release, "voting"), state=state) as room:
        expected = script(room)
    with play(TODAY, state=state) as room:
        assert script(room) == expected


def question(kind: str) -> dict[str, Any]:
    options = ["x", "y", "z"] if kind in ("single", "multiple", "ranking") else []
    return {"kind": kind, "question": f"{kind}?", "options": options}


def random_script(room: Room, seed: int, restarts: list[dict[str, str]]) -> list[Any]:
    """Send the messages of 1.0 across several lessons. Returns each with its reply."""
    draw, boss, students = random.Random(seed), teacher(room), [room.join(one) for one in "abc"]
    kinds, lessons, log = {"p0": "single"}, ["l0"], []

    def send(page: Page, message: dict[str, Any]) -> Any:
        try:
            reply = page.send(message)
        except RequestError as error:
            reply = {"refused": error.code}
        log.append((message, reply))
        return reply or {}

    for _ in range(300):
        student, kind = draw.choice(students), draw.choice(list(CHOICES))
        poll = {"poll_id": draw.choice(list(kinds)[-6:])}
        lesson = {"lesson_id": draw.choice(lessons[-3:])}
        messages = [
            *({"type": step, **poll} for step in STEPS),
            *({**restart, **lesson} for restart in restarts),
            {"type": "create_poll", **question(kind), **lesson, "open": draw.random() < 0.8},
            {"type": "create_poll", **question("single"), "key": committed()},
            {"type": "create_poll", **question(kind), "replaces": poll["poll_id"]},
            {"type": "quick_poll", **question(kind)},
            {"type": "reveal", **poll, "key": KEY},
            {"type": "moderate", **poll, "answer": "Paris", "show": draw.random() < 0.5},
            {"type": "move_poll", **poll, "to": 0},
            {"type": "remove_name", "device_id": student.device_id},
            {"type": "settings", "moderated": draw.random() < 0.3},
            {"type": "create_lesson"},
            {"type": draw.choice(["select_lesson"] * 2 + ["delete_lesson"]), **lesson},
        ]
        reply = send(boss, message := draw.choice(messages))
        if "lesson_id" in reply:
            lessons.append(reply["lesson_id"])
        elif "kind" in message and "poll_id" in reply:
            kinds[reply["poll_id"]] = message["kind"]
        current = student.state["current"] or poll["poll_id"]
        send(student, {"type": "vote", "poll_id": current, "choice": CHOICES[kinds[current]]})
        send(student, {"type": "set_name", "name": draw.choice("ABCD")})
        send(boss, {"type": "tally", **poll})
    return [*log, list(room.state["_questions"])]


@pytest.mark.parametrize("seed", range(2))
def test_a_script_for_1_0_gets_the_replies_of_1_0(seed: int) -> None:
    restarts = [{"type": "restart_lesson"}]
    compare("1.0", partial(random_script, seed=seed, restarts=restarts))


def test_a_script_for_1_1_gets_the_replies_of_1_1() -> None:
    restarts = [{"type": "restart_lesson", "name": "7b"}, {"type": "start_run"}]
    compare("1.1-final", lambda room: (random_script(room, 0, restarts), [*room.archived]))


def ask_in_rounds(room: Room, seed: int) -> list[Any]:
    """Send what opens, closes and reveals rounds of quiz questions. Returns each with its reply."""
    draw, boss, students = random.Random(seed), teacher(room), [room.join(one) for one in "abc"]
    steps = ("ask_again", "open_poll", "reopen_poll", "close_poll", "select_poll", "show_results")
    log: list[Any] = []

    def send(page: Page, **message: Any) -> Any:
        try:
            reply = page.send(message)
        except RequestError as error:
            reply = {"refused": error.code}
        log.append((message, reply))
        return reply

    for _ in range(12):
        rounds = [create(room, key=committed())]
        for _ in range(14):
            poll = {"poll_id": draw.choice(rounds)}
            student, choice = draw.choice(students), draw.choice("01")
            send(student, type="vote", poll_id=rounds[-1], choice=choice)
            send(student, type="vote", **poll, choice=choice)
            messages = [
                *({"type": step, **poll} for step in (*steps, "ask_again")),
                {"type": "reveal", **poll, "key": KEY},
                {"type": "show_finale", "keys": {poll["poll_id"]: KEY}},
                {"type": draw.choice(["start_paced", "start_paced", "stop_paced", "end_paced"])},
            ]
            reply = send(boss, **(message := draw.choice(messages)))
            if message["type"] == "ask_again" and "poll_id" in reply:
                rounds.append(reply["poll_id"])
            send(boss, type="tally", **poll)
        send(boss, type="delete_poll", poll_id=rounds[0])
    return log


@pytest.mark.parametrize("seed", range(2))
def test_a_script_for_1_2_gets_the_replies_of_1_2_in_every_round(seed: int) -> None:
    compare("1.2-final", partial(ask_in_rounds, seed=seed))


def restart_another(room: Room) -> tuple[str, str]:
    """Give two lessons, and restart the second. Returns polls of the first."""
    polls = first_class(room)
    other = do(room, "create_lesson")
    vote(room, create(room, **other), "0")
    do(room, "restart_lesson", **other)
    return polls


def test_a_restart_leaves_other_lessons_their_votes_as_in_1_0() -> None:
    def script(room: Room) -> Any:
        quiz, written = restart_another(room)
        return [
            ada(room).send({"type": "tally", "poll_id": quiz}),
            *(do(room, step, poll_id=written) for step in ("tally", "reopen_poll", "tally")),
            ada(room).state["lessons"]["l0"]["scores"],
        ]

    compare("1.0", script)


@pytest.mark.parametrize(
    "then",
    [
        lambda room: None,
        lambda room: reopen(room, "r1"),
        lambda room: do(room, "delete_run", run_id="r1"),
        lambda room: do(room, "restart_lesson", lesson_id="l0"),
        lambda room: do(room, "select_lesson", lesson_id="l0"),
        lambda room: do(room, "start_run", lesson_id="l0"),
    ],
)
def test_a_restart_archives_all_lessons_as_in_1_1(then: Callable[[Room], Any]) -> None:
    def script(room: Room) -> Any:
        restart_another(room)
        then(room)
        runs = {key: room.archived[key] | {"date": 0} for key in room.state["_archive"]}
        for poll in (poll for one in runs.values() for poll in one["polls"].values()):
            poll.pop("_interrupted", None)  # a member that 1.1 lacks, as are those below
            poll.pop("_voted_at", None)
            poll.pop("_closed_at", None)
        for one in runs.values():
            one.pop("class_id", None)
            one["names"] = {"_of": one["names"]["_of"]}
        return runs, room.state["run"]["id"]

    compare("1.1-final", script)


def test_a_full_archive_stops_no_script_for_1_0_and_loses_no_class() -> None:
    with play(TODAY) as room:
        about = {"name": "", "class_id": room.state["run"]["_class"]}
        full = {f"old{number}": {"about": about, "file": {}} for number in range(1500)}
        state = room.state | {"_archive": full}
    with play(TODAY, state=state, version=3) as room:
        restart_another(room)
        assert (room.state["polls"], room.state["_archive"]) == ({}, full)
        create(room)
        do(room, "rename_run", name="7a")
        restart = {"type": "restart_lesson", "lesson_id": room.state["lesson"]}
        assert refused(teacher(room), restart) == "archive_full"


def test_a_large_state_keeps_all_its_lessons_as_in_1_0() -> None:
    def script(room: Room) -> Any:
        do(room, "select_lesson", lesson_id="l1")
        do(room, "restart_lesson", lesson_id="l0")
        return [do(room, "tally", poll_id=f"p{number}-0") for number in range(1, 15)]

    compare("1.0", script, saved_by_1_0(lessons=15, students=200))


def test_the_csv_files_begin_with_the_columns_of_1_0(tmp_path: Path) -> None:
    def teach(room: Room) -> None:
        name(room, "ada", "ben")
        do(room, "settings", names=True)
        for kind, choice in CHOICES.items():
            vote(room, create(room, **question(kind)), choice)
            create(room, **question(kind))
        vote(room, quiz := create(room, key=committed()), "1")
        do(room, "reveal", poll_id=quiz, key=KEY)

    app = unpack_app("1.0", "voting")
    shutil.copytree(app / "pages", tmp_path / "old")
    script = """
        import { byOption, byStudent } from "./old/presenter/csv.js";
        console.log(JSON.stringify([byOption, byStudent].map(to => to(given, given.lessons.l0))));
    """
    with play(app) as room:
        teach(room)
        texts = run(tmp_path, script, room.state)
    with play(TODAY) as room:
        teach(room)
        for text, table in zip(texts, tables(tmp_path, archived(room)), strict=True):
            expected = list(csv.reader(io.StringIO(text[1:])))
            assert [line[: len(expected[0])] for line in table] == expected
