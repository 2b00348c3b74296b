"""A shop on several machines, its visitors, and the record of what they were promised."""

from collections import Counter
from dataclasses import dataclass
from itertools import combinations, count

from ftweb.app import Replied
from ftweb.limits import SESSIONS
from ftweb.protocol import codec, frames
from ftweb.raft import Settings
from ftweb.rejoin.life import Running
from ftweb.relay.connection import RelayConnection
from ftweb.relay.wire import Wire
from ftweb.simulation.actors.cable import Cable
from ftweb.simulation.actors.node import Environment
from ftweb.simulation.actors.proofs import ChecksumProver
from ftweb.simulation.checks.history import History
from ftweb.simulation.checks.invariants import Checks, Violation
from ftweb.simulation.world.network import Network, Weather
from tests.simulation.site.machine import Machine, Release

PATIENCE = 60_000.0
VISIT = 700.0
"""Milliseconds: the longest wait for anything, and the mean time between two visitors."""


class RaftChecks(Checks):
    """Checks Raft's invariants alone. The shop checks the answers."""

    def check_command(self, *arguments):
        pass


@dataclass(frozen=True)
class Receipt:
    restored_at: int
    """Which restore the confirming history came from."""
    has_majority: bool


class Visitor(Wire):
    """Places one order at one machine, as a browser posts a form, and never repeats it."""

    backlog, closing = 0, False

    def __init__(self, shop, machine, name):
        self._shop, self._machine, self._name = shop, machine, name
        self._process, self._relay, self._has_ordered = machine.process, machine.relay, False
        self._connection = RelayConnection(
            wire=self,
            client_id=name,
            device_id=name,
            presenter=False,
            local=False,
            last_heard=self._process.time(),
        )
        self._relay.join(self._connection, frames.Hello(version=1, client="python", proof=name))
        self._send(frames.OpenSession())
        self._process.call_later(3.0, self._relay.leave, self._connection)

    def _send(self, frame):
        self._process.call_soon(self._relay.receive, self._connection, frame, codec.encode(frame))

    def write(self, prepared):
        if prepared.text.startswith('{"type":"session"') and not self._has_ordered:
            self._has_ordered = True
            order = {"session": codec.decode(prepared.text).session, "serial": 1}
            proof = ChecksumProver(self._connection.source).request(
                guid="", payload=self._name, **order
            )
            self._send(frames.Request(**order, acknowledged=0, payload=self._name, proof=proof))
        elif prepared.text.startswith('{"type":"reply"'):
            reply = codec.decode(prepared.text)
            if reply.error is None:
                self._shop.confirm(self._name, self._machine, is_final=not reply.provisional)

    def close(self, code, reason=""):
        self.closing = True


class Shop:
    def __init__(self, world, root, *, machines, compact_entries):
        self.world, self.root = world, root
        network, history = Network(world, Weather()), History()
        setting = Environment(
            world=world,
            network=network,
            history=history,
            checks=RaftChecks(history, apart=True),
            app=Release(),
            settings=Settings(heartbeat=300.0, trailing_entries=compact_entries // 2),
            sessions=SESSIONS,
            compact_entries=compact_entries,
            continues=False,
            channels=False,
            trusted=False,
            liar=False,
            standbys=0,
        )
        self.machines = [Machine(setting, number, root) for number in range(machines)]
        self.cables = [Cable(network, *ends) for ends in combinations(self.machines, 2)]
        self.receipts = {}
        self.failed_migrations = Counter()
        self.is_overruled = False
        """A person has restored a backup, or has let a machine go on alone."""
        self.survivor = None
        """The one of two machines that goes on alone until the other's disk is replaced."""
        self.has_lost_machine = False
        """Replies are provisional for an hour then, since that machine might return."""
        self._names = count(1)
        for machine in self.machines:
            machine.on_order = self._check_code

    def open(self):
        first, *others = self.machines
        first.start()
        for machine in others:
            machine.join(first)
            machine.start()
        for cable in self.cables:
            cable.redial()
        self.wait("site", self.is_whole)
        self._let_visitor_in()
        self._update_further_machines()

    def pause(self, milliseconds):
        self.world.run(self.world.now + milliseconds)

    def wait(self, what, done, *, patience=PATIENCE):
        end = self.world.now + patience
        while not done():
            if self.world.now > end:
                raise Violation("convergence", f"no {what}; {self.describe()}")
            self.pause(100.0)

    def wait_for_order(self):
        before = len(self.receipts)
        self.wait("confirmed order", lambda: len(self.receipts) > before)

    def is_whole(self):
        """Return whether all machines run, vote, and know that."""
        if not all(one.is_serving for one in self.machines):
            return False
        ids = {one.replica.node_id for one in self.machines}
        return all(
            one.relay.life.is_site
            and isinstance(one.relay.life.phase, Running)
            and set(one.replica.status.voters) == ids
            and one.replica.node.commit_index >= one.replica.node._state.log.configuration_index
            for one in self.machines
        )

    def describe(self):
        return "; ".join(
            f"{one.name} ({one.replica.node_id[:4]}, {one.release.bundle}) is "
            f"{type(one.relay.life.phase).__name__} in epoch {one.replica.epoch} for "
            f"{one.replica.machine.bundle}, site {one.relay.life.is_site}, voters "
            f"{[voter[:4] for voter in one.replica.status.voters]}, led by "
            f"{(one.replica.status.leader_id or '')[:10]}"
            for one in self.machines
            if one.process.alive
        )

    # --- what goes on all the time ----------------------------------------------------------

    def _let_visitor_in(self):
        draw = self.world.random
        self.world.after(2 * VISIT * draw.random(), self._let_visitor_in)
        if (machine := draw.choice(self.machines)).is_serving:
            machine.process.do(Visitor, self, machine, f"order-{next(self._names)}")

    def _update_further_machines(self):
        """Restart one with the code that its data is for, if a linked machine runs that."""
        self.world.after(3_000.0 * self.world.random.random(), self._update_further_machines)
        machine = self.world.random.choice(self.machines)
        if machine.is_serving and not machine.has_app and machine.relay.has_other_code:
            linked = {state.bridge for state in machine.relay.others()}
            wanted = machine.replica.machine.disk.prepared_for.split()[0]
            for other in self.machines:
                if other.is_serving and other.device in linked and other.release.bundle == wanted:
                    machine.crash()
                    machine.release = other.release
                    machine.start()
                    self.world.counts["code fetched"] += 1
                    return

    def _check_code(self, machine, effect):
        schema = machine.replica.machine.disk.read("schema").decode()
        is_new = type(effect) is Replied and effect.error is None
        if is_new and effect.payload != schema and not self.is_overruled:
            raise Violation("old code", f"{effect.payload} has written to the data of {schema}")

    def confirm(self, name, machine, *, is_final):
        """Note a confirmed order. Its machine has just applied it."""
        voters = machine.replica.status.voters
        is_durable = machine.relay.life.is_site and not any("native" in one for one in voters)
        is_shared = is_durable and len(voters) > 1
        has_majority = is_final and is_shared
        is_allowed = self.is_overruled or self.survivor or (is_shared and self.has_lost_machine)
        if not (has_majority or is_allowed):
            raise Violation("majority", f"{machine.name} has confirmed {name} with {voters}")
        restored_at = machine.replica.machine.lineage.work.restored_at
        self.receipts.setdefault(name, Receipt(restored_at, has_majority))
