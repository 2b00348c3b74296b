"""Replicas of earlier releases are converted when they are read, and lose no vote in a merge."""

import json
import random
import shutil
from pathlib import Path

import msgspec
import pytest

from ftweb.app import Machine, commands
from ftweb.app.machine.lineage import Replayable
from ftweb.bridge.data.database import read_database
from ftweb.bridge.replica.migration import upgrade_backlog_item, upgrade_replica, upgrade_snapshot
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.limits import LINEAGE
from ftweb.raft import Configuration, Entry, EntryKind
from ftweb.raft.snapshot import build, is_intact
from ftweb.rejoin import withheld
from ftweb.rejoin.survivor import Stake, Verdict, own_work, stake
from ftweb.rejoin.tab_copy import TabCopy
from ftweb.replica.retained_log import requests_in
from ftweb.replica.storage import Saved
from tests.rejoin.test_survivor import Laptop, taught, verdicts
from tests.versions.releases import HERE


def make_snapshot(content, term=1):
    return build(
        last_index=content["applied_index"],
        last_term=term,
        configuration=Configuration(voters=("a",)),
        data=json.dumps(content),
    )


def restore(content, epoch=1, term=1):
    snapshot, machine = upgrade_snapshot(make_snapshot(content, term), epoch), Machine()
    assert is_intact(snapshot)
    assert upgrade_snapshot(snapshot, epoch) is snapshot
    machine.restore(snapshot.data)
    return machine


class OldLaptop(Laptop):
    """A laptop that has run 1.1 so far."""

    unrecorded = 0

    def _content(self):
        machine = Machine()
        machine.lineage, machine.applied_index = self.lineage, self.index
        machine.sessions.advance(self.now)
        return json.loads(machine.snapshot()) | {"version": 3}

    def _content_of_1_1(self):
        content = self._content()
        del content["lineage"]["work"]
        for fork in content["lineage"]["forks"]:
            fork.pop("work", None)
        return content

    def _convert(self, content):
        self.lineage = restore(content, self.epoch, self.term).lineage
        return self

    def upgrades_from_1_1(self):
        return self._convert(self._content_of_1_1())

    def installs_1_4(self):
        work = {"last": [[0, 0, 0], self.now, 0, []]}
        self.lineage.load(self._content_of_1_1()["lineage"] | {"work": work})
        self.unrecorded = self.index
        return self

    def upgrades_from_1_4(self):
        content = self._content()
        content["lineage"]["work"] |= {"unrecorded": self.unrecorded, "last_session": 1}
        return self._convert(content)


@pytest.mark.parametrize("by_way_of_1_4", [False, True])
@pytest.mark.parametrize("votes, verdict", [(0, Verdict.JOIN), (1, Verdict.APART)])
@pytest.mark.parametrize("epochs_before", [0, 2])
def test_one_uncounted_vote_is_given_up_only_by_a_person(
    by_way_of_1_4, votes, verdict, epochs_before
):
    old = OldLaptop("b")
    for _ in range(epochs_before):
        old.forks()
    old.works(votes).forks()
    if by_way_of_1_4:
        old.installs_1_4().forks().idles().upgrades_from_1_4()
    else:
        old.upgrades_from_1_1()
    assert verdicts(old.forks().waits().summary(), taught("a"))[0] is verdict


@pytest.mark.parametrize("epochs", [1, 2 * LINEAGE])
def test_uncounted_work_that_both_have_is_not_at_stake(epochs):
    idle, busy = (OldLaptop("a").forks().works(50).installs_1_4().forks().waits() for _ in "ab")
    busy.log(commands.Bridges(joined=["b"], at=busy.now)).works(3)
    for _ in range(epochs):
        busy.forks()
    idle.name = "b"
    idle, busy = (one.upgrades_from_1_4().waits().summary() for one in (idle.forks(), busy))
    assert verdicts(idle, busy) == (Verdict.JOIN, Verdict.STAY)
    assert (own_work(idle, busy).changes, own_work(busy, idle).changes) == (0, 3)


def test_no_history_with_an_uncounted_vote_of_its_own_just_joins():
    draw = random.Random(1)
    for _ in range(300):
        old, other = OldLaptop("b"), OldLaptop("a")
        for laptop in (old, other):
            laptop.term += draw.randrange(2)
            laptop.idles() if draw.randrange(2) else laptop.forks()
        other.forks().works(draw.randrange(3))
        if draw.randrange(2):
            other.upgrades_from_1_1()
        old.forks().works().installs_1_4()
        for _ in range(draw.randrange(4)):
            draw.choice([old.forks, old.idles, old.works, old.waits])()
        assert stake(old.upgrades_from_1_4().summary(), other.summary()) is Stake.SETTLED


def read_parted(archive, folder):
    shutil.unpack_archive(archive, folder)
    with read_database(folder / "data") as one, read_database(folder / "data-second") as other:
        return [TabCopy(each.saved, each.machine).summary for each in (one, other)]


@pytest.mark.parametrize("release", ["1.0", "1.1-final"])
def test_a_recorded_laptop_with_one_entry_of_its_own_has_settled_work(release, tmp_path):
    first, second = read_parted(HERE / release / "parted.zip", tmp_path)
    assert own_work(second, first).changes > 0
    assert stake(second, first) is Stake.SETTLED


def test_laptops_that_parted_under_1_1_and_have_since_run_1_4_count_their_own_entries(tmp_path):
    """The record is ``1.1-final/parted.zip`` after 1.4 has begun an epoch on each laptop."""
    first, second = read_parted(Path(__file__).with_name("parted-then-1.4.zip"), tmp_path)
    assert verdicts(first, second) == (Verdict.APART, Verdict.APART)
    assert (own_work(first, second).changes, own_work(second, first).changes) == (31, 1)


def test_a_snapshot_of_the_first_version_keeps_its_replies():
    sessions = {"clock": 5, "time": 5, "sessions": [["ada", 2, 5, 1, [[2, "yes", None]]]]}
    app = {"guid": "g", "name": "n", "bundle": "b", "state": {"n": 1}}
    machine = restore({"version": 1, "applied_index": 3, "sessions": sessions, **app})
    assert (machine.state, machine.reply_for("ada", 2, 2).payload) == ({"n": 1}, "yes")


@pytest.mark.parametrize("release, version", [("1.0", 3), ("1.1", 4)])
def test_what_waits_in_a_snapshot_is_archived_only_if_1_1_saved_it(release, version):
    state = {"_archive": {"k": {"about": "Monday", "waiting": 1}}}
    content = json.loads(Machine().snapshot()) | {"version": version, "state": state}
    del content["archives"]
    assert bool(restore(content).to_archive()) == (release == "1.1")


@pytest.mark.parametrize("changed", [{}, {"version": 6}, {"version": 3, "sessions": None}])
def test_a_snapshot_of_today_a_later_one_and_a_damaged_one_stay_as_they_are(changed):
    snapshot = make_snapshot(json.loads(Machine().snapshot()) | changed)
    assert upgrade_snapshot(snapshot, 1) is snapshot


def test_an_http_request_of_0_1_loses_its_credentials_and_is_still_awaited():
    request = {"method": "POST", "client": ["10.0.0.7", 80], "headers": [["cookie", "secret"]]}
    item = {"client_id": "http-1", "session": 1, "serial": 1, "request": request}
    change = [{"op": "add", "path": "/a", "value": 1}]
    command = item | {"kind": "request", "at": 1, "acknowledged": 0, "change": change}
    entry = Entry(index=2, term=1, kind=EntryKind.COMMAND, data=command | {"device_id": "http"})
    (logged,) = requests_in(upgrade_replica(Saved(epoch=1, entries=[entry])).entries)
    queued = msgspec.json.decode(upgrade_backlog_item(json.dumps(item)), type=Replayable)
    for one in (logged, queued):
        assert (one.request, withheld.is_withheld(one)) == (None, True)


def test_a_blank_request_of_1_1_may_have_had_an_effect(tmp_path):
    item = {"client_id": "http-1", "session": 1, "serial": 1}
    with SqliteStorage(tmp_path / "replica.sqlite3") as storage:
        storage.append_backlog([json.dumps(item), json.dumps(item | {"at": 5})])
        old, new = (msgspec.json.decode(text, type=Replayable) for text in storage.load_backlog())
    assert (withheld.is_withheld(old), withheld.is_withheld(new)) == (True, False)
