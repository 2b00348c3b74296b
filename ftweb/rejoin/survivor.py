"""Decides which of two histories survives when they meet.

Each bridge calls :func:`judge` with its own summary and the other's (:mod:`ftweb.epochs`). A
branch's *stake* is what it would lose by giving way. Work is *firm* if no journal has it, so that
it cannot simply be replayed.

- **Work decides.** The branch with the lower :class:`Stake` gives way. If both would lose settled
  work, they stay apart until a person decides.
- **Stakes only rise**, and each bridge knows its own better than the other's. So two bridges never
  both give way because of a late report.
- **If neither would lose anything**, the one with more of the last common ancestor's log, by (term,
  index), survives. An epoch that *is* the ancestor has the whole log. The logs also decide if the
  side with the lower stake is an idle group with several voters, since its tabs could give a final
  reply while its bridge is leaving.
- **An upgrade is not work**, since a bridge with the newer app can repeat it. But the older version
  gives way if that costs nothing, or if the upgrade has only just split off from it. Running
  a changed app's migrations is an upgrade too.
- **A site has no remnants.** A majority has confirmed its firm work, however little that is. Only
  a restore overrules it: the history with the latest one survives, whatever the other has.
- **Nothing to lose.** A bridge may simply join if it lacks a quorum and its log of an ancestor ends
  before the other branch left it.
- **Only an epoch with a quorum can be joined.** Until it has one, both wait. If only the side that
  would move has a quorum, the other's voters may have gone there for good. The other side then
  begins a new epoch that can be joined (:func:`is_awaited`).
- **Claims by tabs.** A tab that continued without a bridge reports its history too, but anybody can
  open a tab. So what it says of its work does not count, and the rest only if an honest group could
  have it (:func:`is_plausible`). A bridge follows a claim only if its journal has all of its own
  work.
"""

from __future__ import annotations

import enum
import math
from collections.abc import Iterable
from typing import Final

from ftweb.epochs import LEAP, TERMS, Fork, Summary, Work, WorkMark, common_ancestor, generation_of
from ftweb.limits import REMNANT_CHANGES, REMNANT_SECONDS
from ftweb.rejoin.set_aside import OwnWork


class Stake(enum.IntEnum):
    """How much a branch has that another lacks, from least to most."""

    NOTHING = 0
    JOURNAL = 1
    """Work that can run again in the other branch."""
    REMNANT = 2
    """A little firm work from just after the two parted."""
    SETTLED = 3
    """More firm work, or any that has archived a value."""


class Verdict(enum.Enum):
    """What a bridge does about another one's history."""

    TOGETHER = "together"
    """They are in the same epoch."""
    STAY = "stay"
    JOIN = "join"
    """Give up our epoch and replay its journal in the other one."""
    ASIDE = "aside"
    """The same, but set its data aside first, since no journal has all of its work."""
    WAIT = "wait"
    """The other epoch survives, but cannot be joined until it has a quorum."""
    APART = "apart"
    """Neither gives way until a person decides."""


LEAVES: Final = (Verdict.JOIN, Verdict.ASIDE)
"""The verdicts by which a bridge leaves its epoch."""


def judge(mine: Summary, theirs: Summary) -> Verdict:
    """Decide what ``mine`` does on meeting ``theirs``. At most one side is told to move."""
    if mine.epoch == theirs.epoch:
        return Verdict.TOGETHER
    if not theirs.epoch:
        return Verdict.STAY
    if is_taken_back(theirs, by=mine):
        return Verdict.STAY
    if is_taken_back(mine, by=theirs):
        verdict = Verdict.ASIDE if stake(mine, theirs) else Verdict.JOIN
    elif not mine.epoch or is_contained(mine, theirs):
        verdict = Verdict.JOIN
    elif mine.work is None or theirs.work is None:
        verdict = _judge_by_journals(mine, theirs)
    else:
        verdict = _by_work(mine, theirs)
    return Verdict.WAIT if verdict in LEAVES and not theirs.quorum else verdict


def is_taken_back(one: Summary, *, by: Summary) -> bool:
    """Whether a person has restored a site's backup in place of the history ``one``."""
    if one.work is None or by.work is None or not (one.site or by.site):
        return False
    return one.work.restored_at < by.work.restored_at


def _judge_by_journals(mine: Summary, theirs: Summary) -> Verdict:
    """Judge by logs and journals alone, since one side reports no work."""
    if _rank(mine, theirs) > _rank(theirs, mine):
        return Verdict.STAY
    return Verdict.JOIN if _can_replay(mine, theirs) else Verdict.APART


def _by_work(mine: Summary, theirs: Summary) -> Verdict:
    """Judge two histories that both report their work."""
    my_stake, their_stake = stake(mine, theirs), stake(theirs, mine)
    gives_way = Verdict.JOIN if my_stake <= Stake.JOURNAL else Verdict.ASIDE
    if _follows_upgrade(mine, my_stake, theirs):
        return gives_way
    if _follows_upgrade(theirs, their_stake, mine):
        return Verdict.STAY
    loses = my_stake < their_stake
    if max(my_stake, their_stake) > Stake.JOURNAL:
        if my_stake == their_stake:
            return Verdict.APART
    elif my_stake == their_stake or _may_go_on(mine if loses else theirs):
        loses = _rank(mine, theirs) < _rank(theirs, mine)
    return gives_way if loses else Verdict.STAY


def _follows_upgrade(one: Summary, its_stake: Stake, other: Summary) -> bool:
    """Whether ``one`` gives way because the other has a newer version of the app.

    It may even give up a remnant. A busy bridge always has one by the time it hears of an upgrade,
    however often the upgrade is repeated. It gives up none for a mere migration, since a remnant's
    writes to a database cannot run again. The other then joins it, and migrates once more.
    """
    if one.version == other.version:
        return _is_migrated_further(other, one) and its_stake <= Stake.JOURNAL
    most = Stake.REMNANT if _can_replay(other, one) else Stake.JOURNAL
    return one.version < other.version and its_stake <= most


def _is_migrated_further(one: Summary, other: Summary) -> bool:
    """Whether ``one`` has been migrated for the other's last bundle, and then for a new one."""
    last = other.bundles[0] if other.bundles else None
    return last in one.bundles and one.bundles[0] not in other.bundles


def _may_go_on(one: Summary) -> bool:
    """Whether a history's tabs could still commit while its bridge is leaving."""
    return one.quorum and one.voters > 1


def _rank(one: Summary, other: Summary) -> tuple[float, ...]:
    """Return a sort key that decides between equal stakes. The higher rank survives."""
    firm = not _can_replay(one, other)
    runs = one.work.runs if firm and one.work is not None and other.work is not None else 0
    ancestor = common_ancestor(one, other)
    if not ancestor:
        # The server was started from scratch twice, perhaps after losing its data directory. Any
        # consistent order will do.
        return firm, runs, one.path[0]
    if (fork := one.fork_from(ancestor)) is None:
        return firm, runs, math.inf
    return firm, runs, fork.term, fork.index, one.path[one.path.index(ancestor) + 1]


def _can_replay(one: Summary, other: Summary) -> bool:
    """Whether the journal reaches back to the common ancestor, and would archive nothing again."""
    if one.work is not None and _is_own(one.work.finished, one, other):
        return False
    return one.since in one.path and one.since <= common_ancestor(one, other)


def is_contained(one: Summary, other: Summary) -> bool:
    """Whether ``one`` lacks a quorum, and all of its log is in the other branch."""
    fork = other.fork_from(one.epoch)
    return not one.quorum and fork is not None and _end(one) <= _end(fork)


# --- work -------------------------------------------------------------------------------------


def stake(one: Summary, other: Summary) -> Stake:
    """Return what ``one`` would lose by giving way."""
    work = one.work or Work()
    if not _is_own(work.last, one, other):
        return Stake.NOTHING
    if _is_own(work.finished, one, other):
        return Stake.SETTLED
    firm = _last_work(one, one.since)
    # A journal begins with the entries that may not have been committed.
    lacks = _is_beyond if _can_replay(one, other) else _is_own
    if not lacks(firm, one, other):
        return Stake.JOURNAL
    shared = _last_shared_work(one, other)
    few = firm.count - shared.count <= REMNANT_CHANGES
    soon = abs(firm.at - shared.at) <= 1000 * REMNANT_SECONDS
    return Stake.REMNANT if few and soon and not one.site else Stake.SETTLED


def own_work(one: Summary, other: Summary) -> OwnWork:
    """Describe the work that ``one`` has and the other lacks, in figures for the presenter."""
    last, shared = _last_work(one, one.epoch), _last_shared_work(one, other)
    return OwnWork(changes=max(0, last.count - shared.count), after=shared.at, last=last.at)


def _is_own(mark: WorkMark, one: Summary, other: Summary) -> bool:
    """Whether the other branch lacks this work."""
    if _is_beyond(mark, one, other):
        return True
    # A new epoch counts the whole saved log as committed, but a later term may have cut its end.
    epoch, term, _ = mark.position
    fork = one.fork_from(epoch)
    if not mark.count or fork is None or epoch != common_ancestor(one, other):
        return False
    if other.work is None:
        return False
    theirs = _last_work(other, epoch)
    if len(theirs.earlier) == TERMS and term < min(fork.term, theirs.earlier[0][0]):
        return False  # too old to look up, and both logs have gone on in later terms
    return (other.fork_from(epoch) or other).term > term and not theirs.includes(mark.position)


def _is_beyond(mark: WorkMark, one: Summary, other: Summary) -> bool:
    """Whether this work comes after the end of the other's log of the common ancestor.

    By Raft's log matching, that log has everything that a quorum had accepted before.
    """
    ancestor = common_ancestor(one, other)
    return mark.count > 0 and mark.position > (ancestor, *_shared_log_end(other, ancestor))


def _shared_log_end(one: Summary, ancestor: int) -> tuple[float, float]:
    """Return the (term, index) up to which a branch has an ancestor's log.

    A group that still runs that epoch has everything.
    """
    if (fork := one.fork_from(ancestor)) is not None:
        return _end(fork)
    return (math.inf, math.inf) if one.quorum else _end(one)


def _last_work(one: Summary, epoch: int) -> WorkMark:
    """Return the last work before a branch left an epoch, or its very last if it has not left."""
    fork = one.fork_from(epoch)
    return (one.work or Work()).last if fork is None else fork.work


def _last_shared_work(one: Summary, other: Summary) -> WorkMark:
    """Return the last work that both branches have."""
    if not (ancestor := common_ancestor(one, other)):
        return WorkMark()
    marks = _last_work(one, ancestor), _last_work(other, ancestor)
    first = min(marks, key=lambda mark: mark.position)
    if not (_is_own(first, one, other) or _is_own(first, other, one)):
        return first
    # It was never committed, and the other branch went on without it.
    ends = [end for mark in marks for end in mark.list_term_ends()]
    shared = [end for end in ends if all(mark.includes(end.position) for mark in marks)]
    before = [fork.work for fork in one.lineage if fork.epoch < ancestor]
    return max([*before, *shared], key=lambda mark: mark.position, default=WorkMark())


# --- among several ----------------------------------------------------------------------------


def is_plausible(claim: Summary, mine: Summary) -> bool:
    """Whether a bridge with history ``mine`` can believe a tab's claim."""
    if claim.work is not None:
        return False
    if not mine.epoch or claim.epoch == mine.epoch:
        return True
    return (
        common_ancestor(mine, claim) != 0
        and generation_of(claim.epoch) <= generation_of(mine.epoch) + LEAP
        and judge(mine, claim) is not Verdict.APART
    )


def choose_goal(mine: Summary, others: Iterable[Summary]) -> Summary | None:
    """Return the history to join, if any. One that will itself be given up is the last choice."""
    goals = [other for other in others if judge(mine, other) in LEAVES]
    best = [goal for goal in goals if not any(judge(goal, other) in LEAVES for other in goals)]
    return min(best or goals, key=lambda goal: judge(mine, goal) is Verdict.ASIDE, default=None)


def should_begin_epoch(mine: Summary, linked: list[Summary]) -> bool:
    """Whether a bridge whose quorum is gone for good is the one to begin a new epoch.

    Among linked bridges in the same epoch, the one with the longest log begins. The others then
    have nothing of their own and join it. A bridge that can join an existing epoch does
    that instead.
    """
    for other in linked:
        verdict = judge(mine, other)
        if verdict in LEAVES:
            return False
        if verdict is Verdict.TOGETHER and (
            other.quorum or (_end(other), mine.bridge) > (_end(mine), other.bridge)
        ):
            return False
    return not mine.quorum and mine.epoch != 0


def is_awaited(mine: Summary, linked: Iterable[Summary]) -> bool:
    """Whether a bridge with a quorum is waiting to join this history."""
    return any(other.quorum and judge(other, mine) is Verdict.WAIT for other in linked)


def is_behind(mine: Summary, linked: Iterable[Summary]) -> bool:
    """Whether a linked bridge has work that this one could still take over at no loss."""
    return any(stake(mine, other) is Stake.NOTHING < stake(other, mine) for other in linked)


def _end(log: Summary | Fork) -> tuple[int, int]:
    return log.term, log.index
