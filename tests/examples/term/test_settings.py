"""Every row of rules/settings.py is carried from the form to another laptop."""

import json
import subprocess
import sys

import pytest

from tests.examples.term.laptops import Laptop
from tests.examples.term.page import VOTING

READ_TABLE = """
import json
from rules.settings import SETTINGS
print(json.dumps({
    name: [one.type.__name__, one.effect, one.most, one.default, list(one.kinds)]
    for name, one in SETTINGS.items()
}))
"""
TABLE = json.loads(subprocess.check_output([sys.executable, "-c", READ_TABLE], cwd=VOTING))

OPTIONS = [{"text": text, "right": text == "a", "match": text * 2} for text in "abc"]
QUIZZES = {
    "multiple": ({"options": OPTIONS}, ["0"]),
    "single": ({"options": OPTIONS}, "0"),
    "number": ({"options": [], "accepted": ["3"]}, "3"),
    "short": ({"options": [], "accepted": ["sun"]}, "sun"),
    "matching": ({"options": OPTIONS}, ["0", "1", "2"]),
    "ordering": ({"options": OPTIONS}, ["0", "1", "2"]),
}
OTHERS = {
    "ranking": ({"options": OPTIONS}, ["0", "1", "2"]),
    "rating": ({"options": []}, "1"),
    "text": ({"options": []}, "sun"),
    "cloud": ({"options": []}, ["sun"]),
    "questions": ({"options": []}, ["Why?"]),
    "slide": ({"options": []}, None),
}
"""By kind, a draft's answers and a ballot."""


class Case:
    """A setting, a value that is not its default, and a kind that takes it."""

    def __init__(self, name):
        type_name, self.effect, most, default, kinds = TABLE[name]
        self.name = name
        self.kind = next(kind for kind in QUIZZES | OTHERS if kind in kinds)
        self.answers, self.choice = (QUIZZES | OTHERS)[self.kind]
        values = {"bool": True, "str": "m"}
        self.value = values.get(type_name) or (most if most != default else most - 1)
        self.typed = {name: self.value if type_name in values else str(self.value)}

    def save(self, laptop, typed):
        draft = {"kind": self.kind, "question": "Why?", **self.answers}
        return laptop.page("saveForm", draft, typed)

    def list_stored(self, laptop):
        return [one.get(self.name) for one in laptop.room.state["_questions"].values()]


def ask(laptop, poll_id):
    """Begin a class with one student, and ask a question. Return the run's id."""
    laptop.do("settings", names=True)
    run_id = laptop.begin("9a", "l0", ["Ada"])
    laptop.do("open_poll", poll_id=poll_id)
    return run_id


@pytest.fixture(params=TABLE)
def case(request):
    return Case(request.param)


@pytest.fixture
def start_laptop(script, stack):
    return lambda key: stack.enter_context(Laptop(script, key=key))


def test_a_setting_goes_from_the_form_to_phones_files_and_other_laptops(case, start_laptop):
    school = start_laptop("aa")
    poll_id = case.save(school, case.typed)
    school.page("editForm", poll_id, {"question": "How?"})
    assert case.list_stored(school) == [case.value]

    ask(school, poll_id)
    assert school.phone("ben").state["polls"][poll_id][case.name] == case.value
    if case.choice:
        school.tap(school.desks["Ada"], "vote", poll_id=poll_id, choice=case.choice)
        again = school.do("ask_again", poll_id=poll_id)["poll_id"]
        assert school.room.state["_questions"][again][case.name] == case.value
    school.end()

    classes = list(school.room.state["_classes"])
    lesson, term, backup = (start_laptop(key) for key in ("bb", "cc", "dd"))
    assert lesson.page("addFile", school.page("saveLessonFile", "l0")) == []
    assert term.page("addFile", school.page("saveTermFile", classes, True)) == []
    assert backup.add(school) is None
    for laptop in (lesson, term, backup):
        assert case.list_stored(laptop) == [case.value]
    for laptop in (term, backup):
        [added] = [
            key for key, one in laptop.room.state["_archive"].items() if one["about"]["name"]
        ]
        [first, *_] = laptop.read(added)["polls"].values()
        assert first[case.name] == case.value


def test_a_corrected_setting_reaches_the_class_and_is_joined_with_another_edit(
    case, start_laptop, script, stack
):
    school = start_laptop("aa")
    poll_id = case.save(school, {})
    assert case.list_stored(school) == [None]
    home = stack.enter_context(Laptop.restore(script, school))
    home.page("editForm", poll_id, {"question": "How?"})

    ask(school, poll_id)
    school.page("editForm", poll_id, case.typed)
    corrected = school.room.state["polls"][poll_id].get(case.name)
    assert corrected == (None if case.effect == "timing" else case.value)
    school.end()

    assert home.page("addFile", school.page("saveLessonFile", "l0")) == []
    [joined] = home.room.state["_questions"].values()
    assert (joined["question"], joined[case.name]) == ("How?", case.value)
    if case.effect == "marking":  # other classes are offered it, so its history travels too
        edits = home.room.state["lessons"]["l0"]["_edits"].values()
        versions = [one["correction"]["after"] for one in edits if "correction" in one]
        assert case.value in [version.get(case.name) for version in versions]
