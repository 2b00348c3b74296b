"""A built-in app finds its data wherever ftweb is installed."""

import hashlib
import os
import shutil

import pytest

from ftweb.app import load_app
from ftweb.bridge.data.database import read_database
from ftweb.bridge.data.label import Label, save_label
from ftweb.cli import datadir
from ftweb.cli.data.directory_migration import find_data_dir
from tests.versions.releases import RELEASES, ROOT, unpack_data

VOTING = ROOT / "examples" / "voting"
NAME = "classroom-vote"
APPS = [("voting", NAME), ("files", "classroom-files")]
BY_PATH = ("0.1", "1.0")
"""These releases named a built-in app's directory after the app's path."""


@pytest.fixture
def left_by(tmp_path, monkeypatch):
    """Puts a release's data where that release kept it for an app at the given path."""
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "home" / "xdg"))

    def leave(release, path, app="voting", name=NAME):
        digest = hashlib.sha256(f"{path}\0{name}".encode()).hexdigest()[:8]
        target = tmp_path / "home" / "xdg" / "ftweb" / f"{name}-{digest}"
        return shutil.copytree(unpack_data(release, app, tmp_path), target)

    return leave


def find(app=VOTING):
    server = load_app(app)
    return find_data_dir(app, server.name, server.initial_state)


def state_in(folder):
    with read_database(folder) as database:
        return database.machine and database.machine.state


def test_the_place_does_not_depend_on_the_installation(left_by, tmp_path, monkeypatch):
    here = find()
    elsewhere = shutil.copytree(VOTING, tmp_path / "elsewhere" / "voting")
    assert find(elsewhere) != here, "somebody's own copy of the app has its own data"
    monkeypatch.setattr(datadir, "built_in_apps", lambda: {"voting": elsewhere})
    assert find(elsewhere) == here


@pytest.mark.parametrize("release", [one for one in RELEASES if one not in BY_PATH])
@pytest.mark.parametrize("app, name", APPS)
def test_the_data_of_a_later_release_is_used_where_it_is(left_by, release, app, name):
    old = left_by(release, f"built-in {app}", app, name)
    assert find(VOTING.with_name(app)) == old
    assert state_in(old)


@pytest.mark.parametrize("release", BY_PATH)
@pytest.mark.parametrize("app, name", APPS)
def test_the_data_of_another_installation_is_adopted_once(left_by, release, app, name):
    old = left_by(release, f"/opt/old/ftweb/_examples/{app}", app, name)
    new = find(VOTING.with_name(app))
    assert new != old
    assert state_in(new) == state_in(old)
    assert {path.name for path in new.rglob("*")} == {path.name for path in old.rglob("*")}
    shutil.rmtree(new)
    assert not find(VOTING.with_name(app)).exists(), "deleting the folder gives a fresh start"


def test_this_installation_comes_first_and_the_others_are_named(left_by, capsys):
    own, other = left_by("0.1", VOTING), left_by("1.0", "/opt/old/voting")
    os.utime(own, (0, 0))
    assert state_in(find()) == state_in(own)
    assert f"more data in {other}" in capsys.readouterr().err


def test_other_apps_of_the_same_name_are_left_alone(left_by):
    left_by("1.0", "/home/mine", app="hands-up")
    save_label(left_by("1.0", "/home/copy"), Label(name=NAME, app="/home/copy", built_in=False))
    assert not find().exists()


def test_run_uses_the_data_of_the_first_release_without_a_warning(left_by, ftweb):
    old = left_by("0.1", VOTING)
    process = ftweb.start(
        "run", "voting", "--host", "127.0.0.1", "--port", "0", "--no-mdns", "--json"
    )
    banner = ftweb.first_line(process)
    said = ftweb.stop(process)[2]
    assert banner["presenter_token"] in (old / "identity.json").read_text()
    assert "Using the state saved in" in said
    assert "lacks" not in said
