"""An ordinary page of a built-in app gets nothing about other people that it does not show."""

import json

import pytest

from ftweb.files import find_manifests
from ftweb.testing import play
from tests.examples import test_chat, test_files_app, test_quiz
from tests.examples.conftest import EXAMPLES, ada, refused, teacher
from tests.examples.test_voting_pacing import KEY, QUIZ, add, do, vote
from tests.examples.test_voting_runs import reopen

BALLOTS = [
    ({"kind": "single", "options": ["No", "Yes"]}, "1"),
    ({"kind": "ranking", "options": ["No", "Yes"]}, ["1", "0"]),
    ({"kind": "rating"}, "4"),
    ({"kind": "text"}, "Bob's secret"),
    ({"kind": "cloud"}, ["secret"]),
]


def bob(room):
    return room.join("bob")


def read_counts(page, poll_id):
    """Return all that a page can learn of a poll's counts, as far as they are not zero."""
    poll = page.state["polls"][poll_id]
    tally = page.send({"type": "tally", "poll_id": poll_id})["counts"]
    found = [poll["counts"], poll.get("digest"), any(tally.values())]
    if poll["kind"] in ("text", "cloud", "short"):
        page.send({"type": "answers", "poll_id": poll_id})
        found += [page.messages[-1][name] for name in ("answers", "own", "total")]
    return [one for one in found if one]


@pytest.mark.parametrize("voters", [2, 70])
@pytest.mark.parametrize("question, choice", BALLOTS)
def test_a_phone_gets_counts_only_while_it_shows_them(voting, question, choice, voters):
    poll_id, phone = add(voting, **question, open=True), ada(voting)
    for number in range(voters):
        voting.join(f"phone {number}").send(vote(poll_id, choice))
    voting.wait(10)
    counts = teacher(voting).state["polls"][poll_id]["counts"]
    assert max(counts.values()) >= voters
    for _ in range(2):
        assert read_counts(phone, poll_id) == []
        do(voting, "show_results", poll_id=poll_id)
        assert phone.state["polls"][poll_id]["counts"] == counts
        do(voting, "hide_results", poll_id=poll_id)
        assert teacher(voting).state["polls"][poll_id]["counts"] == counts

    do(voting, "start_run", lesson_id="l0", name="9b")
    reopen(voting, "r1")
    assert read_counts(phone, poll_id) == []
    assert teacher(voting).state["polls"][poll_id]["counts"] == counts
    do(voting, "show_results", poll_id=poll_id)
    assert phone.state["polls"][poll_id]["counts"] == counts


def test_a_phone_loses_the_counts_of_a_quiz_that_is_hidden_again(voting):
    poll_id = add(voting, **QUIZ, open=True)
    bob(voting).send(vote(poll_id))
    do(voting, "show_results", poll_id=poll_id)
    assert read_counts(ada(voting), poll_id)
    do(voting, "hide_results", poll_id=poll_id)
    assert read_counts(ada(voting), poll_id) == []


def test_a_phone_never_gets_the_others_short_answers(voting):
    poll_id = add(voting, kind="short", key=QUIZ["key"], open=True)
    bob(voting).send(vote(poll_id, "Nile"))
    do(voting, "show_results", poll_id=poll_id)
    assert read_counts(ada(voting), poll_id) == []
    assert do(voting, "tally", poll_id=poll_id)["counts"] == {"Nile": 1}


def test_a_phone_cannot_count_another_lesson(voting):
    poll_id = add(voting, kind="rating", open=True)
    bob(voting).send(vote(poll_id))
    do(voting, "select_lesson", lesson_id=do(voting, "create_lesson", title="Next")["lesson_id"])
    assert refused(ada(voting), {"type": "tally", "poll_id": poll_id}) == "poll_closed"


def test_only_presenters_get_the_leaders(voting):
    poll_id = add(voting, **QUIZ, open=True)
    bob(voting).send({"type": "set_name", "name": "Bob"})
    bob(voting).send(vote(poll_id))
    do(voting, "reveal", poll_id=poll_id, key=KEY)
    leaders = teacher(voting).state["lessons"]["l0"]["scores"]["leaders"]
    assert leaders == [{"name": "Bob", "points": 1000, "place": 1}]
    assert "Bob" not in json.dumps(ada(voting).state)


def test_a_player_gets_only_her_own_answers():
    with play(EXAMPLES / "quiz") as room:
        teacher(room).send(test_quiz.START)
        before = ada(room).state
        bob(room).send(test_quiz.ANSWER)
        assert ada(room).state == before
        assert bob(room).state["quiz"]["mine"] == {"0": 1}


def test_a_poll_tells_a_phone_nothing_of_another_ballot():
    with play(EXAMPLES / "poll") as room:
        teacher(room).send({"type": "ask", "question": "Tea?", "lines": "Yes\nNo"})
        before = ada(room).state
        bob(room).send({"type": "vote", "number": 1, "choice": "No"})
        assert ada(room).state == before


def test_only_the_presenter_gets_the_name_of_a_raised_hand():
    with play(EXAMPLES / "hands-up") as room:
        bob(room).send({"type": "raise", "name": "Bob"})
        assert "Bob" not in json.dumps(ada(room).state)
        assert "Bob" in json.dumps(teacher(room).state)


def test_a_removed_file_is_only_for_its_sharer_and_the_presenter():
    with play(EXAMPLES / "files") as room:
        key = test_files_app.add(room, who="bob")
        teacher(room).send({"type": "remove", "file": key})
        assert ada(room).state["files"] == {key: {"removed": "presenter"}}
        for page in (bob(room), teacher(room)):
            assert {one.id for one in find_manifests(page.state)} == {test_files_app.SLIDES.id}
        teacher(room).send({"type": "restore", "file": key})
        assert ada(room).state["files"][key]["manifest"]["name"] == "slides.pdf"


def test_the_chat_does_not_tell_who_is_muted_has_read_or_asks_for_a_name():
    with play(EXAMPLES / "chat") as room:
        anna, bo, eve = test_chat.join(room, "Anna", "Bo", "Eve")
        anna.send(test_chat.post("Hello"))
        before = eve.state
        bo.send(test_chat.receipt(next(iter(before["log"]))))
        bo.send({"type": "claim_name", "name": "Anna", "key": "0" * 64})
        teacher(room).send({"type": "mute", "device": bo.device_id, "muted": True})
        assert eve.state == before | {"receipts": {"delivered": {"1": 1}, "read": {"1": 1}}}


def test_a_bidder_gets_nobody_elses_coins():
    with play(EXAMPLES / "auction") as room:
        first, second = ada(room), bob(room)
        teacher(room).send({"type": "offer", "item": "Lamp", "seconds": 5})
        second.send({"type": "bid", "item": "Lamp", "amount": 30})
        room.wait(6)
        assert (first.state["mine"]["coins"], second.state["mine"]["coins"]) == (100, 70)
        assert json.dumps(first.state).count("coins") == 1


@pytest.mark.parametrize(
    "app, version, saved, secret",
    [
        ("hands-up", 1, {"hands": [{"name": "Bob", "device": "b"}]}, "Bob"),
        ("quiz", 1, {"quiz": {"key": None, "answers": {"bobs-phone": {"0": 1}}}}, "bobs-phone"),
        (
            "files",
            2,
            {"files": {"k": {"removed": "presenter", "by": "b", "by_name": "Bob"}}},
            "Bob",
        ),
    ],
)
def test_an_upgrade_hides_what_was_saved(app, version, saved, secret):
    with play(EXAMPLES / app, state=saved, version=version) as room:
        assert secret not in json.dumps(ada(room).state)
        assert secret in json.dumps(teacher(room).state)


def test_an_archived_class_of_1_4_comes_back_without_its_hidden_counts(voting):
    """Together they are larger than a state change."""
    polls = [add(voting, kind="text", open=True) for _ in range(50)]
    do(voting, "start_run", lesson_id="l0", name="9b")
    texts = {f"phone {number}": f"{number} {'x' * 190}" for number in range(15)}
    counts = {f"={text}": 1 for text in texts.values()}
    run = voting.archived["r1"]
    do(voting, "reopen_part", run_id="r1", part=0, path=[], value=run | {"polls": {}})
    for part, (poll_id, poll) in enumerate(run["polls"].items(), 1):
        del poll["_all"], poll["_ftweb_alias"]
        poll.update(_of=texts, counts=counts, voters=15, _bytes=2885)
        do(voting, "reopen_part", run_id="r1", part=part, path=["polls"], value={poll_id: poll})
    do(voting, "reopen_run", run_id="r1", parts=51)
    voting.wait(1)
    assert [teacher(voting).state["polls"][one]["counts"] for one in polls] == [counts] * 50
    assert "xxx" not in json.dumps(ada(voting).state)
