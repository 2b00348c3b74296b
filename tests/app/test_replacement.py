"""A site's migration or edit, as log entries."""

import random

import pytest

from ftweb.app import Machine, commands
from ftweb.app.machine.replacement import encode_difference
from ftweb.limits import DISK_BYTES
from ftweb.protocol.stamps import Stamp


def make_machine(files):
    machine = Machine()
    machine.apply(1, commands.genesis(guid="g", name="n", bundle="old", state={"a": 1}, at=1))
    for name, data in files.items():
        machine.disk.put(name, data)
        machine.disk.prepared_for = "old"
    return machine


def make_entries(machine, new, **fields):
    text = encode_difference(machine.data, new)
    last = commands.Replace(at=2, bundle="new", **fields)
    return [*commands.split_text(text, at=2, replaces=True), last]


def apply_all(machine, entries):
    for entry in entries:
        machine.apply(machine.applied_index + 1, commands.to_json(entry))


def test_a_full_disk_is_replaced_whole_and_unchanged_files_are_not_sent():
    draw = random.Random(1)
    machine = make_machine({"kept": draw.randbytes(4 << 20), "gone": bytes(DISK_BYTES - (4 << 20))})
    new = machine.data.copy()
    new.disk.remove("gone")
    new.disk.put("shop.db", draw.randbytes(DISK_BYTES - (4 << 20)))
    new.disk.prepared_for = "new old"
    entries = make_entries(machine, new)
    assert sum(len(entry.text) for entry in entries[:-1]) < DISK_BYTES * 4 // 3 - (4 << 20)
    apply_all(machine, entries)
    assert (machine.disk.files, machine.disk.size) == (new.disk.files, DISK_BYTES)
    assert (machine.has_outgrown("old"), machine.has_outgrown("new")) == (True, False)
    assert machine.lineage.work.last.count == 0


def test_a_snapshot_between_the_pieces_loses_none_even_without_a_disk():
    machine = make_machine({})
    new = machine.data.copy()
    new.state, new.version = {"b": random.Random(1).randbytes(200_000).hex()}, 2
    first, *rest = make_entries(machine, new)
    apply_all(machine, [first])
    apply_all(copy := machine.copy(), rest)
    assert (copy.state, copy.version, copy.bundle) == (new.state, 2, "new")


@pytest.mark.parametrize("fault", ["a piece is missing", "another entry comes between"])
def test_an_incomplete_replacement_changes_nothing(fault):
    machine = make_machine({"shop.db": b"old"})
    new = machine.data.copy()
    new.disk.put("shop.db", random.Random(1).randbytes(200_000))
    entries = make_entries(machine, new, stamp=Stamp(id="1.0"))
    entries[1:2] = [] if "missing" in fault else [commands.Bridges(at=2), entries[1]]
    apply_all(machine, entries)
    assert (machine.disk.read("shop.db"), machine.bundle) == (b"old", "old")
    assert not machine.ancestry.contains("1.0")


def test_an_import_ends_logins_and_is_work_that_no_merge_replays():
    machine = make_machine({"shop.db": b"old"})
    new = machine.data.copy()
    new.disk.put("shop.db", b"new")
    apply_all(machine, make_entries(machine, new, stamp=Stamp(id="1.0"), ends_logins=True))
    assert (machine.ancestry.contains("0.0"), machine.ancestry.contains("1.0")) == (False, True)
    assert machine.lineage.work.finished.count == 1
