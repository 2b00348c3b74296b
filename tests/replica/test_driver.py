"""The driver: several replicas in one process, joined by a relay that passes frames on.

The relay is a minimal bridge: it delivers ``raft`` frames by address, announces nodes that come and
go, and forwards requests to the leader that the bridge's replica knows.
"""

from __future__ import annotations

import asyncio
import itertools
import random
import time
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from typing import Any

import msgspec
import pytest

import ftweb
from ftweb.app import Effect, Replied, Server, SessionOpened, commands
from ftweb.errors import StorageError
from ftweb.protocol import frames
from ftweb.raft import Settings
from ftweb.raft.configuration import to_data
from ftweb.raft.snapshot import build
from ftweb.raft.types import Configuration, Entry, EntryKind, HardState, NodeId, Role, Snapshot
from ftweb.replica.driver import drive
from ftweb.replica.interface import Clock, Listener, NodeStatus
from ftweb.replica.replica import SAVE_AGAIN_MS, Replica
from ftweb.replica.storage import MemoryStorage, Saved

SECONDS = 20.0
"""A test that has not seen what it waits for by then has failed."""

CLOCK = Clock(
    monotonic=lambda: time.monotonic() * 1000,
    wall=lambda: time.time() * 1000,
    jitter=random.Random(3).random,
)


def make_server() -> Server:
    """A counter app with one slow and one failing request."""
    server = ftweb.init_server("counter", state={"count": 0})

    @server.on_receive
    async def receive(message: Any, source: Any) -> Any:
        if message == "fail":
            raise RuntimeError("on purpose")
        if message == "slow":
            await asyncio.sleep(0.05)
        with server.change() as state:
            state["count"] += 1
        server.broadcast({"by": source.client_id})
        return {"count": server.get_state()["count"]}

    return server


class FirstStorage(MemoryStorage):
    """What a cluster begins with: the genesis, and one voter."""

    def __init__(self, node_id: NodeId) -> None:
        super().__init__()
        self.full = False
        self.compacts_in_vain = 0
        genesis = commands.genesis(
            guid="0" * 32, name="counter", bundle="f" * 64, state={"count": 0}, at=0
        )
        configuration = Configuration(voters=(node_id,), successors=(node_id,))
        first = (
            Entry(index=1, term=1, kind=EntryKind.COMMAND, data=genesis),
            Entry(index=2, term=1, kind=EntryKind.CONFIGURATION, data=to_data(configuration)),
        )
        self.save(Saved(epoch=1, hard_state=HardState(term=1, vote=None), entries=first))

    def save(self, new: Saved) -> None:
        if self.full:
            raise StorageError("The disk is full. Make room.")
        super().save(new)

    def compact(self, snapshot: Snapshot) -> None:
        if self.compacts_in_vain:
            self.compacts_in_vain -= 1
            raise StorageError("The disk is full. Make room.")
        super().compact(snapshot)


@dataclass(eq=False)
class Member:
    """One driver and the events that it has reported."""

    node_id: NodeId
    device_id: str
    kind: str
    replica: Replica
    storage: MemoryStorage
    task: asyncio.Task[None] | None = None
    effects: list[tuple[int, Sequence[Effect]]] = field(default_factory=list)
    restored: int = 0


class Cluster:
    """All members, and the relay between them."""

    def __init__(self) -> None:
        self.members: dict[NodeId, Member] = {}
        self.changed = asyncio.Event()
        self._ids = itertools.count(1)
        self._since = itertools.count(1)
        self._order: dict[NodeId, float] = {}

    def add(self, device: str, *, kind: str = "tab", first: bool = False) -> Member:
        """Start a node."""
        node_id = NodeId(f"{next(self._ids):032x}")
        storage = FirstStorage(node_id) if first else MemoryStorage()
        member: Member

        class Told(Listener):
            def send(self, frame: frames.Frame) -> None:
                cluster.relay(frame)

            def on_applied(self, index: int, effects: Sequence[Effect]) -> None:
                member.effects.append((index, effects))
                cluster.changed.set()

            def on_restored(self) -> None:
                member.restored += 1
                cluster.changed.set()

            def status(self, status: NodeStatus) -> None:
                cluster.changed.set()
                cluster.tell_directory()

        cluster = self
        replica = Replica(
            node_id=node_id,
            storage=storage,
            clock=CLOCK,
            listener=Told(),
            server=make_server() if kind == "tab" else None,
            settings=Settings(settle=100.0),
        )
        member = Member(node_id, device, kind, replica, storage)
        member.task = asyncio.create_task(drive(replica))
        self.members[node_id] = member
        self._order[node_id] = float(next(self._since))
        self.tell_directory()
        return member

    async def laptop(self) -> tuple[Member, Member]:
        """What every class begins with: a bridge, and a tab beside it that hosts."""
        bridge = self.add("laptop", kind="bridge", first=True)
        tab = self.add("laptop")
        await self.until_hosted_by(tab)
        return bridge, tab

    def relay(self, frame: frames.Frame) -> None:
        assert isinstance(frame, frames.Raft)
        if NodeId(frame.sender) in self.members and (to := self.members.get(NodeId(frame.to))):
            to.replica.receive(frame)

    def tell_directory(self) -> None:
        directory = frames.Directory(
            nodes=[
                frames.NodeInfo(
                    node_id=member.node_id,
                    device_id=member.device_id,
                    kind="bridge" if member.kind == "bridge" else "tab",
                    local=member.device_id == "laptop",
                    visible=True,
                    since=self._order[member.node_id],
                    rtt=1.0,
                )
                for member in self.members.values()
            ]
        )
        for member in self.members.values():
            member.replica.receive(directory)

    def kill(self, member: Member) -> None:
        """Stop a node and announce its loss."""
        assert member.task is not None
        member.task.cancel()
        del self.members[member.node_id]
        for other in self.members.values():
            other.replica.receive(frames.Lost(node_id=member.node_id))
        self.tell_directory()

    def host(self) -> Member | None:
        """The member with the highest term among those that believe they host."""
        hosts = [m for m in self.members.values() if m.replica.status.hosting]
        return max(hosts, key=lambda m: m.replica.status.term, default=None)

    async def until(self, condition: Callable[[], bool]) -> None:
        """Wait for a state."""
        async with asyncio.timeout(SECONDS):
            while not condition():
                self.changed.clear()
                await self.changed.wait()

    async def until_hosted_by(self, member: Member) -> None:
        await self.until(lambda: self.host() is member)

    def dead_are_replaced(self) -> bool:
        """Whether the host's voters are all alive and odd in number."""
        host = self.host()
        voters = host.replica.status.voters if host else ()
        return len(voters) % 2 == 1 and set(voters) <= self.members.keys()

    def forward(self, client: str, serial: int, payload: Any = None, *, session: int = 0) -> None:
        """Send a request to the host, as a bridge would."""
        host = self.host()
        assert host is not None
        host.replica.receive(
            frames.Forward(
                epoch=host.replica.epoch,
                term=host.replica.node.term,
                source=frames.Source(client_id=client, device_id=client),
                session=session,
                serial=serial,
                acknowledged=0,
                payload=payload,
            )
        )

    async def open(self, client: str, at: Member) -> int:
        """Open a session; wait until ``at`` has applied it."""
        self.forward(client, 0)
        await self.until(lambda: at.replica.machine.session_of(client) is not None)
        opened = at.replica.machine.session_of(client)
        assert isinstance(opened, SessionOpened)
        return opened.session

    async def request(
        self, client: str, session: int, serial: int, payload: Any, at: Member
    ) -> Replied:
        """Send a request and wait until ``at`` releases its reply."""
        self.forward(client, serial, payload, session=session)
        await self.until(lambda: bool(at.replica.machine.reply_for(client, session, serial)))
        reply = at.replica.machine.reply_for(client, session, serial)
        assert reply is not None
        return reply


@asynccontextmanager
async def running_cluster() -> AsyncIterator[Cluster]:
    made = Cluster()
    try:
        yield made
    finally:
        tasks = [member.task for member in made.members.values() if member.task]
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)


async def test_first_tab_gets_the_lead_from_the_bridge_and_hosts() -> None:
    async with running_cluster() as c:
        bridge, tab = await c.laptop()
        await c.until(lambda: bridge.replica.status.leader_id == tab.node_id)
        assert bridge.replica.status.voters == (bridge.node_id,)
        assert tab.replica.status.role is Role.LEADER
        session = await c.open("ann", bridge)
        reply = await c.request("ann", session, 1, "go", bridge)
        assert reply.payload == {"count": 1}
        assert bridge.replica.machine.state == {"count": 1}


async def test_repeated_request_has_one_effect_and_one_reply_across_hosts() -> None:
    async with running_cluster() as c:
        bridge, tab = await c.laptop()
        phone = c.add("phone")
        await c.until(lambda: phone.node_id in bridge.replica.status.voters)
        session = await c.open("ann", bridge)
        first = await c.request("ann", session, 1, "go", bridge)
        c.kill(tab)
        await c.until_hosted_by(phone)
        await c.until(lambda: bridge.replica.status.leader_id == phone.node_id)
        c.forward("ann", 1, "go", session=session)
        second = await c.request("ann", session, 2, "go", bridge)
        assert bridge.replica.machine.reply_for("ann", session, 1) == first
        assert second.payload == {"count": 2}
        released = [e for _, effects in bridge.effects for e in effects if isinstance(e, Replied)]
        assert [reply.serial for reply in released] == [1, 2]


async def test_survives_one_loss_after_another_down_to_the_bridge_and_comes_back() -> None:
    async with running_cluster() as c:
        bridge = c.add("laptop", kind="bridge", first=True)
        tabs = [c.add("laptop")]
        await c.until_hosted_by(tabs[0])
        tabs += [c.add(f"phone{n}") for n in range(3)]
        await c.until(lambda: len(bridge.replica.status.voters) == 5)
        session = await c.open("ann", bridge)
        serial = 0
        while tabs:
            serial += 1
            host = c.host()
            assert host is not None
            reply = await c.request("ann", session, serial, "go", bridge)
            assert reply.payload == {"count": serial}
            tabs.remove(host)
            c.kill(host)
            if tabs:
                await c.until(lambda: c.host() in tabs)
                await c.until(c.dead_are_replaced)
        await c.until(lambda: bridge.replica.status.role is Role.LEADER)
        newcomer = c.add("phone9")
        await c.until_hosted_by(newcomer)
        reply = await c.request("ann", session, serial + 1, "go", bridge)
        assert reply.payload == {"count": serial + 1}


async def test_better_host_gets_the_lead_back_and_requests_wait_meanwhile() -> None:
    async with running_cluster() as c:
        bridge = c.add("laptop", kind="bridge", first=True)
        phone = c.add("phone")
        await c.until_hosted_by(phone)
        session = await c.open("ann", bridge)
        laptop = c.add("laptop")
        await c.until_hosted_by(laptop)
        await c.until(lambda: bridge.replica.status.leader_id == laptop.node_id)
        reply = await c.request("ann", session, 1, "go", bridge)
        assert reply.payload == {"count": 1}


async def test_failing_handler_changes_nothing_and_its_error_is_a_reply() -> None:
    async with running_cluster() as c:
        bridge, _tab = await c.laptop()
        session = await c.open("ann", bridge)
        failed = await c.request("ann", session, 1, "fail", bridge)
        assert failed.error is not None
        assert failed.error.code == "handler_failed"
        assert bridge.replica.machine.state == {"count": 0}
        assert (await c.request("ann", session, 2, "go", bridge)).payload == {"count": 1}


async def test_slow_asynchronous_handler_does_not_hold_up_consensus() -> None:
    async with running_cluster() as c:
        bridge, tab = await c.laptop()
        session = await c.open("ann", bridge)
        term = tab.replica.node.term
        for serial in range(1, 41):  # two seconds of handlers, more than an election timeout
            c.forward("ann", serial, "slow", session=session)
        await c.until(lambda: bool(bridge.replica.machine.reply_for("ann", session, 40)))
        assert tab.replica.node.term == term
        assert bridge.replica.machine.state == {"count": 40}


async def test_full_disk_acknowledges_nothing_until_there_is_room(
    caplog: pytest.LogCaptureFixture,
) -> None:
    async with running_cluster() as c:
        bridge, _tab = await c.laptop()
        session = await c.open("ann", bridge)
        assert isinstance(bridge.storage, FirstStorage)
        bridge.storage.full = True
        c.forward("ann", 1, "go", session=session)
        await c.until(lambda: bridge.replica.status.failed)
        assert bridge.replica.machine.reply_for("ann", session, 1) is None
        assert not bridge.replica.status.quorum
        await asyncio.sleep(5 * SAVE_AGAIN_MS / 1000)  # on the virtual clock
        assert bridge.replica.status.failed
        assert bridge.replica.machine.reply_for("ann", session, 1) is None
        assert caplog.text.count("has stopped") == 1

        bridge.storage.full = False
        await c.until(lambda: bool(bridge.replica.machine.reply_for("ann", session, 1)))
        saved = bridge.storage.load()
        assert saved is not None
        assert list(saved.entries) == list(bridge.replica.node.entries_after(0))
        indexes = [index for index, _ in bridge.effects]
        assert indexes == sorted(set(indexes))


async def test_a_snapshot_is_saved_once_there_is_room() -> None:
    async with running_cluster() as c:
        bridge, _tab = await c.laptop()
        assert isinstance(bridge.storage, FirstStorage)
        bridge.storage.compacts_in_vain = 2
        bridge.replica.forget_log()
        await c.until(lambda: bridge.replica.status.failed)
        await c.until(lambda: bridge.replica.status.quorum)
        saved = bridge.storage.load()
        assert saved is not None
        assert saved.snapshot is not None


async def test_a_later_epoch_is_entered_once_there_is_room() -> None:
    async with running_cluster() as c:
        bridge, _tab = await c.laptop()
        assert isinstance(bridge.storage, FirstStorage)
        bridge.storage.full = True
        bridge.replica.receive(frames.Enter(epoch=2))
        await c.until(lambda: bridge.replica.status.failed)
        assert bridge.replica.epoch == 1
        bridge.storage.full = False
        await c.until(lambda: not bridge.replica.status.failed)
        saved = bridge.storage.load()
        assert saved is not None
        assert (saved.epoch, bridge.replica.epoch) == (2, 2)


async def test_a_replica_that_was_stopped_for_good_does_not_save_again() -> None:
    async with running_cluster() as c:
        bridge, _tab = await c.laptop()
        assert isinstance(bridge.storage, FirstStorage)
        assert bridge.task is not None
        bridge.storage.full = True
        bridge.replica.receive(frames.Enter(epoch=2))
        await c.until(lambda: bridge.replica.status.failed)
        bridge.replica.stop()
        bridge.storage.full = False
        await bridge.task
        assert (bridge.replica.epoch, bridge.replica.status.failed) == (1, True)


async def test_late_tab_catches_up_from_a_snapshot() -> None:
    async with running_cluster() as c:
        bridge, _tab = await c.laptop()
        session = await c.open("ann", bridge)

        def all_answered(serials: range) -> Callable[[], bool]:
            """Asks each host: one that lost the lead has dropped what it had not logged."""
            asked: set[int] = set()

            def answered() -> bool:
                host = c.host()
                if host is not None and (term := host.replica.node.term) not in asked:
                    asked.add(term)
                    for serial in serials:
                        c.forward("ann", serial, "go", session=session)
                return bool(bridge.replica.machine.reply_for("ann", session, serials[-1]))

            return answered

        count = 2_100  # past two snapshots
        for start in range(1, count, 60):
            await c.until(all_answered(range(start, start + 60)))
        phone = c.add("phone")
        await c.until(lambda: phone.replica.machine.state == {"count": count})
        assert phone.restored == 2, "by the epoch that it entered, then by the snapshot"
        assert phone.replica.machine.digest() == bridge.replica.machine.digest()


async def test_frames_of_a_replaced_epoch_are_dropped_and_newer_ones_joined() -> None:
    async with running_cluster() as c:
        bridge, tab = await c.laptop()
        before = tab.replica.status
        nothing = msgspec.Raw(b"{}")
        stale = frames.Raft(
            epoch=0, sender=bridge.node_id, to=tab.node_id, kind="timeout_now", body=nothing
        )
        tab.replica.receive(stale)
        session = await c.open("ann", bridge)
        assert (await c.request("ann", session, 1, "go", bridge)).payload == {"count": 1}
        assert tab.replica.status == before
        tab.replica.receive(
            frames.Raft(epoch=7, sender=bridge.node_id, to=tab.node_id, kind="x", body=nothing)
        )
        await c.until(lambda: tab.replica.epoch == 7)
        assert tab.replica.status.role is Role.OBSERVER
        assert not tab.replica.status.hosting
        assert tab.replica.machine.state is None


async def test_entry_that_cannot_be_applied_stops_the_replica_and_says_so() -> None:
    async with running_cluster() as c:
        bridge = c.add("laptop", kind="bridge", first=True)
        await c.until(lambda: bridge.replica.status.role is Role.LEADER)
        bridge.replica.node.propose({"kind": "nonsense"}, CLOCK.monotonic())
        bridge.replica.receive(frames.Lost(node_id="0" * 32))  # gives the loop its turn
        await c.until(lambda: bridge.replica.status.failed)
        assert not bridge.replica.status.quorum
        assert bridge.replica.machine.state == {"count": 0}


async def test_a_bridge_alone_begins_a_new_epoch_and_the_rest_join_it() -> None:
    async with running_cluster() as c:
        bridge = c.add("laptop", kind="bridge", first=True)
        tabs = [c.add("laptop"), *(c.add(f"phone{n}") for n in range(3))]
        await c.until_hosted_by(tabs[0])
        await c.until(lambda: len(bridge.replica.status.voters) == 5)
        session = await c.open("ann", bridge)
        await c.request("ann", session, 1, "go", bridge)
        for tab in tabs[:3]:
            c.kill(tab)
        configuration = Configuration(voters=(bridge.node_id,), successors=(bridge.node_id,))
        applied = bridge.replica.node.applied_index
        bridge.replica.begin(
            Saved(
                epoch=2,
                hard_state=HardState(term=1, vote=None),
                snapshot=build(
                    last_index=applied,
                    last_term=1,
                    configuration=configuration,
                    data=bridge.replica.machine.snapshot(),
                ),
                entries=(),
            )
        )
        await c.until_hosted_by(tabs[3])
        assert tabs[3].replica.epoch == 2
        assert bridge.restored == 1
        again = bridge.replica.machine.reply_for("ann", session, 1)
        assert again is not None
        assert again.payload == {"count": 1}
        assert (await c.request("ann", session, 2, "go", bridge)).payload == {"count": 2}
