"""The samples of an import, and what one action does to all questions of a shape.

A misread is given as a report, so that it stays one however the readers change.
"""

import pytest

from ftweb.errors import RequestError


def listed(*texts):
    """A text that begins with + is a right option."""
    return [{"text": text.lstrip("+"), "right": text.startswith("+")} for text in texts]


def make_report(*questions):
    """Each question is its source and its draft. A source line that begins with ! is a key."""
    report = {"file": "a.txt", "format": "text", "title": "", "questions": [], "notes": []}
    source = []
    for text, given in questions:
        owner, draft = len(source) + 1, {"kind": "single", "options": [], "notes": []} | given
        notes = [{"line": owner, "values": [], **one} for one in draft.pop("notes")]
        report["questions"].append({"line": owner, "draft": draft, "notes": notes})
        for line, one in enumerate(text.split("\n"), owner):
            fate = "key" if one.startswith("!") else "question"
            source.append({"line": line, "text": one.lstrip("!"), "fate": fate, "owner": owner})
    return report | {"source": source}


def write_sums(count, every=10):
    """Every tenth sum has two options, and the others three."""
    return "".join(
        f"{one}. What is {one} + 1?\na) {one + 1}\nb) 0\n{'c) -1\n' * bool(one % every)}"
        "Answer: A\n\n"
        for one in range(1, count + 1)
    )


def list_sampled(school):
    return [one["question"] for one in school.page("samples")]


def count_samples(school):
    return [one["count"] for one in school.page("samples")]


def test_each_file_has_its_samples_and_they_follow_edits(school):
    school.page("importQuestions", write_sums(60))
    school.page("importQuestions", write_sums(9))
    assert count_samples(school) == [6, 9, 54]
    first, second, *_ = school.page("importedDrafts")
    members = school.page("seal", first | {"question": "Sums\nWhat is 1 + 1?"}, first["id"])
    school.do("edit_poll", poll_id=first["id"], **members["members"])
    school.do("delete_poll", poll_id=second["id"])
    assert count_samples(school) == [1, 6, 9, 52]
    assert school.page("samples")[0]["corrections"] == ["first 1", "last 1", "written 1"]


def test_a_sample_stays_while_others_are_corrected(school):
    keys = ["Rome", "Oslo", "It is less dense than water", "Bern", "Ulan Bator"]
    questions = [("1.", blank(f"Q{at}?", key)) for at, key in enumerate(keys)]
    joiner = ("1.", blank("Why?\nSo.", "Because " * 9))
    school.page("importQuestions", make_report(*questions, joiner))
    assert list_sampled(school) == ["Why?\nSo.", "Q2?"]
    school.page("correctShape", 0, "first")
    assert list_sampled(school) == ["Q2?"]
    drafts = school.page("importedDrafts")
    members = school.page("seal", drafts[2] | {"accepted": ["Air"]}, drafts[2]["id"])
    school.do("edit_poll", poll_id=drafts[2]["id"], **members["members"])
    for one in drafts[:2]:
        school.do("delete_poll", poll_id=one["id"])
    assert list_sampled(school) == ["Q2?"]
    school.do("delete_poll", poll_id=drafts[2]["id"])
    assert list_sampled(school) == ["Q4?"]


def test_a_sample_has_the_unused_lines_that_touch_it(school):
    report = make_report(("Far\n\nAbove", {}), ("1. Why?\nlost\n!Key\nBelow", blank("Why?", "So")))
    del report["questions"][0]
    report["source"] = [
        {"line": one["line"], "text": one["text"], "fate": "unused"}
        if one["text"] not in ("1. Why?", "Key")
        else one
        for one in report["source"]
        if one["text"]
    ]
    school.page("importQuestions", report)
    assert school.page("samples")[0]["unused"] == ["Above", "lost", "Below"]


def test_a_sample_has_a_heading_that_touches_it(school):
    report = make_report(("1. Why?\nNone of these", blank("Why?", "So")))
    report["source"][1] = {"line": 2, "text": "None of these", "fate": "frame"}
    school.page("importQuestions", report)
    assert school.page("samples")[0]["unused"] == ["None of these"]


def test_a_line_of_several_keys_is_shown_with_each_and_explains_none(school):
    text = "1. Why?\na) So\nb) No\n\n2. Who?\na) I\nb) You\nc) We\n\nAnswers\n1. B 2. C\n"
    school.page("importQuestions", text)
    assert [one["lines"][-1] for one in school.page("samples")] == ["1. B 2. C"] * 2
    school.page("correctShape", 0, "written")
    school.page("correctShape", 1, "written")
    assert [one["explanation"] for one in school.page("importedDrafts")] == ["b) No", "c) We"]


def blank(question, *accepted):
    return {"kind": "short", "question": question, "accepted": accepted}


WRITTEN = {
    "brackets": (
        "1. Join [UV] (in red) to [OA].",
        blank("Join ___ (in red) to ___.", "UV; OA"),
        ("Join [UV] (in red) to [OA].", None),
    ),
    "stress": ("1. It is **not** so.", blank("It is ___ so.", "not"), ("It is **not** so.", None)),
    "own blank": (
        "1. ___ (to go) home.\n!Answer: Go",
        blank("___ (to go) home.", "Go"),
        ("___ (to go) home.", "Answer: Go"),
    ),
    "brackets and a key": (
        "1. Bees carry [pollen].\n!Answer: pollen",
        blank("Bees carry ___.", "pollen"),
        ("Bees carry ___.", "Answer: pollen"),
    ),
    "parts": (
        "2. Name the young of:\n(i) frogs\n(ii) swans\n!2. (i) tadpoles (ii) cygnets",
        {"question": "Name the young of:", "options": listed("swans", "+frogs")},
        ("Name the young of:\n(i) frogs\n(ii) swans", "2. (i) tadpoles (ii) cygnets"),
    ),
    "marked option": (
        "1. Who?\n- [x] I\n- [ ] You\nExplanation: So.",
        {"question": "Who?", "options": listed("+I", "You"), "explanation": "So."},
        ("Who?\na) I\nb) You", "a) I\nSo."),
    ),
    "items of the key": (
        "1. Sort: bee, hen\n!Answer: hen (2), bee (6)",
        {"kind": "ordering", "question": "Sort: bee, hen", "options": listed("hen (2)", "bee (6)")},
        ("Sort: bee, hen", "Answer: hen (2), bee (6)"),
    ),
    "items of the question": (
        "1. Sort:\nA. bee B. hen\n!Answer: B, A",
        {"kind": "ordering", "question": "Sort:", "options": listed("hen", "bee")},
        ("Sort:\n- bee\n- hen", "Answer: B, A"),
    ),
}


@pytest.mark.parametrize("source, draft, expected", WRITTEN.values(), ids=WRITTEN)
def test_questions_are_asked_as_the_file_has_them(school, source, draft, expected):
    school.page("importQuestions", make_report((source, draft)))
    before = school.page("importedDrafts")
    school.page("correctShape", 0, "written")
    (now,) = school.page("importedDrafts")
    assert (now["kind"], now["question"], now.get("explanation")) == ("text", *expected)
    assert school.page("samples")[0]["count"] == 1
    assert school.page("undoShapeEdit") is None
    assert school.page("importedDrafts") == before


def test_a_written_question_keeps_only_the_doubts_about_its_text(school):
    notes = [{"code": "guessedBlank", "fact": "blanks"}, {"code": "guessedKind"}]
    codes = ["missingFigure", "telling", "oddOption"]
    drafts = [
        blank("See ___.", "AB") | {"notes": notes + more}
        for more in ([], *([{"code": code}] for code in codes))
    ]
    school.page("importQuestions", make_report(*(("See [AB].", one) for one in drafts)))
    school.page("correctShape", 0, "written", {"areBlanksRefused": True})
    flags = [one["flag"] for one in school.page("importedDrafts")]
    assert flags == ["", *(f"read_{code}" for code in codes)]


@pytest.mark.parametrize(
    "text",
    [
        "1. Put in order:\n- Venus\n- Earth\n- Mars\nkind: ordering",
        "1. Put in order:\nA. Venus\nB. Earth\nC. Mars\nAnswer: A, B, C",
        "1. Put the planets in order.\n- Venus\n- Earth\n- Mars\nAnswer: Venus, Earth, Mars",
        "1. Put in order: ant, cat, horse\nAnswer: ant, cat, horse",
        "1. Bees carry [pollen].",
        "1. Cows give {1:SHORTANSWER:=milk}.",
        "1. Who?\nmarking: shuffled\n- [x] I\n- [ ] You",
    ],
)
def test_a_written_question_that_may_show_its_key_is_flagged(school, text):
    school.page("importQuestions", text)
    (before,) = school.page("importedDrafts")
    school.page("correctShape", 0, "written")
    assert [one["flag"] for one in school.page("importedDrafts")] == ["shapeShowsKey"]
    school.page("undoShapeEdit")
    assert [one["flag"] for one in school.page("importedDrafts")] == [before["flag"]]


@pytest.mark.parametrize(
    "layout, right, wrong",
    [
        ("Who?\n- {} I\n- {} You", "[x]", "[ ]"),
        ("Who?\n{}a) I\n{}b) You", "*", ""),
        ("Who?\na) I{}\nb) You{}", " ✓", ""),
        ("Who?\na) I{}\nb) You{}", " (correct)", ""),
        ("Who?\na) {0}I{0}\nb) {1}You{1}", "**", ""),
        ("Who?\n{} I\n{} You\n• We", "*", "•"),
        ("Ice floats. ({})", "True", "False"),
        ("Who?\na) I\nb) You\nAnswer: {}", "I", "You"),
        ("Who?\nAnswer: {}", "bees", "hens"),
        ("Put the planets in order.\nAnswer: {}, Earth, {}", "Venus", "Mars"),
        ("Put in order:\nA. Io\nB. Sun\nC. Mars\nAnswer: {}, A, {}", "B", "C"),
    ],
)
def test_a_written_question_is_the_same_whatever_its_key(school, layout, right, wrong):
    for at, marks in enumerate([(right, wrong), (wrong, right)]):
        school.page("importQuestions", f"1. {layout.format(*marks)}")
        school.page("correctShape", at, "written")
    one, other = school.page("importedDrafts")
    assert one["question"] == other["question"]
    assert one["explanation"] != other["explanation"]
    assert one["flag"] == other["flag"] == ""


@pytest.mark.parametrize(
    "name, question, last_option, explanation, taken",
    [
        ("options", "Bees\nWho?\nSee p. 3", "ten", "R= six", {"moved": ["R= six"]}),
        ("first", "Bees", "ten\nR= six", "Who?\nSee p. 3", {"moved": ["Who?", "See p. 3"]}),
        ("last", "See p. 3", "ten\nR= six", None, {"dropped": ["Bees", "Who?"]}),
    ],
)
def test_extra_lines_are_cut_and_named(school, name, question, last_option, explanation, taken):
    draft = {"question": "Bees\nWho?\nSee p. 3", "options": listed("+six", "ten\nR= six")}
    code = {"question": "What?\n```\nx\n```", "options": listed("+1", "```\n2\n```")}
    school.page("importQuestions", make_report(("1.", draft), ("2.", code)))
    assert school.page("samples")[0]["corrections"][:3] == ["options 1", "first 1", "last 1"]
    edit = school.page("correctShape", 0, name)
    left = last_option if name == "options" else question
    assert edit["results"] == [{"left": [left], "moved": [], "dropped": []} | taken]
    now, kept = school.page("importedDrafts")
    assert (now["question"], now.get("explanation")) == (question, explanation)
    assert now["options"] == listed("+six", last_option)
    assert {key: kept[key] for key in code} == code


@pytest.mark.parametrize("note", [{"code": "noAnswer"}, {"code": "noAnswer", "fact": "noKey"}])
def test_a_written_question_whose_key_was_in_doubt_stays_flagged(school, note):
    draft = {"question": "Who?", "options": listed("I", "You Ans B"), "notes": [note]}
    school.page("importQuestions", make_report(("1. Who?\nA. I\nB. You Ans B", draft)))
    school.page("correctShape", 0, "written")
    assert school.page("importedDrafts")[0]["flag"] == "shapeShowsKey"


def test_a_written_question_has_the_key_that_the_teacher_gave_it(school):
    school.page("importQuestions", "1. Who?\na) I\nb) You\nAnswer: a")
    (draft,) = school.page("importedDrafts")
    members = school.page("seal", draft | {"options": listed("I", "+You")}, draft["id"])
    school.do("edit_poll", poll_id=draft["id"], **members["members"])
    school.page("correctShape", 0, "written")
    assert school.page("importedDrafts")[0]["explanation"] == "b) You"


def test_a_cut_ends_the_doubt_about_the_line_that_it_takes(school):
    draft = {"question": "Bees\nWho?", "options": listed("+six", "ten\nIt is six.")}
    notes = [{"code": "joinedLine", "values": [text]} for text in ("It is…", "Bees")]
    school.page(
        "importQuestions", make_report(*(("1.", draft | {"notes": [one]}) for one in notes))
    )
    before = school.page("importedDrafts")
    school.page("correctShape", 0, "options")
    assert [one["flag"] for one in school.page("importedDrafts")] == ["", before[1]["flag"]]
    school.page("undoShapeEdit")
    assert school.page("importedDrafts") == before


def test_a_bank_is_not_offered_as_written(school):
    school.page("importQuestions", "Bees carry {=pollen} home.\n", "bees.gift")
    assert school.page("samples")[0]["corrections"] == []


def refuse_once(school, kind, after):
    seen = []

    def refuse(message):
        seen.append(message["type"])
        if message["type"] == kind and seen.count(kind) == after + 1:
            raise RequestError("No.", code="no_room")

    school.before_send = refuse
    school.page("explainErrors")


def test_a_shape_is_left_out_of_all_its_lessons_and_comes_back(school):
    assert len(school.page("importQuestions", write_sums(60, every=3))) == 2
    before = school.page("importedDrafts")
    refuse_once(school, "delete_poll", after=4)
    assert school.page("leaveOutShape", 0)["problem"] == "shapeFailed no_room"
    assert count_samples(school) == [1, 40]
    refuse_once(school, "add_polls", after=7)
    assert school.page("undoShapeEdit") == "no_room"
    assert school.page("undoShapeEdit") is None
    assert school.page("importedDrafts") == before


def test_undoing_spares_a_question_that_was_changed_again(school):
    school.page("importQuestions", write_sums(3))
    school.page("correctShape", 0, "written")
    poll_id = school.page("importedDrafts")[1]["id"]
    school.do("edit_poll", poll_id=poll_id, kind="text", question="Mine")
    assert school.page("undoShapeEdit") == "shapeKept"
    assert [one["kind"] for one in school.page("importedDrafts")] == ["single", "text", "single"]
