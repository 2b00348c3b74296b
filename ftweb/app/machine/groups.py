"""The replicated table of which devices are in which group. A group exists while it has members."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping

from ftweb.app.commands import Regrouping
from ftweb.limits import MEMBERSHIPS


class Groups:
    """The members of each group. Its length is the number of all memberships.

    ``saved`` is the output of :meth:`to_json`.
    """

    def __init__(self, saved: Mapping[str, Iterable[str]] | None = None) -> None:
        self._members: dict[str, dict[str, None]] = {}
        self._of: dict[str, dict[str, None]] = {}
        self._count = 0
        for name, members in (saved or {}).items():
            self.apply((name, device_id, True) for device_id in members)

    def __len__(self) -> int:
        return self._count

    def has(self, name: str, device_id: str) -> bool:
        return device_id in self._members.get(name, ())

    def members(self, name: str | None) -> Collection[str]:
        """A group's devices, in the order in which they were added; with None, those of all."""
        return self._of if name is None else self._members.get(name, ())

    def of(self, device_id: str) -> Collection[str]:
        """The names of a device's groups."""
        return self._of.get(device_id, ())

    def apply(self, changes: Iterable[Regrouping]) -> None:
        """Add and remove members, in log order. Additions beyond the limit are left out."""
        for name, device_id, joins in changes:
            if joins == self.has(name, device_id) or (joins and self._count >= MEMBERSHIPS):
                continue
            self._count += 1 if joins else -1
            for table, key, item in ((self._members, name, device_id), (self._of, device_id, name)):
                if joins:
                    table.setdefault(key, {})[item] = None
                elif len(table[key]) > 1:
                    del table[key][item]
                else:
                    del table[key]

    def to_json(self) -> dict[str, list[str]]:
        return {name: list(members) for name, members in self._members.items()}
