"""A real bridge starts on the data of an earlier version of its app."""

from __future__ import annotations

import dataclasses
import logging
import time

import pytest

from ftweb.app import Machine, load_app
from ftweb.bridge.backups.restore import restore
from ftweb.bridge.data.database import read_database
from ftweb.bridge.maintenance import upgrade
from ftweb.cli.data.audit import audit
from ftweb.errors import AppLoadError, StorageError
from ftweb.protocol import frames
from ftweb.rejoin.genesis import apply_log
from tests.bridge.conftest import Bridge, eventually

APP = """
import ftweb
server = ftweb.init_server("tests", state={"count": 0, "seen": []}, version=VERSION)

@server.job
def fail():
    raise ValueError("a \\x1b[2J b")

@server.on("grow")
def grow():
    with server.change() as state:
        state["seen"].append("x" * 100_000)
    return server.after(1000, fail)

server.on("fail")(lambda: server.after(0, fail))
"""

STEP = """
@server.upgrade(2)
def second(state):
    state["upgrades"] = state.get("upgrades", 0) + 1
    state["seen"] = [text.upper() for text in state["seen"]]
"""


def version_of(config, version, step=STEP):
    code = APP.replace("VERSION", str(version)) + (step if version > 1 else "")
    (config.app_dir / "app.py").write_text(code, encoding="utf-8")
    return Bridge(dataclasses.replace(config, version=version, audit=True))


def saved(data_dir):
    with read_database(data_dir) as database:
        return apply_log(database.saved, Machine())


async def lesson(bridge, *messages):
    """Returns the first state that a page is sent."""
    await bridge.start()
    try:
        page = await bridge.join()
        first = (await page.wait(frames.State)).value
        await (await bridge.tab(load_app(bridge.config.app_dir))).hosts()
        for message in messages:
            assert (await page.request({"type": message})).error is None
        return first
    finally:
        await bridge.stop()


async def test_a_large_state_is_upgraded_once_before_any_page_sees_it(config, tmp_path):
    await lesson(version_of(config, 1), *["grow"] * 41)
    before = saved(config.data_dir)
    for _ in range(2):
        first = await lesson(version_of(config, 2))
        assert first == {"count": 0, "seen": ["X" * 100_000] * 41, "upgrades": 1}
    assert saved(config.data_dir).agenda.scheduled == before.agenda.scheduled != []
    (copy,) = (config.data_dir / "copies").glob("before-version-2-*.zip")
    restore(copy, tmp_path / "back")
    assert saved(tmp_path / "back").digest() == before.digest()


async def test_fresh_data_has_the_apps_version(config):
    for _ in range(2):
        assert "upgrades" not in await lesson(version_of(config, 2))


async def test_a_failure_changes_nothing(config, monkeypatch):
    async def refused(bridge, error, said):
        before = saved(config.data_dir).digest()
        with pytest.raises(error, match=said):
            await bridge.start()
        assert saved(config.data_dir).digest() == before

    def full(*_, **__):
        raise OSError(28, "No space left on device")

    await lesson(version_of(config, 1), "grow")
    await refused(version_of(config, 2, STEP + "    1 / 0"), AppLoadError, r"ZeroDiv.*app\.py:21")
    with monkeypatch.context() as patch:
        patch.setattr(upgrade, "write_backup", full)
        await refused(version_of(config, 2), StorageError, "full")
    assert (await lesson(version_of(config, 2)))["upgrades"] == 1
    await refused(version_of(config, 1), AppLoadError, "saved by version 2 .* this is version 1")


async def test_an_audit_leaves_out_what_the_earlier_version_ran(config):
    await lesson(version_of(config, 1), "grow")
    await lesson(version_of(config, 2), "grow")
    report = await audit(config.data_dir, load_app(config.app_dir), "")
    assert (report.wrong, report.confirmed) == ([], 1)
    assert any("of the app's version 1" in line for line in report.not_covered)


async def test_a_job_that_fails_is_reported_in_the_terminal_as_text(config, caplog):
    def reports():
        return [one.getMessage() for one in caplog.records if one.name == "ftweb.bridge.member"]

    caplog.set_level(logging.WARNING)
    bridge = version_of(config, 1)
    await bridge.start()
    try:
        tab = await bridge.tab(load_app(config.app_dir))
        await tab.hosts()
        await tab.request({"type": "fail"})
        (report,) = await eventually(reports)
    finally:
        await bridge.stop()
    assert "Job fail raised ValueError: a  [2J b. Nothing was changed." in report


@pytest.mark.parametrize("days, text", [(0, "x"), (7, "X")])
async def test_what_another_bridge_did_with_the_old_version_is_kept(
    config, monkeypatch, days, text
):
    """It runs again in the new version during a lesson, and is upgraded later."""
    first = version_of(config, 1)
    await first.start()
    other = first.another("other")
    await other.start()
    try:
        tab = await other.tab(load_app(config.app_dir))
        await tab.hosts()
        await eventually(lambda: len(tab.replica.status.voters) == 3)
        await tab.open_session()  # which commits these voters
        epoch = tab.replica.epoch
        await first.stop()
        assert (await tab.request({"type": "grow"})).error is None
        real = time.time
        monkeypatch.setattr(time, "time", lambda: real() + days * 24 * 3600)
        first = version_of(dataclasses.replace(config, links=(other.origin,)), 2)
        await first.start()
        page = await other.join()
        await tab.wait(frames.Status, lambda status: status.epoch > epoch)
        await tab.kill()  # as a page ends its node when it meets another version
        await first.tab(load_app(config.app_dir))
        expected = {"count": 0, "seen": [text * 100_000], "upgrades": 1}
        await eventually(lambda: page.state() == expected)
    finally:
        await other.stop()
        await first.stop()
