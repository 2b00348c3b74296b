"""Deleting a student for good: nothing of hers is left, and nothing of the others' changes."""

import copy
import re

import pytest

from ftweb.errors import RequestError
from tests.examples.conftest import refused
from tests.examples.term.catch_ups import open_sample
from tests.examples.term.page import School
from tests.examples.test_voting_claims import RIGHT, WRONG, quiz
from tests.versions.releases import read_scene
from tests.versions.scenes import ERASED, ERASED_ID

TAG = "abcdefgh"
ADA = "Ada Lovelace"


class ErasingSchool(School):
    def end(self):
        self.do("start_run", lesson_id="l0")

    def erase(self, group, name):
        self.page("setDeleted", group, name, True)
        return self.page("erase", group, name)

    def results(self, group):
        """The term, and each lesson's table by student."""
        archive = self.room.state["_archive"]
        runs = [key for key in archive if not archive[key]["about"].get("unused")]
        return self.page("term", group), [self.page("byStudent", key) for key in runs]


@pytest.fixture
def school(script):
    with ErasingSchool(script) as made:
        yield made


def sit(school, **names):
    for phone, name in names.items():
        school.tap(phone, "set_name", name=name)


def ask(school, kind="text", *, named=True, **ballots):
    school.do("settings", names=named)
    options = {} if kind in ("text", "cloud", "questions") else {"options": ["a", "b", "c"]}
    poll_id = school.do(
        "quick_poll" if not options else "create_poll", kind=kind, question="?", **options
    )["poll_id"]
    school.do("settings", names=False)
    for phone, choice in ballots.items():
        school.tap(phone, "vote", poll_id=poll_id, choice=choice)
    return poll_id


@pytest.fixture
def first(school):
    """The id of a lesson with Ada and Ben, which has ended."""
    school.page("add", "9a", [ADA, "Ben"])
    run_id = school.start("9a")
    sit(school, ada=ADA, ben="Ben")
    quiz(school.room, ada=RIGHT, ben=RIGHT)
    ask(school, ada="Timbuktu", ben="Paris")
    school.end()
    return run_id


def test_nothing_of_hers_is_left_and_the_others_keep_everything(school, first):
    ada = school.page("idOf", ADA)
    school.page("rename", "9a", ADA, "Ada King")
    second = school.start("9a")
    sit(school, old="Countess")
    school.tap("ada", "attend")
    school.tap("ben", "attend")
    school.tap("stranger", "claim_name", name="Ada King")
    quiz(school.room, old=RIGHT)  # she alone answers
    quiz(school.room, ada=WRONG, ben=RIGHT)
    school.page("merge", "9a", "Countess", "Ada King")
    school.end()
    school.page("setGradebook", "9a", ada, {"email": "ada@example.org"})
    school.page("amendRun", first, {"marks": {ada: 0.5, school.page("idOf", "Ben"): 0.25}})
    secrets = [ADA, "Ada King", "Countess", "Timbuktu", "ada@example.org", ada]
    secrets += [school.page("idOf", "Countess"), school.code_of("9a", "Ada King")]
    secrets += [school.phone(one).device_id for one in ("ada", "old")]
    school.page("setDeleted", "9a", "Ada King", True)
    school.start("9a")  # from here on, the list has only her id
    quiz(school.room, ben=WRONG)
    school.start("9a")  # a run that nobody has used
    before, edits = school.results("9a"), school.page("countEdits", "9a")
    assert school.find(*secrets) == secrets
    assert school.page("erasable", "9a") == {"Ada King": 3}

    assert school.page("erase", "9a", "Ada King") == []
    assert school.find(*secrets) == []
    assert school.results("9a") == before
    assert (school.page("erasable", "9a"), school.page("countEdits", "9a")) == ({}, edits)
    assert re.findall(r"\((\d)\)", str(before[0][0])) == ["1", "2", "1"]  # the possible marks

    school.page("reopen", second)
    school.page("sendList")
    assert school.results("9a")[0] == before[0]
    school.start("9a")
    sit(school, new=ADA)
    quiz(school.room, new=WRONG)
    row = school.table("term", "9a")[ADA]
    assert (row["Attended"], row["Marks"]) == (1, 0)


BALLOTS = {
    "single": ("0", "1"),
    "multiple": (["0", "1"], ["1"]),
    "ranking": (["2", "0", "1"], ["0", "1", "2"]),
    "text": ("Timbuktu", "Paris"),
    "cloud": (["Timbuktu", "Paris"], ["Paris"]),
    "questions": (["Timbuktu?", "Paris?"], ["Paris?"]),
}


@pytest.mark.parametrize("kind, crowd", [*((kind, 0) for kind in BALLOTS), ("text", 35)])
def test_a_poll_is_as_if_she_had_never_voted(school, kind, crowd):
    hers, his = BALLOTS[kind]
    run_id = school.start("9a")
    sit(school, ada=ADA, ben="Ben")
    others = {"ben": his} | {f"phone{at}": f"Town {at}" for at in range(crowd)}
    polls = [ask(school, kind, **others, ada=hers), ask(school, kind, **others)]
    school.end()
    assert school.erase("9a", ADA) == []
    erased, without = (school.read(run_id)["polls"][one] for one in polls)
    for member in ("counts", "_all", "voters", "_of", "_bytes"):
        assert erased.get(member) == without.get(member)
    assert erased.get("digest", {}).get("answers") == without.get("digest", {}).get("answers")


def test_an_anonymous_answer_stays_since_nobody_knows_that_it_is_hers(school):
    run_id = school.start("9a")
    sit(school, ada=ADA, ben="Ben")
    poll_id = ask(school, named=False, ada="Timbuktu", ben="Paris")
    school.end()
    before = school.read(run_id)["polls"][poll_id]
    assert school.erase("9a", ADA) == []
    assert school.find(ADA, school.phone("ada").device_id) == []
    assert school.read(run_id)["polls"][poll_id] == before


def test_verdicts_go_with_the_answers_that_only_she_gave(school):
    run_id = school.start("9a")
    sit(school, ada=ADA, ben="Ben")
    poll_id = ask(school, "cloud", ada=["Timbuktu", "Zanzibar", "Rude"], ben=["rude", "Paris"])
    for answer in ("Timbuktu", "Rude"):
        school.do("moderate", poll_id=poll_id, answer=answer, show=False)
    school.tap("ada", "vote", poll_id=poll_id, choice=["Zanzibar", "Rude", "Paris"])
    school.end()
    assert school.find("Timbuktu", "Zanzibar") == ["Timbuktu", "Zanzibar"]
    school.erase("9a", ADA)
    poll = school.read(run_id)["polls"][poll_id]
    assert school.find("Timbuktu", "Zanzibar") == []
    assert (poll["_hidden"], poll["counts"]) == (["rude"], {"=Paris": 1})


def test_a_shared_tablet_keeps_the_answers_of_the_other(school):
    school.start("9a")
    sit(school, tablet=ADA)
    ask(school, tablet="Timbuktu")
    school.start("9a")
    school.tap("tablet", "attend")
    school.tap("tablet", "not_me")
    sit(school, tablet="Ben")
    quiz(school.room, tablet=RIGHT)
    ask(school, tablet="Paris")
    school.end()
    school.erase("9a", ADA)
    assert school.find(ADA, "Timbuktu", "Paris") == ["Paris"]
    assert school.table("term", "9a")["Ben"]["Marks"] == 1


def test_her_phones_answers_go_from_a_lesson_without_names(school, first):
    ask(school, ada="Zanzibar", ben="Oslo")
    run_id = school.room.state["run"]["id"]
    school.end()
    school.page("fileRun", run_id, "9a")
    school.erase("9a", ADA)
    assert school.find("Zanzibar", "Oslo") == ["Oslo"]


def test_answers_are_hers_as_the_teacher_has_said(school):
    run_id = school.start("9a")
    sit(school, ada=ADA, ben="Ben")
    quiz(school.room, ada=RIGHT, spare=WRONG)
    ask(school, ada="Paris", spare="Timbuktu")
    school.end()
    owners = {"ada": "Ben", "spare": ADA}
    owners = {school.phone(one).device_id: school.page("idOf", owners[one]) for one in owners}
    school.page("amendRun", run_id, {"owners": owners})
    school.erase("9a", ADA)
    assert school.find(ADA, school.page("idOf", ADA), "Timbuktu", "Paris") == ["Paris"]
    assert school.table("term", "9a")["Ben"]["Marks"] == 1


def test_she_leaves_a_catch_up(script):
    with open_sample(script, "begun", ErasingSchool) as school:
        school.page("rename", "9a", "Cem", "Cem Karaca")
        school.page("sendList")
        sit(school, cem="Cem Karaca")
        school.tap("cem", "vote", poll_id=school.notes.one, choice=RIGHT)
        school.end()
        assert school.table("term", "9a")["Cem Karaca"]["Marks"] == 1
        school.page("setDeleted", "9a", "Cem Karaca", True)
        before = school.results("9a")
        assert school.page("erase", "9a", "Cem Karaca") == []
        assert school.find("Karaca", school.phone("cem").device_id) == []
        assert school.results("9a") == before


def test_a_namesake_who_came_later_stays(school, first):
    school.page("setDeleted", "9a", ADA, True)
    school.start("9a")
    sit(school, new=ADA)
    quiz(school.room, new=RIGHT)
    ask(school, new="Oslo")
    school.end()
    before = school.results("9a")
    assert school.page("erase", "9a", ADA) == []
    assert (school.find("Timbuktu", "Oslo"), school.results("9a")) == (["Oslo"], before)


@pytest.mark.parametrize("by_script", [False, True])
def test_a_lesson_that_was_filed_elsewhere_loses_her_entry(school, first, by_script):
    run_id = school.start("9a")
    sit(school, cem="Cem")
    quiz(school.room, cem=RIGHT)
    school.end()
    if by_script:
        school.do("rename_run", run_id=run_id, name="9b")
    else:
        school.page("fileRun", run_id, "9b")
    before = school.page("term", "9b")
    assert school.erase("9a", ADA) == []
    assert (school.find(ADA, school.page("idOf", ADA)), school.page("term", "9b")) == ([], before)


def test_a_lesson_that_a_script_filed_elsewhere_loses_her_answers(school, first):
    school.do("rename_run", run_id=first, name="9b")
    assert school.erase("9a", ADA) == []
    assert school.find(ADA, "Timbuktu") == []
    assert school.table("term", "9b")["Ben"]["Marks"] == 1


def test_where_she_has_become_another_classes_student_the_teacher_is_told(school, first):
    school.page("fileRun", first, "9b")
    before = school.page("term", "9b")
    assert school.erase("9a", ADA) == ["9b"]
    assert school.page("term", "9b") == before
    assert school.erase("9b", ADA) == []
    assert school.find(ADA, "Timbuktu", school.page("idOf", ADA)) == []


@pytest.mark.parametrize("release, is_deleted", [("1.1-final", False), ("1.2-final", True)])
def test_she_leaves_the_files_of_an_earlier_release(script, release, is_deleted):
    saved = read_scene(release, "a student who leaves")
    traces = [ERASED, ERASED_ID, saved.result]
    with ErasingSchool(script, saved.state, version=saved.version) as upgraded:
        upgraded.files |= saved.files
        if not is_deleted:
            upgraded.page("setDeleted", "9a", ERASED, True)
        term = upgraded.page("term", "9a")
        assert upgraded.find(*traces) == traces
        assert upgraded.page("erase", "9a", ERASED) == []
        assert upgraded.find(*traces) == []
        assert upgraded.page("term", "9a") == term


@pytest.mark.parametrize("is_paused", [False, True])
def test_a_class_that_is_being_taught_must_end_first(school, first, is_paused):
    school.start("9a")
    ask(school, ben="Oslo")
    if is_paused:
        school.do("select_lesson", **school.do("create_lesson", title="Other"))
        ask(school, cem="Rome")
    assert school.erase("9a", ADA) == "class_in_use"
    school.end()
    assert school.page("erase", "9a", ADA) == []
    assert school.find(ADA, "Oslo") == ["Oslo"]


@pytest.mark.parametrize("lost", ["erase_part", "finish_erasing"])
def test_an_interruption_changes_nothing_and_can_be_repeated(school, first, lost):
    def lose(message):
        if message["type"] == lost:
            raise RequestError("The page was closed.", code="closed")

    school.page("setDeleted", "9a", ADA, True)
    before, school.before_send = copy.deepcopy(school.room.state), lose
    assert school.page("erase", "9a", ADA) == "closed"
    assert not [secret for secret in (ADA, "Ben", "Paris") if secret in str(school.room.state)]
    school.room.wait(1801)
    assert school.room.state == before
    school.before_send = lambda _: None
    assert (school.page("erase", "9a", ADA), school.find(ADA)) == ([], [])


@pytest.mark.parametrize("meanwhile", ["amend_run", "edit_class", "start_run", "begin_erasing"])
def test_what_another_page_does_meanwhile_is_not_lost(school, first, meanwhile):
    members = {
        "amend_run": {"run_id": first, "sealed": b"{}".hex()},
        "edit_class": {"name": "9a", "sealed": b"{}".hex()},
        "start_run": {"lesson_id": "l0", "name": "9a"},
        "begin_erasing": {"class_id": "other", "tag": TAG},
    }

    def interfere(message):
        if message["type"] == "finish_erasing":
            school.do(meanwhile, **members[meanwhile])

    school.before_send = interfere
    assert school.erase("9a", ADA) == "erasing_overtaken"
    assert school.find("Timbuktu")


def test_an_unreadable_lesson_of_any_class_stops_it(school, first):
    run_id = school.start("9b")
    ask(school, cem="Rome")
    school.end()
    school.room.archived[run_id] = {}
    assert school.erase("9a", ADA) == "runUnreadable"
    assert school.find("Timbuktu")
    school.do("delete_run", run_id=run_id)
    assert (school.page("erase", "9a", ADA), school.find(ADA)) == ([], [])


def test_only_a_presenter_and_only_a_whole_result_can_replace_the_archive(school, first):
    state = school.room.state
    ((class_id, entry),) = state["_classes"].items()
    begin = {"type": "begin_erasing", "class_id": class_id, "tag": TAG}
    assert refused(school.phone("ben"), begin) == "presenters_only"
    whole = {"archive": state["_archive"], "edits": entry["edits"]}
    no_file = {first: state["_archive"][first] | {"file": {}}}
    for wrong in ({"archive": {}}, {"edits": []}, {"edits": 3}, {"archive": no_file}):
        school.teacher.send(begin)
        school.do("erase_part", tag=TAG, path=[], value=whole | wrong)
        finish = {"type": "finish_erasing", "tag": TAG}
        assert refused(school.teacher, finish) in ("bad_message", "bad_file")
    part = {"type": "erase_part", "tag": TAG, "path": ["nowhere"], "value": []}
    assert refused(school.teacher, part) == "bad_message"
    assert school.room.state["_archive"] == state["_archive"]
