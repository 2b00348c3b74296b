"""A lesson goes to another installation as one file."""

import json
import re

import pytest

from ftweb.errors import RequestError
from tests.examples.term.packing import (
    DECK_KEY,
    MAIN,
    PDF,
    SAMPLES,
    describe_lesson,
    encode,
    pack,
    prepare_lesson,
    unpack,
    unseal,
)
from tests.examples.term.page import VOTING, School


@pytest.fixture
def home(script):
    with School(script, key="home") as made:
        yield made


def read_documented_lesson():
    text = (VOTING.parents[1] / "docs" / "reference/lesson-files.md").read_text("utf-8")
    return json.loads(re.search("```json(.*?)```", text, re.DOTALL)[1])


def add_lesson(school, file):
    """Add a file with a new lesson, and return that."""
    assert school.page("fileOffers", file) == [["lesson", "new"]]
    assert school.page("addFile", file) == []
    assert school.page("fileOffers", file) == []
    return describe_lesson(school, list(school.room.state["lessons"])[-1])


def test_a_lesson_arrives_whole_and_with_a_new_key_for_its_slides(home, school):
    lesson_id, _ = prepare_lesson(home)
    file = home.page("saveLessonFile", lesson_id)
    assert home.page("fileOffers", file) == []
    assert add_lesson(school, file) == describe_lesson(home, lesson_id)
    deck = school.room.state["lessons"][lesson_id]["_decks"]["springsa"]
    assert unseal(school, deck["key"]) != DECK_KEY
    assert unpack(school.page("saveLessonFile", lesson_id)) == unpack(file)


def test_a_file_has_no_student_result_or_secret(home):
    lesson_id, poll_id = prepare_lesson(home)
    untaught = unpack(home.page("saveLessonFile", lesson_id))
    home.start("Class 9a", lesson_id)
    home.do("open_poll", poll_id=poll_id)
    home.tap("phone", "set_name", name="Zoe Quill")
    home.tap("phone", "vote", poll_id=poll_id, choice="1")
    home.do("quick_poll", kind="text", question="Where is Zoe?")
    members = unpack(home.page("saveLessonFile", lesson_id))
    assert members == untaught
    text = json.dumps(members[MAIN])
    # All that this school has sealed begins with its key.
    assert not re.findall(r"Zoe|Class|home|_sealed|\"key\"|100, 101", text)
    assert members[MAIN]["questions"][0]["right"] == ["Newton"]
    assert members[members[MAIN]["decks"][0]["file"]["path"]] == PDF


def test_a_lesson_with_a_damaged_or_missing_file_is_not_saved(home):
    lesson_id, _ = prepare_lesson(home)
    files = home.room.state["lessons"][lesson_id]["_files"]
    whole, home.uploads[files["springsa"]["sha256"]] = home.download(files["springsa"]), encode(PDF)
    assert home.page("saveLessonFile", lesson_id) == {
        "problem": "packFileAbsent Springs.pdf Kräfte"
    }
    home.uploads[files["springsa"]["sha256"]] = whole

    def download(file, whole=home.download):
        if file == files["sheetaaa"]:
            raise RequestError("No bridge has it.", code="closed")
        return whole(file)

    home.download = download
    assert home.page("saveLessonFile", lesson_id) == {"problem": "packFileAbsent Übung.docx Kräfte"}


def test_the_documented_lesson_is_added_once_with_salts_that_its_file_does_not_give(home, school):
    file = encode(pack({MAIN: read_documented_lesson(), "springs.pdf": PDF}))
    here, there = add_lesson(home, file), add_lesson(school, file)
    slide, unit, number = here["questions"]
    assert here["files"][slide["page"]["deck"]] == ("Springs", PDF)
    assert re.fullmatch("01:[0-9a-f]{32}", unit["_sealed"])
    assert number["_sealed"].startswith('["9.81±0.05"]:')
    assert here["_order"] == there["_order"]
    assert unit["commitment"] != there["questions"][1]["commitment"]


def test_a_saved_lesson_that_is_edited_by_hand_updates_its_original(home):
    lesson_id, _ = prepare_lesson(home)
    members = unpack(home.page("saveLessonFile", lesson_id))
    deck, other = members[MAIN]["decks"][0]["file"], PDF.replace(b"Topic", b"Theme")
    members[deck["path"]] = other
    del deck["sha256"]
    members[MAIN]["questions"][0]["right"] = ["Joule"]
    file = encode(pack(members))
    assert home.page("fileOffers", file) == [["lesson", "newer"]]
    assert home.page("addFile", file) == []
    assert home.page("fileOffers", file) == []
    lesson = describe_lesson(home, lesson_id)
    assert lesson["questions"][0]["_sealed"].startswith("10:")
    assert lesson["files"][lesson["questions"][1]["page"]["deck"]] == ("Springs", other)


@pytest.mark.sample(2)
@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
@pytest.mark.parametrize("folder", ["", "Forces/", "Forces\\"])
def test_a_zip_from_windows_or_a_mac_is_the_same_lesson(school, folder, encoding):
    lesson = read_documented_lesson()
    lesson["decks"][0]["file"]["path"] = "Kr\u00e4fte.pdf"
    plain = pack({MAIN: lesson, "Kr\u00e4fte.pdf": PDF})
    text = json.dumps(lesson, indent=1, ensure_ascii=False).replace("\n", "\r\n").encode(encoding)
    members = {folder + MAIN: text, folder + "Kra\u0308fte.pdf": PDF, f"__MACOSX/._{MAIN}": b"?"}
    add_lesson(school, encode(plain))
    assert school.page("fileOffers", encode(pack(members))) == []


def test_a_file_of_version_1_opens(school):
    lesson = add_lesson(school, encode((SAMPLES / "version-1.ftweb-lesson").read_bytes()))
    assert (lesson["_title"], len(lesson["questions"])) == ("Kräfte", 10)
    assert lesson["files"]["springsa"][1].startswith(b"%PDF-")
    assert lesson["_versions"] == "".join(
        unpack(encode((SAMPLES / "version-1.ftweb-lesson").read_bytes()))[MAIN]["versions"]
    )
    first = school.page("toDraft", lesson["_order"][4])
    assert (first["kind"], first["accepted"]) == ("short", ["Bogotá", "Santa Fe: l'ancienne"])


def test_an_earlier_version_from_before_a_limit_was_lowered_does_not_stop_saving(school):
    question = {"kind": "single", "options": ["a", "b"]}
    poll_id = school.do("create_poll", **question, question="Why?", open=False)["poll_id"]
    school.do("edit_poll", poll_id=poll_id, **question, question="How?", is_correction=True)
    state = school.room.state
    *_, (mark, edit) = state["lessons"]["l0"]["_edits"].items()
    before = {"question": "x" * 3_000, "options": [str(at) for at in range(26)]}
    edit["correction"]["before"].update(before)
    school.restart(state)
    [lesson] = school.page("readFile", school.page("saveLessonFile", "l0"))
    # Not by position: JavaScript lists a mark that has only digits first.
    assert lesson["edits"][mark]["correction"]["before"].items() >= before.items()
