"""The liar sends every kind of client frame, and harms nobody else."""

from __future__ import annotations

from collections import Counter

import pytest

from ftweb.protocol import frames
from ftweb.simulation.actors.liar import FROM_CLIENTS, Lies
from ftweb.simulation.schedule.plan import Plan
from ftweb.simulation.schedule.run import run


@pytest.mark.parametrize("trusted", [False, True])
def test_a_class_with_a_liar_keeps_voting(
    monkeypatch: pytest.MonkeyPatch, *, trusted: bool
) -> None:
    said: Counter[object] = Counter()
    original = Lies.next

    def note(self: Lies) -> frames.Frame | None:
        lie = original(self)
        said[type(lie)] += 1
        return lie

    monkeypatch.setattr(Lies, "next", note)
    for seed in range(3):
        result = run(Plan(seed=seed, liar=True, trusted=trusted))
        assert result.violation is None
        assert result.votes >= 50
        assert result.counts["lie"] >= 50
    assert set(said) >= {*FROM_CLIENTS}
    assert said[type(None)] < said.total() / 2, "most of what it makes is valid"
