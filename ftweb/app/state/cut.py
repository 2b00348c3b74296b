"""Implements ``cut``, which removes many items from a list: the one logged operation beyond RFC
6902.

``{"op": "cut", "path": "/xs", "runs": [0, 10000, 7, 1]}`` keeps no item, removes 10,000, keeps 7,
removes 1, and keeps the rest. As ``remove`` operations that would be 300 kB, and each would shift
the list. Clients never get a ``cut``: relays send them :func:`expand_cuts`, or the whole state.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import accumulate
from typing import Final

from ftweb.raft.types import Json

type Operation = dict[str, Json]

FEW: Final = 32
"""Up to this many items are removed one by one."""


def removal(path: str, positions: list[int]) -> list[Operation]:
    """The operations that remove these positions, which ascend, from the list at a path."""
    if len(positions) <= FEW:
        return _one_by_one(path, positions)
    return [{"op": "cut", "path": path, "runs": runs_of(positions)}]


def runs_of(positions: Iterable[int]) -> list[int]:
    """The ``runs`` for ascending positions."""
    runs: list[int] = []
    end = 0
    for position in positions:
        if runs and position == end:
            runs[-1] += 1
        else:
            runs += [position - end, 1]
        end = position + 1
    return runs


def take(items: Json, runs: Json) -> list[Json]:
    """Cut a list in place, and return the removed items.

    Raises:
        ValueError: the runs do not fit; nothing was changed.
    """
    if type(items) is not list or type(runs) is not list or len(runs) % 2:
        raise ValueError("a cut needs a list, and pairs of lengths")
    if any(type(run) is not int or run < 0 for run in runs) or sum(runs) > len(items):
        raise ValueError("the runs of a cut must lie within the list")
    kept: list[Json] = []
    removed: list[Json] = []
    end = 0
    for start, stop in _spans(runs):
        kept += items[end:start]
        removed += items[start:stop]
        end = stop
    items[:end] = kept
    return removed


def put_back(items: list[Json], runs: list[int], removed: list[Json]) -> None:
    """Undo :func:`take`."""
    restored: list[Json] = []
    kept = back = 0
    for keep, remove in zip(runs[::2], runs[1::2], strict=True):
        restored += items[kept : kept + keep]
        restored += removed[back : back + remove]
        kept, back = kept + keep, back + remove
    items[:kept] = restored


def expanded_bytes(patch: list[Operation]) -> int:
    """About how many bytes the cuts of a patch take as ``remove`` operations; 0 without any."""
    cuts = [operation for operation in patch if operation["op"] == "cut"]
    return sum((1 + sum(cut["runs"][1::2])) * (len(cut["path"]) + 30) for cut in cuts)


def expand_cuts(patch: list[Operation]) -> list[Operation]:
    """Return the same patch in plain RFC 6902, with ``remove`` operations in place of each cut."""
    plain: list[Operation] = []
    for operation in patch:
        if operation["op"] == "cut":
            positions = [place for span in _spans(operation["runs"]) for place in range(*span)]
            plain += _one_by_one(operation["path"], positions)
        else:
            plain.append(operation)
    return plain


def _spans(runs: list[int]) -> Iterator[tuple[int, int]]:
    ends = accumulate(runs)
    return zip(ends, ends, strict=True)


def _one_by_one(path: str, positions: list[int]) -> list[Operation]:
    return [{"op": "remove", "path": f"{path}/{position}"} for position in reversed(positions)]
