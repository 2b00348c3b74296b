"""Limits that many bridges share."""

from __future__ import annotations

import msgspec

from ftweb.limits import LINK_DEVICES, LINKED_BRIDGES, NEW_SESSIONS_IN_ALL
from ftweb.relay.connection import Registry
from ftweb.relay.identity import participants

from .test_balance import asked, clients
from .test_routes import state


def test_one_address_cannot_fill_the_sessions_by_way_of_many_bridges() -> None:
    registry = clients(1)
    registry.share_sessions(bridges=100)
    (connection,) = registry
    assert 100 * sum(connection.may_open(1) for _ in range(1_000)) == NEW_SESSIONS_IN_ALL


def test_devices_that_a_report_has_no_room_for_are_counted() -> None:
    named = [str(number) for number in range(LINK_DEVICES)]
    full = msgspec.structs.replace(state("b", {}), devices=named, clients=20_000)
    small = msgspec.structs.replace(state("c", {}), devices=["0", "another"], clients=5)
    assert participants(Registry(), [full, small]) == 20_001


def test_no_rebalancing_in_large_groups() -> None:
    assert asked(clients(10), {f"c{number}": 0 for number in range(LINKED_BRIDGES)}) == []
