"""Ordinary terms, as they are drawn, catch the bugs that are planted for them."""

from __future__ import annotations

import re
from collections.abc import Callable

import pytest

from ftweb.simulation.term.run import run_terms
from tests.simulation.planted.bugs import Patch
from tests.simulation.planted.terms import TERM_BUGS, rule_of_1_1

CLASS_GONE = r"class \d+ is gone on laptop-., and nobody was asked"
POINTS_AND_DAY_CHANGED = r"class \d+ has changed .* (\[.*\]) of day (\d+) .*s (?!\1)\[.* day (?!\2)"

LIKELY = (5, 14, 4, 19, 20, 25)
"""Tried first, only to save time. ``pytest -s -n0`` on this file prints the seeds that match."""

SEEDS = list(dict.fromkeys([*LIKELY, *range(60)]))


def find(plant: Callable[[Patch], None], *patterns: str) -> None:
    """Run terms until each pattern has matched a violation that only the bug causes."""
    missing = set(patterns)
    for seed in SEEDS:
        with pytest.MonkeyPatch.context() as patch:
            plant(patch)
            violations = run_terms(range(seed, seed + 1)).violations
        said = "".join(str(result.violation) for result in violations)
        if found := {pattern for pattern in missing if re.search(pattern, said)}:
            assert not run_terms(range(seed, seed + 1)).violations
            print(f"seed {seed}: {said}")
            missing -= found
        if not missing:
            return
    pytest.fail(f"not found in {len(SEEDS)} terms: {missing}")


def test_the_rule_of_1_1_is_found_to_lose_classes_and_to_change_them() -> None:
    find(rule_of_1_1, CLASS_GONE, POINTS_AND_DAY_CHANGED)


@pytest.mark.parametrize("plant", TERM_BUGS)
@pytest.mark.release(part="planted")
def test_planted_bug_is_caught(plant: Callable[[Patch], None]) -> None:
    find(plant, TERM_BUGS[plant])
