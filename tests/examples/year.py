"""Builds the voting app's data after years of teaching, for tests and ``benchmarks/years.py``.

A lesson has ten quiz questions with explanations, three of them with a picture, a PDF of twenty
pages, and a handout. Two classes of thirty take it, and the teacher corrects some of their marks.
The app's handlers make one such lesson. The others are copies of it, with their own ids and files.
"""

import hashlib
import json
from itertools import count

from ftweb.client.sealing import KeyPair, seal
from ftweb.files import describe, find_manifests
from ftweb.testing import play
from tests.examples.conftest import EXAMPLES

VOTING = EXAMPLES / "voting"
CLASSES, STUDENTS, QUESTIONS, PICTURES, SLIDES = ("9a", "9b"), 30, 10, 3, 20
KEY = "0100:" + "5a" * 16
CHUNK_BYTES = 64 * 1024
"""Files are tiny, but a PDF has three chunks, as one of 3 MB has."""

QUESTION = "A trolley rolls down a ramp at a steady speed. What can you say about the forces on it?"
OPTIONS = ["Gravity is the largest", "They are balanced", "There is no friction", "None acts on it"]
EXPLANATION = (
    "Its speed and its direction stay the same, so the resultant force is zero. Friction and the "
    "ramp's push together cancel its weight. Look at the diagram again."
)


def spell(number):
    """Return four letters for a number, as half of a tag."""
    return "".join(chr(97 + int(digit)) for digit in f"{number:04}")


class Teacher:
    """Prepares and teaches lessons.

    Attributes:
        files: the content of each file that she has shared, by its manifest.
    """

    def __init__(self, presenter_token="x" * 22):
        self.files, self._key = {}, KeyPair("presenter", presenter_token).public

    def seal(self, value):
        return seal(json.dumps(value, separators=(",", ":")).encode(), self._key)

    def share(self, name, media_type, data):
        manifest = describe(name, media_type, [data], chunk_bytes=CHUNK_BYTES)
        self.files[manifest] = data
        return manifest

    def list_messages(self, stem):
        """Return the messages that prepare the lesson ``l{stem}aaaa``."""
        tags = (stem + spell(number) for number in count())
        lesson_tag, deck = next(tags), next(tags)
        key = {"sealed": self.seal(KEY), "commitment": hashlib.sha256(KEY.encode()).hexdigest()}
        common = {"kind": "single", "question": QUESTION, "options": OPTIONS, "key": key}
        common |= {"seconds": 600, "explanation": self.seal(EXPLANATION)}
        questions = [common | {"tag": next(tags)} for _ in range(QUESTIONS)]
        for question in questions[:PICTURES]:
            file = self.share("picture.jpg", "image/jpeg", question["tag"].encode())
            question["picture"] = {"manifest": file.to_dict(), "alt": "A trolley on a ramp"}
        for number in range(1, SLIDES + 1):
            page = {"page": {"deck": deck, "number": number}, "tag": next(tags)}
            questions.append({"kind": "slide", "question": f"Slide {number}", **page})
        pdf = self.share("Forces.slides", "text/plain", stem.encode().ljust(2 * CHUNK_BYTES + 1))
        sheet = self.share("Worksheet on forces.pdf", "application/pdf", stem.encode())
        slides = {"name": "Forces", "key": self.seal([*range(200, 232)]), "manifest": pdf.to_dict()}
        handout = {"name": sheet.name, "manifest": sheet.to_dict()}
        into = {"lesson_id": f"l{lesson_tag}"}
        return [
            {"type": "create_lesson", "title": f"Forces and motion, {stem}", "tag": lesson_tag},
            {"type": "add_deck", "tag": deck, **slides, **into},
            {"type": "add_polls", "questions": questions, **into},
            {"type": "add_handout", "tag": next(tags), **handout, **into},
        ]

    def give_lesson(self, room, stem):
        """Prepare a lesson, teach it to both classes, and correct their results."""
        page = room.join("teacher", presenter=True)

        def do(type_, /, **members):
            return page.send({"type": type_, **members})

        asked = [page.send(message) for message in self.list_messages(stem)][2]["poll_ids"]
        tags = {name: stem + spell(9000 + number) for number, name in enumerate(CLASSES)}
        for name, tag in tags.items():
            do("start_run", lesson_id=f"l{stem}aaaa", name=name, tag=tag)
            do("put_students", run=f"r{tag}", changes={}, edits=0)
            phones = [room.join(f"{name} {number}") for number in range(STUDENTS)]
            for number, phone in enumerate(phones):
                phone.send({"type": "set_name", "name": f"Student {number}"})
            for poll_id in asked[:QUESTIONS]:
                do("open_poll", poll_id=poll_id)
                for number, phone in enumerate(phones):
                    phone.send({"type": "vote", "poll_id": poll_id, "choice": str(number % 4)})
                do("reveal", poll_id=poll_id, key=KEY, explanation=EXPLANATION)
        do("start_run", lesson_id="l0")
        for tag in tags.values():
            student, *_ = room.archived[f"r{tag}"]["names"]["_students"]
            do("amend_run", run_id=f"r{tag}", sealed=self.seal({"marks": {student: "excused"}}))
            do("amend_run", run_id=f"r{tag}", sealed=self.seal({"marks": {student: 7}}))

    def build_state(self, lessons, *, results=True):
        """Return the state after so many lessons, and leave just its files in ``files``.

        Without ``results`` the archive's files have only their ids, in place of 100 kB each.
        """
        self.files = {}
        with play(VOTING) as room:
            self.give_lesson(room, "zzzz")
            state, runs = room.state, room.archived
        model, contents = {"runs": runs}, self.files
        for part in ("lessons", "_questions", "_archive"):
            model[part] = {key: state[part].pop(key) for key in [*state[part]] if "zzzz" in key}
        text, self.files = json.dumps(model), {}
        for number in range(lessons):
            copy = json.loads(self._replace_files(text, contents, spell(number)))
            for run_id, item in copy["_archive"].items():
                run = copy["runs"][run_id]
                run["date"] = item["about"]["date"] = run["date"] - (lessons - number) * 40_000
                sealed = self.seal(run if results else run_id).encode()
                item["file"] = self.share("archive.sealed", "text/plain", sealed).to_dict()
            for part in ("lessons", "_questions", "_archive"):
                state[part] |= copy[part]
        assert set(find_manifests(state)) == self.files.keys()
        return state

    def write_files(self, folder):
        """Write the files as a bridge stores them, without its flush after each."""
        for manifest, data in self.files.items():
            parts = {f"manifests/{manifest.id}.json": json.dumps(manifest.to_dict()).encode()}
            for at, sha256 in enumerate(manifest.chunks):
                parts[f"chunks/{sha256[:2]}/{sha256}"] = data[at * CHUNK_BYTES :][:CHUNK_BYTES]
            for name, content in parts.items():
                (folder / name).parent.mkdir(parents=True, exist_ok=True)
                (folder / name).write_bytes(content)

    def _replace_files(self, text, contents, stem):
        """Return the model lesson's JSON with another stem in its ids, and with new files."""
        for old, data in contents.items():
            new = self.share(old.name, old.media_type, data.replace(b"zzzz", stem.encode()))
            text = text.replace(json.dumps(old.to_dict()), json.dumps(new.to_dict()))
            text = text.replace(old.id, new.id)
        return text.replace("zzzz", stem)
