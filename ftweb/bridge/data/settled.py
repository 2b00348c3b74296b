"""Marks data that a person has replaced, so that no merge tries to replay it."""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Callable

from msgspec.structs import replace

from ftweb.app import Machine
from ftweb.raft.snapshot import checksum
from ftweb.replica.storage import Saved


def mark_as_settled_work(first: Saved, change: Callable[[Machine], None] | None = None) -> Saved:
    """Return the start of an epoch, marked as having one more change that is past merging.

    This is for data that a person has replaced. No merge could replay that, so it counts as settled
    work. ``change`` makes that change, unless ``first`` has it already.
    """
    snapshot, machine = first.snapshot, Machine()
    assert snapshot is not None
    machine.restore(snapshot.data)
    if change is not None:
        change(machine)
    lineage, position = machine.lineage, (first.epoch, snapshot.last_term, snapshot.last_index)
    mark = lineage.work.last.followed_by(position, int(time.time() * 1000))
    lineage.work = replace(lineage.work, last=mark, finished=mark)
    lineage.settle(first.epoch)
    data = machine.snapshot()
    return dataclasses.replace(
        first, snapshot=replace(snapshot, data=data, checksum=checksum(data))
    )
