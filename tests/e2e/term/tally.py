"""Counts a class's marks without the app, from what its students and its teacher have done."""

from __future__ import annotations

from dataclasses import dataclass, field


@dataclass(frozen=True, kw_only=True)
class LessonTally:
    key: list[str]
    answers: dict[str | None, list[str | None]]
    """By student, or under None for a phone without a name. Whoever is missing was absent."""
    by_hand: dict[str, float | str] = field(default_factory=dict)

    def count_marks(self, name: str) -> float | str:
        if name in self.by_hand:
            return self.by_hand[name]
        if name not in self.answers:
            return "absent"
        return sum(one == right for one, right in zip(self.answers[name], self.key, strict=True))


@dataclass(frozen=True, kw_only=True)
class TermTally:
    students: list[str]
    lessons: list[LessonTally] = field(default_factory=list)

    def list_marks(self, name: str) -> list[float | str]:
        return [lesson.count_marks(name) for lesson in self.lessons]

    def sum_marks(self, name: str) -> tuple[float, int]:
        """Return a student's marks, and those that were possible."""
        earned = sum(one for one in self.list_marks(name) if not isinstance(one, str))
        due = [one for one in self.lessons if one.count_marks(name) != "excused"]
        return earned, sum(len(one.key) for one in due)

    def check_table(self, rows: list) -> None:
        """Fail unless an exported term has these students, totals and marks by lesson."""
        found = {row[0]: [*row[3:5], *row[8 : 8 + len(self.lessons)]] for row in rows[1:]}
        assert len(found) == len(rows) - 1
        assert {name: list(map(str, cells)) for name, cells in found.items()} == {
            name: list(map(str, [*self.sum_marks(name), *self.list_marks(name)]))
            for name in self.students
        }
