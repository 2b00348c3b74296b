"""A claim gives nobody the ballots of another student."""

import pytest

from ftweb.testing import play
from ftweb.testing.room import Room
from tests.examples.conftest import EXAMPLES, refused, teacher
from tests.examples.test_voting_app import create, vote
from tests.examples.test_voting_lessons import KEY, committed, do, name, scores

RIGHT, WRONG = "1", "0"


def quiz(room: Room, **choices: str) -> None:
    poll_id = create(room, key=committed())
    for who, choice in choices.items():
        vote(room, poll_id, choice, who)
    do(room, "reveal", poll_id=poll_id, key=KEY)


def claim(room: Room, who: str, wanted: str, *, allowed: bool = True) -> None:
    page = room.join(who)
    page.send({"type": "claim_name", "name": wanted})
    if allowed:
        do(room, "answer_claim", device_id=page.device_id, name=wanted, allow=True)


def unname(room: Room, who: str) -> None:
    do(room, "remove_name", device_id=room.join(who).device_id)


STEPS = {
    "removed": lambda room: unname(room, "ben"),
    "renamed": lambda room: name(room, "ben"),
    "claiming": lambda room: claim(room, "ben", "Benno", allowed=False),
    "claimed": lambda room: claim(room, "ben", "Benno"),
    "alone": lambda room: quiz(room, ben=RIGHT),
    "both": lambda room: quiz(room, ben=WRONG, anna=RIGHT),
}


@pytest.mark.parametrize(
    "story",
    [
        "removed renamed both both both",
        "alone removed renamed",
        "alone removed claiming",
        "alone removed claimed",
        "removed alone",
        "both removed",
        "both both",
    ],
)
def test_who_took_anothers_name_keeps_their_own_ballots(voting: Room, story: str) -> None:
    name(voting, "benno")
    voting.join("ben").send({"type": "set_name", "name": "Anna"})
    for step in story.split():
        STEPS[step](voting)
    polls = voting.state["polls"]
    claim(voting, "anna", "Anna")
    assert voting.state["polls"] == polls
    assert scores(voting, "anna")["mine"]["points"] == 1000 * story.count("both")
    roll = voting.state["lessons"]["l0"]["names"]
    assert [device for device, held in roll["_of"].items() if held == "Anna"] == [
        voting.join("anna").device_id
    ]
    assert "Anna" not in str([roll.get(member) for member in ("_former", "_removed", "claims")])


def test_a_former_name_that_1_1_has_saved_moves_nothing() -> None:
    with play(EXAMPLES / "voting") as room:
        name(room, "ben")
        quiz(room, ben=RIGHT)
        saved, ben = room.state, room.join("ben").device_id
    saved["lessons"]["l0"]["names"] |= {"_removed": ["Anna"], "_former": {ben: "Anna"}}
    with play(EXAMPLES / "voting", state=saved, version=3) as room:
        claim(room, "anna", "Anna")
        assert room.state["polls"] == saved["polls"]


def test_a_claim_ends_when_a_newcomer_takes_the_name(voting: Room) -> None:
    name(voting, "anna", "ben")
    claim(voting, "late", "Ben", allowed=False)
    claim(voting, "ben", "Anna")
    voting.join("another ben").send({"type": "set_name", "name": "Ben"})
    allow = {"type": "answer_claim", "name": "Ben", "allow": True}
    late = voting.join("late").device_id
    assert refused(teacher(voting), allow | {"device_id": late}) == "bad_name"


def test_who_changes_browser_during_a_question_keeps_the_first_answer(voting: Room) -> None:
    name(voting, "anna")
    quiz(voting, anna=RIGHT)
    quiz(voting, anna=WRONG, again=RIGHT)
    claim(voting, "again", "Anna")
    assert [list(poll["_of"].items()) for poll in voting.state["polls"].values()] == [
        [(voting.join("again").device_id, choice)] for choice in (RIGHT, WRONG)
    ]
