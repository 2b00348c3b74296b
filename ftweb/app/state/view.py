"""Filters the state and its changes, so that each viewer sees only what it may.

- A member whose name begins with an underscore is hidden: only presenters see it.
- A device also sees its own entry in ``_of``, as a member ``mine`` next to ``_of``. Hidden members
  inside it stay hidden. The name ``mine`` is reserved in objects that have ``_of``.
- A device that is in any group also sees ``ours`` next to each ``_in``, with its groups' entries.
  It may be empty, so that an entry can always be added to it.
- Presenters see :mod:`~ftweb.app.state.aliases` filled in. That module prepares their changes.
- :func:`view` filters a state for a viewer, and :func:`translate` filters a change. Applying the
  translated change to the old view produces the new view.
- Operations are translated without the previous state, so a relay needs no copy of it. When a whole
  ``_of`` is replaced or removed, its former owners are unknown. So all viewers are told to drop
  ``mine``, whether they have it or not.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from typing import Final

from ftweb.app.state import aliases
from ftweb.raft.types import Json

HIDDEN: Final = "_"
PARTS: Final = "_of"
MINE: Final = "mine"
SHARES: Final = "_in"
OURS: Final = "ours"

type Operation = dict[str, Json]
type Names = Collection[str]
type Members = Callable[[str | None], Iterable[str]]
"""Gives the devices of a group, or with None those of all groups."""
type _Places = list[tuple[dict[str, Json], dict[str, Json]]]
"""Objects that have ``_of`` or ``_in``: as everybody sees them, and as they are."""


def view(
    state: Json, device_id: str | None = None, groups: Names = (), *, presenter: bool = False
) -> Json:
    """A state as a viewer sees it; without a device, as everybody does."""
    return _see(
        aliases.expand(state) if presenter else state, device_id, groups, presenter=presenter
    )


def may_hide(encoded: str | bytes) -> bool:
    """A fast test of whether an encoded state or patch may have hidden members."""
    if isinstance(encoded, str):
        return '"_' in encoded or "/_" in encoded
    return b'"_' in encoded or b"/_" in encoded


class Shown:
    """The public view of a state, into which one device's parts can be inserted.

    When a whole class reconnects, this walks the state once instead of once per device.

    Args:
        state: must not change while this is used.
    """

    def __init__(self, state: Json) -> None:
        self._places: _Places = []
        self.value = _see(state, None, (), places=self._places)

    def to(self, device_id: str, encode: Callable[[Json], str], groups: Names = ()) -> str | None:
        """Encode what a device sees; None if that is what everybody sees."""
        changed = [
            (seen, own, {name: seen[name] for name in own if name in seen})
            for seen, whole in self._places
            if (own := _own(whole, device_id, groups))
        ]
        if not changed:
            return None
        try:
            for seen, own, _ in changed:
                seen.update(own)
            return encode(self.value)
        finally:
            for seen, own, public in changed:
                for name in own.keys() - public.keys():
                    del seen[name]
                seen.update(public)


def _see(
    value: Json,
    device_id: str | None,
    groups: Names,
    *,
    presenter: bool = False,
    places: _Places | None = None,
) -> Json:
    if type(value) is list:
        return [_see(item, device_id, groups, presenter=presenter, places=places) for item in value]
    if type(value) is not dict:
        return value
    seen = {
        name: member
        if name.startswith(HIDDEN)
        else _see(member, device_id, groups, presenter=presenter, places=places)
        for name, member in value.items()
        if presenter or not name.startswith(HIDDEN)
    }
    if PARTS in value or SHARES in value:
        if type(value.get(PARTS)) is dict:
            seen.pop(MINE, None)
        seen.update(_own(value, device_id, groups))
        if places is not None:
            places.append((seen, value))
    return seen


def _own(whole: dict[str, Json], device_id: str | None, groups: Names) -> dict[str, Json]:
    """An object's ``mine`` and ``ours``, as far as it has them for this viewer."""
    own: dict[str, Json] = {}
    parts, shares = whole.get(PARTS), whole.get(SHARES)
    if type(parts) is dict and device_id in parts:
        own[MINE] = _see(parts[device_id], device_id, groups)
    if groups and type(shares) is dict:
        names = (name for name in shares if name in groups)
        own[OURS] = {name: _see(shares[name], device_id, groups) for name in names}
    return own


def see_patch(
    patch: Iterable[Operation],
    device_id: str | None = None,
    groups: Names = (),
    *,
    presenter: bool = False,
) -> list[Operation]:
    """Translate each operation of a patch (:func:`translate`)."""
    return [
        told for one in patch for told in translate(one, device_id, groups, presenter=presenter)
    ]


def translate(
    operation: Operation,
    device_id: str | None = None,
    groups: Names = (),
    *,
    presenter: bool = False,
) -> list[Operation]:
    """Translate a logged operation for a viewer; without a device, for the public view.

    Args:
        operation: ``add``, ``remove`` or ``replace``, as :mod:`ftweb.app.state.recorder` records
        them: an ``add`` to an object makes a new member.
        groups: the viewer's, which must be the same as before the operation.
    """
    told: list[Operation] = []
    seen = ""
    steps = iter(str(operation["path"]).split("/")[1:])
    for step in steps:
        if not step.startswith(HIDDEN):
            seen += f"/{step}"
            continue
        if presenter:
            told.append(operation)
            presenter = False  # a presenter's own parts are filtered like anybody's
        if step != PARTS and not (groups and step == SHARES):
            return told
        seen += f"/{MINE if step == PARTS else OURS}"
        if (key := next(steps, None)) is None:
            own = _own({step: operation.get("value")}, device_id, groups)
            return told + _all_parts(operation, seen, own)
        if step == SHARES and _unescape_step(key) in groups:
            seen += f"/{key}"
        elif step == SHARES or key != device_id:
            return told
    changed = {**operation, "path": seen}
    if "value" in operation:
        changed["value"] = _see(operation["value"], device_id, groups, presenter=presenter)
    return [*told, changed]


def _all_parts(operation: Operation, path: str, own: dict[str, Json]) -> list[Operation]:
    """Translate an operation on a whole ``_of`` or ``_in``."""
    if own or operation["op"] == "add":
        return [{"op": "add", "path": path, "value": value} for value in own.values()]
    return [{"op": "add", "path": path, "value": None}, {"op": "remove", "path": path}]


def owners(operation: Operation, members: Members = lambda _: ()) -> set[str]:
    """The devices whose view of an operation differs from the public one."""
    steps = iter(str(operation["path"]).split("/")[1:])
    for step in steps:
        if step.startswith(HIDDEN):
            key = next(steps, None)
            if step == PARTS:
                return {key} if key is not None else _keys(operation.get("value"))
            return set(members(key and _unescape_step(key))) if step == SHARES else set()
    found: set[str] = set()
    _find_owners(operation.get("value"), members, found)
    return found


def _find_owners(value: Json, members: Members, found: set[str]) -> None:
    if type(value) is list:
        for item in value:
            _find_owners(item, members, found)
    elif type(value) is dict:
        found |= _keys(value.get(PARTS))
        if SHARES in value:
            found.update(members(None))
        for name, member in value.items():
            if not name.startswith(HIDDEN):
                _find_owners(member, members, found)


def _keys(parts: Json) -> set[str]:
    return set(parts) if type(parts) is dict else set()


def _unescape_step(step: str) -> str:
    return step.replace("~1", "/").replace("~0", "~")
