"""What Next and Back do on the presenter's page, played against the server."""

from tests.examples.conftest import teacher
from tests.examples.test_voting_pages import run

ACTIONS = """
    import { actionsFor } from "./presenter/steps.js";
    console.log(JSON.stringify(actionsFor(given, given.lessons[given.lesson])));
"""


def test_next_steps_through_slides_and_past_open_questions_to_the_finale(voting, tmp_path):
    presenter = teacher(voting)

    def add(kind):
        message = {"type": "create_poll", "kind": kind, "question": "Why?", "open": False}
        return presenter.send(message)["poll_id"]

    def press(button):
        action = run(tmp_path, ACTIONS, presenter.state).get(button)
        if action is None:
            return None
        del action["label"]
        presenter.send(action)
        return action["type"], action.get("poll_id")

    slide, asking, rating = add("slide"), add("questions"), add("rating")
    presenter.send({"type": "keep_open", "poll_id": asking})
    assert [press("next") for _ in range(6)] == [
        ("open_poll", slide),
        ("select_poll", asking),
        ("open_poll", rating),
        ("reveal", rating),
        ("show_finale", None),
        None,
    ]
    assert presenter.state["polls"][asking]["status"] == "open"
    assert press("previous") == ("select_poll", rating)
    assert press("next") == ("show_finale", None)
    late = add("rating")
    assert press("next") == ("open_poll", late)
