"""A teacher's laptops, each a school of its own, and what she does on them."""

import copy

from tests.examples.term.page import School

OPTIONS = ["A", "B", "C"]


class Laptop(School):
    @classmethod
    def restore(cls, script, other):
        """Return a laptop that starts from a backup of another."""
        backup = other.back_up()
        laptop = cls(script, copy.deepcopy(backup["saved"]), key=other.key)
        laptop.uploads = dict(backup["files"])
        laptop.room.wait(max(0, other.do("clock") - laptop.do("clock")))
        return laptop

    def prepare(self, title, tag=None, questions=("Why?",)):
        """Add a lesson in which A is always right."""
        lesson_id = self.do("create_lesson", title=title, tag=tag)["lesson_id"]
        for text in questions:
            self.add_question(lesson_id, text)
        return lesson_id

    def add_question(self, lesson_id, text, **members):
        key = self.page("makeKey", [True, False, False])["key"]
        question = {"kind": "single", "question": text, "options": OPTIONS, "key": key, **members}
        return self.do("add_polls", lesson_id=lesson_id, questions=[question])["poll_ids"][0]

    def begin(self, group, lesson_id, names):
        """Start a class, to which each student brings a new phone."""
        run = self.start(group, lesson_id)
        self.desks = {name: f"{name} {self.do('clock')}" for name in names}
        for name, phone in self.desks.items():
            self.tap(phone, "set_name", name=name)
        return run

    def ask(self, poll_id, answers):
        self.do("open_poll", poll_id=poll_id)
        for name, choice in answers.items():
            self.tap(self.desks[name], "vote", poll_id=poll_id, choice=str(choice))

    def end(self):
        self.start("", self.room.state["lesson"])

    def teach(self, group, lesson_id, answers):
        """Each student gives the same answer to all of a lesson's questions."""
        run = self.begin(group, lesson_id, answers)
        for poll_id in self.room.state["lessons"][lesson_id]["_order"]:
            self.ask(poll_id, answers)
        self.end()
        return run

    def correct(self, run, poll_id, also=(), **changes):
        """Correct a class's question in the dialog, and tick ``also``: runs, or "lesson".

        ``changes`` may have ``right``, ``weight`` (0 leaves it out), ``question`` and ``options``.
        """
        self.page("correctParts", run, poll_id, changes, list(also))

    def add(self, source, keys=None):
        backup = source if isinstance(source, dict) else source.back_up()
        return self.page("addBackup", backup, keys)

    def list_offers(self, source):
        """Each offer's kind, its title or class, its relation, and whether it is ticked."""
        offers = self.page("offers", source if isinstance(source, dict) else source.back_up())
        return [
            (one["kind"], one["title"] or one["className"], one["relation"], one["ticked"])
            for one in offers
        ]

    def list_lessons(self):
        """The questions of each lesson that has any, with its title."""
        state = self.room.state
        return sorted(
            (lesson["_title"], [state["_questions"][one]["question"] for one in lesson["_order"]])
            for lesson in state["lessons"].values()
            if lesson["_order"]
        )

    def list_marks(self, group):
        """By student, her cell in each lesson of the term. Before she enrolled, she is absent."""
        header, *rows = self.page("term", group)
        end = len(header) - (header[-1] == "Note")
        missed = {"not yet enrolled": "absent"}
        return {row[0]: [missed.get(one, one) for one in row[8:end]] for row in rows}
