"""What a release has set aside opens whole, and stays as it is (``record_set_aside.py``)."""

import json
import shutil
import zipfile

import msgspec
import pytest

from ftweb.app import load_app
from ftweb.bridge.backups.set_aside import list_exports, read_set_aside_records
from ftweb.bridge.backups.throwaway import make_throwaway
from ftweb.bridge.data.database import read_machine
from ftweb.cli.commands import cli
from tests.bridge.conftest import eventually, runtime_dir
from tests.bridge.laptops import VOTING
from tests.disk.sides import select
from tests.versions.bridges import make_config, read_earlier_data, run_bridge
from tests.versions.lessons import HANDOUT
from tests.versions.record_pages import hash_files
from tests.versions.releases import HERE, list_records

__all__ = ["runtime_dir"]


@pytest.fixture(params=list_records("set-aside.zip"))
def old(request, tmp_path, monkeypatch):
    monkeypatch.setattr("ftweb.rejoin.life.LISTEN_SECONDS", 0.2)  # no other laptop will come
    shutil.unpack_archive(HERE / request.param / "set-aside.zip", tmp_path / "old")
    return tmp_path / "old"


def run_command(*words):
    cli.main(list(map(str, words)), standalone_mode=False)


def drop_upgrade_notes(saved):
    """Return data without what the voting app's upgrade notes in a state."""
    notes = ("_ftweb_private", "_ftweb_alias", "_all", "tied")
    return json.loads(
        json.dumps(saved), object_hook=lambda one: {k: one[k] for k in one if k not in notes}
    )


def test_every_kind_of_folder_is_recognised(old):
    records = read_set_aside_records(old / "voting") | read_set_aside_records(old / "accounts")
    saved = {path.parent: json.loads(path.read_text()) for path in old.rglob("notice.json")}
    assert {folder: msgspec.to_builtins(one) for folder, one in records.items()} == saved
    assert {
        (one.kind, one.replayed, one.from_phones, one.is_merged) for one in records.values()
    } == {
        ("data", False, False, False),
        ("data", True, False, False),
        ("data", False, True, False),
        ("data", False, True, True),
        ("database", False, False, False),
        ("requests", False, False, False),
    }


async def test_a_presenter_is_told_and_reads_every_class_and_vote(old, runtime_dir):
    data, recorded = old / "voting", json.loads((old / "voting.json").read_text())
    before = {name: hash_files(data / name) for name in recorded["earlier"]}
    config = make_config(VOTING, load_app(VOTING), data, runtime_dir=runtime_dir, audits=True)
    async with run_bridge(config) as (bridge, teacher):
        assert drop_upgrade_notes(teacher.state) == recorded["state"]
        assert drop_upgrade_notes(await read_earlier_data(bridge)) == recorded["earlier"]

        def list_announced():
            commands = " ".join(notice.command for notice in teacher.status.notices)
            return [name for name in recorded["earlier"] if name in commands]

        unread = [name for name, one in recorded["earlier"].items() if one["has_notice"]]
        await eventually(lambda: list_announced() == unread)
    assert {name: hash_files(data / name) for name in before} == before


def test_each_history_can_be_opened_as_a_copy_and_put_back(old, tmp_path):
    earlier = json.loads((old / "voting.json").read_text())["earlier"]
    states = {
        old / "voting" / name: one["state"] for name, one in earlier.items() if "state" in one
    }
    assert len(states) == 5
    for folder, state in states.items():
        work = tmp_path / folder.name
        (work / "copy").mkdir(parents=True)
        make_throwaway(folder, work / "copy")
        run_command("backup", work / "undo.zip", "--data", folder)
        run_command("restore", work / "undo.zip", "--data", work / "restored")
        (archived,) = state["_archive"].values()
        for data in (work / "copy", work / "restored"):
            assert read_machine(data).state == state
            assert set(archived["file"]["chunks"]) <= set(hash_files(data / "files").values())


def test_ftweb_open_lists_every_request(old, capsys):
    reasons = set()
    for path in old.rglob("requests.jsonl"):
        run_command("open", path.parent, "--json")
        listed = list(map(json.loads, capsys.readouterr().out.splitlines()))
        assert listed == list(map(json.loads, path.read_bytes().splitlines()))
        reasons |= {one["reason"] for one in listed}
    assert reasons == {"changed", "late", "incomplete", "doubt"}


async def test_the_side_that_lost_a_split_has_its_rows_and_stays_logged_out(old, runtime_dir):
    app, data = old / "accounts-app", old / "accounts"
    users = json.loads((old / "accounts.json").read_text())
    lost = [name for name, user in users.items() if user["status"] == 401]
    before = hash_files(data / "set-aside")
    server = load_app(app, outlined=True)
    options = {"runtime_dir": runtime_dir, "serves_http": True, "on_quorum_loss": "continue"}
    async with run_bridge(make_config(app, server, data, **options)) as (bridge, teacher):
        await (await bridge.tab(server)).hosts()
        for user in users.values():
            answer = await bridge.get("/notes", **user["login"])
            assert (answer.status_code, answer.json()) == (user["status"], user["sees"])
        (notice,) = await eventually(
            lambda: [one for one in teacher.status.notices if one.kind == "database"]
        )
    assert hash_files(data / "set-aside") == before
    (folder,) = read_set_aside_records(data)
    uploads, database = list_exports(folder)
    assert str(database) in notice.text
    assert select(database.read_bytes(), "SELECT text FROM note") == [(f"{n}:2",) for n in lost]
    with zipfile.ZipFile(uploads) as archive:
        assert [archive.read(f"uploads/{name}") for name in lost] == [HANDOUT] * 2
