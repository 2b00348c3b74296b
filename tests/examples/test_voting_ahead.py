"""What the voting app has phones load ahead of a lesson's questions."""

import json

from ftweb.files.manifest import describe, parse_manifest
from tests.examples.conftest import ada, refused, teacher
from tests.examples.test_voting_lessons import do
from tests.examples.test_voting_slides import files_in, manifest

PICTURE, COPY = manifest("picture"), manifest("copy")
PICTURE_ID = parse_manifest(PICTURE).id
QUESTION = {"kind": "single", "question": "Which?", "options": ["a", "b"], "open": False}


def test_a_phone_learns_of_the_copy_at_once_and_of_its_key_with_the_question(voting):
    poll = do(voting, "create_poll", **QUESTION, picture={"manifest": PICTURE, "alt": "A dog"})
    do(voting, "load_ahead", run="r1", locked={PICTURE_ID: COPY})
    assert ada(voting).state["run"]["locked"] == [parse_manifest(COPY).id]
    assert PICTURE_ID not in json.dumps(ada(voting).state)
    do(voting, "open_poll", poll_id=poll["poll_id"])
    assert ada(voting).state["polls"][poll["poll_id"]]["picture"]["id"] == PICTURE_ID
    do(voting, "start_run", lesson_id="l0")
    assert "copy" not in files_in([voting.state, voting.archived["r1"]])


def test_a_list_counts_only_in_its_own_run(voting):
    do(voting, "load_ahead", run="r0", locked={PICTURE_ID: COPY}, maths=True)
    assert files_in(voting.state) == []
    assert "maths" not in ada(voting).state["lessons"]["l0"]
    do(voting, "load_ahead", run="r1", locked={}, maths=True)
    assert ada(voting).state["lessons"]["l0"]["maths"]


def test_phones_are_not_made_to_load_too_much(voting):
    large = describe("copy", "image/gif", 8 * [bytes(2**20)], chunk_bytes=2**20).to_dict()
    message = {"type": "load_ahead", "run": "r1", "locked": {PICTURE_ID: large}}
    assert refused(teacher(voting), message) == "bad_file"
