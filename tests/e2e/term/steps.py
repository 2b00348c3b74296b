"""Orders the term's steps, and stops those that depend on a failed one.

A step depends on those before it in its chapter. Chapters share the laptop and its data, but each
makes its own lessons and classes, so it can run alone or after another has failed.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterable
from dataclasses import dataclass

import pytest

from tests.e2e.term.school import School

type Action = Callable[[School], Awaitable[None]]


@dataclass(frozen=True, kw_only=True, eq=False, repr=False)
class TermStep:
    action: Action
    earlier: tuple[TermStep, ...]

    def __repr__(self) -> str:
        return f"{self.action.__module__.rpartition('.')[2]}.{self.action.__name__}"


class Chapter:
    def __init__(self) -> None:
        self.steps: list[TermStep] = []

    def add_step(self, action: Action) -> Action:
        self.steps.append(TermStep(action=action, earlier=tuple(self.steps)))
        return action


class Progress:
    """Takes steps, and remembers which of them have passed."""

    def __init__(self, school: School) -> None:
        self.school = school
        self._passed: dict[TermStep, bool] = {}

    async def require(self, steps: Iterable[TermStep]) -> None:
        """Take those of the steps that were not selected. Fail at once if one has failed."""
        for step in steps:
            if step not in self._passed:
                await self.take(step)
            elif not self._passed[step]:
                pytest.fail(f"Not tried, since the step {step} has failed.", pytrace=False)

    async def take(self, step: TermStep) -> None:
        follows_failure = not next(reversed(self._passed.values()), True)
        self._passed[step] = False
        try:
            if follows_failure or (not step.earlier and await self.school.dialog.count()):
                await self.school.replace_pages()
            if not step.earlier:
                await self.school.clear_desk()
            await step.action(self.school)
            await self.school.check_errors()
        except Exception as error:
            error.add_note(f"In the step {step}. {await self.school.describe()}")
            raise
        self._passed[step] = True
