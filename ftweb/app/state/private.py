"""Splits a state into what every replica holds, and its *private places*.

A state names those places in its member ``_ftweb_private``::

    {"places": ["/_classes", "/lessons/*"], "except": {"/lessons/l3": true}}

- A place is a member of an object. In a pattern, ``*`` stands for any name that no other pattern
  gives there. Below an exception, longer patterns still apply.
- A *whole* replica has the state. A *partial* one has a placeholder in each place, so both have the
  same names in the same order, and agree on which changes are private.
- The *private part* is a tree with only those places. It travels locked
  (:mod:`ftweb.replica.locking`), as a list of :class:`PrivateChange`.
- ``"transient"`` may have one more pattern (:func:`has_transient_data`).
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import lru_cache
from typing import Any, Final

import msgspec

from ftweb.app.state import patch
from ftweb.app.state.draft import escape
from ftweb.app.state.placeholder import make_placeholder
from ftweb.raft.types import Json

RULE: Final = "_ftweb_private"

_EXCEPTIONS: Final = f"/{RULE}/except/"
_ANY: Final = "*"
_END: Final = "/"
"""Marks the last step of a pattern in a tree. No step has this name, since it would be escaped."""
_ABOVE: Final = 0
_MISSING: Final = object()

type _Tree = dict[str, _Tree]
type _Steps = tuple[str, ...]


class PrivateChange(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """A change to the private part."""

    operations: list[dict[str, Any]] = []
    """Changes inside places. They are applied first."""
    parts: dict[str, Any] = {}
    """By JSON Pointer, the whole private part from there down."""


def get_transient_pattern(state: Json) -> str | None:
    """Return the pattern of a state's transient data, or None if its app declares none."""
    rule = state.get(RULE) if type(state) is dict else None
    pattern = rule.get("transient") if type(rule) is dict else None
    return pattern if type(pattern) is str else None


def has_transient_data(state: Json) -> bool:
    """Return whether a state has something that dated copies must not keep once it is gone."""
    if (pattern := get_transient_pattern(state)) is None:
        return False
    values = [state]
    for step in _split(pattern):
        members = (item for value in values if type(value) is dict for item in value.items())
        values = [member for name, member in members if step in (_ANY, escape(name))]
    return bool(values)


class Places:
    """The private places of a state, as they are now. It is false if the state names none."""

    __slots__ = ("_exceptions", "_tree")

    def __init__(self, state: Json) -> None:
        rule = state.get(RULE) if type(state) is dict else None
        patterns = rule.get("places") if type(rule) is dict else None
        exceptions = rule.get("except") if type(rule) is dict else None
        self._tree: _Tree = {}
        if type(patterns) is list:
            self._tree = _build_tree(tuple([one for one in patterns if type(one) is str]))
        self._exceptions = set(exceptions) if type(exceptions) is dict else set()

    def __bool__(self) -> bool:
        return bool(self._tree)

    def is_touched(self, operations: patch.Patch) -> bool:
        """Return whether a change concerns a private place, or says anew which are private.

        A member that the change adds may be made an exception at once: its host knows it anyway.
        """
        added: set[str] = set()
        for one in operations:
            if (path := one["path"]).startswith(f"/{RULE}") or not path:
                if one["op"] != "add" or not path.startswith(_EXCEPTIONS):
                    return True
                added.add(_unescape(path.removeprefix(_EXCEPTIONS)))
        if added and not added <= {one["path"] for one in operations if one["op"] == "add"}:
            return True
        if not self._tree:
            return False
        exceptions = self._exceptions | added if added else self._exceptions
        for one in operations:
            if self._locate(_split(one["path"]), exceptions) is not None:
                return True
            if "from" in one and (
                one["from"].startswith(f"/{RULE}")
                or self._locate(_split(one["from"]), self._exceptions) is not None
            ):
                return True
        return False

    def split(self, state: Json) -> tuple[Json, Json]:
        """Return a state with placeholders, and its private part. Both share values with it."""
        shared, private = self._split_value(state, self._tree, "")
        return shared, {} if private is _MISSING else private

    def join(self, shared: Json, changes: Iterable[PrivateChange]) -> Json:
        """Put the private part back into a state with placeholders, and return that state.

        Raises:
            FrameError, LookupError, TypeError: the changes do not fit the state.
        """
        private: Json = {}
        for change in changes:
            private = patch.apply(private, change.operations)
            for pointer, part in change.parts.items():
                private = _put(private, _split(pointer), part)
        for steps in list(self._list_places(shared, self._tree, ())):
            _put(shared, steps, _get(private, steps))
        return shared

    def split_change(
        self, operations: patch.Patch, state: Json
    ) -> tuple[patch.Patch, PrivateChange, bool]:
        """Split a change that has led from these places to ``state``.

        Returns:
            The change for partial replicas, that of the private part, and whether partial
            replicas lose sight of something.
        """
        after = Places(state)
        if after._tree != self._tree:
            roots: dict[_Steps, None] = {(): None}
        else:
            roots = self._find_roots(operations, after, state)
        shared: patch.Patch = []
        inside: patch.Patch = []
        resized: dict[_Steps, None] = {}
        for one in operations:
            if _is_below(steps := _split(one["path"]), roots):
                continue
            if depth := after._locate(steps, after._exceptions):
                inside.append(one)
                resized[steps[:depth]] = None
            else:
                shared.append(one)
        for steps in resized:
            placeholder = make_placeholder(_get(state, steps))
            shared.append({"op": "replace", "path": _join(steps), "value": placeholder})
        parts: dict[str, Json] = {}
        for root in roots:
            if not root or not _is_below(root[:-1], roots):
                shared += after._describe_root(root, state, parts)
        hides = () in roots or bool(self._exceptions - after._exceptions)
        hides |= any(one["op"] == "move" for one in operations)
        return shared, PrivateChange(operations=inside, parts=parts), hides

    def _locate(self, steps: _Steps, exceptions: set[str]) -> int | None:
        """Return how many of the steps lead to a private place.

        It is ``_ABOVE`` if there may be such places further down, and None if there are none.
        """
        tree = self._tree
        for depth, step in enumerate(steps, 1):
            if (below := tree.get(step) or tree.get(_ANY)) is None:
                return None
            if _END in (tree := below) and _join(steps[:depth]) not in exceptions:
                return depth
        return _ABOVE if tree.keys() - {_END} else None

    def _split_value(self, value: Json, tree: _Tree, pointer: str) -> tuple[Json, Any]:
        if _END in tree and pointer not in self._exceptions:
            return make_placeholder(value), value
        if type(value) is not dict or not tree.keys() - {_END}:
            return value, _MISSING
        shared, private = dict(value), {}
        for name, member in value.items():
            if below := tree.get(step := escape(name)) or tree.get(_ANY):
                shared[name], part = self._split_value(member, below, f"{pointer}/{step}")
                if part is not _MISSING:
                    private[name] = part
        return shared, private or _MISSING

    def _list_places(self, value: Json, tree: _Tree, steps: _Steps) -> Iterator[_Steps]:
        if _END in tree and _join(steps) not in self._exceptions:
            yield steps
        elif type(value) is dict:
            for name, member in value.items():
                if below := tree.get(step := escape(name)) or tree.get(_ANY):
                    yield from self._list_places(member, below, (*steps, step))

    def _find_roots(
        self, operations: patch.Patch, after: Places, state: Json
    ) -> dict[_Steps, None]:
        """Return the members that are sent anew, since operations cannot describe their change.

        Those are the ends of moves, what has become private or shared, and what has been replaced
        together with a private place.
        """
        wanted: list[_Steps] = []
        plain: list[_Steps] = []
        for one in operations:
            steps = _split(one["path"])
            depth = self._locate(steps, self._exceptions)
            is_plain = depth is None or _ABOVE < depth < len(steps)
            if "from" in one:
                wanted += (_split(one["from"]), steps)
            elif is_plain and depth == after._locate(steps, after._exceptions):
                plain.append(steps)
            else:
                wanted.append(steps)
        wanted += map(_split, sorted(self._exceptions ^ after._exceptions))
        roots: dict[_Steps, None] = {}
        while wanted:
            for steps in wanted:
                depths = (one._locate(steps, one._exceptions) for one in (self, after))
                depth = min(filter(None, depths), default=len(steps))
                roots[_shorten_to_member(steps[:depth], state)] = None
            above = {root[:depth] for root in roots for depth in range(len(root))}
            wanted = [steps for steps in plain if steps in above and not _is_below(steps, roots)]
        return roots

    def _describe_root(self, root: _Steps, state: Json, parts: dict[str, Json]) -> patch.Patch:
        """Return the operations that give a member its shared value, and note its private part."""
        pointer = _join(root)
        try:
            value = _get(state, root)
        except KeyError:
            parts[pointer] = {}
            # Partial replicas may never have had it.
            return [
                {"op": "add", "path": pointer, "value": None},
                {"op": "remove", "path": pointer},
            ]
        tree = self._tree
        for step in root:
            tree = tree.get(step) or tree.get(_ANY) or {}
        shared, private = self._split_value(value, tree, pointer)
        parts[pointer] = {} if private is _MISSING else private
        return [{"op": "add", "path": pointer, "value": shared}]


@lru_cache(maxsize=8)
def _build_tree(patterns: tuple[str, ...]) -> _Tree:
    root: _Tree = {}
    for steps in filter(None, map(_split, patterns)):
        tree = root
        for step in (*steps, _END):
            tree = tree.setdefault(step, {})
    return root


def _split(pointer: str) -> _Steps:
    return tuple(pointer.split("/")[1:])


def _join(steps: _Steps) -> str:
    return "".join([f"/{step}" for step in steps])


def _unescape(step: str) -> str:
    return step.replace("~1", "/").replace("~0", "~")


def _is_below(steps: _Steps, roots: dict[_Steps, None]) -> bool:
    """Return whether the steps lead to one of the roots, or into it."""
    return any(steps[:depth] in roots for depth in range(len(steps) + 1))


def _shorten_to_member(steps: _Steps, state: Json) -> _Steps:
    """Cut steps off at a list, whose items shift, or at the first member that does not exist."""
    for depth, step in enumerate(steps):
        if type(state) is not dict:
            return steps[:depth]
        if (name := _unescape(step)) not in state:
            return steps[: depth + 1]
        state = state[name]
    return steps


def _get(value: Json, steps: _Steps) -> Json:
    for step in steps:
        value = value[_unescape(step)]
    return value


def _put(root: Json, steps: _Steps, value: Json) -> Json:
    """Set a member, with the objects above it, and return the root."""
    if not steps:
        return value
    parent = root
    for step in steps[:-1]:
        if type(parent.get(name := _unescape(step))) is not dict:
            parent[name] = {}
        parent = parent[name]
    parent[_unescape(steps[-1])] = value
    return root
