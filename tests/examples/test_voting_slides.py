"""The voting app's handlers for slides and handouts."""

import json

import pytest

from ftweb.files.manifest import describe, find_manifests
from tests.examples.conftest import ada, refused, teacher
from tests.examples.test_voting_app import create
from tests.examples.test_voting_lessons import do, order

DECK = {"lesson_id": "l0", "tag": "deckdeck"}
LINK = {"type": "add_handout", "lesson_id": "l0", "tag": "linklink", "name": "Reading"}


def tag(number):
    return f"{number:08}".translate(str.maketrans("0123456789", "abcdefghij"))


def manifest(name):
    return describe(name, "application/pdf", [name.encode()], chunk_bytes=2**20).to_dict()


def files_in(value):
    return sorted(one.name for one in find_manifests(value))


def add_slides(voting, count):
    do(voting, "add_deck", **DECK, name="Optics", key="sealed", manifest=manifest("Optics"))
    slide = {"kind": "slide", "question": "Slide"}
    pages = [
        slide | {"tag": tag(at), "page": {"deck": DECK["tag"], "number": at + 1}}
        for at in range(count)
    ]
    for at in range(0, count, 50):
        do(voting, "add_polls", lesson_id="l0", questions=pages[at : at + 50])
    return [f"p{one['tag']}" for one in pages]


def supply(voting, poll_id):
    """Returns the pages that a phone then has."""
    do(voting, "show_pages", manifest=manifest(poll_id), parts={poll_id: [0, 4, 9]})
    return list(ada(voting).state["run"].get("pages", ()))


def test_phones_get_only_the_slide_on_the_screen_and_only_if_the_teacher_wants(voting):
    first, second = add_slides(voting, 2)
    do(voting, "open_poll", poll_id=first)
    assert supply(voting, first) == []
    do(voting, "slides_on_phones", lesson_id="l0", on=True)
    assert supply(voting, second) == []
    assert supply(voting, first) == ["deckdeck1"]
    do(voting, "open_poll", poll_id=second)
    assert supply(voting, second) == ["deckdeck2"]
    assert files_in(voting.state) == ["Optics", second]
    assert "Optics" not in json.dumps(ada(voting).state)
    do(voting, "slides_on_phones", lesson_id="l0", on=False)
    assert supply(voting, second) == []


def test_a_self_paced_lesson_has_all_its_slides_and_leaves_no_pictures(voting):
    first, second = add_slides(voting, 2)
    do(voting, "slides_on_phones", lesson_id="l0", on=True)
    do(voting, "start_paced")
    supply(voting, first)
    assert supply(voting, second) == ["deckdeck1", "deckdeck2"]
    do(voting, "start_run", lesson_id="l0")
    assert not {first, second} & set(files_in([voting.state, voting.archived["r1"]]))


def test_the_longest_deck_is_removed_at_once_and_the_questions_stay(voting):
    question = create(voting)
    do(voting, "open_poll", poll_id=add_slides(voting, 500)[7])
    do(voting, "remove_deck", **DECK)
    state = voting.state
    assert order(voting) == list(state["polls"]) == list(state["_questions"]) == [question]
    assert (state["current"], files_in(state)) == (None, [])


def test_students_see_only_the_handouts_of_their_lesson(voting):
    def seen():
        lessons = ada(voting).state["lessons"].values()
        return [one["name"] for lesson in lessons for one in lesson.get("handouts", ())]

    other = do(voting, "create_lesson")
    teacher(voting).send(LINK | {"url": "https://example.org/"})
    do(voting, "add_handout", **other, tag=tag(1), name="Exam", manifest=manifest("Exam"))
    assert seen() == []  # she may only be preparing it
    do(voting, "start_run", lesson_id="l0")
    assert seen() == ["Reading"]
    do(voting, "start_run", lesson_id="l0", waiting=True)
    assert seen() == []
    do(voting, "quick_poll", kind="rating", question="?")
    assert seen() == ["Reading"]
    do(voting, "select_lesson", **other)
    assert seen() == []
    do(voting, "start_run", **other)
    assert seen() == ["Exam"]
    do(voting, "remove_handout", **other, tag=tag(1))
    assert seen() == files_in(voting.state["lessons"]) == []


@pytest.mark.parametrize("url", ["", "javascript:1", "file:///a", "http:///", "https://a b"])
def test_a_link_is_a_web_address(voting, url):
    assert refused(teacher(voting), LINK | {"url": url}) == "bad_link"


def test_handouts_have_limits_and_are_the_teachers(voting):
    longest = LINK | {"name": "𝄞" * 200, "url": "https://" + "a" * 2000}
    assert refused(ada(voting), longest) == "presenters_only"
    huge = manifest("Film") | {"size": 101 * 2**20, "chunks": ["0" * 64] * 101}
    assert refused(teacher(voting), LINK | {"manifest": huge}) == "bad_file"
    for number in range(20):
        teacher(voting).send(longest | {"tag": tag(number)})
    assert refused(teacher(voting), longest) == "too_many_handouts"
    do(voting, "start_run", lesson_id="l0")
    assert len(ada(voting).state["lessons"]["l0"]["handouts"]) == 20
