"""The door's orders count alike in any order, and the door stays small."""

from __future__ import annotations

import random

import pytest

from ftweb.app.machine.door import DoorState, read
from ftweb.app.machine.lineage import Replayable
from ftweb.app.state import payload
from ftweb.limits import PROOF_CHARS, REMOVED_DEVICES


def signed(order: str, at: int, device: int = 0) -> Replayable:
    request = {"ftweb": "door", "order": order, "at": at, "device_id": f"{device:012x}" + "0" * 20}
    return Replayable(
        client_id="c" * 32, session=1, serial=at, request=request, proof="p" * PROOF_CHARS
    )


def one_by_one(orders: list[Replayable]) -> DoorState:
    door = DoorState()
    for order in orders:
        door = door.with_orders([order])
    return door


@pytest.mark.parametrize("seed", range(30))
def test_the_order_of_arrival_and_repeats_do_not_matter(seed: int) -> None:
    chance = random.Random(seed)
    names = ["code", "end", "call", *2 * ["lock", "unlock", "remove", "readmit"]]
    orders = [
        signed(name, chance.randint(1, 12), chance.randrange(3) if "re" in name else 0)
        for name in chance.choices(names, k=12)
    ]
    door = one_by_one(orders)
    assert one_by_one(chance.sample(2 * orders, 24)).to_json() == door.to_json()
    assert door.with_orders(orders) is door
    assert DoorState.load(door.to_json()).to_json() == door.to_json()


def test_a_semester_leaves_only_the_last_class() -> None:
    orders = []
    for began in range(100, 6100, 100):
        orders += [signed("end", began), signed("lock", began + 1), signed("code", began + 2)]
        orders += [signed("remove", began + n, began + n) for n in range(3, 8)]
    door = one_by_one(orders)
    assert (door.began, door.code, door.locked, len(door.removed)) == (6000, 6002, True, 5)
    assert len(door.requests) == 8


def test_only_the_latest_removals_are_kept() -> None:
    door = DoorState().with_orders(signed("remove", n, n) for n in range(1, REMOVED_DEVICES + 2))
    assert door.removed == {f"{n:012x}" for n in range(2, REMOVED_DEVICES + 2)}
    assert payload.size(door.to_json()) < 120_000


@pytest.mark.parametrize(
    "change",
    [{"order": "open"}, {"at": 0}, {"at": "1"}, {"device_id": "ada"}, {"more": 1}],
    ids=str,
)
def test_a_malformed_order_is_an_ordinary_request(change: dict[str, object]) -> None:
    order = signed("remove", 1).request
    assert read(order) is not None
    assert read(order | change) is None
