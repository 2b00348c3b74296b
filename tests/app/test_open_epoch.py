"""Can others still commit in an epoch that we left? Checks the rule against a small model of Raft.

The model has only terms, votes, logs and single-node configuration changes, which take effect when
appended. Steps happen in any order that Raft allows, and nodes leave one by one. Once the rule says
that the epoch is over, every committed entry must be in the log of a node that left. Once
resignations prove that, every committed entry must be in the bridge's own log.
"""

from __future__ import annotations

import random
from collections import Counter
from dataclasses import dataclass, field

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ftweb.app.machine.lineage import OpenEpoch
from ftweb.protocol.frames import FinalPosition
from ftweb.rejoin import resignation

EPOCH = 7
NODES = ["bridge", "a", "b", "c", "d", "e", "f"]

type Record = tuple[int, int, tuple[str, ...] | None]
"""An entry: its term, a unique number, and the new voters if it changes them."""


@dataclass
class Member:
    """One node's Raft state."""

    log: list[Record]
    term: int = 1
    leads: int = 0
    """The term in which it leads; 0 for none."""
    acknowledged: dict[str, int] = field(default_factory=dict)

    @property
    def configurations(self) -> list[tuple[str, ...]]:
        return [voters for _, _, voters in self.log if voters is not None]

    @property
    def end(self) -> tuple[int, int]:
        return self.log[-1][0], len(self.log)


class Group:
    """All nodes of an epoch."""

    def __init__(self, draw: random.Random, voters: int) -> None:
        self.draw = draw
        first: Record = (1, 0, tuple(NODES[:voters]))
        self.members = {name: Member(log=[first]) for name in NODES}
        self.gone: set[str] = set()
        self.committed: dict[int, Record] = {1: first}
        self.number = 0

    def step(self) -> None:
        """Take one random step."""
        kinds = [self._elect, self._append, self._replicate, self._replicate, self._replicate]
        self.draw.choice(kinds)()

    def leave(self, name: str) -> FinalPosition:
        """Stop a node for good, and return its report."""
        self.gone.add(name)
        member = self.members[name]
        term, index = member.end
        voters = list(member.configurations[-1])
        return FinalPosition(node=name, epoch=EPOCH, term=term, index=index, voters=voters)

    def _there(self) -> list[str]:
        return [name for name in NODES if name not in self.gone]

    def _elect(self) -> None:
        name = self.draw.choice(self._there())
        member = self.members[name]
        voters = member.configurations[-1]
        if name not in voters:
            return
        term = member.term = member.term + 1
        member.leads = 0
        votes = 0
        for other in self._there():
            voter = self.members[other]
            asked = other in voters and self.draw.random() < 0.8
            if other == name:
                votes += 1
            elif asked and voter.term < term and voter.end <= member.end:
                voter.term, voter.leads = term, 0
                votes += 1
        if 2 * votes > len(voters):
            member.leads, member.acknowledged = term, {}
            self._put(member, name, None)

    def _put(self, member: Member, name: str, voters: tuple[str, ...] | None) -> None:
        self.number += 1
        member.log.append((member.term, self.number, voters))
        self._acknowledge(member, name, len(member.log))

    def _leading(self) -> list[str]:
        return [n for n in self._there() if self.members[n].leads == self.members[n].term > 0]

    def _append(self) -> None:
        leading = self._leading()
        if not leading:
            return
        name = self.draw.choice(leading)
        member = self.members[name]
        voters: tuple[str, ...] | None = None
        own = next(i for i, (term, _, _) in enumerate(member.log, 1) if term == member.term)
        changed = max(i for i, (_, _, found) in enumerate(member.log, 1) if found)
        settled = self._committed_upto(member)
        if own <= settled and changed <= settled and self.draw.random() < 0.6:
            now = member.configurations[-1]
            other = self.draw.choice(NODES)
            if other not in now:
                voters = (*now, other)
            elif len(now) > 1:
                voters = tuple(voter for voter in now if voter != other)
        self._put(member, name, voters)

    def _replicate(self) -> None:
        leading = self._leading()
        if not leading:
            return
        name = self.draw.choice(leading)
        member = self.members[name]
        other = self.draw.choice(self._there())
        follower = self.members[other]
        if other == name or follower.term > member.term:
            return
        upto = self.draw.randint(1, len(member.log))
        if follower.term < member.term:
            follower.term, follower.leads = member.term, 0
        same = 0
        while same < min(len(follower.log), upto) and follower.log[same] == member.log[same]:
            same += 1
        if same < upto:
            follower.log = member.log[:upto]
        self._acknowledge(member, other, upto)

    def _acknowledge(self, leader: Member, name: str, upto: int) -> None:
        leader.acknowledged[name] = max(leader.acknowledged.get(name, 0), upto)
        settled = self._committed_upto(leader)
        for index in range(1, settled + 1):
            record = leader.log[index - 1]
            assert self.committed.setdefault(index, record) == record, "the model breaks Raft"

    def _committed_upto(self, leader: Member) -> int:
        voters = leader.configurations[-1]
        for index in range(len(leader.log), 0, -1):
            if leader.log[index - 1][0] != leader.term:
                break
            if 2 * sum(leader.acknowledged.get(v, 0) >= index for v in voters) > len(voters):
                return index
        return 0


def play(seed: int, lives: list[bool] | None = None) -> bool:
    """Run one schedule and return whether the rule held. Its verdicts are added to ``lives``."""
    draw = random.Random(seed)
    group = Group(draw, draw.randint(2, 5))
    for _ in range(draw.randint(5, 120)):
        group.step()
    first = group.leave("bridge")
    rest = OpenEpoch(
        epoch=EPOCH, term=first.term, index=first.index, voters=first.voters, gone=["bridge"]
    )
    leavers = draw.sample(NODES[1:], draw.randint(0, len(NODES) - 2))
    while True:
        if lives is not None:
            lives.append(rest.may_commit)
        if not rest.may_commit:
            for _ in range(200):
                group.step()
            logs = [group.members[name].log for name in group.gone]
            return all(
                any(len(log) >= index and log[index - 1] == record for log in logs)
                for index, record in group.committed.items()
            )
        for _ in range(draw.randint(0, 40)):
            group.step()
        if not leavers:
            return True
        rest = rest.without(group.leave(leavers.pop()))


@given(st.integers(0, 2**48))
def test_nothing_new_is_committed_once_the_rule_says_the_epoch_is_over(seed: int) -> None:
    assert play(seed)


def test_the_schedules_reach_both_verdicts_often() -> None:
    lives: list[bool] = []
    for seed in range(400):
        assert play(seed, lives)
    assert lives.count(False) > 100
    assert lives.count(True) > 400


def majority(self: OpenEpoch) -> bool:
    """Forgets that an even set and its neighbour have only half in common."""
    return 2 * len(self.unaccounted) > len(self.voters)


def shorter(self: OpenEpoch, left: FinalPosition) -> OpenEpoch:
    """Forgets that a node that left may have had a longer log."""
    return OpenEpoch(
        epoch=EPOCH,
        term=self.term,
        index=self.index,
        voters=self.voters,
        gone=[*self.gone, left.node],
    )


@pytest.mark.parametrize("name, wrong", [("may_commit", property(majority)), ("without", shorter)])
def test_each_part_of_the_rule_is_needed(
    name: str, wrong: object, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(OpenEpoch, name, wrong)
    assert not all(play(seed) for seed in range(2_600, 2_700))


def test_a_report_counts_once_and_only_for_its_epoch() -> None:
    rest = OpenEpoch(epoch=EPOCH, term=2, index=10, voters=["x", "y", "z"], gone=["x"])
    left = FinalPosition(node="y", epoch=EPOCH, term=2, index=10)
    assert rest.may_commit
    assert rest.unaccounted == {"y", "z"}
    assert rest.without(FinalPosition(node="y", epoch=EPOCH + 1, term=2, index=10)) is rest
    assert not rest.without(left).may_commit
    assert rest.without(left).without(left) == rest.without(left)
    longer = FinalPosition(node="y", epoch=EPOCH, term=2, index=11)
    assert rest.without(longer).may_commit, "it does not say which configurations it knew"


def test_a_bridge_that_was_the_only_voter_misses_nobody() -> None:
    assert not OpenEpoch(
        epoch=EPOCH, term=1, index=2, voters=["bridge"], gone=["bridge"]
    ).may_commit
    assert OpenEpoch(epoch=EPOCH, term=1, index=2, voters=["x"], gone=["bridge"]).may_commit
    assert not OpenEpoch(epoch=EPOCH, term=0, index=0, voters=[]).may_commit


# --- resignation ------------------------------------------------------------------------------


def resign(seed: int, *, liar: bool, seen: Counter[str]) -> bool:
    """Nodes resign one by one. Return whether the bridge lost nothing by acting on the proof.

    The liar is a node that stays, and claims to have left with a longer log in which it is the only
    voter. ``seen`` counts what has happened.
    """
    draw = random.Random(seed)
    group = Group(draw, draw.randint(2, 5))
    for _ in range(draw.randint(5, 120)):
        group.step()
    own = group.leave("bridge")
    others = draw.sample(NODES[1:], len(NODES) - 1)
    resigned = []
    if liar:
        name = others.pop()
        resigned.append(FinalPosition(node=name, epoch=EPOCH, term=99, index=99, voters=[name]))
    while (proof := resignation.find_proof(own, resigned)) is None:
        if len(others) < 2:
            seen["no proof"] += 1
            return True
        for _ in range(draw.choice((0, 0, 20))):
            group.step()
        resigned.append(group.leave(others.pop()))
    longer = [left for left in resigned if (left.term, left.index) > (own.term, own.index)]
    seen["a log was longer"] += len(longer) > liar
    keepers = ["bridge"]
    if any(left in proof for left in longer):
        assert {"bridge", *(left.node for left in resigned)} >= set(own.voters)
        if liar:
            return True  # every voter's word is needed, and consensus tolerates no lying voter
        keepers = list(group.gone)
    seen["proof"] += 1
    for _ in range(200):
        group.step()
    logs = [group.members[name].log for name in keepers]
    return all(
        any(len(log) >= index and log[index - 1] == record for log in logs)
        for index, record in group.committed.items()
    )


@pytest.mark.parametrize("liar", [False, True])
def test_a_proof_by_resignations_loses_nothing(liar: bool) -> None:
    seen: Counter[str] = Counter()
    assert all(resign(seed, liar=liar, seen=seen) for seed in range(600))
    assert min(seen[what] for what in ("proof", "no proof", "a log was longer")) >= 10, seen


@pytest.mark.parametrize("liar", [False, True])
def test_a_longer_log_must_not_count(liar: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    def counted(own: FinalPosition, resigned: list[FinalPosition]) -> list[FinalPosition]:
        return [FinalPosition(node=one.node, epoch=EPOCH, term=0, index=0) for one in resigned]

    monkeypatch.setattr(resignation, "_not_longer", counted)
    assert not all(resign(seed, liar=liar, seen=Counter()) for seed in range(600))


def test_a_liar_has_one_vote() -> None:
    own = FinalPosition(node="bridge", epoch=EPOCH, term=2, index=10, voters=["bridge", *"abcd"])
    lie = FinalPosition(node="a", epoch=EPOCH, term=9, index=99, voters=["a"])
    b, c = (FinalPosition(node=name, epoch=EPOCH, term=2, index=10) for name in "bc")
    assert resignation.find_proof(own, [lie, b]) is None
    assert resignation.find_proof(own, [lie, b, c]) == [b, c]
    assert resignation.would_prove(own, [lie, b], ["c"])
