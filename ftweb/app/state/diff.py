"""Finds a small patch between two values, so that assigning a slightly changed one sends little.

- The patch gives exactly the new value: 1, 1.0 and true differ, and key order counts.
- It is never larger than one ``replace``, but need not be the smallest.
- The time grows with the size, not with its square, since everybody waits meanwhile. That rules
  out ``difflib`` and ``jsonpatch``. Lists are aligned as in a patience diff.
- It depends on the two values alone, so replicas that run a handler again find the same.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Hashable, Sequence
from typing import Final

from ftweb.app.state import cut, payload
from ftweb.app.state.cut import Operation
from ftweb.app.state.draft import escape
from ftweb.app.state.view import MINE, OURS, PARTS, SHARES
from ftweb.limits import CHANGE_BYTES
from ftweb.raft.types import Json

type _Pairs = list[tuple[int, int]]
"""Positions of equal items in the old and the new list. Both ascend."""

_WIDTHS: Final = (1, 6, 24)
"""Lists are aligned at what occurs once in each: items, or among equal items rows of them."""

_OPERATIONS: Final = CHANGE_BYTES // 32
"""More operations with a value do not fit in a change. The search ends early then."""

_ROW_ITEMS: Final = 2_000_000
"""Rows are not tried if they would hold more items than this together."""


def diff(old: Json, new: Json, path: str) -> list[Operation]:
    """The operations that turn ``old``, which is at this path, into ``new``. They share its
    parts."""
    if payload.same(old, new):
        return []
    whole: list[Operation] = [{"op": "replace", "path": path, "value": new}]
    parts = None
    if type(old) is list and type(new) is list:
        parts = _of_lists(old, new, path)
    elif type(old) is dict and type(new) is dict and not (_shadows(old) or _shadows(new)):
        parts = _of_objects(old, new, path)
    if parts is None:
        return whole
    logged = payload.size(parts)
    # Pages get each removal of a cut. A short rest is better for them, if the log has room for it.
    sent = min(logged + cut.expanded_bytes(parts), CHANGE_BYTES // 4)
    return whole if payload.size(whole) <= max(logged, sent) else parts


def _shadows(value: dict[str, Json]) -> bool:
    """Return whether pages may lack this object's own ``mine`` or ``ours``.

    They could then not apply a change to it.
    """
    return (MINE in value and PARTS in value) or (OURS in value and SHARES in value)


def _of_objects(old: dict[str, Json], new: dict[str, Json], path: str) -> list[Operation]:
    """Compare two objects.

    ``add`` puts a key last. So from the first key that is new or out of order, all keys are added.
    """
    keys = list(new)
    kept = dict.fromkeys(keys[: len(_in_order(list(old), keys))])
    patch: list[Operation] = [
        {"op": "remove", "path": f"{path}/{escape(key)}"} for key in old if key not in kept
    ]
    for key, value in new.items():
        if key not in kept:
            patch.append({"op": "add", "path": f"{path}/{escape(key)}", "value": value})
        elif not payload.same(old[key], value):
            patch += diff(old[key], value, f"{path}/{escape(key)}")
    return patch


def _of_lists(old: list[Json], new: list[Json], path: str) -> list[Operation] | None:
    """Compare two lists. Removals come first, so the rest name positions in the new list."""
    before, after = list(map(payload.encode, old)), list(map(payload.encode, new))
    head, tail = _equal_ends(before, after)
    before, after = before[head : len(old) - tail], after[head : len(new) - tail]
    pairs = [(i + head, j + head) for i, j in _align(before, after, _WIDTHS)]
    if len(after) - len(pairs) > _OPERATIONS:
        return None
    removed: list[int] = []
    patch: list[Operation] = []
    here = there = head
    for old_end, new_end in [*pairs, (len(old) - tail, len(new) - tail)]:
        if old_end > here or new_end > there:
            changed = min(old_end - here, new_end - there)
            for step in range(changed):
                patch += diff(old[here + step], new[there + step], f"{path}/{there + step}")
            removed += range(here + changed, old_end)
            for place in range(there + changed, new_end):
                patch.append({"op": "add", "path": f"{path}/{place}", "value": new[place]})
        here, there = old_end + 1, new_end + 1
    return cut.removal(path, removed) + patch


def _equal_ends(old: list[bytes], new: list[bytes]) -> tuple[int, int]:
    most = min(len(old), len(new))
    head = next((i for i in range(most) if old[i] != new[i]), most)
    return head, next((i for i in range(most - head) if old[~i] != new[~i]), most - head)


def _align(old: list[bytes], new: list[bytes], widths: Sequence[int]) -> _Pairs:
    head, tail = _equal_ends(old, new)
    pairs = [(i, i) for i in range(head)]
    if head + tail < min(len(old), len(new)):
        middle = _align_middle(old[head : len(old) - tail], new[head : len(new) - tail], widths)
        pairs += [(i + head, j + head) for i, j in middle]
    return pairs + [(len(old) - i, len(new) - i) for i in range(tail, 0, -1)]


def _align_middle(old: list[bytes], new: list[bytes], widths: Sequence[int]) -> _Pairs:
    """Take the best simple guess, unless anchors give a better one."""
    guess = max(
        [(i, i) for i in range(min(len(old), len(new))) if old[i] == new[i]],
        _in_order(old, new),
        [(i, j) for j, i in _in_order(new, old)],
        key=len,
    )
    if not widths or len(guess) >= min(len(old), len(new)) - 1:
        return guess
    anchors = _anchors(old, new, widths[0])
    if anchors is None:
        return guess
    pairs: _Pairs = []
    here = there = 0
    for old_end, new_end in [*anchors, (len(old), len(new))]:
        if old_end > here and new_end > there:
            between = _align(old[here:old_end], new[there:new_end], widths[1:])
            pairs += [(i + here, j + there) for i, j in between]
        pairs.append((old_end, new_end))
        here, there = old_end + 1, new_end + 1
    return max(guess, pairs[:-1], key=len)


def _in_order(old: Sequence[Hashable], new: Sequence[Hashable]) -> _Pairs:
    """Pair the longest beginning of ``new`` that removals can make of ``old``."""
    pairs: _Pairs = []
    position = -1
    for place, item in enumerate(new):
        try:
            position = old.index(item, position + 1)
        except ValueError:
            break
        pairs.append((position, place))
    return pairs


def _anchors(old: list[bytes], new: list[bytes], width: int) -> _Pairs | None:
    """Return the longest series of rows that occur once in each list, and have kept their order.

    None if it is not worth looking further.
    """
    if width > 1 and (len(old) + len(new)) * width > _ROW_ITEMS:
        return None
    before = _unique(old, width)
    found = [(before[row], place) for row, place in _unique(new, width).items() if row in before]
    # The longest increasing subsequence: `ends` has the lowest end for each length.
    ends: list[int] = []
    lengths: list[int] = []
    for position, _ in found:
        length = bisect_left(ends, position)
        ends[length : length + 1] = [position]
        lengths.append(length)
    if len(found) - len(ends) > _OPERATIONS * width:
        return None
    chosen: _Pairs = []
    for pair, length in zip(reversed(found), reversed(lengths), strict=True):
        if length == len(ends) - 1 - len(chosen):
            chosen.append(pair)
    return chosen[::-1]


def _unique(items: list[bytes], width: int) -> dict[tuple[bytes, ...], int]:
    places: dict[tuple[bytes, ...], int] = {}
    for place, row in enumerate(zip(*(items[start:] for start in range(width)), strict=False)):
        places[row] = -1 if row in places else place
    return {row: place for row, place in places.items() if place >= 0}
