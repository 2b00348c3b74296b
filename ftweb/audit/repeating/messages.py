"""Defines the request for trials, and what they find."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, Final, Literal

import msgspec

from ftweb.app import Machine, commands
from ftweb.protocol.frames import Source
from ftweb.raft.types import Index

type Cause = Literal["chance", "clock", "order", "hash", "global", "import", "outside", "unknown"]

_CAUSES: Final[dict[Cause, str]] = {
    "chance": "{} gives other numbers each time. Use server.random.",
    "clock": "{} gives another time on each device. Use server.time().",
    "order": "{} has another order on each device. Use sorted(), with a key that leaves no ties.",
    "hash": "{} gives another number on each device. Use hashlib.",
    "global": "handlers change {}, which other devices do not have. Put it into the state.",
    "import": "{} gets another value on each device, from random numbers, the clock or the order "
    "of a set. Make it constant, or put it into the state.",
    "outside": "{} acts outside the app, which a trial does not allow. Use the state.",
    "unknown": "a variable or cache that outlives the handler, or a library that uses the order of "
    "a set, random numbers or the clock. Use the state, server.random and server.time().",
}


class TrialRequest(msgspec.Struct, frozen=True, kw_only=True):
    """Asks whether the handlers in a stretch of a log are repeatable."""

    snapshot: str
    """The machine before the entries; empty if they begin with the genesis."""
    entries: list[tuple[Index, Any]]
    first: Index = 0
    """Earlier entries are only applied."""
    senders: dict[str, Source] = {}
    """By proof, for a log whose requests are not signed."""
    own: commands.Request | commands.Runs | None = None
    """What the asking process has computed for the only entry. It counts as one more run."""


class UnrepeatableHandler(msgspec.Struct, frozen=True, kw_only=True):
    """A handler, job or presence function whose results cannot be checked."""

    name: str
    file: str
    """From the app's folder."""
    line: int
    place: str
    """Where the results differ. It may quote keys of the state, but no values.

    Empty if the trials agree, but prove nothing because of the cause."""
    cause: Cause
    culprit: str = ""
    """The call, set or variable that is to blame, with its file and line."""

    @property
    def location(self) -> str:
        """The file and line of the function."""
        return f"{self.file}:{self.line}"

    @property
    def key(self) -> str:
        """What findings about the same function have in common."""
        return f"{self.name} {self.location}"

    def __str__(self) -> str:
        handler = f"Handler {self.name} ({self.location})"
        cause = _CAUSES[self.cause].format(self.culprit)
        if not self.place:
            return f"{handler} could not be checked: {cause}"
        return (
            f"{handler} is not repeatable: two runs with the same input differ in {self.place}. "
            f"Likely cause: {cause}"
        )


def split_steps(
    machine: Machine, command: commands.Command
) -> Iterator[tuple[Machine, commands.Request | commands.Runs]]:
    """Yield each call of the app in a command as a command, with the machine before it."""
    if type(command) is commands.Request:
        yield machine, command
    elif type(command) is commands.Runs:
        if len(command.runs) > 1:
            machine = machine.copy()
        for left, run in zip(range(len(command.runs), 0, -1), command.runs, strict=True):
            yield machine, (step := commands.Runs(at=command.at, runs=[run]))
            if left > 1:
                machine.apply(machine.applied_index + 1, step)
