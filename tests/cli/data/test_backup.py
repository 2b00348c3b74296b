"""``ftweb backup`` and ``ftweb restore``, as a teacher uses them."""

import asyncio
import contextlib
import json
import os
import pty
import shutil
import subprocess
import zipfile
from pathlib import Path

import httpx
import pytest

from ftweb.app import load_app
from ftweb.bridge import BridgeConfig
from ftweb.bridge.backups.backup import FORMAT
from ftweb.bridge.data.checked import read_ledger
from ftweb.bridge.data.database import read_database
from ftweb.bridge.data.label import Label, save_label
from ftweb.cli.commands import main
from tests.bridge.conftest import PATIENCE, Bridge, eventually
from tests.cli.conftest import SECONDS
from tests.lan.lan import check_possible
from tests.versions.lessons import HANDOUT, Running, ask_quiz, upload
from tests.versions.releases import ROOT, unpack

LOCAL = ("--host", "127.0.0.1", "--port", "0", "--no-mdns", "--json")
VOTING = ROOT / "examples" / "voting"


@contextlib.asynccontextmanager
async def voting(ftweb, **environment):
    """``ftweb run voting`` with its default data directory, and a tab that hosts it."""
    process = ftweb.start("run", "voting", *LOCAL, **environment)
    banner = await asyncio.to_thread(ftweb.first_line, process)
    data = Path(banner["data"])
    bridge = Bridge(BridgeConfig.create(name="", app_dir=None, data_dir=data, initial_state=None))
    bridge.at(banner["port"])
    try:
        await (await bridge.tab(load_app(VOTING))).hosts()
        yield Running(VOTING, data, banner, process)
    finally:
        await bridge.stop()
        ftweb.stop(process)


async def test_a_backup_taken_during_voting_is_good_on_another_laptop(ftweb, tmp_path):
    file, acknowledged = tmp_path / "week 3 – größer.zip", []

    async def vote(running, poll):
        while True:
            ledger = read_ledger(running.data)
            async with running.student(os.urandom(16).hex()) as student:
                for choice in "010101":
                    await student.send({"type": "vote", "poll_id": poll, "choice": choice})
                acknowledged.append(student.device_id)
            # The auditor has a low priority, and would get no core beside incessant votes.
            await eventually(lambda old=ledger: read_ledger(running.data) != old, patience=SECONDS)

    async with voting(ftweb) as first, first.teacher() as teacher:
        manifest, poll = await upload(first), await ask_quiz(teacher)
        picture = {"manifest": manifest.to_dict(), "alt": "A handout"}
        question = {"kind": "text", "question": "Why?", "picture": picture, "open": False}
        await teacher.send({"type": "create_poll", **question})
        students = [asyncio.create_task(vote(first, poll)) for _ in range(3)]
        await eventually(lambda: len(acknowledged) >= 10)
        before = list(acknowledged)
        done = await asyncio.to_thread(ftweb, "backup", file)
        assert len(acknowledged) > len(before), "the class went on voting"
        for student in students:
            student.cancel()
        await asyncio.gather(*students, return_exceptions=True)
    assert done.returncode == 0, done.stderr
    assert file.stat().st_mode & 0o777 == 0o600

    other_laptop = {"XDG_DATA_HOME": str(tmp_path / "other")}
    done = ftweb("restore", file, **other_laptop)
    assert done.returncode == 0, done.stderr
    async with voting(ftweb, **other_laptop) as second, second.teacher() as teacher:
        assert second.data.is_relative_to(tmp_path / "other")
        assert second.banner["join_code"] == first.banner["join_code"]
        state = await teacher.wait_for(bool, PATIENCE)
        assert {state["polls"][poll]["_of"].get(device) for device in before} == {"1"}
        key = teacher.open(state["_questions"][poll]["_sealed"])
        await teacher.send({"type": "reveal", "poll_id": poll, "key": key})
        await teacher.wait_for(lambda state: state["polls"][poll].get("right") == ["1"], PATIENCE)
        async with httpx.AsyncClient(verify=False, trust_env=False) as http:
            assert (await http.get(f"{second.origin}/ftweb/files/{manifest.id}")).content == HANDOUT
        refused = await asyncio.to_thread(ftweb, "restore", file, "--force", **other_laptop)
        assert "uses that data directory" in refused.stderr


@pytest.fixture
def command(capsys, monkeypatch, tmp_path):
    """Runs a command in this process, and returns its status and all that it said."""
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "xdg"))

    def run(*arguments):
        with pytest.raises(SystemExit) as ended:
            main(list(map(str, arguments)))
        return ended.value.code, "".join(capsys.readouterr())

    return run


@pytest.fixture
def data(tmp_path):
    return unpack("1.0", tmp_path, "data/") / "data"


@pytest.fixture
def file(command, data, tmp_path):
    assert command("backup", tmp_path / "files.zip", "--data", data / "files")[0] == 0
    return tmp_path / "files.zip"


def contents(folder):
    return {
        path.relative_to(folder): path.read_bytes() for path in folder.rglob("*") if path.is_file()
    }


def state_in(folder):
    with read_database(folder) as database:
        return database.machine.state


def test_nothing_is_overwritten_unasked(command, data, file):
    saved, before = file.read_bytes(), contents(data / "chat")
    status, said = command("backup", file, "--data", data / "chat")
    assert (status, file.read_bytes()) == (1, saved)
    assert "--force" in said
    status, said = command("restore", file, "--data", data / "chat")
    assert (status, contents(data / "chat")) == (1, before)
    assert "--force" in said
    assert command("restore", file, "--data", data / "chat", "--force")[0] == 0
    assert state_in(data / "chat") == state_in(data / "files")
    (aside,) = (data / "chat").glob("replaced-*")
    assert before.items() <= contents(aside).items()


def test_a_name_stays_text_in_the_command_that_is_suggested(command, data, tmp_path):
    save_label(data / "chat", Label(name="$(date) 101", app="chat", built_in=True))
    command("backup", tmp_path / "chat.zip", "--data", data / "chat")
    said = command("restore", tmp_path / "chat.zip", "--data", tmp_path / "new")[1]
    assert "ftweb run chat --name '$(date) 101' --data " in said


def adding(name, content):
    def spoil(file):
        with zipfile.ZipFile(file) as archive:
            members = {one: archive.read(one) for one in archive.namelist()}
        with zipfile.ZipFile(file, "w") as archive:
            for one, bytes_in_it in {**members, name: content}.items():
                archive.writestr(one, bytes_in_it)

    return spoil


@pytest.mark.parametrize(
    "spoil, said",
    [
        (lambda file: file.write_text("Dear class,"), "is not a backup"),
        (lambda file: os.truncate(file, 0), "is not a backup"),
        (lambda file: os.truncate(file, file.stat().st_size // 2), "is not a backup"),
        (lambda file: zipfile.ZipFile(file, "w").close(), "has no ftweb-backup.json"),
        (lambda file: file.write_bytes(file.read_bytes().replace(b"chapter", b"CHAPTER")), "CRC"),
        (os.unlink, "cannot be read"),
        (adding("../outside", "x"), "which ftweb never puts there"),
        (adding("identity.json", "{}"), "its keys are missing"),
        (adding("replica.sqlite3", "x" * 5000), "its database is damaged"),
        (adding("ftweb-backup.json", json.dumps({"format": FORMAT + 1})), "a later release"),
    ],
)
def test_a_bad_file_is_named_and_changes_nothing(command, data, file, spoil, said):
    spoil(file)
    before = contents(data)
    status, answer = command("restore", file, "--data", data / "chat", "--force")
    assert (status, contents(data)) == (1, before)
    assert said in answer


@pytest.mark.parametrize(
    "name, method, said",
    [
        ("identity.json", zipfile.ZIP_DEFLATED, "'identity.json' has 30,000,000 bytes"),
        ("verdicts.json", zipfile.ZIP_DEFLATED, "may have at most 25,165,824"),
        ("replica.sqlite3", zipfile.ZIP_BZIP2, "an unusual method"),
    ],
)
def test_a_member_that_could_fill_the_memory_is_not_unpacked(
    command, file, tmp_path, name, method, said
):
    with zipfile.ZipFile(file) as archive:
        members = {one: archive.read(one) for one in archive.namelist() if one != name}
    with zipfile.ZipFile(file, "w") as archive:
        for one, content in members.items():
            archive.writestr(one, content)
        archive.writestr(name, bytes(30_000_000), method)
    status, answer = command("restore", file, "--data", tmp_path / "new")
    assert (status, (tmp_path / "new").exists()) == (1, False)
    assert said in answer


def test_a_backup_says_which_data_it_needs(command, data, tmp_path):
    file, home = tmp_path / "backup.zip", tmp_path / "xdg" / "ftweb"
    assert "No saved data was found" in command("backup", file)[1]
    assert "Nothing is saved" in command("backup", file, "--data", tmp_path / "typo")[1]
    shutil.copytree(data / "chat", home / "chat")
    shutil.copytree(data / "quiz", home / "quiz")
    status, said = command("backup", file)
    assert status == 2
    assert f"--data {home / 'chat'}; --data {home / 'quiz'}" in said
    os.truncate(home / "chat" / "replica.sqlite3", 0)
    assert "is empty" in command("backup", file, "--data", home / "chat")[1]
    assert not file.exists()


def test_at_a_terminal_the_newest_copy_is_offered(ftweb, data):
    arguments = ("run", "voting", *LOCAL, "--data", data / "voting")
    first = ftweb.start(*arguments)
    ftweb.first_line(first)
    ftweb.stop(first)
    before = state_in(data / "voting")
    os.truncate(data / "voting" / "replica.sqlite3", 0)
    keyboard, terminal = pty.openpty()
    os.write(keyboard, b"y\n")
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
    second = subprocess.Popen(ftweb.command(*arguments), stdin=terminal, **pipes)
    ftweb.started.append(second)
    ftweb.first_line(second)
    status, _, said = ftweb.stop(second)
    os.close(keyboard)
    os.close(terminal)
    assert status == 0
    assert "replica.sqlite3 is empty" in said
    assert "Go on from that copy?" in said
    assert state_in(data / "voting") == before


@pytest.mark.lan
@pytest.mark.parametrize("saved", [True, False], ids=["with saved data", "at the first start"])
def test_a_full_disk_at_the_start_is_named(ftweb, data, tmp_path, saved):
    check_possible()
    disk = tmp_path / "disk"
    disk.mkdir()
    copy = f"cp -r {data}/voting {disk}/data" if saved else "true"
    fill = f"mount -t tmpfs -o size=1m tmpfs {disk} && {copy} && ! cat /dev/zero >{disk}/full 2>&-"
    prefix = ("unshare", "--mount", "sh", "-c", f'{fill} && exec "$@"', "sh")
    process = ftweb.start("run", "voting", *LOCAL, "--data", disk / "data", prefix=prefix)
    said = process.communicate(timeout=60)[1]
    assert process.returncode == 1
    assert "the disk is full. Free some space" in said
