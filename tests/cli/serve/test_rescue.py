"""``ftweb rescue``, as a user runs it."""

import shutil
from pathlib import Path

import pytest

from ftweb.app import load_app
from ftweb.bridge import BridgeConfig
from ftweb.bridge.backups.set_aside import read_set_aside_records
from ftweb.bridge.base.config import load_identity
from ftweb.bridge.rescue.histories import read_history
from ftweb.cli.datadir import data_dir_of, label_of
from tests.bridge.conftest import Bridge
from tests.bridge.finding.phones import offer, phone_at

LOCAL = ("--host", "127.0.0.1", "--no-mdns", "--json")
LINK = f"http://192.0.2.7:8765/#presenter={'x' * 22}"

NOTES_APP = """
import ftweb

server = ftweb.init_server("9a", state={"all": []})

@server.on_receive
def receive(message, source):
    with server.change() as state:
        state["all"].append(message)
"""


@pytest.mark.parametrize("link", ["", "http://192.0.2.7/#join=" + "x" * 22, LINK[:-12], "http://["])
def test_what_is_no_presenters_link_gets_one_sentence(ftweb, app, link):
    done = ftweb("rescue", app, link, *LOCAL)
    assert (done.returncode, done.stderr.count("\n")) == (1, 1)
    assert "not the presenter's link" in done.stderr


def test_another_classs_directory_is_refused(ftweb, app, tmp_path):
    keys = load_identity(tmp_path / "data")
    done = ftweb("rescue", app, LINK, "--data", tmp_path / "data", *LOCAL)
    assert "data of another class" in done.stderr
    assert load_identity(tmp_path / "data") == keys


async def test_a_colleagues_data_stays_and_the_same_command_resumes(ftweb, app, tmp_path):
    colleague = ftweb.start("run", app, "--name", "9a", "--port", "0", *LOCAL)
    own = ftweb.first_line(colleague)
    ftweb.stop(colleague)
    where = {"data_dir": tmp_path / "lost", "host": "127.0.0.1", "port": 0, "mdns": False}
    lost = Bridge(BridgeConfig.create(name="9a", app_dir=app, initial_state={}, **where))
    await lost.start()
    tab = await phone_at(lost, load_app(app))
    await tab.hosts()
    await lost.stop()
    for is_first in (True, False):
        process = ftweb.start("rescue", app, lost.started.presenter_url, *LOCAL)
        if is_first:
            ftweb.until_it_says(process, f"on one phone: 127.0.0.1:{lost.port}")
            await offer(tab, lost.origin)
            assert "--name 9a --data " in ftweb.until_it_says(process, "Next time: ftweb run")
        info = ftweb.first_line(process)
        assert (info["name"], info["join_code"]) == ("9a", lost.started.join_code)
        assert info["data"].startswith(f"{own['data']}-rescued-")
        assert ftweb.stop(process)[0] == 0


async def work_in(data_dir, app, *messages):
    """Run a bridge on a directory, and send these. Returns it, stopped, and the tab that hosted."""
    where = {"data_dir": data_dir, "host": "127.0.0.1", "port": 0, "mdns": False}
    bridge = Bridge(BridgeConfig.create(name="9a", app_dir=app, initial_state={"all": []}, **where))
    await bridge.start()
    tab = await phone_at(bridge, load_app(app))
    await tab.hosts()
    for message in messages:
        await tab.request(message)
    await bridge.stop()
    return bridge, tab


@pytest.fixture
def notes(make_app):
    return make_app(NOTES_APP, "notes")


@pytest.fixture
def usual(ftweb, notes, monkeypatch):
    """The directory of a plain ``ftweb run``."""
    monkeypatch.setenv("XDG_DATA_HOME", ftweb.environment["XDG_DATA_HOME"])
    return data_dir_of(label_of(notes, "9a"))


def notes_in(data_dir):
    return read_history(data_dir).machine.state["all"]


def notes_set_aside(data_dir):
    return [notes_in(folder) for folder in read_set_aside_records(data_dir)]


async def rescue(ftweb, app, lost, tab, *options):
    """Returns the data directory that then runs, and the last of what the command says."""
    process = ftweb.start("rescue", app, lost.started.presenter_url, *options, *LOCAL)
    ftweb.until_it_says(process, "on one phone")
    assert await offer(tab, lost.origin) == 202
    said = ftweb.until_it_says(process, "Next time: ftweb run")
    data_dir = Path(ftweb.first_line(process)["data"])
    assert ftweb.stop(process)[0] == 0
    return data_dir, said


def run_plainly(ftweb, app):
    """Returns the data directory, and what the command says."""
    process = ftweb.start("run", app, "--port", "0", *LOCAL)
    data_dir = Path(ftweb.first_line(process)["data"])
    return data_dir, ftweb.stop(process)[2]


@pytest.mark.release(part="variants")
@pytest.mark.parametrize(
    "options, is_in_place, offered",
    [
        (["--own-laptop"], True, [["home"]]),
        (["--borrowed-laptop"], False, []),
        ([], False, [["home"]]),
    ],
)
async def test_a_separate_installation_is_set_aside_only_if_its_owner_says_so(
    ftweb, notes, usual, tmp_path, options, is_in_place, offered
):
    await work_in(usual, notes, "home")
    keys = load_identity(usual)
    lost, tab = await work_in(tmp_path / "lost", notes, "class")
    data_dir, said = await rescue(ftweb, notes, lost, tab, *options)
    assert (data_dir == usual, "--data" not in said) == (is_in_place, is_in_place)
    assert (notes_in(data_dir), notes_set_aside(data_dir)) == (["class"], offered)
    assert all(load_identity(folder) == keys for folder in read_set_aside_records(data_dir))
    assert notes_in(run_plainly(ftweb, notes)[0]) == ["class" if is_in_place else "home"]


async def make_second_laptop(usual, notes, tmp_path):
    """Returns a ``bridge-*`` directory that has missed a lesson, and has work of its own."""
    await work_in(tmp_path / "lost", notes, "both")
    joined = usual.with_name("bridge-9a-00000000")
    shutil.copytree(tmp_path / "lost", joined)
    (joined / "server.json").write_text("{}")
    await work_in(joined, notes, "second")
    return joined


async def test_a_stale_second_laptop_is_rescued_into_the_usual_place(ftweb, notes, usual, tmp_path):
    joined = await make_second_laptop(usual, notes, tmp_path)
    assert f"ftweb bridge --data {joined}" in run_plainly(ftweb, notes)[1]
    lost, tab = await work_in(tmp_path / "lost", notes, "class")
    data_dir, said = await rescue(ftweb, notes, lost, tab)
    assert (data_dir, "own work is set aside" in said) == (usual, True)
    assert (notes_in(usual), notes_set_aside(usual)) == (["both", "class"], [["both", "second"]])
    assert notes_in(joined) == ["both", "second"]
    data_dir, said = run_plainly(ftweb, notes)
    assert (data_dir, "ftweb bridge" in said) == (usual, False)


async def test_an_empty_server_is_not_saved_instead_of_a_second_laptops_data(
    ftweb, notes, usual, tmp_path
):
    joined = await make_second_laptop(usual, notes, tmp_path)
    run_plainly(ftweb, notes)
    done = ftweb("backup", "term.zip")
    assert done.returncode == 1
    assert f"ftweb backup term.zip --data {joined}" in done.stderr
    assert not (ftweb.home / "term.zip").exists()
