"""What the voting app shares with a phone that stands by, and what that phone can run."""

import hashlib

import pytest

from ftweb.testing import play
from tests.examples.conftest import EXAMPLES
from tests.examples.standby import Standby
from tests.examples.test_voting_lessons import do

KEY = "10:salt"
QUIZ = {"kind": "single", "question": "Today?", "options": ["a", "b"], "seconds": 30} | {
    "key": {"sealed": "00", "commitment": hashlib.sha256(KEY.encode()).hexdigest()}
}


def prepare_class(room):
    """Start a class beside another lesson, a paused run and an archived one."""
    other = do(room, "create_lesson", title="Next week")
    for name in ("8a", "8b"):
        do(room, "start_run", **other, name=name)
        do(room, "create_poll", kind="text", question="Secret?")
    do(room, "select_lesson", lesson_id="l0")
    do(room, "rename_run", name="9a")
    listed = {"s1": {"name": "Ada", "code": "ABC234"}, "s2": {"name": "Ben", "code": "DEF234"}}
    do(room, "put_students", run=room.state["run"]["id"], changes=listed, edits=0)
    drafts = [QUIZ, {"kind": "text", "question": "Why?"}, {"kind": "questions", "question": "Ask"}]
    return do(room, "add_polls", lesson_id="l0", questions=drafts)["poll_ids"]


def test_a_phone_runs_every_step_of_a_lesson_that_has_begun(voting):
    quiz, text, asking = prepare_class(voting)
    do(voting, "select_poll", poll_id=quiz)
    phone = Standby(voting)
    ada, ben, cem = map(voting.join, ("ada", "ben", "cem"))
    for page, name in ((ada, "Ada"), (ben, "Ben"), (cem, "Cem")):
        page.send({"type": "set_name", "name": name})
    do(voting, "keep_open", poll_id=asking)
    do(voting, "open_poll", poll_id=quiz)
    for page in (ada, ben):
        page.send({"type": "vote", "poll_id": quiz, "choice": "0"})
    ben.send({"type": "withdraw_vote", "poll_id": quiz})
    voting.wait(40)
    do(voting, "reveal", poll_id=quiz, key=KEY)
    do(voting, "take_back", **do(voting, "ask_again", poll_id=quiz))
    do(voting, "take_back", **do(voting, "quick_poll", kind="rating", question="Clear?"))
    do(voting, "open_poll", poll_id=text)
    ada.send({"type": "vote", "poll_id": text, "choice": "So"})
    do(voting, "moderate", poll_id=text, answer="So", show=False)
    for step in ("show_results", "hide_results", "close_poll", "tally"):
        do(voting, step, poll_id=text)
    do(voting, "remove_name", device_id=cem.device_id)
    (other := voting.join("ada's other")).send({"type": "claim_name", "name": "Ada"})
    do(voting, "answer_claim", device_id=other.device_id, name="Ada", allow=True)
    do(voting, "settings", board=False)
    do(voting, "start_paced", phones_host=True)
    do(voting, "end_paced")
    do(voting, "show_finale", keys={})
    assert phone.left_to_presenter == []
    assert voting.failures == []
    assert phone.read_whole_state() == voting.state
    received = "".join(phone.received)
    assert not [
        one for one in ("Next week", "Secret?", "8a", "8b", "ABC234") if f'"{one}"' in received
    ]


@pytest.mark.parametrize("is_running", [False, True])
def test_stored_data_keeps_all_but_a_running_lesson_private(voting, is_running):
    quiz, *_ = prepare_class(voting)
    if is_running:
        do(voting, "open_poll", poll_id=quiz)
    stored = voting.state
    del stored["_ftweb_private"]
    with play(EXAMPLES / "voting", state=stored, version=8) as room:
        (snapshot,) = Standby(room).received
    assert ("Today?" in snapshot) == is_running
    assert not [
        one for one in ("Next week", "Secret?", "8a", "8b", "ABC234") if f'"{one}"' in snapshot
    ]
