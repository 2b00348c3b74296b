"""A vote that is replayed after a split counts as what it was, and as of when it was cast."""

import itertools

import pytest

from ftweb.errors import RequestError
from tests.examples.conftest import ada, refused, teacher
from tests.examples.test_voting_app import PLANETS, create, vote
from tests.examples.test_voting_lessons import KEY, committed, do, name

VERSION = {member: PLANETS[member] for member in ("kind", "question", "options")}
MERCURY, VENUS, MARS = "012"


def replay(voting, at, choice, **members):
    message = {"type": "vote", "choice": choice} if choice else {"type": "withdraw_vote"}
    ada(voting).send({**message, "poll_id": "p1", **members}, accepted_at=at)


def refuse_replay(voting, at, choice, **members):
    with pytest.raises(RequestError) as caught:
        replay(voting, at, choice, **members)
    return caught.value.code


def read_choice(voting):
    return ada(voting).state["polls"]["p1"].get("mine")


def edit(voting, **changes):
    do(voting, "edit_poll", poll_id="p1", **VERSION | changes)


@pytest.fixture
def start(voting):
    """Returns when the laptop parted from the phones, a minute ago."""
    parted = voting.time
    voting.wait(60)
    return parted


@pytest.mark.parametrize("key", [None, committed()])
def test_an_earlier_vote_does_not_replace_a_later_one(voting, start, key):
    create(voting, key=key)
    vote(voting, "p1", VENUS)
    replay(voting, start + 1, MERCURY)
    replay(voting, start + 2, None)
    assert (read_choice(voting), voting.state["polls"]["p1"]["voters"]) == (VENUS, 1)


@pytest.mark.parametrize("order", list(itertools.permutations(range(3))))
def test_a_withdrawal_holds_in_any_order(voting, start, order):
    create(voting)
    for at in order:
        replay(voting, start + at, [MERCURY, VENUS, None][at])
    assert (read_choice(voting), voting.state["polls"]["p1"]["counts"]) == (None, {})


def test_a_vote_follows_the_last_one_although_another_host_had_a_faster_clock(voting, start):
    create(voting)
    replay(voting, start + 1.05, MERCURY)
    replay(voting, start + 1, VENUS)
    assert read_choice(voting) == VENUS


def test_a_vote_goes_with_its_option(voting, start):
    create(voting)
    edit(voting, options=["Venus", "Mars", "Mercury"])
    replay(voting, start, MERCURY, version=VERSION)
    assert read_choice(voting) == "2"


@pytest.mark.parametrize(
    "changes", [{"options": ["Pluto", "Venus", "Mars"]}, {"question": "Which is smallest?"}]
)
def test_a_vote_never_counts_for_another_option_or_question(voting, start, changes):
    create(voting)
    edit(voting, **changes)
    assert refuse_replay(voting, start, MERCURY, version=VERSION) == "question_changed"


def test_a_correction_that_keeps_the_votes_keeps_late_ones_too(voting, start):
    create(voting)
    vote(voting, "p1", VENUS, "ben")
    edit(voting, question="Which has the longest day?", options=["Mercure", "Venus", "Mars"])
    replay(voting, start, MERCURY, version=VERSION)
    assert read_choice(voting) == MERCURY


def test_a_replayed_edit_gives_no_vote_to_another_option(voting, start):
    create(voting)
    vote(voting, "p1", MERCURY)
    message = {"type": "edit_poll", "poll_id": "p1", **VERSION, "options": ["Io", "Venus", "Mars"]}
    with pytest.raises(RequestError, match="answered this question meanwhile"):
        teacher(voting).send(message, accepted_at=start)


def test_a_vote_is_not_given_to_the_next_student_on_its_phone(voting, start):
    create(voting, key=committed())
    name(voting, "ada")
    assert refuse_replay(voting, start, VENUS, student={"name": "Ben"}) == "name_taken"
    replay(voting, start, VENUS, student={"name": "Ada"})
    assert read_choice(voting) == VENUS


def test_a_closed_anonymous_poll_takes_what_was_confirmed_elsewhere(voting, start):
    do(voting, "close_poll", poll_id=create(voting))
    replay(voting, start, MARS)
    assert teacher(voting).state["polls"]["p1"]["counts"] == {MARS: 1}


def test_a_replayed_reveal_brings_back_the_answer_from_before_it(voting):
    create(voting, key=committed(), seconds=100)
    name(voting, "ada")
    voting.wait(10)
    vote(voting, "p1", VENUS)
    revealed_at = voting.time + 5
    voting.wait(30)
    vote(voting, "p1", MARS)
    teacher(voting).send({"type": "reveal", "poll_id": "p1", "key": KEY}, accepted_at=revealed_at)
    assert (read_choice(voting), voting.state["polls"]["p1"]["counts"]) == (VENUS, {VENUS: 1})
    assert ada(voting).state["lessons"]["l0"]["scores"]["mine"]["points"] == 950


@pytest.mark.parametrize("version", [{"kind": "single", "options": 7}, {"options": "ab"}, {}])
def test_a_version_that_no_phone_sends_is_refused(voting, start, version):
    create(voting)
    assert refuse_replay(voting, start, MERCURY, version=version) == "question_changed"


def test_no_number_of_later_votes_pushes_out_the_one_that_stands(voting):
    create(voting, key=committed(), seconds=5)
    cast_at = voting.time
    voting.wait(1)
    for _ in range(3):
        vote(voting, "p1", VENUS)
    message = {"type": "vote", "poll_id": "p1", "choice": MARS, "unfinished": True}
    for second in range(12):
        ada(voting).send(message, accepted_at=cast_at + 1.2 + second / 5)
    assert read_choice(voting) == VENUS


def test_a_draft_does_not_replace_a_sent_answer_to_a_quiz_question(voting):
    create(voting, key=committed())
    draft = {"type": "vote", "poll_id": "p1", "unfinished": True}
    for choice in (MARS, MERCURY):
        ada(voting).send(draft | {"choice": choice})
    assert read_choice(voting) == MERCURY
    vote(voting, "p1", VENUS)
    assert refused(ada(voting), draft | {"choice": MARS}) == "answer_stands"
    ada(voting).send({"type": "withdraw_vote", "poll_id": "p1"})
    ada(voting).send(draft | {"choice": MARS})
    assert read_choice(voting) == MARS


@pytest.mark.parametrize(
    "message",
    [{"type": "reveal", "poll_id": "p1", "key": KEY}, {"type": "show_finale", "keys": {"p1": KEY}}],
)
def test_a_replayed_reveal_holds_although_the_key_was_edited(voting, start, message):
    create(voting, key=committed("100:salt"), options=["Venus", "Mercury", "Mars"])
    replay(voting, start, MERCURY, version=VERSION)
    teacher(voting).send(message, accepted_at=start + 5)
    assert refused(teacher(voting), {"type": "open_poll", "poll_id": "p1"}) == "revealed"
    again = do(voting, "ask_again", poll_id="p1")["poll_id"]
    assert (read_choice(voting), voting.state["polls"][again]["practice"]) == ("1", True)


def test_a_question_that_was_rewritten_is_not_opened_after_a_replayed_reveal(voting, start):
    create(voting, key=committed("110:salt"), question="Which has a long day?")
    assert refuse_replay(voting, start, MERCURY, version=VERSION) == "question_changed"
    teacher(voting).send({"type": "reveal", "poll_id": "p1", "key": KEY}, accepted_at=start + 5)
    assert refused(teacher(voting), {"type": "open_poll", "poll_id": "p1"}) == "revealed"
    waiting = {"choice": MERCURY, "at": start, "version": VERSION}
    do(voting, "add_late_ballots", run_id="r1", poll_id="p1", cast={"a": waiting})
    do(voting, "take_back", poll_id="p1")
    again = do(voting, "ask_again", poll_id="p1")["poll_id"]
    assert voting.state["polls"][again]["practice"] is True
