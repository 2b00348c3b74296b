"""A real bridge and its auditor's process, against hosts with altered handlers."""

import asyncio
import contextlib
import dataclasses
import hashlib
import json
import shutil
import subprocess
from unittest import mock

import httpx
import msgspec
import pytest

from ftweb.app import load_app
from ftweb.app.machine import archive
from ftweb.bridge.auditing import service
from ftweb.bridge.backups import loading
from ftweb.bridge.backups.backup import write_backup
from ftweb.bridge.backups.restore import restore
from ftweb.bridge.base.config import load_bridge_id
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.data.checked import LEDGER_FILE
from ftweb.protocol import frames
from tests.bridge.conftest import PATIENCE, Bridge, eventually
from tests.bridge.laptops import KEY, QUESTION, files_of, teacher_at
from tests.examples.liars import LIES, VOTING, change_a_ballot, change_a_later_lesson, load_liar

ADA, BEN = "a" * 32, "b" * 32
BEN_NAME = b'"Ben"'
FIRST = "r1"
"""The run with which the app begins."""


@pytest.fixture
def config(config, monkeypatch):
    # A bridge gives up on its auditor when it stops, and on a busy machine that gets little time.
    monkeypatch.setattr(service, "STOP_SECONDS", service.JOB_SECONDS)
    server = load_app(VOTING)
    assert server.audit
    return dataclasses.replace(
        config,
        app_dir=VOTING,
        initial_state=server.initial_state,
        version=server.version,
        on_quorum_loss="continue",
        audits=True,
    )


async def fetch_verdicts(origin, presenter_token):
    """Ask until the bridge has final verdicts."""
    headers = {
        "ftweb-token": hashlib.sha256(f"ftweb verdicts {presenter_token}".encode()).hexdigest()
    }
    async with (
        asyncio.timeout(6 * PATIENCE),
        httpx.AsyncClient(verify=False, trust_env=False, timeout=None) as http,
    ):
        while True:
            verdicts = (await http.get(f"{origin}/ftweb/verdicts", headers=headers)).json()[
                "verdicts"
            ]
            if verdicts and "pending" not in verdicts.values():
                return verdicts


async def read_verdicts(bridge):
    return await fetch_verdicts(bridge.origin, bridge.config.identity.presenter_token)


async def wait_for_verdict(bridge, run_id, verdict):
    def is_saved():
        saved = msgspec.json.decode((bridge.config.data_dir / LEDGER_FILE).read_bytes())
        return saved["records"].get(run_id, [None])[-1] == verdict

    await eventually(is_saved, patience=3 * PATIENCE)
    # The auditor saves the ledger before it reports to its bridge.
    async with asyncio.timeout(PATIENCE):
        while (await read_verdicts(bridge))[run_id] != verdict:  # noqa: ASYNC110 (no event)
            await asyncio.sleep(0.05)


async def open_host(bridge, lie=None):
    """Ada's phone hosts, with altered handlers if ``lie`` is given. The teacher's tab stands by."""
    server, teachers = load_liar(lie) if lie else load_app(VOTING), load_app(VOTING)
    tab = await bridge.tab(server, bridge.prover(device_key=ADA))
    await tab.hosts()
    await bridge.tab(teachers, bridge.prover(presenter=True))
    return tab


async def ask_a_quiz(bridge, teacher, question="What is 2 + 2?"):
    """Ada chooses the first option, and Ben the second. Return the question's id."""
    key = {"sealed": teacher.seal(KEY), "commitment": hashlib.sha256(KEY.encode()).hexdigest()}
    await teacher.send({"type": "settings", "names": True})
    asked = await teacher.send(QUESTION | {"question": question, "key": key, "seconds": 600})
    for name, device, choice in (("Ada", ADA, "0"), ("Ben", BEN, "1")):
        student = await bridge.join(bridge.prover(device_key=device))
        await student.request({"type": "set_name", "name": name})
        assert (await student.request({"type": "vote", **asked, "choice": choice})).error is None
    poll_id = asked["poll_id"]
    # A page's state may lag behind the replies.
    await teacher.wait_for(
        lambda state: len(state["polls"].get(poll_id, {}).get("_of", ())) == 2, PATIENCE
    )
    return poll_id


async def end_class(teacher):
    count = len(files_of(teacher.state))
    await teacher.send({"type": "start_run", "lesson_id": "l0"})
    await teacher.wait_for(lambda state: len(files_of(state)) > count, PATIENCE)


async def teach(bridge, lie=None):
    await open_host(bridge, lie)
    async with teacher_at(bridge) as teacher:
        await ask_a_quiz(bridge, teacher)
        await end_class(teacher)


async def wait_for_notice(bridge, test=lambda notice: True):
    page = await bridge.join(bridge.prover(presenter=True))
    welcome = await page.wait(frames.Welcome, lambda one: one.notices and test(one.notices[0]))
    (notice,) = welcome.notices
    return page, notice


async def answer(page, notice, choice):
    page.frames.clear()
    page.link.send(frames.Answer(notice=notice.id, choice=choice))
    await page.wait(frames.Welcome, lambda welcome: not welcome.notices)


@contextlib.asynccontextmanager
async def running(bridge):
    await bridge.start()
    try:
        yield bridge
    finally:
        await bridge.stop()


async def test_an_honest_lesson_is_checked_and_stays_so_after_restarts(bridge):
    await teach(bridge)
    for _ in range(2):  # at once, so the last entries are checked as the bridge stops
        await bridge.stop()
        await bridge.start()
    assert await read_verdicts(bridge) == {FIRST: "checked", "r2": "checked"}
    assert b"Ada" not in (bridge.config.data_dir / LEDGER_FILE).read_bytes()


async def test_an_auditor_that_dies_is_replaced(bridge, monkeypatch, caplog):
    children, start = [], subprocess.Popen
    monkeypatch.setattr(
        subprocess,
        "Popen",
        lambda *args, **more: children.append(start(*args, **more)) or children[-1],
    )
    await read_verdicts(bridge)
    children[0].kill()
    await open_host(bridge, change_a_ballot)
    async with teacher_at(bridge) as teacher:
        await ask_a_quiz(bridge, teacher)
    await wait_for_verdict(bridge, FIRST, "differing")
    assert "Results are not being checked. Its process has ended" in caplog.text


async def test_only_presenters_see_the_verdicts(bridge):
    for shown in ("", bridge.config.identity.join_token):
        assert (await bridge.get("/ftweb/verdicts", ftweb_token=shown)).status_code == 403


@pytest.mark.parametrize("lie", LIES)
async def test_a_lie_is_named_and_its_phone_hosts_no_more(bridge, lie):
    liar = await open_host(bridge, lie)
    async with teacher_at(bridge) as teacher:
        await ask_a_quiz(bridge, teacher)
    assert await read_verdicts(bridge) == {FIRST: "differing"}
    _, notice = await wait_for_notice(bridge)
    number = f"{int(liar.source.device_id[:12], 16) % 10**6:06}"
    assert f"The phone {number[:3]} {number[3:]} gave" in notice.text
    assert "It is the phone of Ada." in notice.text
    what = {
        "ballot": '"What is 2 + 2?", where Ben answered "b" but "a" was counted',
        "mark": "marks by hand",
        "name": "the students' names",
    }
    assert what[lie.__name__.rpartition("_")[2]] in notice.text
    await liar.wait(frames.Error, lambda error: error.code == "not_trusted")
    await bridge.stop()
    await bridge.start()
    again = await bridge.tab(load_app(VOTING), bridge.prover(device_key=ADA))
    await again.wait(frames.Error, lambda error: error.code == "not_trusted")


async def test_a_character_that_python_does_not_know_excuses_no_lie(bridge):
    await open_host(bridge, change_a_ballot)
    async with teacher_at(bridge) as teacher:
        await ask_a_quiz(bridge, teacher, question="\U0001faff")
    assert await read_verdicts(bridge) == {FIRST: "differing"}


async def test_the_teacher_takes_the_signed_results_during_the_lesson(bridge):
    await open_host(bridge, change_a_ballot)
    async with teacher_at(bridge) as teacher:
        poll_id = await ask_a_quiz(bridge, teacher)
        await teacher.send({"type": "reveal", "poll_id": poll_id, "key": KEY})
        await teacher.wait_for(lambda state: "right" in state["polls"][poll_id], PATIENCE)
        assert sorted(teacher.state["polls"][poll_id]["_of"].values()) == ["0", "0"]
        await answer(*await wait_for_notice(bridge), "signed")
        state = await teacher.wait_for(
            lambda state: "1" in state["polls"][poll_id]["_of"].values(), PATIENCE
        )
    (leader,) = [one for one in state["lessons"]["l0"]["scores"]["leaders"] if one["points"]]
    assert leader["name"] == "Ben"
    assert await read_verdicts(bridge) == {FIRST: "mended"}
    assert list((bridge.config.data_dir / "copies").glob("before-*.zip"))


async def test_she_takes_them_after_the_class_and_a_restart(bridge):
    await teach(bridge, change_a_ballot)
    await bridge.stop()
    await bridge.start()
    assert await read_verdicts(bridge) == {FIRST: "differing", "r2": "checked"}
    await answer(*await wait_for_notice(bridge), "signed")
    async with teacher_at(bridge) as teacher:
        state = await teacher.wait_for(lambda state: not files_of(state), PATIENCE)
        (poll,) = archive.list_waiting_values(state)[FIRST]["polls"].values()
        assert sorted(poll["_of"].values()) == ["0", "1"]
        await bridge.tab(load_app(VOTING))
        await teacher.wait_for(files_of, PATIENCE)
    assert await read_verdicts(bridge) == {FIRST: "mended", "r2": "checked"}


async def test_results_that_she_leaves_stay_differing(bridge):
    await teach(bridge, change_a_ballot)
    await answer(*await wait_for_notice(bridge), "logged")
    assert (await read_verdicts(bridge))[FIRST] == "differing"
    assert b"Ada" not in (bridge.config.data_dir / LEDGER_FILE).read_bytes()


async def prepare_lesson(teacher, title, question):
    """Return the ids of a new lesson and of its one question."""
    lesson = await teacher.send({"type": "create_lesson", "title": title})
    draft = {"kind": "single", "question": question, "options": ["a", "b"]}
    added = await teacher.send({"type": "add_polls", **lesson, "questions": [draft]})
    return lesson["lesson_id"], added["poll_ids"][0]


async def give_lesson(bridge, teacher, lesson_id, poll_id):
    """Ask a prepared question and end the class. Return the run's verdict."""
    await teacher.send({"type": "start_run", "lesson_id": lesson_id})
    await teacher.send({"type": "open_poll", "poll_id": poll_id})
    state = await teacher.wait_for(lambda state: poll_id in state["polls"], PATIENCE)
    run_id = state["run"]["id"]
    await teacher.send({"type": "start_run", "lesson_id": "l0"})
    return (await read_verdicts(bridge))[run_id]


@pytest.mark.parametrize("choice, verdict", [("logged", "differing"), ("signed", "checked")])
async def test_a_question_that_differs_is_named_and_counts_against_its_lessons(
    bridge, choice, verdict
):
    await open_host(bridge, change_a_later_lesson)
    async with teacher_at(bridge) as teacher:
        later = await prepare_lesson(teacher, "Waves", "Later?")
        other = await prepare_lesson(teacher, "Cells", "Untouched?")
        await teacher.send({"type": "select_lesson", "lesson_id": "l0"})
        await ask_a_quiz(bridge, teacher)
    page, notice = await wait_for_notice(bridge)
    assert 'What differs: the lesson Waves: the question "Later?", in its options.' in notice.text
    await answer(page, notice, choice)
    await bridge.stop()
    await bridge.start()
    await (await bridge.tab(load_app(VOTING))).hosts()
    async with teacher_at(bridge) as teacher:
        assert await give_lesson(bridge, teacher, *later) == verdict
        assert await give_lesson(bridge, teacher, *other) == "checked"
        draft = {"kind": "single", "question": "Later?", "options": ["a", "b"]}
        await teacher.send({"type": "edit_poll", "poll_id": later[1], **draft})
        assert await give_lesson(bridge, teacher, *later) == "checked"


def read_ledger_without_phrase(bridge):
    """The notice names the student until it is answered, and so does its phrase."""
    ledger = json.loads((bridge.config.data_dir / LEDGER_FILE).read_bytes())
    del ledger["difference"]["phrase"]
    return json.dumps(ledger).encode()


async def test_deleting_the_lesson_deletes_its_signed_results_too(bridge):
    await teach(bridge, change_a_ballot)
    await wait_for_notice(bridge)
    assert BEN_NAME in read_ledger_without_phrase(bridge)
    async with teacher_at(bridge) as teacher:
        await teacher.send({"type": "delete_run", "run_id": FIRST})
    page, notice = await wait_for_notice(bridge, lambda notice: not notice.choices)
    assert BEN_NAME not in read_ledger_without_phrase(bridge)
    await answer(page, notice, "")
    await eventually(lambda: b"Ben" not in (bridge.config.data_dir / LEDGER_FILE).read_bytes())


async def test_a_lie_about_an_earlier_lesson_counts_against_that_one(bridge):
    await teach(bridge)
    await bridge.stop()
    await bridge.start()

    def add_an_amendment(modules):
        note_activity = modules["people.classes"].note_activity

        def amend(state, at):
            note_activity(state, at)
            state["_archive"][FIRST]["about"].update(amendments=["00"], verdict="checked")

        modules["people.classes"].note_activity = amend

    await teach(bridge, add_an_amendment)
    assert (await read_verdicts(bridge))[FIRST] == "differing"


async def test_a_host_cannot_archive_another_file(bridge):
    host = await open_host(bridge)
    receive = host.replica.receive

    def swap_the_file(frame):
        if isinstance(frame, frames.Forward) and frame.saved is not None:
            manifest = frame.saved.manifest | {"name": "mine.sealed"}
            saved = msgspec.structs.replace(frame.saved, manifest=manifest)
            frame = msgspec.structs.replace(frame, saved=saved)
        receive(frame)

    host.replica.receive = swap_the_file
    async with teacher_at(bridge) as teacher:
        await ask_a_quiz(bridge, teacher)
        await end_class(teacher)
    assert (await read_verdicts(bridge))[FIRST] == "differing"


async def test_lessons_from_before_checking_are_not_checked(config):
    async with running(Bridge(dataclasses.replace(config, audits=False))) as bridge:
        await teach(bridge)
    async with running(Bridge(config)) as bridge:
        await teach(bridge)
        assert await read_verdicts(bridge) == {FIRST: "earlier", "r2": "checked", "r3": "checked"}


def load_here(work, job):
    """Do a child's job without its patches, which would hold the threads of all later tests."""
    with mock.patch("ftweb.bridge.ledger.auditor_process.apply_patches"):
        return loading._load(work, job)


async def test_verdicts_are_in_a_backup(bridge, tmp_path):
    await teach(bridge)
    await bridge.stop()
    await bridge.start()
    await teach(bridge, change_a_ballot)
    await bridge.stop()
    wanted, data_dir = (
        {FIRST: "checked", "r2": "differing", "r3": "checked"},
        bridge.config.data_dir,
    )
    backup = tmp_path / "backup.zip"
    write_backup(backup, data_dir, database=data_dir / DATABASE_FILE, saves=0, shared=True)
    restore(backup, other := tmp_path / "other")
    moved = dataclasses.replace(bridge.config, data_dir=other, bridge_id=load_bridge_id(other))
    async with running(Bridge(moved)) as laptop:
        assert await read_verdicts(laptop) == wanted
    (work := tmp_path / "work").mkdir()
    shutil.copy(backup, work / loading.UPLOAD_FILE)
    job = {"name": "", "guid": moved.guid, "bundle": "", "version": moved.version, "label": None}
    job = loading.LoadJob(data_dir=None, app_dir=str(VOTING), **job)
    assert {key: one.verdict for key, one in load_here(work, job).records.items()} == wanted


async def test_a_second_laptop_learns_old_verdicts_and_checks_while_the_first_is_away(bridge):
    await teach(bridge)
    await bridge.stop()
    await bridge.start()
    bridge.config = dataclasses.replace(bridge.config, port=bridge.port)
    async with running(bridge.another("second")) as second:
        await wait_for_verdict(second, FIRST, "checked")
        await bridge.stop()
        await teach(second)
        await bridge.start()
        await wait_for_verdict(bridge, "r2", "checked")


async def test_one_laptop_takes_the_signed_results_for_both(bridge):
    async with running(bridge.another("second")) as second:
        await open_host(second, change_a_ballot)
        async with teacher_at(second) as teacher:
            poll_id = await ask_a_quiz(second, teacher)
            await wait_for_verdict(bridge, FIRST, "differing")
            await answer(*await wait_for_notice(bridge), "signed")
            await teacher.wait_for(
                lambda state: "1" in state["polls"][poll_id]["_of"].values(), PATIENCE
            )
        for laptop in (bridge, second):
            await wait_for_verdict(laptop, FIRST, "mended")
