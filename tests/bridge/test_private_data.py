"""What students' phones receive of a term with the voting app, over real sockets."""

import base64
import contextlib
import dataclasses
import io
import re
import subprocess
import zipfile
import zlib
from pathlib import Path

import msgspec
import pytest

import ftweb
from ftweb.app import commands, load_app
from ftweb.app.host import host as hosting
from ftweb.bridge.backups import copies
from ftweb.errors import RequestError
from ftweb.files import describe
from ftweb.protocol import codec, frames
from tests.bridge.conftest import PATIENCE, eventually
from tests.bridge.laptops import VOTING, files_of, teacher_at
from tests.bridge.rescue.test_rescue import running
from tests.bridge.test_auditing import read_verdicts

CODE = "QXZ234"
PLANTED = re.compile(rf"planted-[a-z-]+|{CODE}")
FILE = describe("planted-file-name", "image/png", [b"png"], chunk_bytes=1 << 20)


@pytest.fixture
def config(config):
    server = load_app(VOTING)
    return dataclasses.replace(
        config,
        app_dir=VOTING,
        initial_state=server.initial_state,
        version=server.version,
        on_quorum_loss="continue",
        audits=True,
        sealed=server.sealed_types,
    )


async def open_phone(bridge):
    return await bridge.tab(load_app(VOTING), whole=False)


async def open_presenters_tab(bridge):
    return await bridge.tab(load_app(VOTING), bridge.prover(presenter=True))


def list_received(client):
    """Return the planted texts in all that a page got, and in what its replica has made of it."""
    texts = [codec.encode(frame) for frame in client.frames]
    for packed in re.findall(r'"(?:shared|text)":"([A-Za-z0-9+/=]{20,})"', "".join(texts)):
        with contextlib.suppress(ValueError, zlib.error):
            texts.append(zlib.decompressobj().decompress(base64.b64decode(packed)).decode())
    if replica := getattr(client, "replica", None):
        texts.append(replica.machine.snapshot())
    text = "".join(texts)
    return set(PLANTED.findall(text)) | ({"the picture's id"} if FILE.id in text else set())


async def prepare(teacher, name):
    """Make a lesson with a text of its own in every place. Return its id and its questions'."""
    mark = f"planted-{name}"
    lesson = await teacher.send({"type": "create_lesson", "title": f"{mark}-first-title"})
    await teacher.send({"type": "rename_lesson", **lesson, "title": f"{mark}-title"})
    await teacher.send({"type": "select_lesson", **lesson})
    key = {"sealed": "00", "commitment": "0" * 64}
    options = {"options": [f"{mark}-option", "b"], "targets": [f"{mark}-target", "b"]}
    drafts = [
        {"kind": "text", "question": f"{mark}-question"},
        {"kind": "number", "question": f"{mark}-first-wording", "unit": f"{mark}-unit"},
        {"kind": "matching", "question": "?", "key": key, **options},
        {"kind": "text", "question": f"{mark}-deleted"},
    ]
    ids = (await teacher.send({"type": "add_polls", **lesson, "questions": drafts}))["poll_ids"]
    edit = {"poll_id": ids[1], **drafts[1], "question": f"{mark}-wording", "is_correction": True}
    await teacher.send({"type": "edit_poll", **edit})
    await teacher.send({"type": "delete_poll", "poll_id": ids.pop()})
    link = {"name": f"{mark}-handout", "url": f"https://example.org/{mark}-link"}
    await teacher.send({"type": "add_handout", **lesson, "tag": "abcdefgh", **link})
    if name != "today":
        picture = {"manifest": FILE.to_dict(), "alt": f"{mark}-alt"}
        slide = {"kind": "slide", "question": "!", "picture": picture, "open": False}
        await teacher.send({"type": "create_poll", **lesson, **slide})
        deck = {"tag": "deckdeck", "name": f"{mark}-deck", "key": "00", "manifest": FILE.to_dict()}
        await teacher.send({"type": "add_deck", **lesson, **deck})
    return lesson["lesson_id"], ids


async def start_class(teacher, lesson_id, name):
    """Start a class whose absent student has a personal code."""
    before = teacher.state["run"]["id"]
    await teacher.send({"type": "start_run", "lesson_id": lesson_id, "name": f"planted-{name}"})
    run = (await teacher.wait_for(lambda state: state["run"]["id"] != before, PATIENCE))["run"]
    student = {"name": f"planted-{name}-student", "code": CODE}
    await teacher.send(
        {"type": "put_students", "run": run["id"], "changes": {"s1": student}, "edits": 0}
    )


async def answer(page, poll_id, text):
    reply = await page.request({"type": "vote", "poll_id": poll_id, "choice": text})
    assert reply.error is None


async def give_earlier_lessons(bridge, teacher):
    """Leave an archived run and a paused one, of other classes."""
    for name in ("archived", "paused"):
        lesson_id, (first, *_) = await prepare(teacher, name)
        await start_class(teacher, lesson_id, f"{name}-class")
        await teacher.send({"type": "open_poll", "poll_id": first})
        await answer(await bridge.join(), first, f"planted-{name}-answer")


async def hand_over(tab, phone):
    """Let a phone host, by closing the presenter's tab."""
    await eventually(lambda: phone.replica.node_id in phone.replica.status.successors)
    await tab.kill()
    await eventually(lambda: phone.replica.status.leader_id not in (None, tab.node_id))


async def test_phones_receive_only_the_running_lesson(bridge):
    tab = await open_presenters_tab(bridge)
    async with teacher_at(bridge) as teacher:
        await give_earlier_lessons(bridge, teacher)
        today, (first, second, _) = await prepare(teacher, "today")
        page, phones = await bridge.join(), [await open_phone(bridge) for _ in range(3)]
        await eventually(lambda: all(one.replica.machine.guid for one in phones))
        # She writes next week's test while the class arrives, and goes on during the lesson.
        later, _ = await prepare(teacher, "next-week")
        assert not any(map(list_received, [page, *phones]))
        await start_class(teacher, today, "today-class")
        await teacher.send({"type": "open_poll", "poll_id": first})
        added = {"kind": "text", "question": "planted-next-week-added", "open": False}
        await teacher.send({"type": "create_poll", "lesson_id": later, **added})
        await teacher.send({"type": "edit_class", "name": "planted-other-class", "sealed": "00"})
        async with ftweb.connect(bridge.started.join_url) as absent:
            assert await absent.send({"type": "enter_code", "code": CODE}) == {"accepted": True}

        await hand_over(tab, phones[0])
        await answer(page, first, "planted-today-answer")
        await teacher.send({"type": "open_poll", "poll_id": second})
        await teacher.send({"type": "quick_poll", "kind": "rating", "question": "Clear?"})
        await teacher.send({"type": "ask_again", "poll_id": first})
        await teacher.send({"type": "show_finale"})
        latecomer = await open_phone(bridge)
        await eventually(lambda: latecomer.replica.machine.guid)
        assert any(one.replica.status.hosting for one in phones)

        for client in (page, *phones, latecomer):
            received = list_received(client)
            assert "planted-today-wording" in received
            assert {text for text in received if not text.startswith("planted-today")} == set()
            assert received.isdisjoint({"planted-today-first-wording", "planted-today-deleted"})

        # Her tab gets all of it back from the phone, and takes over for what a phone cannot do.
        tab = await open_presenters_tab(bridge)
        await teacher.send({"type": "start_run", "lesson_id": later, "waiting": True})
        state = await teacher.wait_for(lambda state: len(files_of(state)) == 3, PATIENCE)
        assert tab.replica.status.hosting
        await eventually(lambda: tab.replica.machine.state["_questions"] == state["_questions"])
        assert "planted-next-week-added" in str(state["_questions"])
        await phones[0].kill()
        newcomer = await open_phone(bridge)
        await eventually(lambda: newcomer.replica.machine.guid)
        assert list_received(newcomer) == set()
    assert set((await read_verdicts(bridge)).values()) == {"checked"}


async def test_the_last_classs_phones_get_nothing_of_one_that_waits(bridge):
    await (await open_presenters_tab(bridge)).hosts()
    async with teacher_at(bridge) as teacher:
        lesson_id, _ = await prepare(teacher, "next")
        phone = await open_phone(bridge)
        await eventually(lambda: phone.replica.machine.guid)
        start = {"lesson_id": lesson_id, "name": "planted-class", "tag": "upcoming"}
        await teacher.send({"type": "start_run", **start, "waiting": True})
        await eventually(lambda: phone.replica.machine.state["run"]["id"] == "rupcoming")
        assert list_received(phone) == set()
        await teacher.send({"type": "admit_class", "run": "rupcoming"})
        wanted = {"planted-class", "planted-next-handout", "planted-next-link"}
        await eventually(lambda: list_received(phone) == wanted)


def list_files_with(text, data_dir):
    found = []
    for path in filter(Path.is_file, data_dir.rglob("*")):
        # Closing the database's file in this process would release the bridge's lock.
        content = subprocess.run(["cat", path], capture_output=True, check=False).stdout
        if path.suffix == ".zip" and zipfile.is_zipfile(packed := io.BytesIO(content)):
            with zipfile.ZipFile(packed) as archive:
                content = b"".join(map(archive.read, archive.namelist()))
        if text.encode() in content:
            found.append(path.name)
    return found


async def test_no_file_says_who_gave_an_anonymous_answer_once_the_class_has_ended(
    config, monkeypatch
):
    monkeypatch.setattr(copies, "COPY_SECONDS", 0.05)
    async with running(config, config.data_dir) as bridge, teacher_at(bridge) as teacher:
        await (await open_presenters_tab(bridge)).hosts()
        await (ada := await bridge.join()).request({"type": "set_name", "name": "Ada"})
        asked = await teacher.send({"type": "create_poll", "kind": "text", "question": "Where?"})
        await answer(ada, asked["poll_id"], "Timbuktu")
        await eventually(lambda: ".zip" in str(list_files_with("Timbuktu", config.data_dir)))
        monkeypatch.setattr(copies, "COPY_SECONDS", 600)
        await teacher.send({"type": "start_run", "lesson_id": "l0", "waiting": True})
        await teacher.wait_for(files_of, PATIENCE)  # which is sealed
        await eventually(lambda: not list_files_with("Timbuktu", config.data_dir))
        assert copies.find_newest_copy(config.data_dir, whole=True)


async def test_without_a_presenters_tab_private_requests_are_refused_and_the_rest_go_on(
    bridge, monkeypatch
):
    monkeypatch.setattr(hosting, "PRESENTER_WAIT_SECONDS", 1)
    await (await open_phone(bridge)).hosts()
    async with teacher_at(bridge) as teacher, ftweb.connect(bridge.started.join_url) as student:
        for page, message in [
            (student, {"type": "enter_code", "code": CODE}),
            (teacher, {"type": "create_lesson"}),
            (teacher, {"type": "delete_lesson", "lesson_id": "l0"}),
        ]:
            with pytest.raises(RequestError) as refusal:
                await page.send(message)
            assert refusal.value.code == "needs_presenter"
        await student.send({"type": "set_name", "name": "Ada"})
    assert await read_verdicts(bridge) == {"r1": "checked"}


@pytest.mark.parametrize("lie", ["moves", "uncovers", "claims", "borrows"])
async def test_a_hosting_phone_cannot_have_the_bridge_uncover_a_lesson(bridge, lie):
    tab = await open_presenters_tab(bridge)
    phones = [await open_phone(bridge) for _ in range(3)]
    async with teacher_at(bridge) as teacher:
        _, (secret, *_) = await prepare(teacher, "next-week")
        await hand_over(tab, phones[0])
    liar = await eventually(lambda: next((one for one in phones if one.replica.status.hosting), 0))
    entries = liar.replica.node.entries_after(0)
    *_, locked = filter(None, (getattr(entry.data, "locked", "") for entry in entries))
    move = [{"op": "move", "from": f"/_questions/{secret}", "path": "/stolen"}]
    uncover = [{"op": "add", "path": f"/_ftweb_private/except/~1_questions~1{secret}", "value": 1}]
    forged = {
        "moves": {"change": move},
        "uncovers": {"change": uncover},
        "claims": {"change": move, "private": True},
        "borrows": {"private": True, "locked": locked},
    }[lie]
    node, propose = liar.replica.node, liar.replica.node.propose

    def forge(command, now):
        if type(command) is commands.Request:
            command = msgspec.structs.replace(command, **forged)
        return propose(command, now)

    node.propose = forge
    page = await bridge.join()
    reply = await page.request({"type": "clock"})
    assert reply.error is None or reply.error.code == "bad_change"
    async with teacher_at(bridge) as teacher:
        state = await teacher.wait_for(lambda state: secret in state["_questions"], PATIENCE)
    assert "stolen" not in state
    assert f"/_questions/{secret}" not in state["_ftweb_private"]["except"]
    assert not any(map(list_received, [page, *phones]))


async def test_a_presenters_tab_runs_nothing_for_a_phone_that_poses_as_a_presenter(bridge):
    """Without a bridge, requests reach it through tabs, which check no signatures."""
    tab, phone = await open_presenters_tab(bridge), await bridge.join()
    async with teacher_at(bridge) as teacher:
        _, (secret, *_) = await prepare(teacher, "next-week")
        await phone.open_session()
        signed, status = (
            phone.signed(1, {"type": "open_poll", "poll_id": secret}),
            tab.replica.status,
        )
        tab.replica.receive(
            frames.Forward(
                epoch=status.epoch,
                term=status.term,
                source=msgspec.structs.replace(phone.source, presenter=True),
                session=phone.session,
                serial=1,
                payload=signed.payload,
                proof=signed.proof,
            )
        )
        await teacher.send({"type": "clock"})
    assert tab.replica.status.hosting
    assert tab.replica.machine.state["polls"] == {}
