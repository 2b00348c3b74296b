"""Teaching on a laptop that has the state but lacks files of the archive, as after a rescue."""

import json
import os
import random

import pytest

from ftweb.files import parse_manifest
from tests.examples.conftest import refused
from tests.examples.term.page import School
from tests.examples.test_voting_claims import RIGHT, WRONG, quiz


class Laptop(School):
    """A school whose bridge lacks the files of the runs in ``lost``."""

    def __init__(self, script):
        super().__init__(script)
        self.lost = set()

    def lose(self, *run_ids):
        """Go on with a page that has read nothing, and without these files, or else without any."""
        self.restart()
        self.page("askBridgeForFiles")
        self.lost = set(run_ids or self.room.state["_archive"])

    def start(self, name, lesson_id="l0"):
        self.room.wait(60)
        self.do("start_run", lesson_id=lesson_id, name=name)
        self.page("trySendList")
        return self.room.state["run"]["id"]

    def teach(self, **answers):
        """Hold a lesson of 9a. Each student types a name on a new phone, and answers."""
        run = self.start("9a")
        for name in answers:
            self.tap(f"{name} {run}", "set_name", name=name)
        quiz(self.room, **{f"{name} {run}": choice for name, choice in answers.items()})
        return run

    def marks(self):
        """Each student's cells in the term, a lesson each."""
        header, *rows = self.page("term", "9a")
        return {row[0]: row[8 : len(header) - (header[-1] == "Note")] for row in rows}

    def entries(self):
        kept = ("name", "code", "into", "deleted", "unlisted")
        return [{key: one.get(key) for key in kept} for one in self.page("list", "9a")]

    def _serve(self, request):
        archive = self.room.state["_archive"]
        lost = [archive[one]["file"] for one in self.lost & archive.keys()]
        if "status" in request:
            return request["status"] not in [parse_manifest(file).id for file in lost]
        assert request.get("file") not in lost, "This download would stall."
        return super()._serve(request)


@pytest.fixture
def laptop(script):
    """In two weeks Sam was merged into Samuel, Kitty became Katharina, and Max was deleted."""
    with Laptop(script) as made:
        made.teach(Sam=RIGHT, Kitty=RIGHT, Max=RIGHT, **{"TAVRIN Zoé": WRONG})
        made.teach(Samuel=WRONG, Kitty=RIGHT)
        made.page("merge", "9a", "Sam", "Samuel")
        made.page("rename", "9a", "Kitty", "Katharina")
        made.page("setDeleted", "9a", "Max", True)
        made.page("sendList")
        made.start("")
        yield made


BEFORE = {"Katharina": [1, 1], "Samuel": [1, 0], "TAVRIN Zoé": [0, "absent"]}


def list_live(entries):
    return [one for one in entries if not one["deleted"]]


@pytest.mark.parametrize(
    "lost, back",
    [((1,), "in the lesson"), ((0,), "while it is paused"), ((0, 1), "afterwards")],
)
def test_a_lesson_without_the_files_changes_no_earlier_week(laptop, lost, back):
    entries, weeks = list_live(laptop.entries()), sorted(laptop.room.state["_archive"])
    assert laptop.marks() == BEFORE
    laptop.lose(*(weeks[at] for at in lost))
    laptop.teach(Sam=RIGHT, Kitty=WRONG, Max=RIGHT, **{"Zoe Tavrin": RIGHT})
    if back == "afterwards":
        laptop.start("")
    elif back == "while it is paused":
        made = laptop.do("create_lesson", title="Other")
        laptop.do("select_lesson", lesson_id=made["lesson_id"])
    laptop.lost = set()
    if back == "in the lesson":
        assert laptop.page("trySendList") is None
    after = {
        "Katharina": [1, 1, 0],
        "Max": ["not yet enrolled", "not yet enrolled", 1],
        "Samuel": [1, 0, 1],
        "TAVRIN Zoé": [0, "absent", 1],
    }
    assert laptop.marks() == after
    laptop.start("9a")
    assert laptop.marks() == after
    assert [one for one in list_live(laptop.entries()) if one["name"] != "Max"] == entries
    assert [one["unlisted"] for one in list_live(laptop.entries()) if one["name"] == "Max"] == [
        True
    ]


def test_no_list_or_table_is_made_and_all_missing_lessons_are_named(laptop):
    laptop.lose()
    weeks = sorted(laptop.lost)
    run = laptop.teach(Sam=RIGHT)
    classes = laptop.room.state["_classes"]
    assert laptop.page("trySendList") == weeks
    assert laptop.page("tryTerm", "9a") == weeks
    assert laptop.page("tryAdd", "9a", "Nora") == weeks
    assert laptop.page("list", "9a") == []
    assert laptop.room.state["_classes"] == classes
    assert laptop.table("byStudent", run)["Sam"]["Points"] > 0
    assert laptop.page("notice").startswith("namesAsThen lessonsMissing fileMissing")


def test_the_rescued_class_itself_keeps_its_list(laptop):
    run = laptop.teach(Samuel=RIGHT, Nora=RIGHT)
    laptop.lose()
    assert laptop.tap("borrowed", "enter_code", code=laptop.code_of("9a", "Katharina"))["accepted"]
    laptop.page("merge", "9a", "Nora", "TAVRIN Zoé")
    assert set(laptop.table("byStudent", run)) == {"Katharina", "Samuel", "TAVRIN Zoé"}
    assert laptop.page("tryTerm", "9a")
    laptop.start("")
    laptop.lost = set()
    assert laptop.marks()["TAVRIN Zoé"] == [0, "absent", 1]


def test_a_name_that_has_passed_to_another_student_finds_that_one(laptop):
    laptop.page("add", "9a", ["Kitty"])
    laptop.lose()
    run = laptop.teach(Kitty=RIGHT, Katharina=WRONG)
    laptop.do("amend_run", run_id=run, amendments={"marks": {laptop.page("idOf", "Kitty"): 0.5}})
    laptop.start("")
    laptop.lost = set()
    assert set(laptop.table("byStudent", run)) == {"Katharina", "Kitty"}
    laptop.page("rename", "9a", "Katharina", "Kate")
    marks = laptop.marks()
    assert (marks["Kitty"], marks["Kate"]) == ([*["not yet enrolled"] * 2, 0.5], [1, 1, 0])
    laptop.page("setDeleted", "9a", "Kitty", True)
    laptop.page("reopen", run)
    laptop.page("sendList")
    assert set(laptop.marks()) == {"Kate", "Samuel", "TAVRIN Zoé"}


def test_only_the_teacher_waives_the_codes_and_only_until_the_list_is_back(laptop):
    laptop.do("require_codes", name="9a", on=True)
    code = laptop.code_of("9a", "Samuel")
    laptop.lose()
    run, typing = laptop.start("9a"), {"type": "set_name", "name": "Kitty"}
    assert refused(laptop.phone("kitty"), typing) == "code_required"
    assert refused(laptop.phone("kitty"), {"type": "await_list", "run": run, "by_name": True})
    laptop.do("await_list", run=run, by_name=True)
    laptop.phone("kitty").send(typing)
    laptop.lost = set()
    laptop.page("sendList")
    assert laptop.sees("kitty")["names"]["mine"] == "Katharina"
    assert laptop.code_of("9a", "Katharina") not in json.dumps(laptop.phone("kitty").state)
    assert refused(laptop.phone("sam"), {"type": "set_name", "name": "Sam"}) == "code_required"
    assert laptop.tap("sam", "enter_code", code=code)["accepted"]


def test_a_second_page_does_not_match_the_students_again(laptop):
    laptop.lose()
    run = laptop.teach(Katharina=RIGHT)
    laptop.start("")
    laptop.lost, sent = set(), []
    laptop.before_send = sent.append
    laptop.marks()
    laptop.teacher.send(*sent)
    assert len(laptop.room.state["_archive"][run]["about"]["amendments"]) == 1


@pytest.mark.parametrize("count", [1, 2])
def test_deleting_what_is_lost_frees_the_class(laptop, count):
    lost = sorted(laptop.room.state["_archive"])[-count:]
    laptop.lose(*lost)
    laptop.teach(Sam=RIGHT, Kitty=RIGHT, **{"Zoe Tavrin": WRONG})
    for run in lost:
        laptop.do("delete_run", run_id=run)
    assert laptop.page("trySendList") is None
    # Samuel joined in a lost lesson, so only Sam is left of him.
    today = {name: cells[-1] for name, cells in laptop.marks().items()}
    assert today == {"Katharina": 1, "Sam": 1, "TAVRIN Zoé" if count == 1 else "Zoe Tavrin": 0}


def play_term(laptop, seed, *, with_losses):
    """Hold lessons with edits between them. Return the term and the list after each return."""
    draw, losing = random.Random(seed), random.Random(seed)
    fresh = (f"{a}{b}o {b.upper()}{a.lower()}u" for a in "BDFGKLMNPRST" for b in ("al", "ir", "ev"))
    students, seen = [[next(fresh)] for _ in range(5)], []
    """Each one's names, of which the first is today's."""
    laptop.teach(**{names[0]: RIGHT for names in students})
    for _ in range(3):
        laptop.start("")
        for edit in draw.sample(["rename", "merge", "delete", "add", "code"], 3):
            one, other = draw.sample(students, 2)
            if edit == "rename":
                laptop.page("rename", "9a", one[0], name := next(fresh))
                one.insert(0, name)
            elif edit == "merge" and len(students) > 3:
                laptop.page("merge", "9a", one[0], other[0])
                students.remove(one)
                other += one
            elif edit == "delete" and len(students) > 3:
                laptop.page("setDeleted", "9a", one[0], True)
                students.remove(one)
            elif edit == "add":
                laptop.page("add", "9a", [name := next(fresh)])
                students.append([name])
            else:
                laptop.page("renewCode", "9a", one[0])
        codes = {one["name"]: one["code"] for one in list_live(laptop.entries()) if one["code"]}
        if with_losses:
            held = [
                key for key, one in laptop.room.state["_archive"].items() if one["about"]["name"]
            ]
            laptop.lose(*losing.sample(held, losing.randint(1, len(held))))
        for _ in range(draw.randint(1, 2)):
            students.append([next(fresh)])
            answers = {}
            for names in [one for one in students[:-1] if draw.random() < 0.8] + students[-1:]:
                # With its list, a phone would have offered her today's name.
                typed = losing.choice(names) if with_losses else names[0]
                if names is not students[-1] and draw.random() < 0.3:
                    typed = " ".join(reversed(typed.lower().split()))
                answers[typed] = draw.choice([RIGHT, WRONG])
            laptop.teach(**answers)
        if draw.random() < 0.5:
            laptop.start("")
        laptop.lost = set()
        assert laptop.page("trySendList") is None
        entries = list_live(laptop.entries())
        assert {one["name"]: one["code"] for one in entries if one["name"] in codes} == codes
        seen.append((laptop.marks(), sorted((one["name"], one["into"] or "") for one in entries)))
    return seen


@pytest.mark.sample(1)
@pytest.mark.parametrize("seed", range(int(os.environ.get("FTWEB_TERMS", "3"))))
def test_a_random_term_ends_as_it_would_have_with_all_its_files(script, seed):
    with Laptop(script) as unlucky, Laptop(script) as lucky:
        expected = play_term(lucky, seed, with_losses=False)
        assert play_term(unlucky, seed, with_losses=True) == expected
