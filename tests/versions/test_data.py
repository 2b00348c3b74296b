"""What each built-in app saved with a release opens whole in today's app."""

import contextlib
import json
import logging

import httpx
import pytest

from ftweb.app import load_app
from ftweb.bridge import BridgeConfig
from ftweb.files import find_manifests
from tests.bridge.conftest import PATIENCE, QUICK, Bridge, runtime_dir
from tests.bridge.laptops import QUESTION as QUICK_POLL
from tests.bridge.test_auditing import fetch_verdicts
from tests.versions.lessons import HANDOUT, KEY, QUESTION, Running
from tests.versions.releases import APPS, RELEASES, ROOT, WITH_TERM, unpack
from tests.versions.term import CHOICES, LISTED

__all__ = ["runtime_dir"]

SINCE_1_0 = [release for release in RELEASES if release != "0.1"]
BEFORE_1_3 = {"0.1", "1.0", "1.1", "1.1-final", "1.2", "1.2-final"}
"""These checked no results, and their voting app knew classes and students by name."""


@pytest.fixture
def opened(release, tmp_path, runtime_dir):
    @contextlib.asynccontextmanager
    async def open_data(app, *, hosted=True, folder=None, audits=False):
        data = unpack(release, tmp_path) / (folder or f"data/{app}")
        app_dir = ROOT / "examples" / app
        server = load_app(app_dir)
        config = BridgeConfig.create(
            name="tests",
            app_dir=app_dir,
            data_dir=data,
            initial_state=server.initial_state,
            version=server.version,
            host="127.0.0.1",
            port=0,
            mdns=False,
            runtime_dir=runtime_dir,
            settings=QUICK,
            audits=audits,
        )
        bridge = Bridge(config)
        await bridge.start()
        try:
            if hosted:
                # The term's data has a newer join code, which a presenter does not need.
                await (await bridge.tab(server, bridge.prover(presenter=audits))).hosts()
            tokens = json.loads((data / "identity.json").read_text())
            running = Running(app_dir, data, {**tokens, "port": bridge.port}, None)
            async with running.teacher() as teacher:
                await teacher.wait_for(lambda state: True, PATIENCE)
                yield running, teacher
        finally:
            await bridge.stop()

    return open_data


def loose_polls(state):
    """An upgraded voting state as 0.1 had it, where a poll stayed open behind the current one."""
    assert [poll["status"] for poll in state["polls"].values()] == ["closed", "open"]
    polls = {}
    for poll_id in state["lessons"][state["lesson"]]["_order"]:
        poll = state["polls"].get(poll_id)
        polls[poll_id] = state["_questions"][poll_id] | (
            {"status": "open", "shown": poll["shown"], "ballots": poll["_of"]}
            if poll
            else {"status": "ready", "shown": False, "ballots": {}}
        )
    return {"created": state["created"], "current": state["current"], "polls": polls}


def without_ids(state, saved):
    """An upgraded voting state as 1.2 had it, which knew classes and students by name."""
    del state["run"]["_class"]
    for lesson in state["lessons"].values():
        assert len(lesson.pop("_versions", "")) == 6 * bool(lesson["_title"] or lesson["_order"])
    for item in state["_archive"].values():
        about = item["about"]
        assert state["_classes"][about.pop("class_id")]["name"] == about["name"]
    if "_classes" not in saved:
        assert state.pop("_classes") == {}
    roll, before = (one["lessons"][one["lesson"]]["names"] for one in (state, saved))
    seated = {device: seat["student"] for device, seat in roll.pop("_seats").items()}
    assert {device: roll["_students"][key]["name"] for device, key in seated.items()} == roll["_of"]
    if "_students" not in before:
        del roll["_students"]
    if "cards" in before:
        roll["shown"] = {"_of": {}}
        for card in roll["cards"]["_of"].values():
            student = roll["_students"][card["id"]]
            assert (card.pop("name"), card.pop("canDisown")) == (student["name"], True)
            assert "code" not in card  # another pupil may hold the device by now
            card["code"] = student["code"]
    return state


def without_runs(state):
    """An upgraded voting state as 1.0 had it. The recorded one has a single lesson."""
    assert (state["_paused"], state["_archive"]) == ({}, {})
    return {key: state[key] for key in state.keys() - {"run", "_runs", "_paused", "_archive"}}


def without_turns(state):
    """An upgraded queue as 1.1 had it. In the recorded one, nobody is called."""
    assert (state.pop("turns"), state.pop("assistants")) == ([], {})
    return state


def without_numbers(state):
    """An upgraded queue as 1.0 had it."""
    assert [one.pop("number") for one in state["queue"]] == [state.pop("issued")] == [1]
    return without_turns(state)


def counted_files(state):
    """An upgraded list of files as 0.1 had it."""
    files = {
        key: {name: file[name] for name in ("manifest", "by", "by_presenter", "version")}
        | {"complete": file["upload"] is None, "holders": {}}
        for key, file in state["files"].items()
    }
    return state | {"added": len(files), "files": files}


AS_SAVED = {
    ("0.1", "voting"): loose_polls,
    ("1.0", "voting"): without_runs,
    ("1.0", "queue"): without_numbers,
    ("1.1", "queue"): without_turns,
    ("1.1-final", "queue"): without_turns,
    ("0.1", "files"): counted_files,
}
"""Undoes the upgrades that change a recorded state's shape."""


@pytest.mark.parametrize("release, app", APPS)
async def test_the_state_is_whole(opened, release, app):
    async with opened(app, hosted=False) as (running, teacher):
        saved = json.loads(running.data.with_suffix(".json").read_text())
        state = teacher.state
        if app == "voting" and release in BEFORE_1_3 - {"0.1"}:
            state = without_ids(state, saved)
        assert AS_SAVED.get((release, app), dict)(state) == saved


@pytest.mark.parametrize("release", RELEASES)
async def test_polls_keep_their_votes_and_no_warning_is_given(opened, caplog):
    with caplog.at_level(logging.WARNING):
        async with opened("voting") as (_, teacher):
            written, single = [
                await teacher.send({"type": "tally", "poll_id": poll}) for poll in ("p1", "p2")
            ]
            assert (written["counts"], single["counts"]) == ({"naïve": 1}, {"0": 0, "1": 1})
            asked = await teacher.send({"type": "open_poll", "poll_id": "p3"})
            assert asked["status"] == "open"
    assert caplog.messages == []


@pytest.mark.parametrize("release", WITH_TERM)
async def test_a_class_list_and_an_archived_class_are_whole(opened, release, caplog):
    with caplog.at_level(logging.WARNING):
        async with (
            opened("voting", hosted=False, folder="term/data") as (running, teacher),
            httpx.AsyncClient(verify=False, trust_env=False) as http,
        ):
            saved = json.loads(running.data.with_name("state.json").read_text())
            state = without_ids(teacher.state, saved) if release in BEFORE_1_3 else teacher.state
            assert state == saved
            (manifest,) = find_manifests(teacher.state["_archive"])
            bearer = {"authorization": f"Bearer {running.banner['presenter_token']}"}
            file = await http.get(f"{running.origin}/ftweb/files/{manifest.id}", headers=bearer)
            run = teacher.open(file.raise_for_status().text)
    (poll,), names = run["polls"].values(), run["names"]
    assert {names["_of"][device]: choice for device, choice in poll["_of"].items()} == CHOICES
    assert {student["name"] for student in names["_students"].values()} == {*LISTED, *CHOICES}
    assert caplog.messages == []


@pytest.mark.parametrize(
    "release, folder", [(one, None) for one in RELEASES] + [(one, "term/data") for one in WITH_TERM]
)
async def test_its_lessons_keep_their_verdicts_and_the_next_one_is_checked(opened, release, folder):
    async with opened("voting", folder=folder, audits=True) as (running, teacher):
        earlier = set(teacher.state["_archive"])
        earlier |= {teacher.state["run"]["id"]} if teacher.state["polls"] else set()
        await teacher.send({"type": "start_run", "lesson_id": "l0", "tag": "upcoming"})
        await teacher.send(QUICK_POLL)
        verdicts = await fetch_verdicts(running.origin, running.banner["presenter_token"])
    expected = "earlier" if release in BEFORE_1_3 else "checked"
    assert {verdicts[run_id] for run_id in earlier} == {expected}
    assert verdicts["rupcoming"] == "checked"


@pytest.mark.parametrize("release", SINCE_1_0)
async def test_a_saved_quiz_can_be_revealed(opened):
    async with opened("voting") as (_, teacher):
        key = teacher.open(teacher.state["_questions"]["p4"]["_sealed"])
        await teacher.send({"type": "reveal", "poll_id": "p4", "key": key})
        state = await teacher.wait_for(lambda state: "right" in state["polls"]["p4"], PATIENCE)
        assert "Ada" in json.dumps(state["lessons"]["l0"]["scores"]["leaders"])


@pytest.mark.parametrize("release", SINCE_1_0)
async def test_what_was_sealed_still_opens(opened):
    async with opened("quiz", hosted=False) as (_, teacher):
        assert teacher.open(teacher.state["quiz"]["sealed"]) == KEY
    async with opened("queue", hosted=False) as (_, teacher):
        assert teacher.open(teacher.state["queue"][0]["who"])["topic"] == QUESTION


@pytest.mark.parametrize("release", RELEASES)
async def test_a_shared_file_can_be_downloaded_and_removed(opened):
    async with (
        opened("files") as (running, teacher),
        httpx.AsyncClient(verify=False, trust_env=False) as http,
    ):
        (manifest,), (key,) = find_manifests(teacher.state), teacher.state["files"]
        assert (await http.get(f"{running.origin}/ftweb/files/{manifest.id}")).content == HANDOUT
        await teacher.send({"type": "remove", "file": key})
        await teacher.wait_for(lambda state: state["files"][key].get("removed"), PATIENCE)


@pytest.mark.parametrize("release", SINCE_1_0)
async def test_a_device_is_still_the_same(opened):
    async with opened("files") as (running, teacher), running.student() as ada:
        await ada.send({"type": "delete", "file": next(iter(teacher.state["files"]))})
        await teacher.wait_for(lambda state: not state["files"], PATIENCE)


@pytest.mark.parametrize("release", [old for old, app in APPS if app == "sketch"])
async def test_a_device_is_still_in_its_group(opened):
    async with opened("sketch") as (running, _), running.student() as ada:
        state = await ada.wait_for(bool, PATIENCE)
        assert [one["name"] for one in state["ours"]["7"]["players"].values()] == ["Ada"]
