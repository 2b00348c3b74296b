"""What is at stake when two histories meet. tests/test_epochs.py has the order among equals."""

import random
from itertools import permutations

import pytest
from msgspec.structs import replace

from ftweb.app import commands
from ftweb.app.machine.lineage import Lineage
from ftweb.epochs import TERMS, Fork, Summary, first_index, next_epoch
from ftweb.limits import LINEAGE, REMNANT_CHANGES, REMNANT_SECONDS, SETTLE_SECONDS
from ftweb.rejoin.set_aside import OwnWork
from ftweb.rejoin.survivor import LEAVES, Verdict, is_plausible, judge, own_work

JOIN, ASIDE, STAY, APART = Verdict.JOIN, Verdict.ASIDE, Verdict.STAY, Verdict.APART
START = 1_700_000_000_000
CHANGE = [{"op": "add", "path": "/a", "value": 1}]
ARCHIVES = [{"op": "move", "from": "/a", "path": "/_archive/a/waiting"}]


class Laptop:
    """A lineage that shares its first change with all the others."""

    def __init__(self, name):
        self.name, self.lineage, self.term = name, Lineage(), 1
        self.epoch, self.index, self.now = next_epoch(0, 1), 0, START
        self.log(commands.Bridges(joined=["a", "b", "c"], at=START)).works()

    def log(self, command):
        self.index += 1
        self.lineage.apply(command, (self.epoch, self.term, self.index))
        return self

    def works(self, times=1, change=CHANGE, **more):
        for _ in range(times):
            ids = {"client_id": self.name, "session": 1, "serial": self.index, "acknowledged": 0}
            self.log(commands.Request(**ids, at=self.now, change=change, **more))
        return self

    def idles(self):
        run = commands.Run(kind="leave", key="phone", change=CHANGE)
        offer = {"ftweb": "offer", "device_id": "phone"}
        return self.log(commands.Runs(at=self.now, runs=[run])).works(change=[], request=offer)

    def forks(self):
        epoch = next_epoch(self.epoch, ord(self.name))
        base = first_index(self.index, epoch)
        self.lineage.start_journal(self.epoch)
        fork = Fork(epoch=self.epoch, term=self.term, index=self.index, base=base, at=self.now)
        self.lineage.fork(fork, self.name)
        self.epoch, self.index = epoch, base
        return self

    def waits(self, seconds=SETTLE_SECONDS + 1):
        self.now += int(1000 * seconds)
        self.lineage.settle(self.lineage.overdue(self.now))
        return self

    def summary(self, **more):
        own = {"lineage": list(self.lineage.forks), "since": self.lineage.since}
        own |= {"work": self.lineage.work, "quorum": True, **more}
        return Summary(bridge=self.name, epoch=self.epoch, term=self.term, index=self.index, **own)


def verdicts(one, other):
    one, other = (each.summary() if type(each) is Laptop else each for each in (one, other))
    return judge(one, other), judge(other, one)


def taught(name):
    return Laptop(name).forks().waits().works()


def test_elections_presence_and_reading_are_no_work():
    for idle in (Laptop("b").idles(), Laptop("b").idles().forks().waits().idles()):
        assert verdicts(idle, Laptop("a").forks().works()) == (JOIN, STAY)
        assert verdicts(idle, taught("a")) == (JOIN, STAY)


def test_an_order_for_the_door_is_work():
    order = {"ftweb": "door", "order": "code", "at": 1}
    locked = Laptop("a").forks().waits().works(change=[], request=order)
    assert verdicts(Laptop("b").idles(), locked) == (JOIN, STAY)


def test_a_group_that_may_give_a_final_reply_at_any_moment_outranks_only_a_journal():
    group = Laptop("b").idles().summary(voters=3)
    assert verdicts(group, Laptop("a").forks().works()) == (STAY, JOIN)
    assert verdicts(group, taught("a")) == (JOIN, STAY)


def test_of_two_firm_histories_without_work_that_with_more_jobs_survives():
    long = Laptop("a").forks().waits().idles().idles()
    assert verdicts(Laptop("b").idles().forks().waits(), long) == (JOIN, STAY)


def test_a_journal_is_replayed_until_it_has_settled():
    late = Laptop("b").idles().forks().works(REMNANT_CHANGES + 1)
    assert verdicts(late, taught("a")) == (JOIN, STAY)
    assert verdicts(late.waits(), taught("a")) == (APART, APART)
    assert late.lineage.journal == []
    mine = own_work(late.summary(), taught("a").summary())
    assert mine == OwnWork(changes=REMNANT_CHANGES + 1, after=START, last=START)


def test_a_journal_does_not_cover_firm_work_from_before_it():
    late = Laptop("b").works(REMNANT_CHANGES + 1).forks().works()
    assert verdicts(late, taught("a")) == (APART, APART)


@pytest.mark.parametrize("committed, verdict", [(True, JOIN), (False, ASIDE)])
def test_the_end_of_a_log_is_work_of_its_own_if_a_later_term_has_cut_it(committed, verdict):
    cut_off, other = Laptop("a").works().forks(), Laptop("b").works(committed)
    other.term = 2
    other.works().waits().works()
    assert verdicts(cut_off, other) == (JOIN, STAY)
    assert verdicts(cut_off.waits(), other) == (verdict, STAY)


def test_a_class_that_both_have_is_shared_after_any_number_of_hosts():
    one, other = (Laptop(name).works(change=ARCHIVES) for name in "ab")
    for _ in range(2 * TERMS):
        one.term = other.term = one.term + 1
        one.works()
        other.works()
    assert verdicts(one.forks().works(), other.works()) == (JOIN, STAY)


def test_work_that_was_never_committed_is_not_the_last_shared_one():
    cut_off, other = Laptop("a").waits().works().forks().waits().works(), Laptop("b").waits()
    other.term = 2
    assert own_work(other.works().summary(), cut_off.summary()).after == START


def test_a_remnant_is_little_and_early():
    assert verdicts(Laptop("b").works(REMNANT_CHANGES), taught("a")) == (ASIDE, STAY)
    assert verdicts(Laptop("b").waits(REMNANT_SECONDS + 1).works(), taught("a")) == (APART, APART)
    assert verdicts(Laptop("b").works(), Laptop("a").forks().works().waits()) == (APART, APART)


def test_a_finished_class_never_runs_again():
    finished = Laptop("a").forks().works(change=ARCHIVES)
    assert verdicts(finished, Laptop("b").idles().forks().works()) == (STAY, JOIN)
    assert verdicts(finished, Laptop("b").works(change=ARCHIVES)) == (APART, APART)
    assert not is_plausible(Laptop("b").summary(work=None), finished.summary())


def test_a_tab_cannot_claim_work():
    mine, claim = Laptop("a").forks().waits().summary(), taught("b").summary()
    assert judge(mine, claim) is JOIN
    assert not is_plausible(claim, mine)
    assert judge(mine, replace(claim, work=None)) not in LEAVES


def test_an_upgrade_wins_unless_it_would_cost_work():
    upgraded = Laptop("a").forks().waits().summary(version=2)
    assert verdicts(Laptop("b").idles(), upgraded) == (JOIN, STAY)
    assert verdicts(taught("b"), upgraded) == (STAY, JOIN)


@pytest.mark.parametrize(
    "running, migrated, verdict",
    [("a", "ba", JOIN), ("ba", "aba", STAY), ("ca", "ba", STAY), ("a", "", STAY), ("", "b", STAY)],
)
def test_a_migration_is_an_upgrade_if_it_follows_the_others_last(running, migrated, verdict):
    one = Laptop("b").idles().summary(bundles=list(running), voters=3)
    other = Laptop("a").forks().waits().summary(bundles=list(migrated))
    assert verdicts(one, other) == (verdict, JOIN if verdict is STAY else STAY)
    assert verdicts(taught("b").summary(bundles=list(running)), other) == (STAY, JOIN)


def test_a_laptop_finds_where_it_parted_after_more_epochs_than_are_kept():
    busy = taught("a")
    for _ in range(2 * LINEAGE):
        busy.forks()
    assert len(busy.lineage.forks) == LINEAGE
    assert verdicts(Laptop("b").idles(), busy) == (JOIN, STAY)


def test_each_missing_bridge_is_awaited_for_its_own_hour():
    laptop = Laptop("a").forks().log(commands.Bridges(heard=["c"], at=START))
    with_c = laptop.waits(SETTLE_SECONDS - 60).epoch
    lineage = laptop.forks().works().waits(120).lineage
    assert (lineage.unheard, lineage.since, len(lineage.journal)) == (["c"], with_c, 1)
    assert not laptop.waits().forks().lineage.provisional


def test_a_clock_that_is_put_back_keeps_nobody_awaited():
    assert not Laptop("a").forks().waits(-365 * 24 * 3600).lineage.provisional


def test_late_reports_never_make_both_give_way():
    draw = random.Random(1)
    for _ in range(300):
        laptops = [Laptop("a").forks(), Laptop("b").works(draw.randrange(2)).idles().forks()]
        reports = []
        for _ in range(5):
            reports.append([one.summary() for one in laptops])
            draw.choice([Laptop.works, Laptop.idles, Laptop.forks])(draw.choice(laptops))
        for (old_a, _), (_, old_b) in permutations(reports, 2):
            a, b = reports[-1]
            assert not (judge(a, old_b) in LEAVES and judge(b, old_a) in LEAVES)
