"""Which connection is evicted when all places are taken."""

from __future__ import annotations

import math

from ftweb.bridge.base.places import Place, Places


class Hall:
    def __init__(self, most: int, seconds: float) -> None:
        self.places = Places(most, seconds=seconds)
        self.left: list[str] = []

    def take(self, who: str) -> Place | None:
        """Take a place; the first letter is the address."""
        return self.places.take(who[0], lambda: self.left.append(who))


def test_the_address_with_the_most_places_gives_way() -> None:
    hall = Hall(4, math.inf)
    for who in ("a1", "b1", "a2", "a3"):
        assert hall.take(who)
    assert hall.take("b2")
    assert hall.left == ["a1"]
    assert not hall.take("b3"), "they have two each"
    assert not hall.take("a4")
    assert hall.take("c1")
    assert len(hall.left) == 2


def test_within_one_address_the_oldest_gives_way() -> None:
    hall = Hall(2, 0.0)
    for who in ("a1", "a2", "a3", "b1", "a4"):
        assert hall.take(who)
    assert hall.left == ["a1", "a2", "a3"]


def test_a_place_that_was_left_is_free() -> None:
    hall = Hall(1, math.inf)
    place = hall.take("a1")
    assert place
    assert not hall.take("b1")
    place.leave()
    place.leave()
    assert hall.take("b1")
    assert not hall.left


def test_zero_places_admit_nobody() -> None:
    assert not Hall(0, 0.0).take("a")
