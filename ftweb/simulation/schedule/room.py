"""A classroom: the bridge, the pages, the network between them, and what happens there.

A schedule has three parts:

1. *Faults*: pages join, people ask, and the plan's faults happen.
2. *Healing*: the network is repaired, frozen processes resume, and the bridge is restarted if it
   does not run. If the voters of the newest configuration are gone for good, the teacher follows
   the manual and restarts the bridge.
3. *Convergence*: every page sends another request. Within ten election timeouts all requests must
   be answered and all replicas equal. Jobs that are left then run (:mod:`.settle`).
   A group that can split also gets the time that it takes to begin an epoch.
"""

from __future__ import annotations

import math
from collections.abc import Callable
from itertools import combinations

from ftweb.app.machine.groups import Groups
from ftweb.app.state.view import view
from ftweb.limits import BATCH_BYTES, LISTEN_SECONDS, QUORUM_LOSS_SECONDS
from ftweb.raft import NodeId, Role, Settings, quorum
from ftweb.simulation.actors.bridge import LAPTOP, Bridge, Place
from ftweb.simulation.actors.cable import Cable
from ftweb.simulation.actors.liar import Liar, TabDoor
from ftweb.simulation.actors.native_host import NativeHost
from ftweb.simulation.actors.node import CheckedMachine, Environment, SimulatedNode
from ftweb.simulation.actors.page import Lan, SimulatedPage
from ftweb.simulation.browser import engine
from ftweb.simulation.checks.authors_app import Person
from ftweb.simulation.checks.history import History
from ftweb.simulation.checks.invariants import Checks, Violation
from ftweb.simulation.checks.workload import App
from ftweb.simulation.schedule.live import LiveWorkload
from ftweb.simulation.schedule.plan import Fault, Plan
from ftweb.simulation.schedule.settle import judge_leaving, settle
from ftweb.simulation.world.disk import Disk, MemoryDisk
from ftweb.simulation.world.network import Direction, Network, NetworkPath, Weather
from ftweb.simulation.world.world import World

ELECTION_TIMEOUTS = 10
"""The group must recover within this many election timeouts."""

BURST = 30.0
"""The length of a burst of requests, in milliseconds. Requests in a burst share consensus messages,
which exercises pipelining and makes a schedule twice as fast."""

ENOUGH = 50
"""Votes that a schedule should acknowledge to be meaningful. Any shortfall is sent at the end."""

SPARE = 3
"""Extra votes to send, since a few of the pending ones will be refused."""


class SimulatedRoom:
    """Carries out one plan. ``narrate`` receives the lines of a transcript."""

    def __init__(
        self, plan: Plan, app: App, *, narrate: Callable[[str], None] | None = None
    ) -> None:
        engine.load()  # now, so that a missing engine is an error and no violation
        self.plan = plan
        self.app = app
        self.world = World(plan.seed, narrate=narrate)
        self.history = History()
        self.checks = Checks(self.history, apart=plan.apart)
        self._usual = Weather(
            low=plan.low,
            high=plan.high,
            loss=plan.loss,
            repeat=plan.repeat,
            reorder=plan.reorder,
            damage=plan.damage,
        )
        self.storm = Weather(low=12.5, high=62.5, loss=0.16, repeat=0.1, reorder=0.3)
        self.network = Network(self.world, self._usual)
        self.setting = Environment(
            world=self.world,
            network=self.network,
            history=self.history,
            checks=self.checks,
            app=app,
            settings=Settings(
                heartbeat=plan.heartbeat,
                election_timeout=plan.election_timeout,
                rest_after=plan.rest_after or math.inf,
                rest=min(Settings().rest, 10 * plan.rest_after),
                stagger=min(150.0, plan.election_timeout / 10),
                trailing_entries=plan.trailing_entries,
                batch_bytes=1 if plan.one_by_one else BATCH_BYTES,
                inflight_messages=1 if plan.one_by_one else 32,
                snapshot_chunk_chars=plan.snapshot_chunk,
            ),
            sessions=plan.sessions,
            compact_entries=plan.compact_entries,
            continues=plan.continues,
            channels=plan.channels,
            trusted=plan.trusted,
            liar=plan.liar or any(fault.kind == "forgery" for fault in plan.faults),
            standbys=plan.standbys,
        )
        self.bridges = [
            Bridge(self.setting, number, self._new_disk) for number in range(plan.bridges)
        ]
        self.bridge = self.bridges[0]
        self.native_hosts = [NativeHost(self.setting, one) for one in self.bridges if plan.native]
        self.cables = [Cable(self.network, *ends) for ends in combinations(self.bridges, 2)]
        self._pages: list[SimulatedPage] = []
        self.lan = Lan(self.bridges)
        self._all_pages = self.lan.pages
        self._links: dict[str, NetworkPath] = {}
        self._returned: set[str] = set()
        """Devices that opened a page after some time without one. They may have left meanwhile."""
        self._pages_made = 0
        self._asked = 0
        self._expected: list[tuple[float, float, str, Callable[[], str]]] = []
        self.healed = False
        self.world.most_events *= 1 + plan.tabs // 10
        hooks = app.server().hooks
        self._has_agenda = bool(hooks.jobs or hooks.leave_after)
        self._live = LiveWorkload(self.world, hooks.topics, self._groups)
        if plan.liar:
            Liar(self.setting, self._open_to_all)

    def _groups(self) -> Groups:
        return self.bridge.node.replica.machine.agenda.groups

    def _new_disk(self) -> Disk:
        plan = self.plan
        if not plan.sqlite:
            return MemoryDisk()
        from ftweb.simulation.world.sqlite_disk import SqliteDisk  # Pyodide has no SQLite

        return SqliteDisk(in_files=any(fault.kind == "power cut" for fault in plan.faults))

    # --- who is there -----------------------------------------------------------------------

    @property
    def pages(self) -> list[SimulatedPage]:
        """The live pages."""
        living = [page for page in self._pages if page.process.alive]
        if len(living) < len(self._pages):
            self._pages = living
        return self._pages

    @property
    def nodes_made(self) -> int:
        """Replicas that took part, the bridge's included."""
        return (
            len(self.bridges)
            + len(self.native_hosts)
            + sum(page.worker is not None for page in self._all_pages)
        )

    def names(self) -> list[str]:
        """The ids of the live replicas."""
        return [node.id for node in self.nodes()]

    def nodes(self) -> list[SimulatedNode]:
        """The live replicas, bridges first."""
        nodes = [bridge.node for bridge in self.bridges if bridge.process.alive]
        nodes += [host.node for host in self.native_hosts if host.node is not None]
        return nodes + [page.node for page in self.pages if page.node is not None]

    def join(
        self,
        *,
        device: str | None = None,
        local: bool = False,
        replica: bool = True,
        visible: bool = True,
        before: SimulatedPage | None = None,
    ) -> SimulatedPage:
        """Open a page on ``device``: by default the laptop if ``local``, or else a new phone."""
        self._pages_made += 1
        number = self._pages_made
        if device is None:
            device = LAPTOP if local else f"phone-{number}"
            if device in self._links and all(page.device != device for page in self.pages):
                self._returned.add(device)
        link = self._links.get(device)
        if link is None or link.local:  # each tab on the laptop has its own loopback link
            link = self._links[device] = NetworkPath(self.network, device, local=local)
        page = SimulatedPage(
            self.setting,
            self.bridges[number % len(self.bridges)],
            self.lan,
            number=number,
            device=device,
            link=link,
            replica=replica,
            visible=visible,
            before=before,
            slowness=self.plan.draw_slowness(device, local=local),
        )
        self._pages.append(page)
        self._live.join(page)
        self.world.say(f"page {number} of {device} opens")
        return page

    def _open_to_all(self) -> list[Place]:
        """The relays that anybody can join: bridges and, with channels, hosting tabs."""
        hosts = [page.worker for page in self.pages if page.hosting and not page.connected]
        return [*self.bridges, *(TabDoor(one) for one in hosts if one and self.plan.channels)]

    # --- what happens -----------------------------------------------------------------------

    def run(self, happen: Callable[[SimulatedRoom, Fault], None]) -> None:
        """Run the whole schedule. ``happen`` injects a fault.

        Raises:
            Violation: an invariant does not hold.
        """
        plan, world = self.plan, self.world
        for bridge in self.bridges:
            bridge.start()
        for cable in self.cables:
            cable.redial()
        for number in range(plan.tabs + plan.clients):
            local, replica = number < plan.local, number < plan.tabs
            world.after(300.0 * world.random.random(), self._join_first, local, replica)
        bursts = [world.random.uniform(300.0, plan.duration) for _ in range(plan.bursts)]
        for _ in range(plan.requests):
            burst = world.random.choice(bursts)
            world.at(burst + BURST * world.random.random(), self._somebody_asks)
        for fault in plan.faults:
            world.at(fault.at, happen, self, fault)
        world.run(plan.duration)
        for start, patience, invariant, what_is_wrong in self._expected:
            self._await(start, patience, invariant, what_is_wrong)
        self.heal()
        if plan.deaf:
            self.do_without_the_leader()
        self.converge()
        if plan.apart:
            for request in self.lan.may_be_lost():
                request.answered_at = math.inf
            last = self.bridge.node.replica
            self.checks.check_merge(last.epoch, last.machine.lineage.forks, world.now)
        self.app.judge(self.bridge.state(), self.history)

    def expect(
        self, delay: float, patience: float, invariant: str, what_is_wrong: Callable[[], str]
    ) -> None:
        """Put the healing off until nothing is wrong, which may take ``patience`` after a delay."""
        self._expected.append((self.world.now + delay, patience, invariant, what_is_wrong))

    def _await(
        self, start: float, patience: float, invariant: str, what_is_wrong: Callable[[], str]
    ) -> None:
        self.world.run(start)
        for page in self.pages:
            self.ask(page)  # an idle page is slow to notice what has changed
        if not self.world.run(self.world.now + patience, enough=lambda: not what_is_wrong()):
            raise Violation(invariant, f"after {patience:.0f} ms {what_is_wrong()}")

    def _join_first(self, local: bool, replica: bool) -> None:
        self.join(local=local, replica=replica)

    def _somebody_asks(self) -> None:
        pages = self.pages
        if self.plan.lesson:
            pages = [page for page in pages if page.visible and not page.process.frozen]
        if pages:
            self.ask(pages[int(self.world.random.random() * len(pages))])

    def ask(self, page: SimulatedPage) -> None:
        """The person at a page sends the app's next request."""
        self._live.send(page)
        payload = self.app.request(self._person(page), self.world.random)
        if payload is not None:
            page.process.do(page.ask, payload)

    def _person(self, page: SimulatedPage) -> Person:
        self._asked += 1
        return Person(
            device_id=page.device,
            client_id=page.client_id,
            presenter=page.presenter,
            state=page.state,
            number=self._asked,
        )

    def sever(self, pairs: set[tuple[str, str]], lasts: float) -> bool:
        """Drop consensus for these (sender, recipient) pairs. Return whether any cut is new."""
        new = pairs - self.network.severed
        if new:
            self.network.severed |= new
            self.world.after(lasts, self.network.severed.difference_update, new)
        return bool(new)

    def cut_link(self, link: NetworkPath, *, up: bool, down: bool, lasts: float) -> bool:
        """Cut one or both directions of a link for a while."""
        ways: list[Direction] = [link.up] if up else []
        ways += [link.down] if down else []
        ways = [way for way in ways if not way.cut and not way.clogged]
        for way in ways:
            way.cut = True
            self.world.after(lasts, self.network.release, way)
        return bool(ways)

    def divide(self, near: set[SimulatedPage]) -> None:
        """Only these pages reach their bridge, and only pages of one side reach one another."""
        for page in self._all_pages:
            page.link.partition(page not in near)

    def unite(self) -> None:
        """End the partition that :meth:`divide` made."""
        self.divide(set(self._all_pages))

    def calm(self) -> None:
        """End a storm."""
        if not self.healed:
            self.network.weather = self._usual

    def restart_bridge(self, kill: bool = False) -> None:
        """Start every bridge that is down. With ``kill``, kill the running ones first."""
        for bridge in self.bridges:
            if kill:
                bridge.crash()
            if not bridge.process.alive:
                bridge.start()

    # --- the end ----------------------------------------------------------------------------

    def heal(self) -> None:
        """Repair everything that can be repaired."""
        world, network = self.world, self.network
        world.say("all is healed")
        self.healed = True
        network.weather = Weather(low=0.5, high=3.0)
        network.severed.clear()
        world.mute = None
        for cable in self.cables:
            cable.way.repair()
        for page in self._all_pages:
            page.link.repair()
            if not page.process.alive:
                page.crash()  # closes its sockets, as the bridge's idle timeout would
        for bridge in self.bridges:
            bridge.spare()
            bridge.process.thaw()
        for child in (host.child for host in self.native_hosts if host.child is not None):
            child.process.spare()
            child.process.thaw()
        for page in list(self.pages):
            page.process.spare()
            page.process.thaw()
            if self.plan.lesson:
                page.wake()
        for bridge in self.bridges:
            if not bridge.running:
                bridge.crash()
        self.restart_bridge()
        if not self.pages or not (
            self.native_hosts or any(page.has_replica for page in self.pages)
        ):
            self.join()  # a bridge runs no handlers: without a tab nobody would answer
        is_restricted = any(bridge.relay.trust.is_requested for bridge in self.bridges)
        if is_restricted and not any(page.presenter and page.has_replica for page in self.pages):
            self.join(local=True)  # the app's state lets no phone host
        world.run(world.now + 50.0)

    def do_without_the_leader(self) -> None:
        """Make the leading tab deaf in an otherwise healthy room. The others still hear it, but
        must elect another leader within ten election timeouts, or no request would be answered.

        Raises:
            Violation: ``convergence``.
        """
        leader = self.leader()
        if leader is None or leader is self.bridge.node:
            return  # only the bridge can answer clients and report who is present
        if not self._quorum_is_here(without=leader):
            return
        led = leader.replica.epoch, leader.replica.node.term
        self.network.deaf = leader.id
        self.world.counts["leader stays deaf"] += 1
        self.world.say(f"{leader.id} leads and hears nobody from now on")

        def another() -> bool:
            found = self.leader()
            return found is not None and (
                (found.replica.epoch, found.replica.node.term) > led or found is not leader
            )

        # The leader may just have made itself a voter. If the others then lack a majority, it can
        # only step down.
        if not self._wait(another) and (self._quorum_is_here(without=leader) or self.leader()):
            raise Violation("convergence", f"{leader.id} leads on and hears nobody")
        self.network.deaf = None

    def converge(self) -> None:
        """Check that all requests are answered and all replicas equal in ten election timeouts.

        Raises:
            Violation: ``convergence``.
        """
        pages, timed = self.pages, self._has_agenda
        if timed:
            self.world.steps_from = self.world.now
        missing = 0 if self.plan.lesson else ENOUGH + SPARE - self._votes()
        for number in range(max(len(pages), missing)):
            page = pages[number % len(pages)]
            payload = self.app.probe(self._person(page), self.world.random)
            if payload is not None:
                page.process.do(page.ask, payload)
        if self._lost_for_good() and not self.plan.continues:
            self._teacher_restarts()
        for restarts in range(1 + len(self.bridges)):
            if self._wait(self._is_well):
                break
            if self._quorum_is_here() or self.plan.continues or restarts == len(self.bridges):
                raise Violation("convergence", self._what_is_wrong())
            self._teacher_restarts()
        if self.plan.apart:
            self.world.run(self.world.now + 50.0)  # what a node has handed in may be on its way
        if timed:
            settle(
                self.world, self.bridges, self._all_pages, self._everybody_sees_it, self._patience
            )
            judge_leaving(self.plan, self.checks.left - self._returned, self.pages)
        self._live.judge(self.pages)
        self._wait(self._everybody_sees_it)
        self._compare()

    def _votes(self) -> int:
        """Count the votes that are acknowledged, or pending on live pages."""
        waiting = [request for page in self.pages for request in page.requests.waiting.values()]
        return sum(
            self.app.is_vote(request.payload) for request in (*self.history.acknowledged, *waiting)
        )

    def _everybody_sees_it(self) -> bool:
        """Whether every page has the final state. A slow link may still be delivering a change."""
        return self._is_well() and all(_sees(page, self.bridge) for page in self.pages)

    def _wait(self, well: Callable[[], bool]) -> bool:
        return self.world.run(self.world.now + self._patience, enough=well)

    @property
    def _patience(self) -> float:
        timeouts = [node.replica.node.election_timeout for node in self.nodes()]
        patience = ELECTION_TIMEOUTS * max(timeouts)
        if self.plan.apart:  # a lost quorum may still come back
            patience += 1_000 * (QUORUM_LOSS_SECONDS + LISTEN_SECONDS)
        return patience

    def _teacher_restarts(self) -> None:
        self.world.counts["quorum lost"] += 1
        self.world.say("the quorum is lost; the bridge is started again")
        self.restart_bridge(kill=True)

    def leader(self) -> SimulatedNode | None:
        """The node that claims to lead in the highest (epoch, term)."""
        leading = [n for n in self.nodes() if n.replica.node.role is Role.LEADER]
        return max(leading, key=lambda n: (n.replica.epoch, n.replica.node.term), default=None)

    def _is_well(self) -> bool:
        for page in self.pages:
            if page.pending or not page.connected:
                return False
        leader = self.leader()
        if leader is None:
            return False
        core = leader.replica.node
        if core.applied_index != core.last_index or core.transferring:
            return False
        by_id = {node.id: node for node in self.nodes()}
        for member in core.configuration.members:
            node = by_id.get(member)
            if node is None or node.replica.node.applied_index != core.applied_index:
                return False
        return self._has_merged() if self.plan.apart else not self.bridge.relay.life.replaying

    def _has_merged(self) -> bool:
        """Whether all nodes are in one epoch, with nothing left to replay from others."""
        if len({node.replica.epoch for node in self.nodes()} - {0}) > 1:
            return False
        there = self._alive()
        for bridge in self.bridges:
            lineage = bridge.node.replica.machine.lineage
            missed = {voter for rest in lineage.open_epochs for voter in rest.unaccounted}
            if bridge.relay.life.replaying:
                return False
            awaited = any(other.device in lineage.unheard for other in self.bridges)
            if awaited or not there.isdisjoint(missed):
                return False
        return True

    def _alive(self) -> set[NodeId]:
        return {node.replica.node_id for node in self.nodes()}

    def _lost_for_good(self) -> bool:
        """Whether the node with the newest log can no longer be elected."""
        alive = self._alive()
        present = [n for n in self.nodes() if n.replica.epoch == self.bridge.node.replica.epoch]
        best = max(
            present,
            key=lambda n: (n.replica.node._state.log.last_term, n.replica.node.last_index),
        )
        return not quorum.holds(best.replica.node.configuration.voters, alive)

    def _quorum_is_here(self, *, without: SimulatedNode | None = None) -> bool:
        """Whether a majority is alive in every configuration that some node holds."""
        alive = self._alive() - {without.replica.node_id if without else NodeId("")}
        return all(
            quorum.holds(node.replica.node.configuration.voters, alive)
            for node in self.nodes()
            if node.replica.node.configuration.voters
        )

    def _what_is_wrong(self) -> str:
        leader = self.leader()
        waiting = [f"{p.client_id}: {p.pending}" for p in self.pages if p.pending]
        apart = [page.client_id for page in self.pages if not page.connected]
        replicas = [
            f"{n.id} {n.replica.node.role} of term {n.replica.node.term} in epoch"
            f" {n.replica.epoch}, applied {n.replica.node.applied_index} of"
            f" {n.replica.node.last_index}, voters {'+'.join(n.replica.node.configuration.voters)}"
            for n in self.nodes()
        ]
        return (
            f"leader {leader.id if leader else None}; unanswered {waiting}; not connected {apart};"
            f" {'; '.join(replicas)}"
        )

    def _compare(self) -> None:
        leader = self.leader()
        if leader is None:
            raise Violation("convergence", self._what_is_wrong())
        members = leader.replica.node.configuration.members
        for node in self.nodes():
            if node.id in members and isinstance(node.replica.machine, CheckedMachine):
                self.checks.digest(node, node.replica.machine)
        for page in self.pages:
            if not _sees(page, self.bridge):
                raise Violation(
                    "convergence", f"{page.client_id} does not see the state that was committed"
                )


def _sees(page: SimulatedPage, bridge: Bridge) -> bool:
    groups = bridge.node.replica.machine.agenda.groups.of(page.device)
    return bool(page.state == view(bridge.state(), page.device, groups, presenter=page.presenter))
