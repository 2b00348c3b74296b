"""Ordinary terms, from seed 0 on, catch the bugs that are planted for them."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence

import pytest

from ftweb.simulation.term.run import run_terms
from tests.simulation.planted.bugs import Patch
from tests.simulation.planted.terms import TERM_BUGS, rule_of_1_1

CLASS_GONE = r"class \d+ is gone on laptop-., and nobody was asked"
POINTS_AND_DAY_CHANGED = r"class \d+ has changed .* (\[.*\]) of day (\d+) .*s (?!\1)\[.* day (?!\2)"


def find(plant: Callable[[Patch], None], *patterns: str, seeds: Sequence[int] = range(60)) -> None:
    """Run terms until each pattern has matched a violation that only the bug causes."""
    missing = set(patterns)
    for seed in seeds:
        with pytest.MonkeyPatch.context() as patch:
            plant(patch)
            violations = run_terms(range(seed, seed + 1)).violations
        said = "".join(str(result.violation) for result in violations)
        if found := {pattern for pattern in missing if re.search(pattern, said)}:
            assert not run_terms(range(seed, seed + 1)).violations
            missing -= found
        if not missing:
            return
    pytest.fail(f"not found in {len(seeds)} terms: {missing}")


@pytest.mark.release(part="planted")
def test_the_rule_of_1_1_is_found_to_lose_classes_and_to_change_them() -> None:
    find(rule_of_1_1, CLASS_GONE, POINTS_AND_DAY_CHANGED)


def test_the_terms_that_this_search_finds_still_show_both() -> None:
    find(rule_of_1_1, CLASS_GONE, POINTS_AND_DAY_CHANGED, seeds=(5, 49, 20, 50, 30, 51))


@pytest.mark.parametrize("plant", TERM_BUGS)
@pytest.mark.release(part="planted")
def test_planted_bug_is_caught(plant: Callable[[Patch], None]) -> None:
    find(plant, TERM_BUGS[plant])
