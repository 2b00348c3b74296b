"""The voting app's handlers: every message, every refusal, one ballot per device."""

from __future__ import annotations

import json
import re
from typing import Any

import pytest

from ftweb.testing import play
from ftweb.testing.room import Room
from tests.examples.conftest import EXAMPLES, ada, refused, teacher

PLANETS = {
    "type": "create_poll",
    "kind": "single",
    "question": "Which planet has the longest day?",
    "options": ["Mercury", "Venus", "Mars"],
}
DEEP: Any = [[[[[[[[]]]]]]]]
NOT_IDS = ["", "p", "p0", "p2", "P1", "p1" * 9000]


def create(voting: Room, **changes: Any) -> str:
    reply = teacher(voting).send({**PLANETS, **changes})
    assert set(reply) == {"poll_id"}
    poll_id: str = reply["poll_id"]
    return poll_id


def vote(voting: Room, poll_id: str, choice: Any, who: str = "ada") -> None:
    reply = voting.join(who).send({"type": "vote", "poll_id": poll_id, "choice": choice})
    assert reply == {"accepted": True}


def tally(voting: Room, poll_id: str) -> dict[str, int]:
    reply = teacher(voting).send({"type": "tally", "poll_id": poll_id})
    assert reply["poll_id"] == poll_id
    assert reply["voters"] == len(voting.state["polls"][poll_id]["_of"])
    counts: dict[str, int] = reply["counts"]
    return counts


def refused_vote(voting: Room, poll_id: Any, choice: Any) -> str:
    return refused(ada(voting), {"type": "vote", "poll_id": poll_id, "choice": choice})


# --- creating -------------------------------------------------------------------------------


def test_a_poll_is_open_and_on_the_screen_as_soon_as_it_is_created(
    voting: Room,
) -> None:
    assert create(voting) == "p1"
    assert voting.state["current"] == "p1"
    assert voting.state["polls"]["p1"] == {
        "kind": "single",
        "question": "Which planet has the longest day?",
        "options": ["Mercury", "Venus", "Mars"],
        "status": "open",
        "named": False,
        "shown": False,
        "given": True,
        "counts": {},
        "_all": {},
        "_ftweb_alias": ["counts", "_all"],
        "voters": 0,
        "_of": {},
    }


def test_votes_replayed_after_a_split_find_their_own_poll(voting: Room) -> None:
    with play(EXAMPLES / "voting") as other_part:
        theirs = create(other_part, tag="abcdefgh")
    ours = create(voting, tag="ijklmnop")
    create(voting, tag="abcdefgh")
    vote(voting, theirs, "1")
    assert [voting.state["polls"][poll]["voters"] for poll in (ours, theirs)] == [0, 1]
    assert refused(teacher(voting), {**PLANETS, "tag": "abcdefgh"}) == "bad_message"


def test_poll_ids_are_never_reused(voting: Room) -> None:
    assert [create(voting), create(voting)] == ["p1", "p2"]
    teacher(voting).send({"type": "delete_poll", "poll_id": "p2"})
    assert create(voting) == "p3"


def test_a_prepared_poll_waits(voting: Room) -> None:
    first = create(voting)
    second = create(voting, question="A surprise?", open=False)
    assert "surprise" not in str(ada(voting).state)
    assert voting.state["current"] == first
    assert refused_vote(voting, second, "0") == "poll_closed"
    reply = teacher(voting).send({"type": "open_poll", "poll_id": second})
    assert reply == {"poll_id": second, "status": "open", "shown": False}
    assert voting.state["current"] == second
    vote(voting, second, "0")
    assert refused_vote(voting, first, "0") == "poll_closed"  # one question at a time


def test_texts_are_tidied(voting: Room) -> None:
    poll_id = create(
        voting,
        question="\n  Cafe\u0301  or\ttea?\u202e ",
        options=["\x00Cafe\u0301 ", "\u2066tea\u2069", "👩\u200d🏫"],
    )
    poll = voting.state["polls"][poll_id]
    assert poll["question"] == "Café or tea?"
    assert poll["options"] == ["Café", "tea", "👩\u200d🏫"]


@pytest.mark.parametrize("kind", [None, "", "SINGLE", "choice", 1, True, ["single"], {}])
def test_bad_kind(voting: Room, kind: Any) -> None:
    assert refused(teacher(voting), {**PLANETS, "kind": kind}) == "bad_message"


@pytest.mark.parametrize("question", ["", " \n ", "\u200b", "\u202e", "x" * 2_001, "x" * 60_000])
def test_bad_question(voting: Room, question: Any) -> None:
    assert refused(teacher(voting), {**PLANETS, "question": question}) == "bad_question"


@pytest.mark.parametrize(
    "kind, options",
    [
        ("single", None),
        ("single", []),
        ("single", ["one"]),
        ("multiple", ["one"]),
        ("single", ["A", ""]),
        ("single", ["A", "  "]),
        ("single", ["A", "A "]),
        ("multiple", ["A", "B", "A"]),
        ("single", ["A", "x" * 301]),
        ("single", [str(number) for number in range(21)]),
        ("single", [str(number) for number in range(5000)]),
        ("rating", ["low"]),
        ("rating", ["low", "middle", "high"]),
        ("text", ["one", "two"]),
    ],
)
def test_bad_options(voting: Room, kind: str, options: Any) -> None:
    message = {**PLANETS, "kind": kind, "options": options}
    assert refused(teacher(voting), message) == "bad_options"


def test_a_poll_exactly_at_the_limits_is_accepted(voting: Room) -> None:
    options = [f"{number} ".ljust(120, "x") for number in range(20)]
    poll_id = create(voting, question="x" * 300, options=options)
    assert voting.state["polls"][poll_id]["options"] == options


def test_options_may_differ_in_case_alone(voting: Room) -> None:
    assert len(tally(voting, create(voting, options=["AA", "Aa", "aa"]))) == 3


def test_too_many_polls(voting: Room) -> None:
    for _ in range(50):
        create(voting)
    assert refused(teacher(voting), PLANETS) == "too_many_polls"
    teacher(voting).send({"type": "delete_poll", "poll_id": "p7"})
    assert create(voting) == "p51"


# --- voting ---------------------------------------------------------------------------------


def test_one_ballot_per_device_and_it_can_be_changed(voting: Room) -> None:
    poll_id = create(voting)
    for who, choice in zip("abaac", "02112", strict=True):
        vote(voting, poll_id, choice, who)
    assert tally(voting, poll_id) == {"0": 0, "1": 1, "2": 2}
    assert sorted(voting.state["polls"][poll_id]["_of"].values()) == ["1", "2", "2"]


def test_the_presenter_may_vote(voting: Room) -> None:
    poll_id = create(voting)
    message = {"type": "vote", "poll_id": poll_id, "choice": "0"}
    assert teacher(voting).send(message) == {"accepted": True}


@pytest.mark.parametrize("choice", ["", "3", "-1", "00", "0 ", "０", "²", 0, ["0"]])
def test_bad_single_choice(voting: Room, choice: Any) -> None:
    poll_id = create(voting)
    assert refused_vote(voting, poll_id, choice) == "bad_choice"


def test_multiple_choice(voting: Room) -> None:
    poll_id = create(voting, kind="multiple")
    vote(voting, poll_id, ["2", "0"], "ada")
    vote(voting, poll_id, ["2"], "ben")
    vote(voting, poll_id, ["0", "1", "2"], "cem")
    assert tally(voting, poll_id) == {"0": 2, "1": 1, "2": 3}
    assert ["0", "2"] in voting.state["polls"][poll_id]["_of"].values()


@pytest.mark.parametrize(
    "choice",
    ["0", 0, [], ["3"], ["0", "0"], ["0"] * 9000],
)
def test_bad_multiple_choice(voting: Room, choice: Any) -> None:
    poll_id = create(voting, kind="multiple")
    assert refused_vote(voting, poll_id, choice) == "bad_choice"


@pytest.mark.parametrize("options", [None, [], ["not at all", "very"], ["--", "-", "o", "+", "++"]])
def test_rating(voting: Room, options: Any) -> None:
    poll_id = create(voting, kind="rating", options=options)
    for who, choice in [("ada", "1"), ("ben", 4), ("cem", "4"), ("dan", 5)]:
        vote(voting, poll_id, choice, who)
    assert tally(voting, poll_id) == {"1": 1, "2": 0, "3": 0, "4": 2, "5": 1}
    assert set(voting.state["polls"][poll_id]["_of"].values()) == {"1", "4", "5"}


@pytest.mark.parametrize("choice", ["", "0", "6", 0, 6, -1, 2**40, "3.0", ["3"]])
def test_bad_rating(voting: Room, choice: Any) -> None:
    poll_id = create(voting, kind="rating", options=[])
    assert refused_vote(voting, poll_id, choice) == "bad_choice"


def test_free_answers_that_differ_in_case_and_spacing_count_together(
    voting: Room,
) -> None:
    poll_id = create(voting, kind="text", options=[])
    answers = ["Paris", " paris", "PARIS ", "Paris", "New  York", "new york", "Cafe\u0301", "Café"]
    for number, answer in enumerate(answers):
        vote(voting, poll_id, answer, f"device {number}")
    counts = tally(voting, poll_id)
    # Sorted by frequency. Among equally frequent spellings, the first in character order wins.
    assert list(counts.items()) == [("Paris", 4), ("Café", 2), ("New York", 2)]


@pytest.mark.parametrize("choice", ["", "  \n", "\u200b\u200d", 7, ["a"], "x" * 201])
def test_bad_answer(voting: Room, choice: Any) -> None:
    poll_id = create(voting, kind="text", options=[])
    assert refused_vote(voting, poll_id, choice) == "bad_choice"


def test_an_answer_of_200_characters_after_tidying(voting: Room) -> None:
    poll_id = create(voting, kind="text", options=[])
    vote(voting, poll_id, " " + "😀" * 199 + "\n\n")
    assert tally(voting, poll_id) == {"😀" * 199: 1}


@pytest.mark.parametrize("poll_id", NOT_IDS)
def test_unknown_poll(voting: Room, poll_id: Any) -> None:
    create(voting)
    assert refused_vote(voting, poll_id, "0") == "unknown_poll"
    assert refused(ada(voting), {"type": "tally", "poll_id": poll_id}) == "unknown_poll"
    for kind in ("close_poll", "reopen_poll", "show_results", "select_poll", "delete_poll"):
        message = {"type": kind, "poll_id": poll_id}
        assert refused(teacher(voting), message) == "unknown_poll"


# --- running a poll -------------------------------------------------------------------------


def test_no_votes_between_close_and_reopen(voting: Room) -> None:
    poll_id = create(voting)
    vote(voting, poll_id, "0")
    closed = teacher(voting).send({"type": "close_poll", "poll_id": poll_id})
    assert closed == {"poll_id": poll_id, "status": "closed", "shown": False}
    assert refused_vote(voting, poll_id, "1") == "poll_closed"
    assert refused_vote(voting, poll_id, "nonsense") == "poll_closed"
    assert tally(voting, poll_id) == {"0": 1, "1": 0, "2": 0}
    # Closing twice is harmless: a presenter may have two screens.
    assert closed == teacher(voting).send({"type": "close_poll", "poll_id": poll_id})
    teacher(voting).send({"type": "reopen_poll", "poll_id": poll_id})
    vote(voting, poll_id, "1")
    assert tally(voting, poll_id) == {"0": 0, "1": 1, "2": 0}


def test_results_are_shown_and_hidden(voting: Room) -> None:
    poll_id = create(voting)
    for kind, shown in [("show_results", True), ("hide_results", False)]:
        reply = teacher(voting).send({"type": kind, "poll_id": poll_id})
        assert reply == {"poll_id": poll_id, "status": "open", "shown": shown}
        assert voting.state["polls"][poll_id]["shown"] is shown


def test_the_screen_follows_the_presenter(voting: Room) -> None:
    first, second = create(voting), create(voting)
    assert voting.state["current"] == second
    teacher(voting).send({"type": "select_poll", "poll_id": first})
    assert voting.state["current"] == first
    teacher(voting).send({"type": "reopen_poll", "poll_id": second})
    assert voting.state["current"] == second


def test_deleting_removes_the_ballots_and_reveals_no_other_question(voting: Room) -> None:
    first, second, prepared = create(voting), create(voting), create(voting, open=False)
    vote(voting, second, "0")
    assert teacher(voting).send({"type": "delete_poll", "poll_id": first}) == {"poll_id": first}
    assert voting.state["current"] == second
    teacher(voting).send({"type": "delete_poll", "poll_id": second})
    assert (voting.state["current"], voting.state["polls"]) == (None, {})
    assert list(voting.state["_questions"]) == [prepared]
    assert refused_vote(voting, second, "0") == "unknown_poll"


SOURCE = "".join(path.read_text("utf-8") for path in (EXAMPLES / "voting").rglob("*.py"))
TYPES = re.findall(r'@server\.on\("(\w+)"', SOURCE)
FOR_ALL = {"vote", "withdraw_vote", "tally", "answers", "clock"}
FOR_ALL |= {"set_name", "claim_name", "attend", "set_code", "enter_code", "not_me"}


def test_presenter_messages_are_refused_from_students(voting: Room) -> None:
    poll_id, student = create(voting), ada(voting)
    # This refusal comes first, whatever else is wrong with the message.
    for kind in sorted(set(TYPES) - FOR_ALL):
        for members in ({**PLANETS, "poll_id": poll_id}, {"poll_id": []}):
            assert refused(student, {**members, "type": kind}) == "presenters_only", kind


# --- nonsense -------------------------------------------------------------------------------


@pytest.mark.parametrize("message", [None, "vote", {}, {"type": "votes"}, {"type": DEEP}])
def test_an_unknown_message_is_refused(voting: Room, message: Any) -> None:
    assert refused(ada(voting), message) == "no_handler"


@pytest.mark.parametrize(
    "change",
    [
        {"open": 1},
        {"question": None},
        {"options": "AB"},
        {"options": ["A", DEEP]},
        {"shown": True},
        {"_of": {"x": "0"}},
    ],
)
def test_a_malformed_poll_is_refused(voting: Room, change: Any) -> None:
    assert refused(teacher(voting), {**PLANETS, **change}) == "bad_message"


@pytest.mark.parametrize("choice", [None, True, 2.5, {}, ["0", 1], [["0"]], DEEP])
def test_a_malformed_choice_is_refused(voting: Room, choice: Any) -> None:
    assert refused_vote(voting, create(voting), choice) == "bad_message"


# --- who sees what --------------------------------------------------------------------------


def test_ballots_are_seen_by_presenters_and_each_by_its_own_device(voting: Room) -> None:
    poll_id = create(voting, kind="text", options=[])
    teacher(voting).send({"type": "show_results", "poll_id": poll_id})
    vote(voting, poll_id, "_private", "ada")
    vote(voting, poll_id, "Paris", "ben")
    everybody = voting.join("latecomer").state["polls"][poll_id]
    assert everybody["counts"] == {"=_private": 1, "=Paris": 1}
    assert ada(voting).device_id not in str(everybody)
    assert ada(voting).state["polls"][poll_id] == {**everybody, "mine": "_private"}
    assert len(teacher(voting).state["polls"][poll_id]["_of"]) == 2

    vote(voting, poll_id, "Rome", "ada")
    assert voting.state["polls"][poll_id]["counts"] == {"=Rome": 1, "=Paris": 1}


@pytest.mark.parametrize(
    "kind, options, choices",
    [
        ("multiple", ["A", "B", "C"], [["0", "1"], ["1"], ["0", "1", "2"]]),
        ("text", [], ["Paris", "paris", "Rome"]),
    ],
)
@pytest.mark.parametrize("lessons", [False, True], ids=["by 0.1", "partly converted by 1.0"])
def test_state_from_an_earlier_version_is_upgraded(
    voting: Room, kind: str, options: list[str], choices: list[Any], lessons: bool
) -> None:
    """0.1 had public ballots and no lessons. 1.0 converted a poll when it was first used."""
    poll_id = create(voting, kind=kind, options=options)
    for number, choice in enumerate(choices):
        vote(voting, poll_id, choice, f"device {number}")
    prepared = create(voting, open=False)
    now = voting.state
    old = {name: voting.state[name] for name in ("created", "current", "polls")}
    old["polls"][prepared] = {**now["_questions"][prepared], "status": "ready", "ballots": {}}
    if lessons:
        old = voting.state
    else:
        now["run"]["_date"] = None  # 0.1 kept no dates
    poll = old["polls"][poll_id]
    poll["ballots"] = poll.pop("_of")
    del poll["counts"], poll["voters"], poll["named"]
    poll.pop("_bytes", None)

    with play(EXAMPLES / "voting", state=old) as later:
        upgraded = later.state
    if not lessons:  # 0.1 had no marks of edits, so the lesson begins with one
        assert len(upgraded["lessons"]["l0"].pop("_versions")) == 6
        del now["lessons"]["l0"]["_versions"], now["lessons"]["l0"]["_edits"]
    assert upgraded == now


def test_an_upgrade_keeps_more_answers_than_a_poll_takes_today() -> None:
    ballots = {f"device {number}": f"{number:03}" + "😀" * 197 for number in range(400)}
    poll = {"kind": "text", "question": "Why?", "options": [], "status": "open", "shown": False}
    old = {"created": 1, "current": "p1", "polls": {"p1": {**poll, "ballots": ballots}}}
    with play(EXAMPLES / "voting", state=old) as later:
        upgraded = teacher(later).state["polls"]["p1"]
        assert (upgraded["_of"], len(upgraded["counts"])) == (ballots, 400)
        assert refused_vote(later, "p1", "One more") == "poll_full"


# --- size -----------------------------------------------------------------------------------


def test_a_ballot_is_small_in_the_state_and_in_the_log(voting: Room) -> None:
    poll_id = create(voting)
    before = len(json.dumps(voting.state))
    for number in range(30):
        vote(voting, poll_id, "1", f"device {number}")
    times = len(json.dumps(voting.state["polls"][poll_id]["_at"]))
    per_choice = (len(json.dumps(voting.state)) - before - times) / 30
    # 500 voters and 50 polls: 2.6 MB of the 5.5 MiB that are allowed
    assert per_choice < 50
    assert times / 30 < 55
