"""A restarted bridge listens first. tests/e2e/test_no_bridge.py covers this with real tabs."""

from __future__ import annotations

from pathlib import Path

import pytest

from ftweb.bridge.backups.set_aside import FolderKeeper
from ftweb.bridge.replica.bootstrap import RecordFiles
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.raft import Configuration, Entry, EntryKind, HardState, NodeId
from ftweb.raft.configuration import to_data
from ftweb.rejoin.genesis import AppIdentity
from ftweb.rejoin.restart import may_have_continued, prepare_startup
from ftweb.replica.storage import Saved
from tests.bridge.conftest import Bridge, Tab, eventually

BRIDGE, TAB, PHONE = NodeId("b"), NodeId("t"), NodeId("p")


def saved(*voters: tuple[NodeId, ...]) -> Saved:
    entries = [
        Entry(
            index=index,
            term=1,
            kind=EntryKind.CONFIGURATION,
            data=to_data(Configuration(voters=chosen, successors=chosen)),
        )
        for index, chosen in enumerate(voters, start=1)
    ]
    return Saved(
        epoch=7, hard_state=HardState(term=3, vote=BRIDGE), snapshot=None, entries=tuple(entries)
    )


@pytest.mark.parametrize(
    "history, expected",
    [
        ([(BRIDGE,)], False),
        ([(BRIDGE,), (BRIDGE, TAB), (BRIDGE, TAB, PHONE)], True),
        # The last may never have been committed.
        ([(BRIDGE,), (BRIDGE, TAB, PHONE), (BRIDGE,)], True),
        ([(BRIDGE, TAB, PHONE), (BRIDGE, TAB), (BRIDGE,), (BRIDGE,)], False),
    ],
)
def test_only_a_group_with_other_voters_can_have_continued(
    history: list[tuple[NodeId, ...]], expected: bool
) -> None:
    assert may_have_continued(saved(*history)) is expected


def test_a_restart_keeps_the_log_and_clears_the_vote(tmp_path: Path) -> None:
    with SqliteStorage(tmp_path / "replica.sqlite") as storage:
        before = saved((BRIDGE,), (BRIDGE, TAB))
        storage.save(before)
        genesis = AppIdentity(guid="g", name="vote", bundle="b", initial_state={})
        records, keeper = RecordFiles(storage, genesis, tmp_path), FolderKeeper(storage, tmp_path)
        assert prepare_startup(storage, records, keeper, has_app=True).listens
        after = storage.load()
        assert after is not None
        assert (after.epoch, after.entries) == (7, before.entries)
        assert after.hard_state == HardState(term=3, vote=None)


async def test_a_bridge_that_finds_nobody_continues_from_its_saved_state(
    hosted: tuple[Bridge, Tab], monkeypatch: pytest.MonkeyPatch
) -> None:
    bridge, tab = hosted
    client = await bridge.join()
    await client.request({"add": 3})
    epoch = tab.replica.epoch
    await bridge.stop()
    # All these tabs are on the bridge's own machine, so it was the only voter.
    monkeypatch.setattr("ftweb.rejoin.restart.may_have_continued", lambda saved: True)
    await bridge.start()
    client = await bridge.join()
    await eventually(lambda: client.state() == {"count": 3, "seen": []})
    fresh = await bridge.tab()
    await fresh.hosts()
    assert fresh.replica.epoch > epoch
    reply = await client.request({"add": 1})
    assert reply.payload == {"count": 4}
