"""``ftweb rescue``, as a user runs it."""

import pytest

from ftweb.app import load_app
from ftweb.bridge import BridgeConfig
from ftweb.bridge.base.config import load_identity
from tests.bridge.conftest import Bridge
from tests.bridge.finding.phones import offer, phone_at

LOCAL = ("--host", "127.0.0.1", "--no-mdns", "--json")
LINK = f"http://192.0.2.7:8765/#presenter={'x' * 22}"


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
