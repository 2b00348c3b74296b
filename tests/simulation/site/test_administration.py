"""Seeded operators administer a site on three machines while visitors write."""

from collections import Counter

import pytest

from ftweb.raft import site
from ftweb.rejoin import life, restart, survivor
from ftweb.relay.bridge_relay import BridgeRelay
from ftweb.replica.runner import RequestRunner
from ftweb.simulation.checks.invariants import Violation
from tests.simulation.site.administration import run_seed

ACTIONS = {
    *("stop", "start", "cut", "days pass", "data command done", "data command refused"),
    *("deploy", "broken deploy", "code fetched", "restore", "empty disk", "continue"),
}


def test_every_confirmed_row_stays_on_the_live_site():
    counts = sum(map(run_seed, range(1, 17)), Counter())
    assert counts.keys() >= ACTIONS
    assert counts["confirmed rows"] > 500


@pytest.mark.release(part="schedules")
@pytest.mark.parametrize("first", range(1, 1_001, 50))
def test_a_thousand_operators(first):
    for seed in range(first, first + 50):
        run_seed(seed)


BUGS = {
    "a restarted machine goes on alone": [(life.EpochLife, "_waits_for_good", False)],
    "a lost voter is dropped": [(site, "SITE_MACHINES", 1)],
    "a restore counts for nothing": [(survivor, "is_taken_back", lambda one, by: False)],
    "a restart forgets the node": [(restart.Records, "find_own_member", lambda *_: None)],
    "old code hosts": [
        (BridgeRelay, "has_other_code", False),
        (RequestRunner, "bundle", property(lambda _: "", lambda *_: None)),
    ],
}


@pytest.mark.release(part="planted")
@pytest.mark.parametrize("bug", BUGS)
def test_a_planted_bug_is_found(bug, monkeypatch):
    for owner, name, value in BUGS[bug]:
        monkeypatch.setattr(owner, name, value, raising=owner is not RequestRunner)
    with pytest.raises(Violation):
        sum(map(run_seed, range(1, 31)), Counter())
