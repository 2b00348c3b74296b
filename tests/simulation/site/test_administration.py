"""Seeded operators administer a site on two or three machines while visitors write."""

from collections import Counter
from dataclasses import replace
from functools import partial

import pytest

from ftweb.raft import site
from ftweb.rejoin import life, restart, survivor
from ftweb.relay.bridge_relay import BridgeRelay
from ftweb.replica.runner import RequestRunner
from ftweb.simulation.checks.invariants import Violation
from ftweb.simulation.term.timetable import DAY
from tests.simulation.site.administration import Operator, make_shop, run_seed

ACTIONS = {
    *("stop", "start", "cut", "days pass", "data command done", "data command refused"),
    *("deploy", "broken deploy", "code fetched", "restore", "empty disk", "continue"),
}


def run_seeds(seeds, *, machines):
    return sum(map(partial(run_seed, machines=machines), seeds), Counter())


@pytest.mark.parametrize("machines, rows", [(2, 300), (3, 500)])
def test_every_confirmed_row_stays_on_the_live_site(machines, rows):
    counts = run_seeds(range(1, 17), machines=machines)
    assert counts.keys() >= ACTIONS
    assert counts["confirmed rows"] > rows


def test_a_survivor_whose_migration_has_failed_hosts_nothing_once_it_forgets_the_other():
    with make_shop(1, machines=2) as shop:
        first = shop.machines[0]
        shop.open()
        for machine in shop.machines:
            machine.crash()
        first.release = replace(first.release, number=2, is_broken=True)
        first.start()
        Operator(shop, 1).go_on_with(first)
        shop.wait("failed migration", shop.failed_migrations.total)
        confirmed = len(shop.receipts)
        shop.world.skipped += DAY
        shop.wait("end of the site", lambda: not first.relay.life.is_site)
        shop.pause(10_000.0)
        assert len(shop.receipts) == confirmed


@pytest.mark.release(part="schedules")
@pytest.mark.parametrize("first", range(1, 1_001, 50))
def test_a_thousand_operators(first):
    run_seeds(range(first, first + 50), machines=3)


@pytest.mark.release(part="schedules")
@pytest.mark.parametrize("first", range(1, 501, 50))
def test_five_hundred_operators_of_two_machines(first):
    run_seeds(range(first, first + 50), machines=2)


BUGS = {
    "a restarted machine goes on alone": [(life.EpochLife, "_waits_for_good", False)],
    "a lost voter is dropped": [(site, "SITE_MACHINES", 1), (site, "SITE_VOTERS", 1)],
    "a restore counts for nothing": [(survivor, "is_taken_back", lambda one, by: False)],
    "a restart forgets the node": [(restart.Records, "find_own_member", lambda *_: None)],
    "old code hosts": [
        (BridgeRelay, "has_other_code", False),
        (RequestRunner, "bundle", property(lambda _: "", lambda *_: None)),
    ],
}


@pytest.mark.release(part="planted")
@pytest.mark.parametrize("machines", [2, 3])
@pytest.mark.parametrize("bug", BUGS)
def test_a_planted_bug_is_found(bug, machines, monkeypatch):
    for owner, name, value in BUGS[bug]:
        monkeypatch.setattr(owner, name, value, raising=owner is not RequestRunner)
    with pytest.raises(Violation):
        run_seeds(range(1, 31), machines=machines)
