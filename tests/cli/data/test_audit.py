"""``ftweb audit`` on what a real bridge has saved, through compactions and restarts."""

from __future__ import annotations

import asyncio
import dataclasses
import json
import shutil
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from ftweb.app import load_app
from ftweb.bridge import BridgeConfig, member
from ftweb.bridge.replica import audit_log
from ftweb.cli.data.audit import AuditReport, audit, note_app
from ftweb.replica.replica import Replica
from tests.bridge.conftest import Bridge, app_dir, config, runtime_dir

__all__ = ["app_dir", "config", "runtime_dir"]

APP = """
import ftweb
server = ftweb.init_server("tests", state={"count": 0, "seen": []})

@server.on("add")
def add(amount: int):
    print("adding")
    with server.change() as state:
        state["count"] += amount
    return server.random.random()
"""


@pytest.fixture(autouse=True)
def short_logs(monkeypatch: pytest.MonkeyPatch, app_dir: Path) -> None:
    monkeypatch.setattr(member, "Replica", partial(Replica, compact_entries=10))
    (app_dir / "app.py").write_text(APP, encoding="utf-8")


async def lesson(config: BridgeConfig, *, keep: bool = True, hosted: str = APP) -> None:
    """25 requests, to a host that runs this code."""
    module: dict[str, Any] = {}
    exec(hosted, module)
    bridge = Bridge(dataclasses.replace(config, audit=keep))
    await bridge.start()
    try:
        tab = await bridge.tab(module["server"])
        await tab.hosts()
        for amount in range(25):
            await tab.request({"type": "add", "amount": amount})
    finally:
        await bridge.stop()


async def report_of(config: BridgeConfig) -> AuditReport:
    assert config.app_dir is not None
    return await audit(config.data_dir, load_app(config.app_dir), "")


async def test_a_single_false_entry_in_two_lessons_is_reported(
    config: BridgeConfig, app_dir: Path, ftweb: Any
) -> None:
    await lesson(config, hosted=APP.replace("+= amount", "+= amount + (amount == 7)"))
    await lesson(config)
    note_app(config.data_dir, app_dir)
    done = await asyncio.to_thread(ftweb, "audit", str(config.data_dir), "--json")
    found = json.loads(done.stdout)
    assert (done.returncode, found["confirmed"], found["not_covered"]) == (1, 49, [])
    assert not found["other_version"]
    (wrong,) = found["wrong"]
    assert "(type 'add'): its change is not" in wrong


async def test_a_change_that_was_too_large_for_1_0_is_not_checked(config: BridgeConfig) -> None:
    more = '+= amount; state["seen"] += ["x" * 200_000] * (amount == 7)'
    await lesson(config, hosted=APP.replace("+= amount", more))
    report = await report_of(config)
    assert (report.wrong, report.confirmed) == ([], 24)
    (reason,) = report.not_covered
    assert "too large for the ftweb that logged it" in reason


async def test_nothing_is_archived_by_default_and_the_report_names_the_gap(
    config: BridgeConfig, app_dir: Path, ftweb: Any
) -> None:
    await lesson(config, keep=False)
    assert not list(audit_log.read_audit_log(config.data_dir))
    done = await asyncio.to_thread(ftweb, "audit", str(config.data_dir), "--app", str(app_dir))
    assert done.returncode == 3
    assert "the entries that led to it are not here" in done.stdout


async def test_a_part_that_was_kept_twice_counts_once_and_a_missing_one_is_noticed(
    config: BridgeConfig,
) -> None:
    await lesson(config)
    folder = config.data_dir / audit_log.AUDIT_FOLDER
    shutil.copy(folder / "00000001.json", folder / "00000000.json")
    assert await report_of(config) == AuditReport(confirmed=25, other_version=True)
    (folder / "00000002.json").unlink()
    assert len((await report_of(config)).not_covered) == 1


async def test_the_archive_is_bounded(
    config: BridgeConfig, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(audit_log, "AUDIT_LOG_BYTES", 1)
    await lesson(config)
    assert len(list(audit_log.read_audit_log(config.data_dir))) == 1
    report = await report_of(config)
    assert (report.wrong, len(report.not_covered)) == ([], 1)
