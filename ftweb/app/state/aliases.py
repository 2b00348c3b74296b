"""Expands *aliases*, by which presenters see a hidden member in the place of a public one.

An object with ``"_ftweb_alias": ["counts", "_all"]`` has the value of its ``_all`` under
``counts`` too, in a presenter's view and in the archive's files. The state holds that value once,
and everybody else sees the object's own ``counts``.

An alias counts only in an object that is outside every list, so that its path stays the same, and
outside every other object with an alias, so that a view is at most twice as large as the state.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final, NamedTuple

import msgspec

from ftweb.app.state import payload
from ftweb.app.state.draft import escape
from ftweb.raft.types import Json

MARKER: Final = "_ftweb_alias"

type Operation = dict[str, Json]


class Alias(NamedTuple):
    name: str
    source: str


def expand(value: Json) -> Json:
    """Return a value with its aliases filled in. It shares what lies within them, and all lists."""
    if type(value) is not dict:
        return value
    if (alias := _read_alias(value)) is None:
        return {name: expand(member) for name, member in value.items()}
    if alias.source in value:
        return value | {alias.name: value[alias.source]}
    return {name: member for name, member in value.items() if name != alias.name}


class Tracker:
    """Turns the changes of a state into the changes of its :func:`expand`.

    An operation does not show whether its object has an alias, so this keeps their paths.
    """

    def __init__(self, state: Json = None) -> None:
        self._aliases = dict(_find_aliases(state, ""))

    def translate(self, patch: list[Operation], state: Json) -> list[Operation]:
        """Return the patch for the expanded state. Call it once for each change, in order.

        Args:
            patch: ``add``, ``remove`` and ``replace`` operations.
            state: what the patch has made.
        """
        before = self._aliases
        if MARKER.encode() in msgspec.json.encode(patch) or _find_replaced(patch, before):
            self._aliases = dict(_find_aliases(state, ""))
        elif not before:
            return patch
        # An object that is new, or whose alias has changed, is sent whole after the rest.
        either = before | self._aliases
        whole = {path for path in either if before.get(path) != self._aliases.get(path)}
        whole |= _find_replaced(patch, either)
        translated: list[Operation] = []
        for operation in patch:
            if whole.isdisjoint(_list_ancestors(str(operation["path"]))):
                translated += self._mirror(operation)
        for path in sorted(whole):
            if whole.isdisjoint(_list_ancestors(path)[:-1]):
                translated += _resend(path, state)
        return translated

    def _mirror(self, operation: Operation) -> list[Operation]:
        """Drop an operation on a member that an alias covers, and repeat one on its source."""
        path = str(operation["path"])
        owner = next((one for one in _list_ancestors(path) if one in self._aliases), None)
        if owner is None:
            return [operation]
        alias = self._aliases[owner]
        member, slash, rest = path[len(owner) + 1 :].partition("/")
        if member == escape(alias.name):
            return []
        if member == escape(alias.source):
            return [operation, operation | {"path": f"{owner}/{escape(alias.name)}{slash}{rest}"}]
        return [operation]


def _read_alias(value: dict[str, Json]) -> Alias | None:
    match value.get(MARKER):
        case [str(name), str(source)] if len({name, source, MARKER}) == 3:
            return Alias(name, source)
    return None


def _find_aliases(value: Json, path: str) -> Iterator[tuple[str, Alias]]:
    if type(value) is not dict:
        return
    if (alias := _read_alias(value)) is not None:
        yield path, alias
        return
    for name, member in value.items():
        if type(member) is dict:
            yield from _find_aliases(member, f"{path}/{escape(name)}")


def _list_ancestors(path: str) -> list[str]:
    """Return the paths from the root down to this one, which is the last."""
    steps = path.split("/")
    return ["/".join(steps[:end]) for end in range(1, len(steps) + 1)]


def _find_replaced(patch: list[Operation], aliases: dict[str, Alias]) -> set[str]:
    """Return the paths at which a patch adds, replaces or removes a whole object with an alias."""
    if not aliases:  # most apps have none, and every change comes here
        return set()
    ancestors = {ancestor for path in aliases for ancestor in _list_ancestors(path)}
    return ancestors.intersection(str(operation["path"]) for operation in patch)


def _resend(path: str, state: Json) -> list[Operation]:
    """Return the operations that give a path its value in the expanded state, whatever it had."""
    if not path:
        return [{"op": "replace", "path": path, "value": payload.clone(expand(state))}]
    # A member can be removed only if it is there, and views expect an `add` to make a new one.
    removal: list[Operation] = [
        {"op": "add", "path": path, "value": None},
        {"op": "remove", "path": path},
    ]
    value = state
    for step in path.split("/")[1:]:
        name = step.replace("~1", "/").replace("~0", "~")
        if name not in value:
            return removal
        value = value[name]
    return [*removal, {"op": "add", "path": path, "value": payload.clone(expand(value))}]
