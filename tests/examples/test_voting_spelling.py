"""The rules for typed answers, in Python and in JavaScript, with ``vectors/answers.json``."""

import importlib.util
import itertools
import json
import random
import unicodedata
from pathlib import Path

import pytest

from tests.examples.test_voting_pages import PAGES, run

CASES = json.loads((Path(__file__).parents[1] / "vectors" / "answers.json").read_text("utf-8"))
GROUPS = CASES["same"] + CASES["same_unless_strict"]
TEXTS = [text for group in GROUPS for text in group] + CASES["different"]

FOLD = """
    import { foldAnswer } from "/ftweb/answers.js";
    const fold = (text) => [foldAnswer(text), foldAnswer(text, { strict: true })];
    console.log(JSON.stringify(given.map(fold)));
"""


COMPARE = """
    import { isSpellingOf } from "/ftweb/answers.js";
    const compare = (pair) => [isSpellingOf(...pair), isSpellingOf(...pair, { strict: true })];
    console.log(JSON.stringify(given.map(compare)));
"""


def load_spelling():
    spec = importlib.util.spec_from_file_location("spelling", PAGES.parent / "rules/spelling.py")
    spec.loader.exec_module(module := importlib.util.module_from_spec(spec))
    return module


def fold_in_python(texts):
    fold = load_spelling().fold_answer
    return [[fold(one), fold(one, strict=True)] for one in texts]


def compare_in_python(pairs):
    compare = load_spelling().is_spelling_of
    return [[compare(*pair), compare(*pair, strict=True)] for pair in pairs]


def list_pairs(*names):
    """Each group begins with the accepted answer. A pair begins with the typed one."""
    return [(typed, key) for name in names for key, *others in CASES[name] for typed in others]


@pytest.mark.parametrize("language", ["Python", "JavaScript"])
def test_the_ways_to_type_an_answer_are_one_answer(language, tmp_path):
    folded = fold_in_python(TEXTS) if language == "Python" else run(tmp_path, FOLD, TEXTS)
    folds = dict(zip(TEXTS, folded, strict=True))
    for group in GROUPS:
        lenient, strict = map(set, zip(*(folds[text] for text in group), strict=True))
        assert len(lenient) == 1, group
        assert len(strict) == (1 if group in CASES["same"] else len(group)), group
    answers = [group[0] for group in GROUPS] + CASES["different"]
    assert sorted({folds[text][0]: text for text in answers}.values()) == sorted(answers)


def test_both_languages_fold_any_text_alike(tmp_path):
    """Characters that are newer than Unicode 3.2 are left out, so the versions need not agree."""
    known = unicodedata.ucd_3_2_0.category
    characters = [chr(code) for code in range(32, 0x10000) if known(chr(code))[0] in "LMNPS"]
    characters = [one for one in characters if not "\u3400" < one < "\ud7a3"]
    characters += map(chr, range(0xC0, 0x2B0))
    draw = random.Random(1)
    signs = sorted(set("".join(TEXTS)))
    texts = [f"a{one}" for one in characters] + [f"{one}." for one in characters]
    texts += ["".join(draw.choices(signs, k=draw.randint(1, 5))) for _ in range(5000)]
    texts += [" ".join(draw.choices(TEXTS, k=2)) for _ in range(2000)]
    pairs = zip(texts, fold_in_python(texts), run(tmp_path, FOLD, texts), strict=True)
    assert [one for one in pairs if one[1] != one[2]] == []


@pytest.mark.parametrize("language", ["Python", "JavaScript"])
def test_an_answer_counts_as_a_phone_types_it_but_not_as_another_word(language, tmp_path):
    expected = dict.fromkeys(list_pairs("same", "spelled"), (True, True))
    expected |= dict.fromkeys(
        list_pairs("same_unless_strict", "spelled_unless_strict"), (True, False)
    )
    different = [*list_pairs("misspelled"), *itertools.permutations(CASES["different"], 2)]
    expected |= dict.fromkeys(different, (False, False))
    pairs = list(expected)
    found = compare_in_python(pairs) if language == "Python" else run(tmp_path, COMPARE, pairs)
    assert [
        one for one in zip(pairs, found, strict=True) if tuple(one[1]) != expected[one[0]]
    ] == []


def test_the_fold_of_1_3_has_none_of_the_later_rules(tmp_path):
    """Finished lessons are marked by it, and so are the apps that were copied from 1.3."""
    texts = ["St. Louis", "m/s²", "£4.50", "القاهرة", "徳川 家康", "X-ray", "má", "1.500"]
    folds = ["st.louis", "m/s^2", "£4.50", "القاهرة", "徳川 家康", "x-ray", "ma", "1,5"]
    for found in (fold_in_python(texts), run(tmp_path, FOLD, texts)):
        assert [lenient for lenient, _ in found] == folds


def test_both_languages_compare_any_answers_alike(tmp_path):
    draw = random.Random(1)
    known = list_pairs("same", "same_unless_strict", "spelled", "spelled_unless_strict")
    known += list_pairs("misspelled")
    signs = sorted({sign for pair in known for sign in "".join(pair)})
    pairs = []
    for _ in range(4000):
        glue = draw.choice([" ", "-", ".", ", ", "", draw.choice(signs)])
        pairs.append([glue.join(texts) for texts in zip(*draw.choices(known, k=2), strict=True)])
        key = "".join(draw.choices(signs + [*" -.^"] * 20, k=draw.randint(1, 8)))
        pairs.append([key.replace(draw.choice(key), draw.choice(["", " "]), 1), key])
    letters = [chr(code) for code in (*range(0xC0, 0x220), *range(0x1E00, 0x1E9B))]
    pairs += [(f"é{unicodedata.normalize('NFD', one)[0]}\u0301", f"é{one}") for one in letters]
    pairs += [(f"é{one.upper()}", f"é{one}") for one in letters]
    found = zip(pairs, compare_in_python(pairs), run(tmp_path, COMPARE, pairs), strict=True)
    assert [one for one in found if one[1] != one[2] or one[1] == [False, True]] == []


def test_a_number_has_the_readings_that_people_mean(tmp_path):
    cases = [(text, sign, [value]) for text, value in CASES["numbers"].items() for sign in ".,"]
    cases += [(text, ".", []) for text in CASES["no_numbers"]]
    cases += [("1,500", ",", [1.5]), ("1,500", ".", [1500, 1.5]), ("1.500", ",", [1500, 1.5])]
    cases += [("\u0663\u066b\u0661\u0664\u0662", sign, [3.142]) for sign in ".,"]
    script = """
        import { readings } from "./lib/numbers.js";
        const read = ([text, sign]) => [text, sign, readings(text, "m/s²", sign)];
        console.log(JSON.stringify(given.map(read)));
    """
    assert run(tmp_path, script, cases) == list(map(list, cases))


def test_a_unit_may_be_typed_as_a_phone_allows_but_is_never_another(tmp_path):
    right = {"°C": ["37C", "37°", "37 ºC", "37 ° c"], "µm": ["37 um"], "mol/L": ["37 mol/l"]}
    right |= {"°": ["37°", "37º"], "N·m": ["37 Nm", "37 N m"], "m²": ["37m2"]}
    wrong = {"mW": ["37 MW", "37 W"], "m": ["37 km", "37 m2"], "°C": ["37 °F"], "": ["37°"]}
    cases = [(text, unit, [37]) for unit, texts in right.items() for text in texts]
    cases += [(text, unit, []) for unit, texts in wrong.items() for text in texts]
    script = """
        import { readNumber } from "/ftweb/answers.js";
        const read = ([text, unit]) => [text, unit, readNumber(text, { unit })];
        console.log(JSON.stringify(given.map(read)));
    """
    assert run(tmp_path, script, cases) == list(map(list, cases))


def test_a_number_is_shown_briefly_and_reads_back_the_same(tmp_path):
    shown = {"1/3": 1 / 3, "-22/7": -22 / 7, "5/12": 5 / 12, "0.75": 0.75, "6.02×10²³": 6.02e23}
    shown |= {"1.6×10⁻¹⁹": 1.6e-19, "3.14159265358979": 3.14159265358979}
    script = """
        import { readings, showNumber } from "./lib/numbers.js";
        const show = (value) => [showNumber(value), readings(showNumber(value))[0]];
        globalThis.navigator ??= { language: "en" };
        console.log(JSON.stringify(Object.fromEntries(given.map(show))));
    """
    assert run(tmp_path, script, list(shown.values())) == shown
