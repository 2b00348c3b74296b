"""Laptops, pages, and a teacher who does what pages and terminals ask for.

Besides those of :mod:`.ledger`, two invariants are checked here:

- *convergence*: requests are answered, and linked laptops come to one epoch at the newest version,
  or else ask a person.
- *history settles*: no epoch is provisional for more than an hour.
"""

from __future__ import annotations

import random
from collections.abc import Callable
from itertools import combinations, permutations
from pathlib import Path
from typing import Any, Final

from ftweb.errors import AppLoadError
from ftweb.limits import LISTEN_LONGER_SECONDS, PING_SECONDS, SESSIONS
from ftweb.raft import Settings
from ftweb.rejoin.life import Listening, NoQuorum, Replaying, Running
from ftweb.simulation.actors.cable import Cable
from ftweb.simulation.actors.node import Environment
from ftweb.simulation.actors.page import Lan, SimulatedPage
from ftweb.simulation.checks.history import History
from ftweb.simulation.checks.invariants import Violation
from ftweb.simulation.term.laptop import Laptop
from ftweb.simulation.term.ledger import TermChecks
from ftweb.simulation.term.quiz import Quiz
from ftweb.simulation.term.timetable import DAY, HOUR, MINUTE, Timetable
from ftweb.simulation.world.network import Network, NetworkPath, Weather
from ftweb.simulation.world.world import World

PATIENCE: Final = 60_000.0
STEP: Final = 100.0
GLANCE: Final = 1_000.0
"""Milliseconds: the longest wait, how often it may end, and how often the teacher looks up."""

STUCK_SECONDS: Final = 3.0
"""After this time without a quorum the teacher presses *Continue without them*."""

LISTENED_SECONDS: Final = LISTEN_LONGER_SECONDS + STUCK_SECONDS
"""The same for a laptop that has just started. Only a site's machine is still listening by then."""


class School:
    """Three laptops, of which a term may use only two.

    Attributes:
        draw: what people do. The network has its own generator, so that a seed tells the same story
            when the frames change.
        on: the laptops that are switched on. The teacher sits at the first.
        cut_off: the laptop that the others cannot reach, if any.
    """

    def __init__(self, world: World, timetable: Timetable, root: Path) -> None:
        self.world = world
        self.draw = random.Random(f"people {timetable.seed}")
        self.history = History()
        self.ledger = TermChecks(world, self.history, root)
        self._network = Network(world, Weather())
        setting = Environment(
            world=world,
            network=self._network,
            history=self.history,
            checks=self.ledger,
            app=Quiz(),
            settings=Settings(heartbeat=300.0),
            sessions=SESSIONS,
            compact_entries=timetable.compact_entries,
            continues=timetable.continues,
            channels=False,
            trusted=False,
            liar=False,
            standbys=0,
        )
        self.laptops = [Laptop(setting, number, root, self.ledger.look) for number in range(3)]
        self.on: list[Laptop] = []
        self.cut_off: Laptop | None = None
        self.pages: list[SimulatedPage] = []
        self.pages_opened = 0
        self._cables = [Cable(self._network, *ends) for ends in combinations(self.laptops, 2)]
        for cable in self._cables:
            cable.redial()
        self._glance()

    def tell(self, what: str, who: Laptop | None = None) -> None:
        """Count something, and add it to the story."""
        self.world.counts[f"laptop {what}" if who else what] += 1
        day, rest = divmod(int(self.ledger.now), DAY)
        when = f"day {day}, {rest // HOUR}:{rest % HOUR // MINUTE:02}"
        self.world.say(f"== {when}: {who.name + ' ' if who else ''}{what}")

    # --- time ---------------------------------------------------------------------------------

    def pause(self, milliseconds: float) -> None:
        self.world.run(self.world.now + milliseconds)

    def wait(self, what: str, done: Callable[[], bool], invariant: str = "convergence") -> None:
        end = self.world.now + PATIENCE
        while not done():
            if self.world.now > end:
                raise Violation(invariant, f"no {what}; {'; '.join(map(_describe, self.on))}")
            self.pause(STEP)

    def run_on(self) -> None:
        """Let more than an hour pass, with everything switched on."""
        # What takes a moment must not be stretched over the hour.
        self.wait("arrival of all pages", lambda: all(map(_has_arrived, self.pages)))
        self.pause(STEP)
        self.wait("calm", self._is_calm)
        epochs = {laptop.replica.epoch for laptop in self.on}
        # An epoch that began by a fast clock may settle up to an hour late.
        self.world.skipped += MINUTE + (2 * HOUR if self.ledger.clocks_wrong_until else HOUR)
        self.tell("an hour has passed")
        for laptop in self.on:
            laptop.replica.forget_log()  # as the archivist does twice an hour
        self.pause(1000 * PING_SECONDS + STEP)  # tabs believe a leap only after their next ping

        def are_firm() -> bool:
            old = (one.replica.machine.lineage for one in self.on if one.replica.epoch in epochs)
            return not any(lineage.provisional or lineage.journal for lineage in old)

        self.wait("firm epoch after an hour", are_firm, "history settles")

    # --- laptops and pages --------------------------------------------------------------------

    def switch_on(self, laptop: Laptop) -> None:
        self.tell("starts", laptop)
        self._start(laptop)
        self.on.append(laptop)

    def _start(self, laptop: Laptop) -> None:
        try:
            laptop.start()
        except AppLoadError as error:
            if error.code != "data_too_new":
                raise
            laptop.disk.close()
            laptop.version += 1
            self._start(laptop)

    def switch_off(self, laptop: Laptop) -> None:
        """Its phones go to another laptop, if there is one."""
        self.tell("stops", laptop)
        laptop.crash()
        self.on.remove(laptop)
        for page in self._pages_at(laptop):
            if page.local or not self.on:
                self.close(page)
            else:
                page.go_to(self.on[0])

    def split(self, cut_off: Laptop | None) -> None:
        self.cut_off = cut_off
        for cable in self._cables:
            if cut_off in cable.ends:
                cable.way.up.cut = cable.way.down.cut = True
            else:
                cable.way.repair()

    def open(self, laptop: Laptop, device: str) -> SimulatedPage:
        self.pages_opened += 1
        page = SimulatedPage(
            laptop.setting,
            laptop,
            Lan(list(self.laptops)),
            number=self.pages_opened,
            device=device,
            link=NetworkPath(self._network, device, local=device == laptop.name),
            replica=True,
        )
        if page.local:
            page.process.wall_offset = laptop.process.wall_offset
        self.world.say(f"page {self.pages_opened} of {device} opens at {laptop.name}")
        self.pages.append(page)
        return page

    def close(self, page: SimulatedPage) -> None:
        page.process.do(page.leave if self.world.random.random() < 0.7 else page.crash)
        self.pages.remove(page)

    def presenter(self) -> SimulatedPage:
        laptop = self.on[0]
        own = (page for page in self._pages_at(laptop) if page.local)
        return next(own, None) or self.open(laptop, laptop.name)

    def ask(self, page: SimulatedPage, payload: Any, *, within: float = 0.0) -> None:
        page.process.call_later(within * self.world.random.random() / 1000, page.ask, payload)

    def await_answers(self) -> None:
        self.pause(STEP)
        self.wait("answer", lambda: not any(page.pending for page in self.pages))

    def _pages_at(self, laptop: Laptop) -> list[SimulatedPage]:
        return [page for page in self.pages if page.bridge is laptop]

    def _list_linked_pairs(self) -> list[tuple[Laptop, Laptop]]:
        return [pair for pair in permutations(self.on, 2) if self.cut_off not in pair]

    # --- what goes on all the time ------------------------------------------------------------

    def _glance(self) -> None:
        self.world.after(GLANCE, self._glance)
        for laptop in self.on:
            self._look_after(laptop)
        for one, other in self._list_linked_pairs():
            one.mirror(other)
        for one, other in self._list_linked_pairs():
            is_later = one.device == other.device and one.starts >= other.starts
            if is_later or one.relay.links.routes.own_start > one.starts:
                self.tell("meets its twin", one)
                one.take_new_id()
                self._start(one)

    def _look_after(self, laptop: Laptop) -> None:
        life, version = laptop.relay.life, laptop.replica.machine.version
        if not laptop.process.alive:
            self._start(laptop)
        elif isinstance(life.phase, NoQuorum | Listening):
            patience = STUCK_SECONDS if isinstance(life.phase, NoQuorum) else LISTENED_SECONDS
            stuck = laptop.process.time() - life.phase.since > patience
            if stuck and not laptop.setting.continues:
                self.tell("is told to continue", laptop)
                laptop.process.do(life.stop_waiting)
        elif _is_serving(laptop) and _needs_other_app(laptop):
            self.tell("is restarted with the right app", laptop)
            laptop.crash()
            laptop.version = version
            self._start(laptop)
        for page in self._pages_at(laptop):
            if page.setting.app != laptop.setting.app:
                self.close(page)
                self.open(laptop, page.device)

    # --- meeting ------------------------------------------------------------------------------

    def meet(self, *, decides: bool) -> None:
        """Wait until linked laptops agree, or ask. The teacher may leave the question open."""
        self.presenter()
        self.wait("agreement", self._is_calm)
        asking = [pair for pair in self._list_linked_pairs() if _asks(*pair)]
        for pair in asking:
            self.ledger.judge_question(*pair)
        if asking and not decides:
            self.tell("a choice is left open")
        elif asking:
            self._decide(self.draw.choice(asking)[0])

    def _decide(self, kept: Laptop) -> None:
        self.tell("is chosen", kept)
        keep, group = kept.replica.epoch, [one for one in self.on if one is not self.cut_off]
        self.ledger.dropped = [one for one in group if one.replica.epoch != keep]
        for laptop in group:
            laptop.spare()  # after a crash the teacher would only be asked again
            drop = laptop.replica.epoch if laptop in self.ledger.dropped else 0
            laptop.relay.life.decide(keep=keep, drop=drop)
        self.wait(
            "agreement after the choice",
            lambda: self._is_calm() and len({one.replica.epoch for one in group}) == 1,
        )
        self.ledger.dropped = []

    def _is_calm(self) -> bool:
        hosted = {page.bridge.node.replica.epoch for page in self.pages}
        for laptop in self.on:
            if not _is_serving(laptop) or laptop.version != laptop.replica.machine.version:
                return False
            if laptop.relay.life.replaying and laptop.replica.epoch in hosted:
                return False
        return all(_agree(*pair) or _asks(*pair) for pair in self._list_linked_pairs())


def _has_arrived(page: SimulatedPage) -> bool:
    return page.connected and page.epoch == page.bridge.node.replica.epoch


def _is_serving(laptop: Laptop) -> bool:
    is_up = laptop.running and isinstance(laptop.relay.life.phase, Running | Replaying)
    return is_up and bool(laptop.replica.machine.guid) and laptop.replica.node.is_current


def _needs_other_app(laptop: Laptop) -> bool:
    """One with an app of its own must upgrade older data by itself."""
    version = laptop.replica.machine.version
    return laptop.version < version or (laptop.version > version and not laptop.has_app)


def _agree(one: Laptop, other: Laptop) -> bool:
    places = {(each.replica.epoch, each.replica.node.applied_index) for each in (one, other)}
    return len(places) == 1 and not _asks(one, other)


def _asks(one: Laptop, other: Laptop) -> bool:
    rival = other.device, other.replica.epoch
    return any((each.bridge, each.epoch) == rival for each in one.relay.life.conflicts)


def _describe(laptop: Laptop) -> str:
    replica, phase = laptop.replica, type(laptop.relay.life.phase).__name__
    return (
        f"{laptop.name} is {phase} in epoch {replica.epoch}, with version {laptop.version} of the"
        f" app and {replica.machine.version} of the data"
    )
