"""What a laptop has found when it checked a run goes wherever the run goes, and never improves."""

import pytest

from tests.examples.term.laptops import Laptop
from tests.examples.term.packing import encode, pack, unpack

VERDICTS = "ftweb-verdicts.json"


@pytest.fixture
def home(script, stack):
    return stack.enter_context(Laptop(script, key="home"))


@pytest.fixture
def school(script, stack):
    return stack.enter_context(Laptop(script, key="school"))


def list_verdicts(laptop):
    """Return the stored verdicts, the oldest run's first."""
    runs = [one["about"] for one in laptop.room.state["_archive"].values()]
    used = [one for one in runs if not one.get("unused")]
    return [one.get("verdict") for one in sorted(used, key=lambda one: one["date"])]


def save_term(laptop):
    return laptop.page("saveTermFile", list(laptop.room.state["_classes"]), False)


@pytest.mark.parametrize("carrier", ["backup", "term file"])
def test_a_verdict_goes_to_another_laptop(home, school, carrier):
    lesson = school.prepare("Forces")
    runs = [school.teach("9a", lesson, {"Ann": 0}) for _ in range(4)]
    school.verdicts = dict(zip(runs, ["checked", "differing", "missed"], strict=False))
    if carrier == "backup":
        home.add(school)
    else:
        assert home.page("addFile", save_term(school)) == []
    assert list_verdicts(home) == ["checked", "differing", "missed", "earlier"]


@pytest.mark.parametrize("verdict", [None, "pending"])
def test_no_term_file_is_saved_while_a_verdict_is_unknown(school, verdict):
    run = school.teach("9a", school.prepare("Forces"), {"Ann": 0})
    school.verdicts = verdict and {run: verdict}
    assert save_term(school) == {"problem": "checkTryAgain"}


def test_an_unchecked_copy_that_brings_nothing_lowers_no_verdict(home, school):
    run = school.teach("9a", school.prepare("Forces"), {"Ann": 0})
    school.verdicts = {run: "missed"}
    home.add(school)
    school.verdicts, home.verdicts = {run: "checked"}, {run: "missed"}
    school.add(home)
    assert list_verdicts(school) == [None]


def test_a_term_file_has_its_verdicts_where_earlier_releases_do_not_look(home, school):
    run = school.teach("9a", school.prepare("Forces"), {"Ann": 0})
    without = unpack(save_term(school))
    school.verdicts = {run: "checked"}
    members = unpack(save_term(school))
    assert members.pop(VERDICTS) == {run: "checked"}
    assert members == without
    # A phone that hosts can write anything into a run.
    members["ftweb-runs/1.json"]["run"]["verdict"] = "checked"
    assert home.page("addFile", encode(pack(members))) == []
    assert list_verdicts(home) == ["earlier"]


def continue_elsewhere(script, stack, school):
    """Return a laptop on which the school's run has one more ballot, and the run's id."""
    lesson = school.prepare("Forces")
    run = school.begin("9a", lesson, ["Ann", "Ben"])
    poll = school.room.state["lessons"][lesson]["_order"][0]
    school.ask(poll, {"Ann": 0})
    other = stack.enter_context(Laptop.restore(script, school))
    other.tap("another phone", "set_name", name="Cy")
    other.tap("another phone", "vote", poll_id=poll, choice="1")
    for laptop in (school, other):
        laptop.end()
    return other, run


@pytest.mark.parametrize(
    "own, theirs, joined",
    [
        ("checked", "checked", "checked"),
        ("checked", None, "earlier"),
        ("checked", "mended", "mended"),
        ("differing", "checked", "differing"),
    ],
)
def test_two_copies_of_a_run_get_the_worse_verdict(script, stack, school, own, theirs, joined):
    other, run = continue_elsewhere(script, stack, school)
    school.verdicts, other.verdicts = {run: own}, {run: theirs} if theirs else {}
    school.add(other)
    assert list_verdicts(school) == [joined]


@pytest.mark.parametrize("verdict", [None, "pending"])
def test_a_run_is_not_replaced_while_its_verdict_is_unknown(script, stack, school, verdict):
    other, run = continue_elsewhere(script, stack, school)
    school.verdicts = verdict and {run: verdict}
    school.page("explainErrors")
    assert "checkTryAgain" in str(school.add(other))
    assert list_verdicts(school) == [None]


def test_the_handler_keeps_the_worse_verdict(home, school):
    run = school.teach("9a", school.prepare("Forces"), {"Ann": 0})
    school.verdicts, sent = {run: "checked"}, []
    home.before_send = sent.append
    home.add(school)
    (put,) = [one for one in sent if one["type"] == "put_run"]
    del put["about"]["verdict"]
    put["basis"] = f"{put['manifest']['sha256']} 0"
    steps = [("checked", "checked"), (None, "earlier"), ("failed", "failed"), ("new", "failed")]
    for given, stored in steps:
        home.teacher.send(put | {"about": put["about"] | ({"verdict": given} if given else {})})
        assert list_verdicts(home) == [stored]
