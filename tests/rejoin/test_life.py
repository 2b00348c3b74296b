"""The life of an epoch, scene by scene, in a simulated class on virtual time."""

from __future__ import annotations

from functools import partial
from typing import Any

import msgspec
import pytest

from ftweb.epochs import generation_of
from ftweb.limits import LISTEN_LONGER_SECONDS, LISTEN_SECONDS
from ftweb.protocol import codec, frames
from ftweb.rejoin.history import summary_of
from ftweb.rejoin.life import Listening, NoQuorum, Running
from ftweb.simulation.actors.page import SimulatedPage
from ftweb.simulation.checks.history import Request
from ftweb.simulation.checks.workload import Votes
from ftweb.simulation.schedule import sleep
from ftweb.simulation.schedule.plan import Fault, Plan
from ftweb.simulation.schedule.room import SimulatedRoom
from tests.relay.overhear import overhear

FORGERY = Fault(at=0.0, kind="forgery")
both_modes = pytest.mark.parametrize("continues", [False, True])


class Class:
    """A laptop whose tab hosts, and phones."""

    def __init__(
        self, phones: int = 4, *, continues: bool = False, own_tab: bool = True, **more: Any
    ) -> None:
        plan = Plan(seed=1, channels=True, continues=continues, faults=(FORGERY,), **more)
        self.room = SimulatedRoom(plan, Votes())
        self.bridge = self.room.bridge
        self.bridge.start()
        self.laptop = self.room.join(local=True, replica=own_tab)
        self._heard = overhear(self.laptop)
        self.wait(0.5)
        self.phones = [self.room.join() for _ in range(phones)]
        self.wait(2)
        self.votes = 0
        assert self.vote().acknowledged

    def wait(self, seconds: float) -> None:
        self.room.world.run(self.room.world.now + 1000 * seconds)

    def vote(self, page: SimulatedPage | None = None, seconds: float = 0.5, **more: Any) -> Request:
        self.votes += 1
        (page or self.laptop).ask({"do": "vote", "id": f"v{self.votes}", "choice": "yes", **more})
        self.wait(seconds)
        return self.room.history.requests[-1]

    @property
    def status(self) -> frames.Status:
        """The last one that the bridge has sent to the laptop's page."""
        *_, last = (text for text in self._heard if text.startswith('{"type":"status"'))
        return codec.decode(last)

    @property
    def generation(self) -> int:
        return generation_of(self.bridge.node.replica.epoch)

    @property
    def voting_phones(self) -> list[SimulatedPage]:
        voters = self.bridge.node.replica.status.voters
        return [phone for phone in self.phones if phone.node_id in voters]

    def stop(self, phones: list[SimulatedPage], *, hidden: bool = False) -> None:
        for phone in phones:
            phone.lock(hidden=hidden, frozen=False, stops=True)

    def has_all_votes(self) -> bool:
        return bool(self.bridge.state()["votes"] == {f"v{n + 1}": 1 for n in range(self.votes)})


def is_final(vote: Request) -> bool:
    return vote.acknowledged and not vote.provisional


@both_modes
def test_phones_that_close_together_cost_half_a_second(continues: bool) -> None:
    lesson = Class(continues=continues)
    for phone in lesson.phones:
        phone.leave()
    assert is_final(lesson.vote(seconds=0.5))
    assert lesson.has_all_votes()


@both_modes
def test_one_last_frame_is_enough(continues: bool) -> None:
    lesson = Class(continues=continues)
    first = lesson.voting_phones[0]
    lesson.stop([phone for phone in lesson.phones if phone is not first])
    lesson.stop([first], hidden=True)
    assert is_final(lesson.vote(seconds=1.0))


def test_a_resignation_that_leaves_a_quorum_begins_no_epoch() -> None:
    lesson = Class()
    hidden = lesson.voting_phones[0]
    hidden.show(False)
    assert is_final(lesson.vote(seconds=2))
    assert lesson.generation == 1
    members = lesson.bridge.node.replica.status.members
    assert hidden.node_id in members, "it keeps its replica, under a new id"


def test_an_app_that_continues_does_so_provisionally_until_a_phone_is_back() -> None:
    lesson = Class(continues=True)
    voter = lesson.voting_phones[0]
    lesson.stop(lesson.phones)
    vote = lesson.vote(seconds=2.5)
    assert vote.acknowledged
    assert vote.provisional
    voter.wake()
    lesson.wait(0.5)
    assert is_final(lesson.vote())


def test_a_leader_that_repeats_its_claim_does_not_lead_the_bridge_back() -> None:
    lesson = Class(continues=True)
    host = lesson.laptop
    replica = host.node.replica
    history = msgspec.to_builtins(summary_of(replica, bridge=host.node_id, quorum=True))
    leads = frames.Leads(epoch=host.epoch, term=replica.status.term, history=history)
    claim = frames.NodeUpdate(node_id=host.node_id, visible=True, epoch=host.epoch, leads=leads)
    lesson.stop(lesson.phones)
    while lesson.generation == 1:
        lesson.wait(0.0001)
    host.say(claim)
    assert lesson.vote(seconds=1).acknowledged
    assert lesson.generation == 2


def test_an_app_that_waits_says_so_and_goes_on_when_a_phone_is_back() -> None:
    lesson = Class()
    voter = lesson.voting_phones[0]
    lesson.stop(lesson.phones)
    vote = lesson.vote(seconds=30)
    assert not vote.answered
    assert not lesson.status.quorum
    assert isinstance(lesson.bridge.relay.life.phase, NoQuorum)
    voter.wake()
    lesson.wait(5)
    assert is_final(vote)


def test_only_a_presenter_can_end_the_wait_and_only_without_a_quorum() -> None:
    lesson = Class()
    lesson.laptop.say(frames.Continue())
    lesson.wait(1)
    student = lesson.room.join(replica=False)
    lesson.stop(lesson.phones)
    vote = lesson.vote(seconds=3)
    student.say(frames.Continue())
    lesson.wait(3)
    assert lesson.generation == 1
    lesson.laptop.say(frames.Continue())
    lesson.wait(1)
    assert vote.acknowledged
    assert vote.provisional


def test_another_phone_cannot_resign_for_the_silent_ones() -> None:
    lesson = Class()
    prankster = lesson.room.join(replica=False)
    own = lesson.bridge.node.replica.position()
    lesson.stop(lesson.phones)
    for phone in lesson.phones:
        assert phone.socket is not None
        phone.socket.sever()
    lesson.wait(3)
    for voter in own.voters:
        left = frames.FinalPosition(node=voter, epoch=own.epoch, term=own.term, index=own.index)
        prankster.say(frames.NodeDown(node_id=voter, reason="leaving", left=[left]))
    assert not lesson.vote(seconds=5).answered


def test_three_voters_become_one_without_a_moment_at_two() -> None:
    lesson = Class(phones=2, own_tab=False)
    (host,) = (phone for phone in lesson.phones if phone.hosting)
    (other,) = (phone for phone in lesson.phones if phone is not host)
    other.show(False)
    for _ in range(200):
        lesson.wait(0.005)
        assert len(lesson.bridge.node.replica.status.voters) in (1, 3)
    host.vanish()
    assert is_final(lesson.vote(seconds=5))


def test_a_message_is_sent_once_if_only_the_new_epoch_commits_it() -> None:
    lesson = Class(continues=True)
    heard: list[Any] = []
    vars(lesson.room.checks)["message"] = lambda client, message, _: heard.append((client, message))
    away = lesson.room.join(replica=False)
    lesson.wait(1)
    away.drop_socket()
    away.link.partition(True)
    assert lesson.vote(say=True).acknowledged
    lesson.stop(lesson.phones)
    assert lesson.vote(seconds=3, say=True).acknowledged
    assert away.client_id not in dict(heard)
    away.link.partition(False)
    for _ in range(2):
        away.drop_socket()
        lesson.wait(2)
    for page in (lesson.laptop, away):
        assert [said for client, said in heard if client == page.client_id] == ["v2", "v3"]


def test_a_restarted_bridge_shows_no_state_until_it_has_caught_up() -> None:
    lesson = Class()
    lesson.bridge.crash()
    lesson.wait(2)
    assert lesson.vote(lesson.phones[0], seconds=2).acknowledged
    lesson.stop([lesson.laptop, *lesson.phones])
    lesson.bridge.start()
    newcomer = lesson.room.join(replica=False)
    lesson.wait(1)
    assert isinstance(lesson.bridge.relay.life.phase, Listening)
    assert newcomer.state is None
    for page in (lesson.laptop, *lesson.phones):
        page.wake()
    lesson.wait(4)
    assert lesson.generation == 1
    assert newcomer.state["votes"] == {"v1": 1, "v2": 1}


def restart_with_one_tab(lesson: Class, *, reaches: int) -> None:
    """The tabs go on without the bridge. Then it hears only the former host, which names so many
    voters that it reaches."""
    others = [phone.node_id for phone in lesson.voting_phones][:reaches]
    laptop = lesson.laptop
    lesson.bridge.crash()
    lesson.wait(2)
    assert lesson.vote(lesson.phones[0], seconds=2).acknowledged
    lesson.stop(lesson.phones)
    lesson.bridge.start()
    lesson.wait(LISTEN_SECONDS - 1)
    assert not laptop.hosting
    laptop.say(
        frames.NodeUpdate(node_id=laptop.node_id, visible=True, reaches=others, epoch=laptop.epoch)
    )


def test_a_restarted_bridge_listens_longer_while_tabs_can_elect_a_host() -> None:
    lesson = Class()
    restart_with_one_tab(lesson, reaches=2)
    newcomer = lesson.room.join(replica=False)
    lesson.wait(2)
    assert isinstance(lesson.bridge.relay.life.phase, Listening)
    assert newcomer.state is None
    for phone in lesson.phones:
        phone.wake()
    lesson.wait(4)
    assert lesson.generation == 1
    assert newcomer.state["votes"] == {"v1": 1, "v2": 1}


@pytest.mark.parametrize("reaches, seconds", [(1, LISTEN_SECONDS), (2, LISTEN_LONGER_SECONDS)])
def test_a_tab_delays_a_restarted_bridge_only_with_a_majority_and_not_for_long(
    reaches: int, seconds: float
) -> None:
    lesson = Class()
    restart_with_one_tab(lesson, reaches=reaches)
    lesson.wait(seconds - LISTEN_SECONDS + 0.5)
    assert lesson.generation == 1
    lesson.wait(1)
    assert lesson.generation == 2


def test_a_restarted_bridge_that_finds_nobody_begins_an_epoch() -> None:
    lesson = Class()
    lesson.bridge.crash()
    for page in (lesson.laptop, *lesson.phones):
        page.crash()
    lesson.bridge.start()
    lesson.wait(LISTEN_SECONDS - 0.5)
    assert lesson.generation == 1
    lesson.wait(1)
    assert (lesson.generation, lesson.bridge.relay.life.phase) == (2, Running())
    assert lesson.has_all_votes()


@both_modes
def test_a_request_forged_without_a_bridge_does_not_count_but_the_signed_ones_do(
    continues: bool,
) -> None:
    lesson = Class(continues=continues)
    lesson.bridge.crash()
    lesson.wait(2)
    assert lesson.vote(lesson.phones[0], seconds=2).acknowledged
    assert sleep.forgery(lesson.room, FORGERY)
    assert lesson.vote(lesson.phones[1], seconds=2).acknowledged
    assert "forged" in lesson.phones[1].state["votes"]
    lesson.bridge.start()
    lesson.wait(15)
    assert lesson.has_all_votes()
    assert lesson.phones[1].state == lesson.bridge.state()


def die_in_a_lull(lesson: Class) -> None:
    for phone in lesson.phones:
        phone.show(False)
    lesson.wait(2)
    assert lesson.vote().acknowledged
    lesson.bridge.crash()
    lesson.laptop.crash()
    for phone in lesson.phones:
        phone.show(True)


@pytest.mark.parametrize("forged", [False, True])
def test_tabs_begin_an_epoch_and_merge_it_when_the_laptop_returns(forged: bool) -> None:
    lesson = Class(phones=3, continues=True)
    die_in_a_lull(lesson)
    vote = lesson.vote(lesson.phones[0], seconds=4)
    assert vote.acknowledged
    assert vote.provisional
    assert not forged or sleep.forgery(lesson.room, FORGERY)
    lesson.bridge.start()
    lesson.wait(15)
    assert is_final(lesson.vote(lesson.phones[1]))
    assert lesson.has_all_votes()


def test_an_epoch_of_tabs_journals_what_they_ran_without_a_bridge_and_have_compacted() -> None:
    lesson = Class(continues=True, compact_entries=8, trailing_entries=0)
    lesson.bridge.crash()
    lesson.wait(3)
    for _ in range(20):
        assert lesson.vote(lesson.phones[0]).acknowledged
    pages = sorted([lesson.laptop, *lesson.phones], key=lambda page: not page.hosting)
    for page in pages[:3]:
        page.vanish()
    lesson.wait(8)
    assert lesson.vote(pages[-1], seconds=3).acknowledged
    assert pages[-1].node is not None
    journal = pages[-1].node.replica.machine.lineage.journal
    assert [item.request["id"] for item in journal] == [f"v{n + 1}" for n in range(lesson.votes)]


@pytest.mark.parametrize("phones, continues", [(3, False), (1, True)])
def test_tabs_begin_no_epoch_if_the_app_waits_or_a_phone_is_alone(
    phones: int, continues: bool
) -> None:
    lesson = Class(phones=phones, continues=continues)
    die_in_a_lull(lesson)
    assert not lesson.vote(lesson.phones[0], seconds=20).answered


@pytest.mark.parametrize(
    "continues, awake, channels, covered",
    [
        (False, 3, True, True),
        (False, 3, False, False),
        (False, 1, True, False),
        (True, 2, True, True),
        (True, 1, True, False),
    ],
)
def test_cover_counts_phones_that_are_awake_and_reach_one_another(
    continues: bool, awake: int, channels: bool, covered: bool
) -> None:
    lesson = Class(phones=3, continues=continues)
    for phone in lesson.phones[awake:]:
        phone.show(False)
    lesson.wait(3)
    nodes = [phone.node_id for phone in lesson.phones] if channels else []
    for phone in lesson.phones:
        said = {"node_id": phone.node_id, "visible": phone.visible, "epoch": phone.epoch}
        phone.say(frames.NodeUpdate(**said, reaches=nodes))
    lesson.wait(1)
    assert lesson.status.awake == awake
    assert lesson.status.covered is covered
    lesson.stop(lesson.phones)
    lesson.wait(2.5)
    assert not lesson.status.covered


@pytest.mark.parametrize(
    "rule, wrong, scene",
    [
        (
            "ftweb.relay.reach.Reach.ask_to_resign",
            lambda *_: None,
            partial(test_one_last_frame_is_enough, False),
        ),
        (
            "ftweb.relay.reach.Reach.awake_devices",
            lambda _: 9,
            test_three_voters_become_one_without_a_moment_at_two,
        ),
        (
            "ftweb.rejoin.departures.Departures.record_for_gone_node",
            lambda self, _, *said: self.record_own_reports(*said),
            test_another_phone_cannot_resign_for_the_silent_ones,
        ),
        (
            "ftweb.rejoin.life.unsent_messages",
            lambda _: [],
            test_a_message_is_sent_once_if_only_the_new_epoch_commits_it,
        ),
    ],
)
def test_a_scene_fails_without_its_rule(
    rule: str, wrong: Any, scene: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(rule, wrong)
    with pytest.raises(AssertionError):
        scene()
