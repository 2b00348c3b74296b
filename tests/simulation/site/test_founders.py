"""Two machines that were stopped before they were a site, as by ftweb 1.4, become one."""

import random
from dataclasses import replace

import pytest

from ftweb.app.machine import machine as state_machine
from ftweb.rejoin import restart
from ftweb.simulation.term.timetable import DAY
from tests.simulation.site.administration import list_rows, make_shop
from tests.simulation.site.shop import Shop


def part(shop, draw):
    """Stop one machine, let the other go on if it can, and stop that too."""
    shop.is_overruled = True
    shop.open()
    shop.pause(5_000.0)
    for machine in draw.sample(shop.machines, 2):
        if draw.random() < 0.7:
            machine.process.do(machine.host.child._supervisor.retire)
            shop.pause(1_000.0)
        machine.crash()
        shop.pause(draw.choice((0.0, 8_000.0)))


@pytest.mark.sample(10)
@pytest.mark.parametrize("seed", range(100))
def test_neither_goes_on_alone_and_every_row_stays(seed, monkeypatch):
    draw = random.Random(seed)
    with make_shop(seed, machines=2) as shop:
        with monkeypatch.context() as before:
            for module in (state_machine, restart):
                before.setattr(module, "SITE_MACHINES", 3)
            before.setattr(Shop, "is_whole", lambda _: True)
            part(shop, draw)
        first = shop.machines[0]
        first.release = replace(first.release, number=draw.choice((1, 2)))
        shop.world.skipped += draw.choice((0, DAY))
        confirmed = len(shop.receipts)
        for machine in draw.sample(shop.machines, 2):
            assert len(shop.receipts) == confirmed > 0
            machine.start()
            shop.pause(30_000.0)
        shop.wait("site", shop.is_whole)
        shop.wait_for_order()
        shop.pause(1_000.0)
        live = max(shop.machines, key=lambda one: one.replica.machine.applied_index).replica.machine
        rows = list_rows(live)
        assert [rows.count(name) for name in shop.receipts] == [1] * len(shop.receipts)
        assert live.disk.read("schema").decode() == first.release.bundle
