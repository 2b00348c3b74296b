"""Copies the state for a new host, a part at a time.

A year's lessons take a slow phone longer to copy than the others wait for a leader's heartbeat.
"""

from __future__ import annotations

from typing import Any, Final

from ftweb.app.machine.machine import Machine
from ftweb.raft.types import Json

STEP_MEMBERS: Final = 10_000
"""Members and items that one step copies: about a tenth of a second on a slow phone."""


class GradualCopy:
    """A deep copy of a machine's state, which is whole once :meth:`advance` returns True."""

    def __init__(self, machine: Machine) -> None:
        self._machine = machine
        self._index = machine.applied_index
        self._root: list[Json] = [machine.state]
        self._shallow: list[Any] = [self._root]
        """Copied objects and lists whose members are still the machine's."""

    @property
    def value(self) -> Json:
        return self._root[0]

    def is_of(self, machine: Machine) -> bool:
        """Whether this machine still has the state with which the copy began."""
        return machine is self._machine and machine.applied_index == self._index

    def advance(self) -> bool:
        """Copy the next part, and return whether that was the last."""
        shallow, left = self._shallow, STEP_MEMBERS
        while shallow and left > 0:
            container = shallow.pop()
            left -= 1 + len(container)
            members = container.items() if type(container) is dict else enumerate(container)
            for key, member in members:
                if type(member) is dict or type(member) is list:
                    container[key] = copy = member.copy()
                    shallow.append(copy)
        return not shallow
