"""A page translates every phrase of a notice, and none of the names in it."""

import ast
import copy
import functools
import importlib
import random
import re
from pathlib import Path

import pytest
from msgspec.structs import replace

from ftweb import Phrase
from ftweb.app import load_app
from ftweb.app.api.phrases import GAP, make_phrase
from ftweb.audit.ledger import Difference
from ftweb.bridge.backups.set_aside import SetAsideRecord
from ftweb.bridge.notices import contents, wording
from ftweb.bridge.notices.carrying import build_choice
from ftweb.bridge.notices.cleaning import clean_phrase
from ftweb.bridge.notices.difference import make_notice
from ftweb.bridge.notices.moved import Audience, MoveWatch
from ftweb.rejoin.set_aside import OwnWork
from ftweb.testing import play
from tests.bridge.notices.translating import LANGUAGES, ROOT, ask_page, translate
from tests.examples.conftest import load_voting, teacher, voting  # noqa: F401 - a fixture
from tests.examples.test_voting_describing import VOTING, prepare, save, teach

# ruff: noqa: F811 - the fixture is imported

LAPTOP = "PC (192.0.2.7:8765)"
NAMES = "ftweb( bridge)?|Ada|three|four"
MARCH, DAY = 1_741_089_600_000, 86_400_000  # noon on 4 March 2025


def carry(phrases):
    return [build_choice("c", phrase) for phrase in phrases]


def find_untranslated(wordings):
    """Return what still has English in Arabic. Names are in ``NAMES``, or in capitals."""
    texts = translate(wordings, ["ar"])["ar"]
    return [text for text in texts if re.search("[a-z]", re.sub(NAMES, "", text))]


def list_keys(paths):
    """Return the keys with words that these files give to ``Phrase``. Each must be a literal."""
    keys = set()
    for path in paths:
        source = path.read_text("utf-8")
        for node in ast.walk(ast.parse(source)) if "Phrase" in source else ():
            if isinstance(node, ast.Call) and ast.unparse(node.func) in ("Phrase", "ftweb.Phrase"):
                assert isinstance(node.args[0], ast.Constant), f"{path}:{node.lineno}"
                keys.add(node.args[0].value)
    return {key for key in keys if any(map(str.isalpha, GAP.sub("", key)))}


def list_own_keys():
    passing_on = ("phrases.py", "cleaning.py")  # they rebuild the phrases of others
    return list_keys(path for path in ROOT.glob("ftweb/**/*.py") if path.name not in passing_on)


def test_every_key_in_the_source_has_a_translation():
    own, of_app = list_own_keys(), list_keys(VOTING.glob("**/*.py"))
    assert len(own) > 50
    assert len(of_app) > 25
    assert {"ar", "de", "es", "fr"} <= set(LANGUAGES)
    for language, known in ask_page([], LANGUAGES).items():
        assert own - {*known["ftweb"]} == set(), language
        assert of_app - {*known["ftweb"], *known["app"]} == set(), language


def list_merge_phrases(laptop=LAPTOP, files=("A.DB", "B.DB", "C.ZIP")):
    base = SetAsideRecord(kind="data", made=MARCH)
    times = [{}, {"first": MARCH}, {"first": MARCH, "last": MARCH + DAY}, {"first": 10**30}]
    records = [
        replace(base, **members, **when)
        for when in times
        for count in (1, 1200)
        for members in (
            {"left_out": count},
            {"replayed": True},
            {"from_phones": True},
            {"kind": "database", "left_out": count},
            {"kind": "requests", "left_out": count, "changed": count, "unsaved": count},
            {"kind": "requests", "changed": count},
        )
    ]
    listed = contents.join_items([Phrase("{} ({})", "A", Phrase("another version"))] * 9)
    work = OwnWork(changes=3, after=MARCH, last=MARCH)
    return [
        wording.describe_other_app(laptop, laptop),
        *(wording.describe_choice(laptop, work, None, is_own=is_own) for is_own in (True, False)),
        *(
            wording.describe_set_aside(record, laptop, [*map(Path, files[:count])], contents=held)
            for record in records
            for count, held in ((record.kind == "database", None), (2, Phrase("")), (3, listed))
        ),
    ]


def list_audit_wordings():
    base = Difference(id="d", first="X", count=1)
    others = [{"devices": ["a" * 12]}, {"devices": ["a" * 12] * 2}, {"by_presenter": True}]
    differences = [base, *(replace(base, count=2, signed=object(), **one) for one in others)]
    notices = [make_notice(one) for one in differences]
    return [part for notice in notices for part in (notice, *notice.choices)]


def test_every_notice_of_a_bridge_is_translated(tmp_path):
    watch = MoveWatch(tmp_path)
    watch.update(Audience("http://192.0.2.1", 20, 1))
    moved = [watch.update(Audience("http://192.0.2.9:80", 2, at)) for at in (2, 9)][1]
    phrases = [moved, wording.describe_conflict(None), *list_merge_phrases()]
    wordings = [*carry([*phrases, Phrase("A new sentence.")]), *list_audit_wordings()]
    assert find_untranslated(wordings) == ["A new sentence."]


def test_an_english_page_says_what_the_terminal_says():
    wordings = [*carry(list_merge_phrases()), *list_audit_wordings()]
    shown = [re.sub("[⟦⟧]", "", text) for text in translate(wordings, ["en"])["en"]]
    assert shown == [one.text for one in wordings]


def falsify_stored(state):
    """Yield copies of a state, each with another change outside the open runs."""
    (first, question), *_ = state["_questions"].items()
    lesson_id = next(key for key, one in state["lessons"].items() if first in one["_order"])
    lesson, questions = state["lessons"][lesson_id], state["_questions"]
    edited = question | dict.fromkeys(("question", "picture", "options", "_sealed", "weight"), "X")
    yield state | {"_questions": questions | {first: edited}}
    yield state | {"_questions": {key: one for key, one in questions.items() if key != first}}
    longer = {"lessons": state["lessons"] | {lesson_id: lesson | {"_order": [first, "p99"]}}}
    yield state | longer
    yield state | longer | {"_questions": questions | {"p99": question}}
    yield state | {"_classes": state["_classes"] | {"c": {"name": "9B", "edits": ["00"]}}}
    yield state | {"settings": {}}
    yield state | {"created": -1}


@functools.cache
def load_describing():
    load_app(VOTING)  # an earlier test may have left a release's modules under the same names
    return importlib.import_module("describing")


def list_voting_phrases(room, describing, *, title="CELLS", name="9A", student="Ada", **question):
    """Teach a lesson, and return the app's words for it and for each way to falsify it."""
    teacher(room).send({"type": "settings", "names": True})
    prepare(room, "", question="Q?")
    lesson, poll = prepare(room, title, **{"question": "Q?"} | question)
    teach(room, name, lesson, poll, student)
    signed = save(room).state
    ballots = signed["polls"][poll["poll_id"]]["_of"]
    phrases = [describing.ADVICE, *(item.text for item in describing.list_items(signed))]
    for changed in ({}, dict.fromkeys(ballots, "0"), dict.fromkeys("xy", "0")):
        logged = copy.deepcopy(signed)
        logged["polls"][poll["poll_id"]]["_of"] = changed
        for pair in ((logged, signed), (signed, logged)):
            phrases.append(describing.describe_difference(*pair, list(ballots)))
    phrases += [describing.describe_difference(one, signed, []) for one in falsify_stored(signed)]
    assert all(phrases)
    assert len(set(phrases[-7:])) == 7
    return [clean_phrase(one) for one in phrases]


def test_the_voting_apps_words_are_translated(voting):
    phrases = list_voting_phrases(voting, load_describing())
    assert find_untranslated(carry([*phrases, Phrase.join(" ", phrases)])) == []


def test_a_plain_string_of_an_app_is_shown_as_it_is():
    record, words = SetAsideRecord(kind="data", made=MARCH), make_phrase("the lesson Cells")
    phrase = wording.describe_set_aside(record, "PC, 4 March", contents=words)
    (text,) = translate(carry([phrase]), ["de"])["de"]
    assert "von ⟦PC, 4 March⟧ wurden beiseitegelegt. Sie enthalten: ⟦the lesson Cells⟧." in text


@pytest.mark.parametrize(
    "phrase",
    [None, {"key": "{}", "values": [{"english": "What differs: the points."}]}],
    ids=["saved by 1.3", "a plain string saved by 1.4"],
)
def test_a_saved_difference_without_a_phrase_keeps_its_english(phrase):
    saved = Difference(id="d", first="X", count=1, words="What differs: the points.", phrase=phrase)
    (text,) = translate([make_notice(saved)], ["de"])["de"]
    assert "dieses Laptops abweicht. ⟦What differs: the points.⟧ Um das zu verhindern" in text


def make_awkward_name(chance, keys, most):
    """Return a name made of what a parser would take for a gap, a date, a number or a phrase."""
    bits = ["{}", "{n}", "{d}", "{0}", "$&", "\\1", '"', "'", "„", ",", ".", ";", "(", ")", "<b>"]
    bits += ["3 Marktwirtschaft", "4 March", "Tue 04 Mar 2025", "1,200", "007", "علي", "1 student"]
    short = [key for key in keys if len(key) <= most]
    name = " ".join(chance.choice(chance.choice([bits, bits, short])) for _ in range(4))
    return name[:most].strip()


@functools.cache
def translate_with(**names):
    """Return by language all phrases of a lesson and a merge that have these names."""
    with play(load_voting()) as room:
        phrases = list_voting_phrases(
            room,
            load_describing(),
            title=names["TITLE"],
            name=names["CLASS"],
            student=names["STUDENT"],
            question=names["QUESTION"],
            options=[names["ONE"], names["TWO"]],
        )
    phrases += list_merge_phrases(names["LAPTOP"], [names["FILE"]] * 3)[:21]
    return translate(carry(phrases), [*LANGUAGES, "en"])


@pytest.mark.parametrize("seed", range(8))
def test_each_name_arrives_as_it_was_typed(seed):
    chance = random.Random(seed)
    keys = sorted(list_own_keys() | list_keys([VOTING / "describing.py"]))
    lengths = {"TITLE": 60, "CLASS": 24, "STUDENT": 20, "QUESTION": 80, "ONE": 40, "TWO": 40}
    lengths |= {"LAPTOP": 200, "FILE": 200}
    names = {mark: make_awkward_name(chance, keys, most) for mark, most in lengths.items()}
    marked = translate_with(**{mark: mark for mark in names})
    for language, texts in translate_with(**names).items():
        assert all(f"⟦{name}⟧" in "".join(texts) for name in names.values()), language
        fill = functools.partial(re.sub, f"(?<=⟦)({'|'.join(names)})(?=⟧)", lambda m: names[m[0]])
        assert texts == [fill(text) for text in marked[language]], language
