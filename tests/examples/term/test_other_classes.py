"""A correction reaches the other classes that had the question, and can be undone."""

import pytest

from tests.examples.term.test_kinds import SHORT

TICKED = [True, ""]


def draft(options="abc", right="a", **more):
    listed = [{"text": text, "right": text == right} for text in options]
    return {"kind": "single", "question": "Well?", "options": listed, **more}


def prepare(school, question):
    members = school.page("seal", {"question": "Well?", **question})["members"]
    return school.do("create_poll", **members, open=False)["poll_id"]


def edit(school, poll_id, question):
    school.start("")
    school.do("edit_poll", poll_id=poll_id, **school.page("seal", question, poll_id)["members"])


def teach(school, group, poll_id, *choices):
    run = school.start(group)
    school.do("open_poll", poll_id=poll_id)
    for at, choice in enumerate(choices):
        school.tap(f"{group}{at}", "set_name", name=f"s{at}")
        school.tap(f"{group}{at}", "vote", poll_id=poll_id, choice=choice)
    school.page("take", "next")
    return run


def correct(school, run, poll_id, right, *also, weight="1"):
    form = [("question", "Well?"), ("weight", weight), (f"right{right}", "on")]
    form += [("option", one) for one in "abc"] + [("also", one) for one in also]
    school.page("correct", run, poll_id, form)


def points(school, run):
    return [row["Points"] for row in school.table("byStudent", run).values()]


def test_a_key_reaches_the_ticked_classes_and_is_undone_in_one(school):
    poll_id = prepare(school, draft())
    a, b, c, now = (teach(school, group, poll_id, "0", "1") for group in "abcd")
    assert school.page("otherClasses", a, poll_id) == {"lesson": TICKED, b: TICKED, c: TICKED}
    assert school.page("otherClasses", now, poll_id) == {a: TICKED, b: TICKED, c: TICKED}
    correct(school, a, poll_id, 1, b, "lesson")
    assert [points(school, run) for run in (a, b, now)] == [[0, 1000]] * 3
    assert school.sees("d1")["scores"]["mine"]["points"] == 1000
    assert points(school, c) == [1000, 0]
    assert [school.page("corrected", run) for run in (a, b, c)] == [[poll_id], [poll_id], []]
    assert school.page("otherClasses", a, poll_id)[c] == [True, "otherKey"]
    school.page("undoCorrection", b, poll_id)
    assert [points(school, run) for run in (a, b)] == [[0, 1000], [1000, 0]]
    assert school.page("corrected", b) == []


def test_a_class_keeps_what_the_correction_did_not_change(school):
    poll_id = prepare(school, draft())
    a, b = (teach(school, group, poll_id, "0", "1") for group in "ab")
    school.start("")
    correct(school, b, poll_id, 0, weight="3")
    correct(school, a, poll_id, 1, b)
    assert points(school, b) == [0, 3000]
    correct(school, a, poll_id, 1, b, weight="2")
    assert points(school, b) == [0, 2000]


def test_a_class_keeps_the_spellings_that_were_accepted_there(school):
    poll_id = prepare(school, SHORT)
    a, b = (teach(school, group, poll_id, "Bogotta", "Bogata", "Lima") for group in "ab")
    school.start("")
    school.page("accept", b, poll_id, ["Bogata"], True)
    school.page("repeatKey", a, poll_id, [*SHORT["accepted"], "Bogotta"], [b, "lesson"])
    assert points(school, b) == [1000, 1000, 0]
    assert school.page("toDraft", poll_id)["accepted"] == [*SHORT["accepted"], "Bogotta"]


@pytest.mark.parametrize("options", ["bac", "axc", "abcd"])
def test_a_class_with_other_options_is_never_corrected(school, options):
    poll_id = prepare(school, draft(options))
    other = teach(school, "a", poll_id, "0", "1")
    edit(school, poll_id, draft())
    run = teach(school, "b", poll_id, "0", "1")
    assert school.page("otherClasses", run, poll_id) == {other: [False, "otherOptions"]}
    assert school.page("repeatKey", run, poll_id, ["2"], [other]).endswith("otherOptions")
    assert "corrections" not in school.room.state["_archive"][other]["about"]


def test_classes_that_were_given_the_question_are_listed(school):
    poll_id = prepare(school, draft(question="Wel?"))
    reworded = teach(school, "a", poll_id, "0")
    edit(school, poll_id, draft())
    same = teach(school, "b", poll_id, "0")
    blank = teach(school, "c", poll_id)
    run = teach(school, "d", poll_id, "0")
    listed = {reworded: [True, "otherWording"], same: TICKED, blank: TICKED}
    assert school.page("otherClasses", run, poll_id) == listed
    school.start("")
    school.do("delete_poll", poll_id=poll_id)
    again = prepare(school, draft())
    last = teach(school, "e", again, "0")
    assert school.page("otherClasses", last, again) == dict.fromkeys([same, blank, run], TICKED)
