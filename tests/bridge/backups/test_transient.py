"""What a backup has of anonymous answers while their class is in progress."""

import dataclasses

import pytest

from ftweb.app import load_app
from ftweb.bridge.backups.backup import open_backup
from ftweb.bridge.backups.restore import restore
from ftweb.bridge.backups.set_aside import read_set_aside_records
from ftweb.bridge.data import checked
from ftweb.bridge.data.database import read_database
from ftweb.bridge.data.label import Label, save_label
from ftweb.cli.data.backup import DataOptions, back_up
from ftweb.errors import StorageError
from tests.bridge.backups.backups import take_backup
from tests.bridge.conftest import PATIENCE, eventually
from tests.bridge.laptops import VOTING, Laptops, files_of, teacher_at
from tests.bridge.test_auditing import read_verdicts, wait_for_verdict
from tests.bridge.test_returning import on_phones, with_data

__all__ = ["on_phones"]

QUESTION = {"type": "create_poll", "kind": "text", "question": "Where?"}


@pytest.fixture
async def laptops(config, monkeypatch, on_phones):
    monkeypatch.setattr("ftweb.rejoin.life.LISTEN_SECONDS", 0.2)
    laptops = Laptops(dataclasses.replace(config, audits=True), monkeypatch)
    yield laptops
    await laptops.stop()


async def vote(page, text, turn=1, ticket="adasticket"):
    message = {"type": "vote", "poll_id": "p1", "choice": text, "ticket": f"{ticket}.{turn}"}
    assert (await page.request(message)).error is None


async def begin_class(laptops):
    """Both laptops and three phones are members, and Ada has answered. Returns her page."""
    await laptops.first.start()
    await laptops.start_second()
    tabs = [await laptops.second.tab(load_app(VOTING)) for _ in range(3)]
    await eventually(lambda: len(tabs[0].replica.status.voters) == 5)
    await (ada := await laptops.second.join()).request({"type": "set_name", "name": "Ada"})
    async with teacher_at(laptops.first) as teacher:
        await teacher.send(QUESTION)
        await vote(ada, "Timbuktu")
        await teacher.wait_for(lambda one: one["polls"].get("p1", {}).get("voters"), PATIENCE)
    return ada


def save(laptops, file, app=VOTING):
    data = laptops.first.config.data_dir
    save_label(data, Label(name="voting", app=str(app), built_in=False))
    back_up(file, DataOptions(data=data, app=None, name=None), force=True)


def check_blurred(machine):
    """Check that the sessions differ in nothing that could say whose they are."""
    sessions = machine.sessions.to_json()["sessions"]
    assert len(sessions) > 1
    assert sessions == sorted(sessions)
    assert len({(*numbers, used, *replies) for _, numbers, used, _, _, replies in sessions}) == 1


def check_untied(file, folder):
    """Check that nothing in a backup has the answer but the poll, under its ticket."""
    folder.mkdir()
    with open_backup(file) as backup:
        backup.unpack(folder)
    with read_database(folder) as database:
        machine = database.machine
        assert not database.saved.entries
    assert list(machine.state["lessons"]["l0"]["names"]["_of"].values()) == ["Ada"]
    [device] = machine.state["lessons"]["l0"]["names"]["_of"]
    poll = machine.state["polls"].pop("p1")
    assert (poll["_of"], poll["_at"]) == ({"?adasticket": "Timbuktu"}, {"?adasticket": 1})
    assert device not in str(poll)
    check_blurred(machine)
    rest = machine.snapshot() + (folder / "verdicts.json").read_text()
    assert [text for text in ("Timbuktu", "adasticket", '"answered"') if text in rest] == []


@pytest.mark.parametrize("laptop", ["first", "second"])
async def test_a_backup_from_during_a_class_does_not_say_who_answered(laptops, tmp_path, laptop):
    await begin_class(laptops)
    (file := tmp_path / "term.zip").write_bytes(await take_backup(getattr(laptops, laptop)))
    check_untied(file, tmp_path / "unpacked")


async def test_a_class_that_was_never_ended_goes_on_from_its_backup(laptops, tmp_path):
    await begin_class(laptops)
    await laptops.stop()
    save(laptops, file := tmp_path / "term.zip")
    check_untied(file, tmp_path / "unpacked")
    restore(file, tmp_path / "new")
    laptops.first, laptops.second = with_data(laptops.first, tmp_path / "new"), None
    await laptops.first.start()
    await (await laptops.first.tab(load_app(VOTING))).hosts()
    await vote(await laptops.first.join(), "Zanzibar", 2)
    async with teacher_at(laptops.first) as teacher:
        poll = teacher.state["polls"]["p1"]
    assert (poll["voters"], poll["counts"]) == (1, {"=Zanzibar": 1})
    assert await read_verdicts(laptops.first) == {"r1": "checked"}


async def test_answers_that_the_verdicts_have_not_seen_are_checked(laptops, tmp_path):
    ada = await begin_class(laptops)
    await wait_for_verdict(laptops.first, "r1", "checked")
    ledger = (path := laptops.first.config.data_dir / checked.LEDGER_FILE).read_bytes()
    await vote(ada, "Zanzibar", 2)
    await laptops.stop()
    path.write_bytes(ledger)
    save(laptops, file := tmp_path / "term.zip")
    restore(file, tmp_path / "new")
    laptops.first, laptops.second = with_data(laptops.first, tmp_path / "new"), None
    await laptops.first.start()
    assert await read_verdicts(laptops.first) == {"r1": "checked"}


async def test_a_laptop_that_is_restored_during_the_class_gets_the_later_answers(laptops, tmp_path):
    ada = await begin_class(laptops)
    (file := tmp_path / "term.zip").write_bytes(await take_backup(laptops.first))
    await laptops.first.stop()
    await vote(ada, "Zanzibar", 2)
    await vote(await laptops.second.join(), "Oslo", ticket="bensticket")
    restore(file, laptops.first.config.data_dir)
    await laptops.first.start()
    async with teacher_at(laptops.first) as teacher:
        state = await teacher.wait_for(lambda one: one["polls"]["p1"]["voters"] > 1, 3 * PATIENCE)
    assert state["polls"]["p1"]["counts"] == {"=Zanzibar": 1, "=Oslo": 1}
    for bridge in (laptops.first, laptops.second):
        assert not read_set_aside_records(bridge.config.data_dir)


@pytest.mark.parametrize("has_app", [True, False])
async def test_an_ended_class_leaves_no_times_of_its_phones(laptops, tmp_path, has_app):
    await begin_class(laptops)
    async with teacher_at(laptops.first) as teacher:
        await teacher.send({"type": "start_run", "lesson_id": "l0"})
        await teacher.wait_for(files_of, PATIENCE)
    await laptops.stop()
    save(laptops, file := tmp_path / "term.zip", VOTING if has_app else tmp_path / "gone")
    restore(file, tmp_path / "new")
    with read_database(tmp_path / "new") as database:
        check_blurred(database.machine)


async def test_no_backup_is_made_without_the_app_that_could_untie_it(laptops, tmp_path):
    await begin_class(laptops)
    await laptops.stop()
    with pytest.raises(StorageError, match=r"who gave an anonymous answer.*not on this laptop"):
        save(laptops, file := tmp_path / "term.zip", tmp_path / "gone")
    assert not file.exists()
