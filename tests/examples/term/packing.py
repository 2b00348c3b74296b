"""Makes and takes apart lesson files and term files, which the page has in base 64."""

import base64
import io
import json
import zipfile
from pathlib import Path

from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305

from tests.e2e.pdf import make_pdf
from tests.examples.term.test_kinds import MATCHING, NUMBER, ORDERING, SHORT, listed

SAMPLES = Path(__file__).parent / "samples"
"""A file of each kind and version. They never change, since every release must open them."""
MAIN = "ftweb-lesson.json"
PDF = make_pdf(2)
PNG = base64.b64decode(
    "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP4z8DwHwAFAAH/VscvDQAAAABJRU5ErkJggg=="
)
DECK_KEY = list(range(100, 132))
QUIZ = {
    "kind": "single",
    "options": [{"text": "Joule", "right": False}, {"text": "Newton", "right": True}],
    "explanation": "A joule is energy.",
    "seconds": 30,
}
DRAFTS = [
    QUIZ,
    {"kind": "multiple", "options": [*QUIZ["options"], {"text": "N", "right": True}], "weight": 2},
    SHORT | {"strict": True},
    NUMBER,
    ORDERING | {"partial": True},
    MATCHING,
    {"kind": "rating", "options": listed("قليل", "😀")},
    {"kind": "cloud", "options": []},
]


def encode(content):
    return base64.b64encode(content).decode()


def pack(members, method=zipfile.ZIP_DEFLATED):
    """Return a zip's bytes. A member that is not bytes is written as JSON."""
    with zipfile.ZipFile(buffer := io.BytesIO(), "w", method) as archive:
        for name, content in members.items():
            plain = content if isinstance(content, bytes) else json.dumps(content)
            archive.writestr(zipfile.ZipInfo(name), plain, method)
    return buffer.getvalue()


def unpack(file):
    with zipfile.ZipFile(io.BytesIO(base64.b64decode(file))) as archive:
        members = {name: archive.read(name) for name in archive.namelist()}
    return {
        name: json.loads(one) if name.endswith(".json") else one for name, one in members.items()
    }


def seal(school, value):
    return school.key + json.dumps(value).encode().hex()


def unseal(school, sealed):
    assert sealed.startswith(school.key)
    return json.loads(bytes.fromhex(sealed.removeprefix(school.key)))


def prepare_lesson(school):
    """Add a lesson with one of everything. Return its id, and that of its first question."""
    lesson_id = school.do("create_lesson", title="Kräfte", tag="forcesaa")["lesson_id"]
    questions = [
        school.page("seal", {"question": f"Question {at}?", **draft})["members"]
        for at, draft in enumerate(DRAFTS)
    ]
    picture = school.upload("picture.png", "image/png", PNG).to_dict()
    questions[0]["picture"] = {"manifest": picture, "alt": "A spring"}
    questions[-1]["flag"] = seal(school, "Check this.")
    for number in (2, 1):
        page = {"deck": "springsa", "number": number}
        questions.insert(number, {"kind": "slide", "question": f"Slide {number}", "page": page})
    encrypted = ChaCha20Poly1305(bytes(DECK_KEY)).encrypt(bytes(12), PDF, None)
    deck = school.upload("Springs.slides", "application/octet-stream", encrypted).to_dict()
    # A zip within the zip must not be taken for its end.
    sheet = school.upload("Übung.docx", "application/zip", pack({"a.xml": b"<a/>"})).to_dict()
    own = {"lesson_id": lesson_id}
    key = seal(school, DECK_KEY)
    school.do("add_deck", **own, tag="springsa", name="Springs", key=key, manifest=deck)
    school.do("add_handout", **own, tag="sheetaaa", name="Übung", manifest=sheet)
    school.do("add_handout", **own, tag="linkaaaa", name="More", url="https://example.org/a?b")
    school.do("slides_on_phones", **own, on=True)
    return lesson_id, school.do("add_polls", **own, questions=questions)["poll_ids"][0]


def describe_lesson(school, lesson_id):
    """Return a lesson as the state has it, with all that is sealed or encrypted opened."""
    state = school.room.state
    lesson, questions = state["lessons"][lesson_id], []
    for poll_id in lesson["_order"]:
        question = state["_questions"][poll_id]
        sealed = question.keys() & {"_sealed", "_explanation", "_flag"}
        questions.append(question | {name: unseal(school, question[name]) for name in sealed})
    files = {tag: base64.b64decode(school.download(file)) for tag, file in lesson["_files"].items()}
    for tag, deck in lesson["_decks"].items():
        cipher = ChaCha20Poly1305(bytes(unseal(school, deck["key"])))
        files[tag] = (deck["name"], cipher.decrypt(bytes(12), files[tag], None))
    plain = ("_title", "_order", "_handouts", "_on_phones", "_versions")
    return {name: lesson.get(name) for name in plain} | {"questions": questions, "files": files}
