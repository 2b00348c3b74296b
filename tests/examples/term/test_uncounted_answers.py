"""The teacher counts an answer that does not count by itself, and can undo that."""

import pytest

from tests.examples.term.laptops import Laptop
from tests.examples.term.test_adding import change, exchange, part_during_a_question
from tests.examples.term.test_going_on import Sittings
from tests.examples.term.test_late_votes import Outage, edit, everywhere
from tests.examples.test_voting_claims import RIGHT, WRONG


@pytest.fixture
def outage(school):
    return Outage(school)


def read_marks(outage, name):
    return outage.school.table("term", "9a")[name]["Marks"]


@everywhere
def test_an_answer_from_after_the_reveal(outage, school, how):
    outage.vote(outage.one, ben=WRONG)
    outage.note("remote", "reveal", poll_id=outage.one, key=outage.key)
    school.room.wait(1)
    school.tap("ada", "vote", poll_id=outage.one, choice=RIGHT)
    outage.leave(how)
    outage.add()
    for counts in (False, True, False, True):
        waiting = school.page("listUncountedAnswers", outage.run)
        assert waiting == [["Ada", "B · b", "afterReveal", counts]]
        assert outage.read_answers()["Ada"] == ("b" if counts else "a")
        school.page("uncountAnswer" if counts else "countAnswer", outage.run, "Ada")


@everywhere
def test_an_answer_to_another_version_counts_as_the_option_that_she_picks(outage, school, how):
    outage.note("remote", "open_poll", poll_id=outage.two)
    outage.vote(outage.two, ben="1")
    edit(outage, outage.two, "xac")
    outage.leave(how)
    outage.add()
    assert school.page("listUncountedAnswers", outage.run) == [["Ben", "B · b", "version", False]]
    for picked, marks in (("2", 0), ("0", 1)):
        school.page("countAnswer", outage.run, "Ben", picked)
        assert school.page("listUncountedAnswers", outage.run)[0][-1] is True
        assert read_marks(outage, "Ben") == marks
        school.page("uncountAnswer", outage.run, "Ben")
        assert read_marks(outage, "Ben") == 0


def test_one_that_she_has_answered_again_is_not_listed(outage, school):
    outage.note("remote", "open_poll", poll_id=outage.two)
    outage.vote(outage.two, ben="1")
    edit(outage, outage.two, "xac")
    outage.add()
    school.do("open_poll", poll_id=outage.two)
    school.tap("ben", "vote", poll_id=outage.two, choice="0")
    assert school.page("listUncountedAnswers", outage.run) == []


def test_an_answer_after_an_earlier_sitting_has_shown_its_key(script):
    with Sittings(script) as waves:
        waves.set_up()
        first = waves.hold({waves.one: {"Ada": 1}}, desks=["Ada", "Ben"])
        waves.reveal()
        waves.hold({waves.one: {"Ben": 0}}, first)
        waves.end()
        for counts in (False, True, False, True):
            assert waves.page("listUncountedAnswers", first) == [["Ben", "A", "told", counts]]
            assert waves.read_cells()["Ben"] == [int(counts)]
            waves.page("uncountAnswer" if counts else "countAnswer", first, "Ben")


def store_as_release_1_4(laptop, poll_id):
    """Keep only the time of a poll's last vote."""
    state = laptop.room.state
    poll = state["polls"][poll_id]
    times = [united[-1]["at"] for united in poll.pop("_history", {}).values()]
    poll["_voted_at"] = max([*times, *poll.pop("_at", {}).values()])
    laptop.restart(state)


def test_of_two_answers_without_times_none_is_dropped_unseen(script, stack):
    home = stack.enter_context(Laptop(script, key="aa"))

    def restore(laptop):
        return stack.enter_context(Laptop.restore(script, laptop))

    school, run, asked = part_during_a_question(home, restore, {"Ada": 1, "Ben": 1, "Cem": 0})
    change(home, 5, asked, Ada="0")
    change(school, 10, asked, Ben="0")
    for laptop in (home, school):
        store_as_release_1_4(laptop, asked)
    old = home.back_up()
    assert exchange(home, school) == {"Ada": [0], "Ben": [1], "Cem": [1]}
    waiting = [["Ada", "A", "rival", False], ["Ben", "B", "rival", False]]
    assert sorted(school.page("listUncountedAnswers", run)) == waiting
    school.page("countAnswer", run, "Ada")
    assert exchange(home, school) == {"Ada": [1], "Ben": [1], "Cem": [1]}
    assert ["Ada", "B", "rival", False] in home.page("listUncountedAnswers", run)
    assert home.list_offers(old) == []
