"""Bugs of the page's failover, to be planted as :mod:`.bugs`."""

from dataclasses import replace

from ftweb.rejoin.tab_epochs import TabEpochs
from ftweb.relay import reach
from ftweb.relay.relay import Relay
from ftweb.simulation.actors import node_worker
from ftweb.simulation.schedule import long_sleep, rough, whole_class
from ftweb.tab.relay import TabRelay
from ftweb.tab.storage import TabStorage
from ftweb.timing import ELECTION_MS
from tests.simulation.planted.bugs import bug
from tests.simulation.planted.page_code import rewrite


def aimed(plan, kind, **details):
    """Keep one kind of fault, with these details."""
    faults = (replace(fault, **details) for fault in plan.faults if fault.kind == kind)
    return replace(plan, continues=True, faults=tuple(faults))


def host_is_lost(plan):
    return aimed(rough.draw_one_loss(plan.seed), "one tab is lost", at=rough.READY, y=0.0)


def alone(plan):
    return rough.draw_alone(plan.seed)


def back(plan, how="cut off"):
    choice = (rough.RETURNS.index(how) + 0.5) / len(rough.RETURNS)
    return aimed(rough.draw_return(plan.seed), "laptop is back", x=choice, lasts=8_000.0)


def host_is_late(plan):
    return back(plan, "late host")


def finds(plan, kind="laptop moves", **details):
    plan = rough.draw_finding(plan.seed)
    return replace(plan, faults=(replace(plan.faults[0], kind=kind, **details),))


def tabs_close(plan):
    return finds(plan, "all tabs close")


@bug("one class", within=5, aim=finds)
def a_new_address_is_not_passed_on(patch):
    rewrite(patch, "this.finder.hear(peer, text, !this.paths.withoutBridge);", "")


@bug("exactly once", within=5, aim=tabs_close)
def browsers_keep_no_requests(patch):
    patch.setattr(TabStorage, "start_persisting", lambda *_: None)


@bug("no needless epoch", within=60, aim=host_is_lost)
def busy_voters_get_no_election_timeout(patch):
    patch.setattr(reach, "QUORUM_LOSS_SECONDS", 0.0)


@bug("one class", within=60, aim=alone)
def no_node_yields_to_another_tabs_epoch(patch):
    rewrite(patch, "reason: outranked", "reason: () => false")


@bug("own requests stay", within=40, aim=alone)
def another_epochs_state_is_shown_at_once(patch):
    rewrite(patch, "    hasAnyToLose() {", "    hasAnyToLose() { return false;")


@bug("host keeps its quorum", within=20, aim=host_is_late)
def guests_leave_their_host_for_any_bridge(patch):
    rewrite(patch, '[atBridgeWithGroup, "meeting"],', "")


def sleeps_long(plan):
    return long_sleep.draw_long_sleep(plan.seed)


@bug("way back", within=2, aim=sleeps_long)
def pages_have_no_ways_back(patch):
    rewrite(patch, "    want(peer) {", "    want(peer) { return;")


@bug("way back", within=10, aim=sleeps_long)
def a_member_that_is_sought_waits_for_another_member(patch):
    patch.setattr(TabEpochs, "on_sought", lambda _: None)


def slow_class(plan):
    """Many pages, and all of them slow, but not so slow that the winner's net worker is overloaded.

    With more standbys at SLOWEST, heartbeats and beats alone can take all of its time. Pongs then
    come too late whether or not there is a bug (docs/internals/simulation.md).
    """
    plan = whole_class.draw_whole_class(plan.seed + 1)
    return replace(plan, tabs=24, standbys=4, slowness=14.0, slow_share=1.0, state_kilobytes=10)


def large_class(plan):
    """More than three batches of guests, on devices that are all equally quick."""
    return replace(slow_class(plan), tabs=52, slowness=1.0)


def admitting_is_slow(patch):
    """Three batches of guests take less than an election timeout, and the whole class more.

    Slow phones would not do. Their net workers are slow too, and pass the guests on nearly as
    slowly as the node admits them, so that hardly any wait there.
    """
    patch.setattr(node_worker, "GUEST", ELECTION_MS / 40)


@bug("one election", within=1, aim=large_class, costs=admitting_is_slow)
def consensus_waits_behind_all_guests(patch):
    rewrite(patch, "if (!this.unread) this.postBatch();", "this.post(this.waiting.pop());")


@bug("no false alarm", within=5, aim=slow_class)
def only_voters_that_have_joined_the_host_are_its_quorum(patch):
    patch.setattr(TabRelay, "_describe_status", Relay._describe_status)
