"""The columns in which the projector shows the numbers that a class gave."""

import random
from itertools import pairwise

from tests.examples.test_voting_pages import run

GROUP = """
    import { groupNumbers } from "./web/present/bins";
    import { credit } from "./lib/marks.js";
    console.log(JSON.stringify(given.map(([values, right]) => [
        groupNumbers(values, right).map(({ least, most }) => [least, most].map(String)),
        values.map((one) => credit({ kind: "number", right }, String(one))),
    ])));
"""
WILD = [0, 5e-324, 1e308, -1e308, 0.1 + 0.2, 0.3, 1e15, 1e15 + 1, 1969]


def group(folder, cases):
    return [
        ([tuple(map(float, column)) for column in columns], earned)
        for columns, earned in run(folder, GROUP, cases)
    ]


def draw_case(chance):
    scale = 10 ** chance.randint(-3, 6)
    values = [
        round(chance.gauss(10, chance.choice([0.05, 1, 5])), chance.randint(0, 3)) * scale
        for _ in range(chance.choice([0, 1, 3, 12, 40, 200]))
    ]
    values += chance.choices(WILD, k=chance.choice([0, 0, 1, 12]))
    right = [
        f"{chance.choice(['', '~~ '])}{round(chance.uniform(9, 11), 1) * scale}"
        f"±{chance.choice([0, 0.05, 0.3, 2]) * scale}"
        for _ in range(chance.randint(0, 2))
    ]
    return values, right


def test_a_few_numbers_have_a_column_each(tmp_path):
    ((columns, _),) = group(tmp_path, [([9.8] * 7 + [9.81] * 5 + [10] * 3, ["9.81±0.05"])])
    assert columns == [(9.8, 9.8), (9.81, 9.81), (10, 10)]


def test_a_wild_guess_does_not_squeeze_the_class_into_one_column(tmp_path):
    ((columns, _),) = group(tmp_path, [([*range(10, 30), 1e9], [])])
    assert columns == [(10, 14), (15, 19), (20, 24), (25, 29), (1e9, 1e9)]


def test_a_column_is_all_right_or_all_wrong_and_named_by_what_it_holds(tmp_path):
    chance = random.Random(1)
    cases = [draw_case(chance) for _ in range(1000)]
    for (values, right), (columns, earned) in zip(cases, group(tmp_path, cases), strict=True):
        assert len(columns) <= 9 + 2 * len(right)
        assert all(before[1] < after[0] for before, after in pairwise(columns))
        assert all(any(least <= one <= most for least, most in columns) for one in values)
        keys = [float(one.removeprefix("~~ ").partition("±")[0]) for one in right]
        for least, most in columns:
            assert {least, most} <= set(map(float, values))
            (is_right,) = {
                credit for one, credit in zip(values, earned, strict=True) if least <= one <= most
            }
            assert is_right or not any(least <= key <= most for key in keys)
