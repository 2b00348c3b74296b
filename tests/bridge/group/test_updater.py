"""When a further machine switches. The other bridges are real, and the tests set what it sees."""

import asyncio
import contextlib
import dataclasses
from types import SimpleNamespace

import pytest

from ftweb.app import Machine
from ftweb.bridge.base.bundle import make_bundle
from ftweb.bridge.group.join import load_joined
from ftweb.bridge.group.updater import AppUpdater
from ftweb.errors import AppLoadError

TURN_SECONDS = UNNAMED_SECONDS = 1.0


@pytest.fixture(autouse=True)
def short_waits(monkeypatch):
    monkeypatch.setattr("ftweb.bridge.group.updater.TURN_SECONDS", TURN_SECONDS)
    monkeypatch.setattr("ftweb.bridge.group.updater.UNNAMED_SECONDS", UNNAMED_SECONDS)


class FurtherMachine:
    """An updater that runs ``old``, while ``bridge`` is a first machine that runs ``new``."""

    def __init__(self, bridge, *, native=True):
        self.new = make_bundle(bridge.config.app_dir)
        (bridge.config.app_dir / "app.py").write_text("# earlier\n")
        self.config = bridge.another("further", native=native, standbys=1).config
        self.old = self.config.bundle
        self.first = SimpleNamespace(
            bridge=bridge.config.bridge_id, start=1, app=self.new.sha256, urls=[bridge.origin]
        )
        self.routes = SimpleNamespace(partners=[self.first], ever=[self.first])
        self.machine = Machine()
        self.attempts, self.failures = [], 0
        self.node = SimpleNamespace(is_current=True)
        replica = SimpleNamespace(machine=self.machine, node=self.node)
        self.updater = AppUpdater(
            self.config, self.old, routes=self.routes, replica=replica, install=self.install
        )

    async def install(self, data_dir, bundle):
        self.attempts.append(asyncio.get_running_loop().time())
        if len(self.attempts) <= self.failures:
            raise AppLoadError("No index.", code="packages_failed")

    def prepare_for(self, *bundles):
        self.machine.disk.prepared_for = " ".join(one.tab_sha256 for one in bundles)

    async def switches(self, seconds=3):
        with contextlib.suppress(TimeoutError):
            await asyncio.wait_for(self.updater.run(), seconds)
        return self.updater.next_config.bundle == self.new


async def test_it_gets_ready_at_once_but_switches_only_with_the_data(bridge):
    further = FurtherMachine(bridge)
    further.prepare_for(further.old, further.new)  # as before a rollback
    assert not await further.switches(2 * UNNAMED_SECONDS)
    assert (len(further.attempts), load_joined(further.config.data_dir)) == (1, None)
    assert not further.updater.needs_restart_by_hand

    await bridge.stop()
    further.routes.partners.clear()
    further.prepare_for(further.new, further.old, further.new)
    assert await further.switches()
    joined, bundle = load_joined(further.config.data_dir)
    assert (bundle, len(further.attempts)) == (further.new, 1)
    assert joined.standbys == further.updater.next_config.standbys == bridge.config.standbys


async def test_a_replica_that_is_behind_brings_no_change_of_code(bridge):
    further = FurtherMachine(bridge)
    further.node.is_current = False
    further.prepare_for(further.new)
    assert not await further.switches(1)
    further.node.is_current = True
    assert await further.switches()


async def test_the_data_alone_brings_no_code(bridge):
    further = FurtherMachine(bridge)
    further.prepare_for(dataclasses.replace(further.new, tab_sha256="f" * 64))
    assert not await further.switches(2)
    assert further.updater.next_config is further.config


async def test_a_failure_is_told_once_and_tried_again_ever_later(bridge, caplog):
    further = FurtherMachine(bridge)
    further.failures = 3
    further.prepare_for(further.new)
    assert await further.switches(60)
    times = further.attempts
    pauses = [round(times[number + 1] - times[number]) for number in range(3)]
    assert (pauses, caplog.text.count("No index.")) == ([1, 2, 4], 1)


@pytest.mark.parametrize("native", [True, False])
async def test_an_app_without_a_database_is_followed_only_by_a_native_host(bridge, native):
    further = FurtherMachine(bridge, native=native)
    further.machine.bundle = further.old.tab_sha256
    assert further.updater.needs_restart_by_hand != native
    assert not await further.switches(2 * UNNAMED_SECONDS)
    assert further.updater.needs_restart_by_hand
    further.machine.bundle = further.new.tab_sha256
    assert await further.switches() == native


async def test_it_waits_for_a_machine_with_a_lower_id_but_not_for_ever(bridge):
    further = FurtherMachine(bridge)
    further.prepare_for(further.new)
    further.routes.ever.append(SimpleNamespace(bridge="0", start=1, app="", urls=[], laptop="off"))
    assert await further.switches()
    assert asyncio.get_running_loop().time() - further.attempts[0] >= TURN_SECONDS
