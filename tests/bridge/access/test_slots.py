"""Which connection is evicted when all slots are taken."""

from __future__ import annotations

import math

from ftweb.bridge.access.slots import Slot, Slots


class Holders:
    def __init__(self, most: int, seconds: float) -> None:
        self.slots = Slots(most, seconds=seconds)
        self.evicted: list[str] = []

    def take(self, who: str) -> Slot | None:
        """Take a slot; the first letter is the address."""
        return self.slots.take(who[0], lambda: self.evicted.append(who))


def test_the_address_with_the_most_slots_is_evicted() -> None:
    holders = Holders(4, math.inf)
    for who in ("a1", "b1", "a2", "a3"):
        assert holders.take(who)
    assert holders.take("b2")
    assert holders.evicted == ["a1"]
    assert not holders.take("b3"), "they have two each"
    assert not holders.take("a4")
    assert holders.take("c1")
    assert len(holders.evicted) == 2


def test_within_one_address_the_oldest_is_evicted() -> None:
    holders = Holders(2, 0.0)
    for who in ("a1", "a2", "a3", "b1", "a4"):
        assert holders.take(who)
    assert holders.evicted == ["a1", "a2", "a3"]


def test_a_slot_that_was_released_is_free() -> None:
    holders = Holders(1, math.inf)
    slot = holders.take("a1")
    assert slot
    assert not holders.take("b1")
    slot.release()
    slot.release()
    assert holders.take("b1")
    assert not holders.evicted


def test_zero_slots_admit_nobody() -> None:
    assert not Holders(0, 0.0).take("a")
