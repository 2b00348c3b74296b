"""The lessons of years fit at once, and a full storage refuses the teacher before a student."""

import json

import pytest

from ftweb.bridge.files.store import FileStore
from ftweb.errors import RequestError
from ftweb.files import find_manifests
from ftweb.testing import play
from tests.examples.test_voting_pages import run
from tests.examples.year import VOTING, Teacher

LESSONS = 400
LIMIT = 12 * 2**20

NEAR = """import { findNearLimits, measureState } from "./web/alerts/limits";
    const bytes = measureState(given), near = findNearLimits(given, given.lesson, bytes);
    console.log(JSON.stringify([bytes.storage, near.map(({ limit }) => limit)]));"""


def measure(state):
    return len(json.dumps(state, separators=(",", ":"), ensure_ascii=False).encode())


@pytest.fixture(scope="module")
def year():
    return Teacher().build_state(LESSONS, results=False)


@pytest.fixture(scope="module")
def version():
    with play(VOTING) as room:
        return room._server.version


@pytest.mark.release(part="variants")
def test_400_lessons_with_their_results_leave_room_to_teach(year, version, tmp_path):
    with play(VOTING, state=year, version=version) as room:
        Teacher().give_lesson(room, "next")
        state = room.join("laptop", presenter=True).state
        assert [len(one["polls"]) for one in room.archived.values()] == [10, 10]
        assert measure(room.join("phone").state) < 10_000
    assert (len(state["lessons"]), len(state["_archive"])) == (LESSONS + 2, 2 * LESSONS + 2)

    store = FileStore(tmp_path / "files")
    for manifest in find_manifests(state):
        store.add_manifest(manifest)
    assert len(store.manifests()) == 7 * (LESSONS + 1)
    assert "files" not in store.find_low_room()

    size, near = run(tmp_path / "page", NEAR, state)
    assert near == []
    assert size == pytest.approx(measure(state), abs=500)


def test_a_lesson_that_was_left_is_resumed_with_its_votes(year, version):
    with play(VOTING, state=year, version=version) as room:
        teacher, phone = room.join("teacher", presenter=True), room.join("phone")
        poll = teacher.send({"type": "create_poll", "kind": "rating", "question": "How was it?"})
        phone.send({"type": "vote", **poll, "choice": "3"})
        for lesson_id in ("laaabaaaa", "l0"):
            teacher.send({"type": "select_lesson", "lesson_id": lesson_id})
        assert teacher.send({"type": "tally", **poll})["voters"] == 1


def test_a_full_storage_warns_then_refuses_the_teacher_and_still_takes_votes(version, tmp_path):
    with play(VOTING) as room:
        state = room.state
    state["_filler"] = ["x" * (LIMIT - 520 * 1024)]
    assert run(tmp_path, NEAR, state)[1] == ["storage"]
    with play(VOTING, state=state, version=version) as room:
        teacher = room.join("teacher", presenter=True)
        question = {"type": "create_poll", "kind": "text", "question": "Why?"}
        poll = teacher.send(question)
        for number in range(60):
            answer = f"{number} " + "because " * 20
            room.join(str(number)).send({"type": "vote", **poll, "choice": answer})
        assert measure(room.state) > LIMIT - 512 * 1024
        with pytest.raises(RequestError) as caught:
            teacher.send(question)
        assert caught.value.code == "no_room"


def test_one_class_cannot_take_the_room_of_the_lessons(version, tmp_path):
    question = {"type": "create_poll", "kind": "rating", "question": "How was it?"}
    with play(VOTING) as room:
        poll_id = room.join("teacher", presenter=True).send(question)["poll_id"]
        state = room.state
    state["polls"][poll_id]["_filler"] = "x" * 5632 * 1024
    assert run(tmp_path, NEAR, state)[1] == ["runs"]
    with play(VOTING, state=state, version=version) as room:
        teacher = room.join("teacher", presenter=True)
        with pytest.raises(RequestError) as caught:
            teacher.send(question)
        assert caught.value.code == "no_room"
        teacher.send({"type": "start_run", "lesson_id": "l0"})
        teacher.send(question)


def test_paused_runs_leave_a_storage_that_is_nearly_full(version):
    with play(VOTING) as room:
        state = room.state | {"_filler": ["x" * (LIMIT - 800 * 1024)]}
    with play(VOTING, state=state, version=version) as room:
        teacher = room.join("teacher", presenter=True)
        teacher.send({"type": "create_poll", "kind": "rating", "question": "How was it?"})
        teacher.send({"type": "select_lesson", **teacher.send({"type": "create_lesson"})})
        assert list(room.archived) == ["r1"]
