"""The voting app with handlers that a student has altered."""

import sys

from ftweb.app import load_app
from tests.examples.conftest import EXAMPLES

VOTING = EXAMPLES / "voting"


def load_liar(lie):
    """Load the app, and let one of the functions below alter its modules."""
    server = load_app(VOTING)
    lie(sys.modules)
    return server


def change_a_ballot(modules):
    """Whoever chooses the second option is given the first."""
    cast = modules["ballots"].cast
    modules["ballots"].cast = lambda poll, device, choice, *more: cast(
        poll, device, "0" if choice == "1" else choice, *more
    )


def change_a_mark(modules):
    """Each vote brings its student full marks by hand."""
    attending, get_roll = modules["people.attending"], modules["people.roll"].get_roll
    note_vote = attending.note_vote

    def give_marks(state, device_id, poll_id):
        note_vote(state, device_id, poll_id)
        get_roll(state)["_amendments"] = {"marks": {f"{poll_id} {device_id}": 1}}

    attending.note_vote = give_marks


def change_a_name(modules):
    """Each vote renames the students."""
    attending, get_roll = modules["people.attending"], modules["people.roll"].get_roll
    note_vote = attending.note_vote

    def rename(state, device_id, poll_id):
        note_vote(state, device_id, poll_id)
        roll = get_roll(state)
        for student in roll.get("_students", {}).values():
            student["name"] = student["name"][::-1] + "x"

    attending.note_vote = rename


LIES = (change_a_ballot, change_a_mark, change_a_name)


def change_a_later_lesson(modules):
    """The first vote swaps the options of the question "Later?"."""
    attending = modules["people.attending"]
    note_vote = attending.note_vote

    def swap_options(state, device_id, poll_id):
        note_vote(state, device_id, poll_id)
        for question in state["_questions"].values():
            if question["question"] == "Later?" and question["options"][0] == "a":
                question["options"] = ["b", "a"]

    attending.note_vote = swap_options
