"""What each built-in app saved with a release opens whole in today's app."""

import copy
import json
import logging
import shutil
from collections import Counter

import pytest

import ftweb
from ftweb.app import load_app
from ftweb.app.machine.sessions import CachedReply
from ftweb.bridge.data.database import read_machine
from ftweb.files import find_manifests
from tests.bridge.conftest import PATIENCE, app_dir, make_server, runtime_dir
from tests.bridge.laptops import QUESTION as QUICK_POLL
from tests.bridge.laptops import VOTING
from tests.bridge.test_auditing import fetch_verdicts
from tests.disk.sides import select
from tests.versions.bridges import make_config, run_bridge
from tests.versions.lessons import ADA, HANDOUT, KEY, QUESTION
from tests.versions.releases import (
    APPS,
    HERE,
    ROOT,
    WITH_TERM,
    list_records,
    read_file,
    unpack,
    unpack_data,
)
from tests.versions.term import CHOICES, LISTED

__all__ = ["app_dir", "runtime_dir"]

BEFORE_1_3 = {"0.1", "1.0", "1.1", "1.1-final", "1.2", "1.2-final"}
"""These checked no results, and their voting app knew classes and students by name."""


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


def with_codes_in_entries(state):
    """An upgraded voting state as 1.4 had it, with codes in the students' entries and cards."""
    roll = state["lessons"][state["lesson"]]["names"]
    for key, code in roll.pop("_codes", {}).items():
        assert "code" not in roll["_students"][key]
        roll["_students"][key]["code"] = code
    for device, code in roll.pop("codes", {"_of": {}})["_of"].items():
        roll["cards"]["_of"][device]["code"] = code
    roll.pop("code_status", None)
    return state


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


def drop_written_switch(saved):
    """Remove ``mark_written`` from a voting state, as its upgrade does."""
    assert saved["settings"].pop("mark_written") is True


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


def with_open_answers(state):
    """An upgraded quiz as 1.4 and earlier had it."""
    state["quiz"]["answers"] = state["quiz"].pop("_of")
    return state


def with_open_names(state):
    """Upgraded hands as 1.4 and earlier had them."""
    for hand in state["hands"]:
        hand["name"] = hand.pop("_name")
    return state


def with_open_receipts(state):
    """An upgraded chat as 1.4 and earlier had it. In the recorded ones, nobody asks for a name."""
    assert state.pop("claims") == {"_of": {}}
    private = state.pop("private")["_of"]
    for step, counts in state.pop("receipts").items():
        assert counts == Counter(str(own[step]) for own in private.values() if own[step])
    for device, own in private.items():
        state["people"][device] |= own
    return state


def with_open_counts(state):
    """An upgraded voting state as 1.4 and earlier had it. The recorded polls are small."""
    assert "/_questions/*" in state.pop("_ftweb_private")["places"]
    for poll in state["polls"].values():
        assert ("_all" in poll) == (not poll["shown"] and "_counts" not in poll)
        if "_all" in poll:
            assert (poll.pop("_all"), poll.pop("_ftweb_alias")[0]) == (poll["counts"], "counts")
    return state


AS_SENT_TO_ALL = {
    "voting": with_open_counts,
    "quiz": with_open_answers,
    "hands-up": with_open_names,
    "chat": with_open_receipts,
}
"""Undoes the upgrades that hide a part of the state from ordinary pages."""

AS_SAVED = {
    ("0.1", "voting"): loose_polls,
    ("1.0", "voting"): without_runs,
    ("1.0", "queue"): without_numbers,
    ("1.1", "queue"): without_turns,
    ("1.1-final", "queue"): without_turns,
    ("0.1", "files"): counted_files,
}
"""Undoes the upgrades that change a recorded state's shape."""


def connect_ada(bridge):
    token = json.loads((bridge.config.data_dir / "identity.json").read_text())["join_token"]
    return ftweb.connect(bridge.origin, token=token, device_key=ADA)


async def check_verdicts(release, bridge, teacher):
    """Check that the saved lessons keep their verdicts, and that the next one is checked."""
    earlier = set(teacher.state["_archive"])
    earlier |= {teacher.state["run"]["id"]} if teacher.state["polls"] else set()
    await teacher.send({"type": "start_run", "lesson_id": "l0", "tag": "upcoming"})
    await teacher.send(QUICK_POLL)
    verdicts = await fetch_verdicts(bridge.origin, bridge.config.identity.presenter_token)
    expected = "earlier" if release in BEFORE_1_3 else "checked"
    assert {verdicts[run_id] for run_id in earlier} == {expected}
    assert verdicts["rupcoming"] == "checked"


async def check_polls(release, teacher):
    """Check that polls have their votes, and that the lesson can go on."""
    written, single = [await teacher.send({"type": "tally", "poll_id": p}) for p in ("p1", "p2")]
    assert (written["counts"], single["counts"]) == ({"naïve": 1}, {"0": 0, "1": 1})
    if release != "0.1":  # which had no quizzes
        key = teacher.open(teacher.state["_questions"]["p4"]["_sealed"])
        await teacher.send({"type": "reveal", "poll_id": "p4", "key": key})
        state = await teacher.wait_for(lambda state: "right" in state["polls"]["p4"], PATIENCE)
        assert "Ada" in json.dumps(state["lessons"]["l0"]["scores"]["leaders"])
    assert (await teacher.send({"type": "open_poll", "poll_id": "p3"}))["status"] == "open"


async def check_shared_file(release, bridge, teacher):
    """Check that the file can be downloaded and removed, and still belongs to its device."""
    (manifest,), (key,) = find_manifests(teacher.state), teacher.state["files"]
    assert (await bridge.get(f"/ftweb/files/{manifest.id}")).content == HANDOUT
    await teacher.send({"type": "remove", "file": key})
    await teacher.wait_for(lambda state: state["files"][key].get("removed"), PATIENCE)
    if release != "0.1":  # whose devices had other ids
        async with connect_ada(bridge) as ada:
            await ada.send({"type": "delete", "file": key})
        await teacher.wait_for(lambda state: not state["files"], PATIENCE)


async def check_group(bridge):
    """Check that a device is still in its group."""
    async with connect_ada(bridge) as ada:
        state = await ada.wait_for(bool, PATIENCE)
    assert [one["name"] for one in state["ours"]["7"]["players"].values()] == ["Ada"]


def check_pinboard(disk):
    """Check the Flask app's account, note and upload, which are no part of its state."""
    notes = "SELECT name, text, file FROM note JOIN user ON name = author"
    assert select(disk.read("board.db"), notes) == [("Ada", QUESTION, "handout.txt")]
    assert disk.read("uploads/1") == HANDOUT


@pytest.mark.parametrize("release, app", APPS)
async def test_the_state_is_whole(release, app, tmp_path, runtime_dir, caplog):
    caplog.set_level(logging.WARNING)
    saved = json.loads(read_file(release, f"data/{app}.json"))
    if (release, app) == ("1.4", "voting"):
        drop_written_switch(saved)
    app_dir, data = ROOT / "examples" / app, unpack_data(release, app, tmp_path)
    server = load_app(app_dir)
    config = make_config(app_dir, server, data, runtime_dir=runtime_dir, audits=app == "voting")
    async with run_bridge(config) as (bridge, teacher):
        state = AS_SENT_TO_ALL.get(app, dict)(copy.deepcopy(teacher.state))
        if app == "voting" and release in BEFORE_1_3 - {"0.1"}:
            state = without_ids(state, saved)
        assert AS_SAVED.get((release, app), dict)(state) == saved

        if app in ("voting", "files", "sketch"):
            await (await bridge.tab(server)).hosts()
        match app:
            case "voting":
                await check_polls(release, teacher)
                await check_verdicts(release, bridge, teacher)
            case "files":
                await check_shared_file(release, bridge, teacher)
            case "sketch":
                await check_group(bridge)
            case "quiz":
                assert teacher.open(state["quiz"]["sealed"]) == KEY
            case "queue":
                assert teacher.open(state["queue"][0]["who"])["topic"] == QUESTION
    if app == "flask":
        check_pinboard(read_machine(data).disk)
    if app == "voting":
        assert caplog.messages == []


@pytest.mark.parametrize("release", WITH_TERM)
async def test_a_class_list_and_an_archived_class_are_whole(release, tmp_path, runtime_dir, caplog):
    caplog.set_level(logging.WARNING)
    saved = json.loads(read_file(release, "term/state.json"))
    if release == "1.4":
        drop_written_switch(saved)
    server, data = load_app(VOTING), unpack(release, tmp_path, "term/") / "term" / "data"
    config = make_config(VOTING, server, data, runtime_dir=runtime_dir, audits=True)
    async with run_bridge(config) as (bridge, teacher):
        state = with_open_counts(with_codes_in_entries(copy.deepcopy(teacher.state)))
        for item in state["_archive"].values():
            assert item["about"].pop("tied")  # until a presenter's page has looked into its file
        assert (without_ids(state, saved) if release in BEFORE_1_3 else state) == saved
        (manifest,) = find_manifests(state["_archive"])
        bearer = f"Bearer {config.identity.presenter_token}"
        file = await bridge.get(f"/ftweb/files/{manifest.id}", authorization=bearer)
        run = teacher.open(file.raise_for_status().text)
        # The term's data has a newer join code, which a presenter does not need.
        await (await bridge.tab(server, bridge.prover(presenter=True))).hosts()
        await check_verdicts(release, bridge, teacher)
    (poll,), names = run["polls"].values(), run["names"]
    assert {names["_of"][device]: choice for device, choice in poll["_of"].items()} == CHOICES
    assert {student["name"] for student in names["_students"].values()} == {*LISTED, *CHOICES}
    assert caplog.messages == []


@pytest.fixture(params=list_records("data"))
def counter_data(request, tmp_path):
    """A copy of a data directory whose count is 7: 3 in a snapshot, and 4 in the log."""
    return shutil.copytree(HERE / request.param / "data", tmp_path / "data")


async def test_a_data_directory_keeps_its_state_and_its_token(
    counter_data, app_dir, runtime_dir, monkeypatch
):
    monkeypatch.setattr("ftweb.rejoin.life.LISTEN_SECONDS", 0.2)  # its old tabs will not come
    token = json.loads((counter_data / "identity.json").read_text())["join_token"]
    config = make_config(app_dir, make_server(), counter_data, runtime_dir=runtime_dir)
    async with run_bridge(config) as (bridge, _):
        await (await bridge.tab()).hosts()
        client = await bridge.join(token=token)
        assert (await client.request({"add": 1})).payload == {"count": 8}


def test_saved_sessions_answer_a_repeated_request_from_their_cache(counter_data):
    """No client can sign for them, since their devices' keys were never saved."""
    sessions = read_machine(counter_data).sessions
    replies = [
        sessions.answer(
            client_id=client_id,
            session=sessions.number_of(client_id),
            serial=1,
            acknowledged=0,
            at=sessions.clock,
            cached=CachedReply(payload="run again"),
        )
        for client_id in sessions.list_clients("")
    ]
    assert [reply.payload for reply in replies] == [{"count": 3}, {"count": 7}]
