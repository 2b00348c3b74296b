"""A file that is damaged, foreign, too new or too large is refused for that reason."""

import json
import random
import struct
import zipfile
from functools import reduce
from operator import getitem

import pytest

from tests.examples.term.packing import MAIN, SAMPLES, encode, pack, unpack
from tests.examples.term.page import School

LESSON = (SAMPLES / "version-1.ftweb-lesson").read_bytes()
TERM = (SAMPLES / "version-1.ftweb-term").read_bytes()
GONE = object()
SVG = b'<svg xmlns="http://www.w3.org/2000/svg"><script>alert(1)</script></svg>'
FIELDS = {"flags": (8, "<H"), "packed": (20, "<I"), "size": (24, "<I"), "offset": (42, "<I")}


@pytest.fixture(scope="module")
def read(script):
    with School(script) as school:
        yield lambda content, name="dropped.zip": school.page("readFile", encode(content), name)


def change(file, path, value):
    """Return a file with one value changed. The path begins with the member's name."""
    members = unpack(encode(file))
    holder = reduce(getitem, path[:-1], members)
    if value is GONE:
        del holder[path[-1]]
    else:
        holder[path[-1]] = value
    return pack(members)


def forge(file, name, **fields):
    """Return a zip whose directory says something else about a member."""
    forged, entry = bytearray(file), file.rindex(name.encode()) - 46
    for field, value in fields.items():
        at, form = FIELDS[field]
        struct.pack_into(form, forged, entry + at, value)
    return bytes(forged)


def find_member(ending):
    return next(name for name in unpack(encode(LESSON)) if name.endswith(ending))


@pytest.mark.parametrize(
    "path, value, problem",
    [
        ("version", 3, "packTooNew 3 2"),
        ("version", "1", "packWrongValue version"),
        ("format", "ftweb-term", "packWrongValue format"),
        ("title", GONE, "packLacks title"),
        ("title", "x" * 81, "packTooLong title 80"),
        ("title", "Cut \ud83d", "packHalfCharacter title"),
        ("questions 0 options", ["Newton", "\ude00"], "packHalfCharacter questions 1 options 2"),
        ("questions 0 \ud83d", 1, "packUnknown \ud83d"),
        ("questions", [0] * 551, "packTooLong questions 550"),
        (
            "questions 4 right",
            [f"{at:02000}" for at in range(20)],
            "packLargeQuestion questions 5 29",
        ),
        ("questions 5 unit", " ", "packMisfit questions 6 unit number"),
        ("handouts 0 name", "\ufb2c" * 70, "packWrongValue handouts 1 name"),
        ("id", "../l0", "packWrongValue id"),
        ("id", "constructor", "packWrongValue id"),
        ("versions", ["x"], "packWrongValue versions 1"),
        ("questions", {}, "packWrongValue questions"),
        ("questions", [{"kind": "text", "question": "?"}] * 51, "packLongLesson 50 500"),
        (
            "questions",
            [{"id": "p1", "kind": "text", "question": "?"}] * 2,
            "packTwice questions 2 id",
        ),
        ("__proto__", {"title": "x"}, "packUnknown __proto__"),
        ("questions 0 rigth", ["Newton"], "packUnknown questions 1 rigth"),
        ("questions 0 question", " \u200b", "packWrongValue questions 1 question"),
        ("questions 0 kind", "essay", "packWrongValue questions 1 kind"),
        ("questions 0 seconds", 1, "packWrongValue questions 1 seconds"),
        ("questions 0 options", ["Newton", "Newton "], "packMisfit questions 1 options single"),
        ("questions 0 unit", "N", "packMisfit questions 1 unit single"),
        ("questions 0 right", ["Watt"], "packWrongKey questions 1"),
        ("questions 0 right", [1], "packWrongValue questions 1 right 1"),
        ("questions 4 right", GONE, "packWrongKey questions 5"),
        ("questions 5 right", ["9,81"], "packWrongKey questions 6"),
        ("questions 6 right", list("abca"), "packWrongKey questions 7"),
        ("questions 7 right", ["x"], "packWrongKey questions 8"),
        ("questions 8 right", ["😀"], "packWrongKey questions 9"),
        ("decks", [], "packNoDeck questions 2"),
        ("handouts 1 url", "javascript:alert(1)", "packWrongLink handouts 2"),
        ("handouts 1 url", GONE, "packWrongLink handouts 2"),
        ("handouts 1 tag", "sheetaaa", "packTwice handouts 2 tag"),
        ("handouts 0 file path", "../../etc/passwd", "packPartMissing ../../etc/passwd"),
    ],
    ids=lambda value: "gone" if value is GONE else ascii(value)[:30],
)
def test_a_mistake_in_a_lesson_is_named(read, path, value, problem):
    steps = [int(step) if step.isdigit() else step for step in path.split()]
    said = read(change(LESSON, [MAIN, *steps], value))["problem"]
    assert said.replace(f"{MAIN} ", "").replace("\u203a ", "") == problem


@pytest.mark.parametrize(
    "path, value, problem",
    [
        ("ftweb-term.json version", 3, "packTooNew"),
        ("ftweb-term.json classes", [], "packWrongValue"),
        ("ftweb-term.json classes 0 list", {"a": {"name": 5}}, "packWrongValue"),
        ("ftweb-term.json runs", ["ftweb-runs/1.json"] * 2, "packTwice"),
        ("ftweb-term.json classes 0 name", "9a\ud83d", "packHalfCharacter"),
        ("ftweb-runs/1.json run title", "\ud83d", "packHalfCharacter"),
        ("ftweb-runs/1.json", GONE, "packPartMissing"),
        ("ftweb-runs/1.json run names", GONE, "packLacks"),
        ("ftweb-runs/1.json run order", ["pmissing"], "packWrongValue"),
        ("ftweb-runs/1.json run polls", [], "packWrongValue"),
        ("ftweb-runs/1.json run names _seats", {"__proto__": {}}, "packUnknown"),
        ("ftweb-runs/1.json corrections", {"p1": {"at": 1, "to": "x"}}, "packWrongValue"),
        ("ftweb-lessons/1.json questions 0 right", ["Watt"], "packWrongKey"),
    ],
    ids=lambda value: "gone" if value is GONE else ascii(value)[:40],
)
def test_a_mistake_in_a_term_is_named(read, path, value, problem):
    steps = [int(step) if step.isdigit() else step for step in path.split()]
    assert read(change(TERM, steps, value))["problem"].split()[0] == problem


@pytest.mark.parametrize("content", [SVG, b"<!doctype html><script>alert(1)</script>"])
def test_a_picture_or_a_pdf_must_be_one(read, content):
    file = change(LESSON, ["evil.png"], content)
    reference = {"path": "evil.png", "type": "image/png"}
    picture = change(file, [MAIN, "questions", 0, "picture", "file"], reference)
    assert read(picture) == {"problem": "packNoPicture evil.png"}
    deck = change(file, [MAIN, "decks", 0, "file"], reference)
    assert read(deck) == {"problem": "packNoPdf evil.png"}


def test_a_member_that_is_missing_or_exchanged_is_named(read):
    pdf = find_member(".pdf")
    assert read(change(LESSON, [pdf], GONE)) == {"problem": f"packPartMissing {pdf}"}
    assert read(change(LESSON, [pdf], b"%PDF-1.4")) == {"problem": f"packWrongHash {pdf}"}
    assert read(LESSON.replace(b"Topic", b"Tonic")) == {"problem": f"packPartDamaged {pdf}"}
    assert read(forge(LESSON, pdf, offset=2**31)) == {"problem": f"packPartDamaged {pdf}"}
    assert read(forge(LESSON, pdf, flags=1)) == {"problem": "packLocked"}


def test_a_document_that_is_no_json_is_named(read):
    assert read(pack({MAIN: b'{"format": '}))["problem"].startswith(f"packNotJson {MAIN}")
    nested = pack({MAIN: b"[" * 100_000 + b"]" * 100_000})
    assert read(nested)["problem"].startswith(f"packWrongValue {MAIN}")
    assert read(pack({MAIN: '"Kräfte"'.encode("cp1252")})) == {"problem": f"packNotUtf8 {MAIN}"}
    assert read(pack({MAIN: b"null"})) == {"problem": f"packWrongValue {MAIN}"}


def test_half_a_character_in_a_note_is_mended(read):
    (lesson,) = read(change(LESSON, [MAIN, "questions", 0, "flag"], "Cut \ud83d"))
    assert next(iter(lesson["questions"].values()))["_flag"] == '"Cut \ufffd"'


def test_a_bomb_is_not_unpacked(read):
    bomb = pack({MAIN: b" " * 17_000_000})
    assert read(bomb) == {"problem": f"packPartLarge {MAIN} 16"}
    assert read(forge(bomb, MAIN, size=100_000)) == {"problem": f"packPartDamaged {MAIN}"}
    assert read(forge(bomb, MAIN, size=10**9)) == {"problem": "packBomb"}
    assert read(forge(bomb, MAIN, size=2**32 - 2)) == {"problem": "packTooLarge 4000"}
    many = pack({MAIN: {}} | {str(at): b"" for at in range(20_000)}, zipfile.ZIP_STORED)
    assert read(many) == {"problem": "packTooMany 20000"}


def test_a_file_that_breaks_off_anywhere_is_refused(read):
    inner_end = LESSON.index(b"PK\x05\x06") + 22  # that of the handout, which is a zip too
    for end in (inner_end, *range(60, len(LESSON), 97), len(LESSON) - 1):
        assert read(LESSON[:end]) == {"problem": "packCutOff"}, end


def test_a_changed_byte_is_noticed_or_harmless(read):
    def describe(lessons):
        return json.dumps([lesson["questions"] for lesson in lessons])

    chance, whole = random.Random(1), describe(read(LESSON))
    for _ in range(300):
        damaged = bytearray(LESSON)
        damaged[at := chance.randrange(len(LESSON))] ^= 1 << chance.randrange(8)
        found = read(bytes(damaged), "Forces.ftweb-lesson")
        is_refused = "problem" in found and found["problem"].startswith("pack")
        assert is_refused or describe(found) == whole, at


def test_other_files_are_told_apart(read, monkeypatch):
    word = pack({"word/document.xml": b"<w/>"})
    assert read(word, "Quiz.docx") is None
    assert read(word[:-9], "Quiz.docx") is None
    for content in (word, b"", b"# Forces"):
        assert read(content, "Forces.ftweb-lesson") == {"problem": "packForeign"}
    assert read(pack({f"a/{MAIN}": {}, f"b/{MAIN}": {}})) == {"problem": "packSeveral"}
    backup = pack({"state": b"{}", "ftweb-backup.json": {}})
    assert read(backup) == read(backup[:-9], "ftweb backup 2027-03-01.zip") == "backup"
    monkeypatch.setattr(zipfile, "ZIP64_LIMIT", 1)  # as if they were gigabytes
    assert read(pack({"state": b"{}", "ftweb-backup.json": {}})) == "backup"
    assert read(pack({"ftweb-backup.json": {}, "state": b"{}"})[:-30], "Monday.zip") == read(
        TERM[:-30]
    )
    assert read(pack(unpack(encode(LESSON))))[0]["_title"] == "Kräfte"
