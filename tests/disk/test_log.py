"""Writes as replicas apply them, also from a host that is lost half-way or faulty."""

from __future__ import annotations

from base64 import b64encode
from random import Random
from typing import Any

import msgspec
import pytest

from ftweb.app import Machine, commands
from ftweb.app.disk.image import DiskImage, Edit, FileChange, changed_blocks
from ftweb.limits import DISK_BYTES

COUNT = [{"op": "replace", "path": "/n", "value": 1}]


@pytest.fixture
def machine() -> Machine:
    machine = Machine()
    machine.apply(1, commands.genesis(guid="g", name="n", bundle="b", state={"n": 0}, at=0))
    machine.apply(2, commands.Open(client_id="ada", at=0))
    machine.disk.prepared_for = "b"
    machine.disk.put("a", b"old")
    return machine


def request(writes: str, change: Any = COUNT) -> commands.Request:
    return commands.Request(
        at=0, client_id="ada", session=2, serial=1, acknowledged=0, change=change, writes=writes
    )


def writing(disk: DiskImage, data: bytes) -> str:
    return disk.encode({"a": FileChange(len(data), 0, changed_blocks(disk.read("a"), data))})


def test_pieces_count_only_with_their_request_and_outlast_a_snapshot(machine: Machine) -> None:
    lost, kept = (Random(seed).randbytes(200_000) for seed in (1, 2))
    first, second = (
        commands.in_pieces(request(writing(machine.disk, one))) for one in (lost, kept)
    )
    for index, entry in enumerate([*first[:-1], *second], 3):
        assert machine.disk.read("a") == b"old"
        machine = machine.copy()
        machine.apply(index, commands.to_json(entry))
    assert (machine.disk.read("a"), machine.state) == (kept, {"n": 1})


def test_a_faulty_entry_changes_neither_disk_nor_state(machine: Machine) -> None:
    edits = [Edit("../b", 0), Edit("/b", 0), Edit("b", DISK_BYTES), Edit("a", 3, 0, [0], [b""])]
    (other := DiskImage()).put("a", b"odd")
    texts = [b64encode(msgspec.msgpack.encode([Edit("c", 0), one])).decode() for one in edits]
    texts += ["é", "AAAA", commands.IN_PIECES, writing(other, b"new")]
    misfit = request(writing(machine.disk, b"new"), [{"op": "remove", "path": "/none"}])
    for command in (*map(request, texts), misfit):
        replica = machine.copy()
        assert replica.apply(3, command)[-1].error.code == "bad_change"
        assert (replica.disk.files, replica.state) == (machine.disk.files, {"n": 0})
