"""Races that once broke a promise. Each is a script, and must break it again without its fix.

A script waits for states, so it hits its race with most seeds, and none has to be pinned.
"""

from __future__ import annotations

import logging
from collections.abc import Callable
from typing import Any
from unittest import mock

import pytest

from ftweb.epochs import next_epoch
from ftweb.errors import StorageError
from ftweb.protocol import frames
from ftweb.raft.election import Election
from ftweb.raft.progress import Progress
from ftweb.raft.state import RaftState
from ftweb.rejoin.life import EpochLife, Joining
from ftweb.rejoin.recall import RequestRecovery
from ftweb.relay.bridge_relay import BridgeRelay
from ftweb.replica import retained_log
from ftweb.replica.replica import Replica
from ftweb.replica.storage import Saved
from ftweb.simulation.actors.page import SimulatedPage
from ftweb.simulation.world.processor import TURN
from tests.simulation.planted.page_code import pages_keep_no_requests, rewrite
from tests.simulation.stage import Stage

type Patch = pytest.MonkeyPatch
type Change = Callable[[Patch], None]

SEEDS = range(12)
LOST = "exactly once"
RACES: list[Any] = []


def race(undo: Change, shows: str, *, given: Change | None = None, **options: Any) -> Any:
    """Enter a script. With its fix undone, the violation must have ``shows`` in its text."""
    return lambda script: RACES.append(
        pytest.param(script, undo, shows, given, options, id=script.__name__)
    )


def is_joining(stage: Stage) -> bool:
    return isinstance(stage.bridge.relay.life.phase, Joining)


def enter(pages: list[SimulatedPage], epoch: int) -> None:
    """Of all that a bridge sends from this epoch, only the first frame arrives."""
    for page in pages:
        page.node.replica.receive(frames.Enter(epoch=epoch))


# --- what only tabs have ----------------------------------------------------------------------


def vote_and_return_one_by_one(stage: Stage, far: list[SimulatedPage]) -> None:
    """The tabs acknowledge a vote, and have no quorum when they find the bridge."""
    stage.vote(far[0])
    host = stage.host(far)
    host.crash()
    far.remove(host)
    for page in far:
        page.process.freeze()
    stage.pause(2_000.0)
    stage.unite()
    for page in far:
        page.process.thaw()
        stage.until("a tab follows the bridge", lambda page=page: page.epoch == stage.epoch)


def nobody_asks(patch: Patch) -> None:
    patch.setattr(RequestRecovery, "ask", lambda self, connection, left: None)


@race(nobody_asks, LOST, given=pages_keep_no_requests)
def tabs_without_a_quorum_follow_the_bridge(stage: Stage) -> None:
    vote_and_return_one_by_one(stage, stage.cut_bridge_off())


def terms_do_not_count(patch: Patch) -> None:
    patch.setattr(retained_log, "_is_beyond", lambda entry, asked: entry.index > asked.index)


@race(terms_do_not_count, LOST)
def the_bridge_has_more_entries_of_an_earlier_term(stage: Stage) -> None:
    host = stage.host()
    for _ in range(15):
        stage.send_vote(host)
    vote_and_return_one_by_one(stage, stage.cut_bridge_off(host))


def sessions_keep_their_numbers(patch: Patch) -> None:
    patch.setattr("ftweb.app.machine.sessions.Sessions.reissue", lambda self, entries, number: None)


@race(sessions_keep_their_numbers, LOST)
def a_page_joins_a_bridge_that_has_just_been_cut_off(stage: Stage) -> None:
    host, newcomer = stage.host(), stage.join(replica=False)
    stage.send_vote(newcomer)
    far = stage.cut_bridge_off(host, newcomer)
    stage.vote(newcomer)
    stage.vote(far[0])


def an_empty_log_is_retained(patch: Patch) -> None:
    leave = retained_log.RetainedLog.leave

    def forget_first(self: retained_log.RetainedLog, *given: Any, retain: bool) -> None:
        self._past = (0, (), retained_log.NO_BRANCH)
        leave(self, *given, retain=retain)

    patch.setattr(retained_log.RetainedLog, "leave", forget_first)


@race(an_empty_log_is_retained, LOST, given=pages_keep_no_requests)
def tabs_pass_through_an_epoch_before_they_are_asked(stage: Stage) -> None:
    far = stage.cut_bridge_off()
    stage.vote(far[0])
    enter(far, stage.epoch)
    stage.bridge.relay.life.overrule()
    stage.cut_bridge_off()
    enter(far, stage.epoch)


def vote_in_an_epoch_that_the_bridge_leaves(stage: Stage) -> list[SimulatedPage]:
    """It is killed in its own epoch, and returns to the first. Returns the tabs that stay."""
    first, voters = stage.epoch, stage.bridge.node.replica.status.voters
    near = [page for page in stage.pages if page.node_id not in voters]
    far = stage.cut_bridge_off(*near)
    stage.vote(near[0])
    stage.pause(2_000.0)  # they open channels
    stage.bridge.crash()
    stage.divide(set(far))
    stage.vote(near[0])
    stage.restart_bridge()
    stage.until("the bridge is back", lambda: stage.epoch == first and not is_joining(stage))
    return near


def nothing_is_handed_in(patch: Patch) -> None:
    patch.setattr("ftweb.replica.replica.hand_in", lambda position, own: iter(()))


@race(nothing_is_handed_in, LOST, given=pages_keep_no_requests, tabs=6)
def tabs_of_a_killed_bridge_find_it_in_an_earlier_epoch(stage: Stage) -> None:
    vote_in_an_epoch_that_the_bridge_leaves(stage)


def the_last_epoch_is_not_handed_in(patch: Patch) -> None:
    patch.setattr(retained_log.RetainedLog, "hand_in_past", lambda self: iter(()))
    a_new_node_forgets_every_log(patch)  # or the bridge would ask for it


@race(the_last_epoch_is_not_handed_in, LOST, given=pages_keep_no_requests, tabs=6)
def tabs_pass_through_an_epoch_and_end(stage: Stage) -> None:
    near = vote_in_an_epoch_that_the_bridge_leaves(stage)
    enter(near, next_epoch(near[0].epoch, 0))
    stage.pause(5_000.0)  # they stop waiting for the bridge to join them


def a_new_node_forgets_every_log(patch: Patch) -> None:
    restart = Replica.restart

    def forget_first(self: Replica, node_id: Any) -> None:
        self.retained = retained_log.RetainedLog()
        restart(self, node_id)

    patch.setattr(Replica, "restart", forget_first)
    # Or a tab would begin an epoch from the copy that it has kept.
    patch.setattr("ftweb.tab.storage.TabStorage.load_last_copy", lambda self: self.load())


@race(a_new_node_forgets_every_log, LOST, given=pages_keep_no_requests)
def tabs_without_a_journal_pass_through_an_epoch_and_end(stage: Stage) -> None:
    far = stage.cut_bridge_off()
    stage.vote(far[0])
    enter(far, next_epoch(stage.epoch, 0))
    stage.pause(5_000.0)


# --- a bridge joins another epoch -------------------------------------------------------------


def fail_to_join(stage: Stage) -> None:
    """The bridge catches up with the tabs, cannot save that, and then overrules their host."""
    life = stage.bridge.relay.life
    with mock.patch.object(
        life._storage, "commit_switch", side_effect=StorageError("Full.")
    ) as arrive:
        stage.unite()
        stage.until("the bridge has caught up", lambda: arrive.called)
        stage.pause(500.0)
        life.overrule()
        stage.until("it gives up", lambda: not is_joining(stage))


def every_node_is_replaced(patch: Patch) -> None:
    replace_nodes = BridgeRelay.replace_nodes
    patch.setattr(BridgeRelay, "replace_nodes", lambda self, **_: replace_nodes(self))


def pages_obey_as_in_1_1(patch: Patch) -> None:
    """They end their node when the bridge says so, whatever its epoch."""
    pages_keep_no_requests(patch)
    told = 'if (code === "epoch_over"'
    rewrite(patch, told, f"{told}) this.supervisor.handInAndRestart(); else {told}")


@race(every_node_is_replaced, LOST, given=pages_obey_as_in_1_1)
def the_bridge_fails_to_join_tabs_that_have_the_only_logs(stage: Stage) -> None:
    stage.vote(stage.cut_bridge_off()[0])
    fail_to_join(stage)


def replies_before_it_has_saved(patch: Patch) -> None:
    patch.setattr(EpochLife, "saves", True)


@race(replies_before_it_has_saved, "final reply", clients=1)
def the_epoch_that_the_bridge_fails_to_join_has_an_answer(stage: Stage) -> None:
    (client,) = [page for page in stage.pages if not page.has_replica]
    tab = next(page for page in stage.pages if page.has_replica and not page.hosting)
    stage.propose_vote(client)
    client.process.freeze()  # or it would ask again in the bridge's epoch
    far = stage.cut_bridge_off(client, tab)
    stage.vote(tab)
    stage.vote(far[0])
    fail_to_join(stage)


def frames_are_left_over(patch: Patch) -> None:
    begin = Replica.begin

    def begin_with_them(self: Replica, beginning: Saved, **more: Any) -> None:
        inbox = list(self._inbox)
        begin(self, beginning, **more)
        self._inbox = inbox

    patch.setattr(Replica, "begin", begin_with_them)


@race(frames_are_left_over, "until it has joined")
def frames_of_the_old_epoch_wait_as_the_bridge_leaves_it(stage: Stage) -> None:
    first, process = stage.epoch, stage.bridge.process
    tab = next(page for page in stage.pages if not page.hosting)
    host = stage.host(stage.cut_bridge_off(tab))
    stage.vote(tab)
    stage.vote(host)
    stage.unite()
    stage.until("the tabs' host is here", lambda: host.connected)
    process.freeze()  # it then reads that host's claim together with a heartbeat of its own
    stage.pause(stage.plan.heartbeat)
    process.thaw()
    stage.until("it has joined", lambda: stage.epoch == first and not is_joining(stage), 3_000.0)


# --- news that comes too early or too late ----------------------------------------------------


def the_socket_of_a_moved_node_stays(patch: Patch) -> None:
    patch.delattr(BridgeRelay, "on_node_moved")


@race(the_socket_of_a_moved_node_stays, "the node is known", bridges=2, channels=False)
def an_old_claim_to_a_node_comes_after_the_new_one(stage: Stage) -> None:
    (cable,), voters = stage.cables, stage.bridge.node.replica.status.voters
    page = next(page for page in stage.pages if page.node_id not in voters)
    stage.world.mute = lambda node: node is page.node  # a stray frame would close the socket too
    cable.way.up.clogged = cable.way.down.clogged = True
    for bridge in sorted(stage.bridges, key=lambda one: one is page.bridge):
        page.go_to(bridge)
        stage.until("the node has moved", lambda at=bridge: at.registry.with_node(page.node_id))
        stage.pause(50.0)
    cable.way.repair()
    stage.pause(100.0)
    node_id = page.node_id  # one that stays unknown resigns, and is then known by another id
    stage.until("the node is known", lambda: page.bridge.registry.with_node(node_id))


def current_before_it_is_a_member(patch: Patch) -> None:
    def is_current(self: RaftState) -> bool:
        known = self.commit_index if self.leader_id == self.node_id else self.leader_commit
        own_term = self.log.term(self.applied_index) == self.term
        return own_term and known is not None and self.applied_index >= known

    patch.setattr(RaftState, "is_current", is_current)


@race(current_before_it_is_a_member, "current state", election_timeout=1_500.0)
def the_bridge_restarts_when_it_has_counted_more_than_the_host(stage: Stage) -> None:
    host = stage.host()
    stage.propose_vote(host)
    stage.cut_link(host.link, up=False, down=True, lasts=100.0)
    stage.pause(99.0)
    stage.sever({(page.node_id, host.node_id) for page in stage.pages}, 1_000.0)
    stage.restart_bridge(kill=True)
    stage.join(replica=False)
    with mock.patch.object(stage.bridge.relay.reach, "ask_to_resign"):  # all tabs return in time
        stage.pause(1_000.0)


def early_reports_stay_behind(patch: Patch) -> None:
    patch.setattr(BridgeRelay, "_pass_on_departures", lambda self: None)


@race(early_reports_stay_behind, "until the epoch is firm", tabs=2, channels=False)
def a_voter_reports_before_it_is_known_to_vote(stage: Stage) -> None:
    host, late = stage.host(), [stage.join(), stage.join()]
    core = host.node.replica.node
    stage.world.mute = lambda node: node is host.node and len(core.configuration.voters) == 4
    stage.until("only the host knows of a fourth voter", lambda: stage.world.mute(host.node))
    (voter,) = [page for page in late if page.node_id in core.configuration.voters]
    for page in stage.cut_bridge_off(voter):
        if page is not host:
            page.vanish()
    stage.world.mute = None
    stage.vote(voter)
    stage.divide({voter, host})
    replica, departures = stage.bridge.node.replica, stage.bridge.relay.departures
    stage.until("the host reports", lambda: departures.list_needed([]))
    host.vanish()  # any news of it would bring the other report along
    stage.until("the epoch is firm", lambda: not replica.machine.lineage.provisional, 2_000.0)


def a_deposed_leader_waits_like_a_follower(patch: Patch) -> None:
    patch.setattr(Election, "on_deposed", lambda self: None)


@race(a_deposed_leader_waits_like_a_follower, "a tab hosts again", election_timeout=1_500.0)
def a_tab_returns_with_the_term_of_a_failed_hand_over(stage: Stage) -> None:
    host = stage.host()
    heir = next(page for page in stage.pages if page is not host)
    core, heirs_core = host.node.replica.node, heir.node.replica.node
    stage.world.mute = lambda node: node is heir.node and heirs_core.term > core.term
    core.transfer_leadership(heir.node_id, host.node.replica.clock.monotonic())
    stage.until("the heir campaigns", lambda: stage.world.mute(heir.node))
    stage.vote(host)
    stage.until("it gives up", lambda: heirs_core._election.campaign.pre_vote)
    stage.world.mute = None
    stage.until("the host is deposed", lambda: not host.hosting)
    stage.until("a tab hosts again", lambda: any(page.hosting for page in stage.pages), 750.0)


def the_first_round_trip_is_the_estimate(patch: Patch) -> None:
    told = Progress.record_response

    def heard(self: Progress, sent_at: float, now: float) -> None:
        first = self.rtt == 0.0 and sent_at > self.answered_at
        told(self, sent_at, now)
        if first:
            self.rtt, self.rtt_variation = now - sent_at, (now - sent_at) / 2

    patch.setattr(Progress, "record_response", heard)


@race(the_first_round_trip_is_the_estimate, "steps down", channels=False, election_timeout=1_500.0)
def a_leader_sleeps_through_its_first_round_trip_and_goes_deaf(stage: Stage) -> None:
    before = stage.host()
    before.hand_over()
    stage.until("another node leads", lambda: stage.leader() not in (None, before.node))
    host = stage.host()
    stage.propose_vote(host)
    stage.pause(TURN)
    host.process.freeze()
    stage.pause(700.0)
    stage.network.deaf = host.node_id
    host.process.thaw()
    stage.until("it steps down", lambda: not host.hosting, 4 * stage.plan.election_timeout)
    stage.network.deaf = None


@pytest.mark.parametrize("script, undo, shows, given, options", RACES)
def test_the_violation_returns_only_without_its_fix(
    script, undo, shows, given, options, caplog, monkeypatch
):
    if given is not None:
        given(monkeypatch)
    caplog.set_level(logging.CRITICAL)
    for seed in SEEDS:
        assert Stage(seed=seed, **options).play(script) is None, f"seed {seed}"
        with pytest.MonkeyPatch.context() as patch:
            undo(patch)
            if shows in str(Stage(seed=seed, **options).play(script)):
                return
    pytest.fail("the script misses its race; Stage(print) tells what happens")
