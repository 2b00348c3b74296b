"""Bugs in the rules for phones that sleep, to be planted as :mod:`.bugs`.

Those that only a certain scene shows are at the end of ``tests/rejoin/test_life.py``.
"""

from __future__ import annotations

from dataclasses import replace
from itertools import count
from typing import Any

from ftweb.app.machine.lineage import Lineage
from ftweb.protocol import frames
from ftweb.rejoin import resignation
from ftweb.rejoin.life import EpochLife
from ftweb.rejoin.replay import Replay
from ftweb.relay.bridge_relay import BridgeRelay
from ftweb.relay.proof_filter import ProofFilter
from ftweb.relay.reach import Reach
from ftweb.relay.stream import Stream
from ftweb.simulation.schedule.plan import Fault, Plan
from ftweb.simulation.schedule.sleep import draw_sleep
from tests.simulation.planted.bugs import Patch, bug
from tests.simulation.planted.page_code import pages_keep_no_requests


def lesson(seed: int, sort: str, *, continues: bool, kind: str = "question") -> Plan:
    """The first lesson of this sort that has such a fault, from the seed's own range."""
    plans = map(draw_sleep, count(1_000 * seed))
    plan = next(p for p in plans if p.lesson == sort and any(f.kind == kind for f in p.faults))
    return replace(plan, continues=continues)


def polite(plan: Plan) -> Plan:
    return lesson(plan.seed, "polite", continues=False)


def silent(plan: Plan) -> Plan:
    """Three of four phones stop without a word, usually the host among them."""
    stop = [Fault(at=2_000.0, kind="freeze", lasts=6_000.0, x=n / 4, y=0.9) for n in range(3)]
    drawn = lesson(plan.seed, "silent", continues=True)
    return replace(drawn, tabs=4, local=0, duration=7_000.0, faults=tuple(stop))


def laptop_dies(plan: Plan) -> Plan:
    """With snapshots, so that the restarted bridge has an old state to show."""
    return replace(
        lesson(plan.seed, "rough", continues=True, kind="laptop dies"), compact_entries=8
    )


def laptop_dies_in_a_lull(plan: Plan) -> Plan:
    """The phones lock, the laptop dies, and questions keep them awake from then on."""
    questions = [Fault(at=at, kind="question") for at in (1_000.0, *range(3_600, 9_000, 1_000))]
    faults = sorted(
        [*questions, Fault(at=3_500.0, kind="laptop dies", lasts=5_000.0)],
        key=lambda fault: fault.at,
    )
    return replace(laptop_dies(plan), lock_after=1_500.0, duration=9_000.0, faults=tuple(faults))


def forgery(plan: Plan) -> Plan:
    return lesson(plan.seed, "rough", continues=True, kind="forgery")


def cut_off(plan: Plan) -> Plan:
    return replace(lesson(plan.seed, "rough", continues=True, kind="bridge cut off"), requests=40)


def overruled(plan: Plan) -> Plan:
    """The tabs count a forged vote, so the totals in their later replies do not last."""
    faults = (
        Fault(at=2_000.0, kind="bridge cut off", lasts=4_000.0),
        Fault(at=3_500.0, kind="forgery"),
    )
    return replace(forgery(plan), duration=6_000.0, faults=faults)


def forgery_in_a_snapshot(plan: Plan) -> Plan:
    """The tabs lose their bridge, a host forges a request, and then they lose their quorum too."""
    faults = (
        Fault(at=1_000.0, kind="laptop dies", lasts=9_000.0),
        Fault(at=3_000.0, kind="forgery"),
        Fault(at=3_500.0, kind="host crashes"),
        Fault(at=3_500.0, kind="page crashes", x=plan.seed % 4 / 4),
    )
    return replace(forgery(plan), tabs=5, duration=10_500.0, faults=faults)


@bug("answered in time", "convergence", within=10, aim=polite)
def resignations_ignored(patch: Patch) -> None:
    patch.setattr(resignation, "find_proof", lambda own, resigned: None)


@bug("final reply", "exactly once", within=60, aim=cut_off)
def silence_taken_for_resignation(patch: Patch) -> None:
    original = EpochLife._begin_epoch

    def begin(self: EpochLife, left: Any = None, *, hold: bool = False) -> Any:
        own = self._replica.position()
        gone = [
            frames.FinalPosition(node=one, epoch=own.epoch, term=0, index=0) for one in own.voters
        ]
        return original(self, gone, hold=hold)

    patch.setattr(EpochLife, "_begin_epoch", begin)
    patch.setattr("ftweb.rejoin.survivor._can_replay", lambda one, other: True)


@bug("answered in time", within=30, aim=silent)
def open_socket_taken_for_a_voter(patch: Patch) -> None:
    patch.setattr(Reach, "check_silence", lambda self, now: None)


@bug("answered in time", within=60, aim=silent)
def claim_of_a_silent_leader_believed(patch: Patch) -> None:
    patch.setattr(BridgeRelay, "forget_claims", lambda self: None)


@bug("final reply", within=20, aim=overruled)
def replies_of_tabs_called_final(patch: Patch) -> None:
    original = Stream.__init__
    patch.setattr(Stream, "__init__", lambda self, provisional, **more: original(self, **more))


@bug("exactly once", "final reply", within=20, aim=laptop_dies_in_a_lull)
def epoch_of_tabs_keeps_no_journal(patch: Patch) -> None:
    pages_keep_no_requests(patch)
    original = Lineage.fork

    def fork(self: Lineage, where: Any, bridge: str, rest: Any = None) -> None:
        original(self, where, bridge, rest)
        if not bridge:
            self._become_firm()

    patch.setattr(Lineage, "fork", fork)


@bug("current state", within=20, aim=laptop_dies)
def state_shown_while_listening(patch: Patch) -> None:
    patch.setattr(Stream, "withhold", lambda self, behind: None)


@bug("from nothing", within=20, aim=forgery)
def leaders_believed(patch: Patch) -> None:
    patch.setattr(ProofFilter, "cut_at_forgery", lambda self, frame: None)


@bug("from nothing", within=40, aim=forgery_in_a_snapshot)
def journal_of_tabs_believed(patch: Patch) -> None:
    patch.setattr(Replay, "has_forgery", lambda self, items: False)
