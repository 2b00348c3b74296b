"""What a native host takes for a database's changes, against the file itself."""

import contextlib
import ctypes
import mmap
import random
import sqlite3
import subprocess
import sys

import pytest

from ftweb.app.disk.image import DiskImage, with_counters
from ftweb.app.disk.workspace import Workspace
from ftweb.app.disk.writes import WHOLE_FILE
from ftweb.native import writes
from ftweb.native.writes import WriteTracker

SCHEMA = "CREATE TABLE t (id INTEGER PRIMARY KEY, k, v); CREATE INDEX by_k ON t (k)"


class Host:
    """A workspace with a tracker, and the bytes that its replicas would have."""

    def __init__(self, root, pragma=""):
        self.path = root / "a.db"
        self.db = sqlite3.Connection(self.path, isolation_level=None)
        self.db.executescript(f"{pragma}; {SCHEMA}")
        self.db.executescript("PRAGMA journal_mode=PERSIST; PRAGMA synchronous=OFF")
        self.workspace, self.tracker, self.disk = Workspace(root), WriteTracker(), DiskImage()
        self.workspace.declare("a.db", folder=False)
        self.workspace.declare("uploads", folder=True)
        self.disk.put("a.db", with_counters(self.path.read_bytes()))
        self.disk.put("uploads/", b"")
        self.workspace.take_writes = self.tracker.watch(self.workspace)
        self.workspace.check_out(self.disk)

    def run(self, script):
        self.db.executescript(script)
        self.tracker.note_commit("a.db")

    def replicate(self):
        self.disk.apply(self.workspace.collect_changes())
        assert self.workspace.describe_loss() == ""
        self.workspace.forget_changes()

    def read_replica(self):
        with contextlib.closing(sqlite3.Connection(":memory:")) as copy:
            copy.deserialize(self.disk.read("a.db"))
            assert copy.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
            return copy.execute("SELECT * FROM t").fetchall()


def draw_statement(draw):
    value = f"'{draw.randbytes(draw.choice((10, 10, 200, 3000, 9000))).hex()}'"
    insert = f"INSERT INTO t (k, v) VALUES ({draw.randrange(30)}, {value})"
    some = f"WHERE k = {draw.randrange(30)}"
    return draw.choice([insert] * 4 + [f"DELETE FROM t {some}", f"UPDATE t SET v = {value} {some}"])


@pytest.mark.parametrize(
    "pragma", ["", "PRAGMA page_size=1024", "PRAGMA auto_vacuum=INCREMENTAL", "PRAGMA cache_size=2"]
)
def test_replicas_get_every_change(tmp_path, pragma):
    draw, host = random.Random(pragma), Host(tmp_path, f"PRAGMA secure_delete=OFF; {pragma}")
    with contextlib.closing(host.db), contextlib.closing(sqlite3.Connection(host.path)) as raw:
        raw.executescript("PRAGMA journal_mode=MEMORY; PRAGMA synchronous=OFF")
        for _ in range(250):
            for _ in range(draw.choice((1, 1, 3))):
                script = "; ".join(draw_statement(draw) for _ in range(draw.choice((1, 1, 4))))
                match draw.randrange(40):
                    case 0:
                        host.run("VACUUM")
                    case 1 | 2:
                        raw.executescript(script)
                    case 3 | 4:
                        host.run(script)
                    case number:
                        host.run(f"BEGIN; {script}; {'ROLLBACK' if number < 9 else 'COMMIT'}")
            if draw.random() < 0.1:
                host.workspace.revert()
            host.replicate()
            assert host.read_replica() == host.db.execute("SELECT * FROM t").fetchall()


def test_an_insert_has_only_its_pages_compared(tmp_path):
    host = Host(tmp_path)
    with contextlib.closing(host.db):
        host.run("BEGIN;" + "INSERT INTO t (k, v) VALUES (1, zeroblob(500));" * 2000 + "COMMIT")
        host.replicate()
        host.run("INSERT INTO t (k, v) VALUES (2, 'x')")
        spans = [tuple(span) for _, name, *span in host.workspace.take_writes() if name == "a.db"]
    assert WHOLE_FILE not in spans
    assert (
        0 < sum(end - start for start, end in spans) <= 10 * 4096 < len(host.disk.read("a.db")) / 20
    )


@pytest.mark.parametrize("platform", ["linux", "darwin"])
def test_files_are_found_whoever_writes_them(tmp_path, monkeypatch, platform):
    with monkeypatch.context() as patch:
        patch.setattr(writes.sys, "platform", platform)
        host = Host(tmp_path)
    host.db.close()
    (folder := tmp_path / "uploads" / "new" / "deeper").mkdir(parents=True)
    with (folder / "a.png").open("wb", buffering=0) as file:
        host.replicate()
        file.write(b"later")
        host.replicate()
    assert host.disk.read("uploads/new/deeper/a.png") == b"later"
    (tmp_path / "beside.txt").write_text("lost")
    assert host.workspace.is_changed()
    assert "beside.txt" in host.workspace.describe_loss()


def make_host_with_counter(root):
    host = Host(root)
    host.db.close()
    (root / "uploads" / "counter").write_bytes(b"0")
    host.replicate()
    return host


@pytest.mark.parametrize("platform", ["linux", "darwin"])
def test_writes_through_a_map_are_replicated_and_undone(tmp_path, monkeypatch, platform):
    with monkeypatch.context() as patch:
        patch.setattr(writes.sys, "platform", platform)
        host = make_host_with_counter(tmp_path)
    with (tmp_path / "uploads" / "counter").open("r+b") as file:
        host.replicate()
        counter = mmap.mmap(file.fileno(), 1)
    for digit in (b"1", b"2", b"3"):
        counter[:] = digit
        host.replicate()
        assert host.disk.read("uploads/counter") == digit
    assert not host.workspace.is_changed()
    counter[:] = b"4"
    host.workspace.revert()
    assert counter[:] == b"3"
    counter[:] = b"5"
    counter.close()
    host.replicate()
    assert host.disk.read("uploads/counter") == b"5"


def test_the_maps_of_compiled_code_and_of_programs_are_seen(tmp_path):
    host, path = make_host_with_counter(tmp_path), tmp_path / "uploads" / "counter"
    program = "import mmap, sys; f = open(sys.argv[1], 'r+b'); mmap.mmap(f.fileno(), 1)[:] = b'1'"
    subprocess.run([sys.executable, "-c", program, path], check=True)
    host.replicate()
    assert host.disk.read("uploads/counter") == b"1"
    libc = ctypes.CDLL(None)
    libc.mmap.restype = ctypes.c_void_p
    with path.open("r+b") as file:
        host.replicate()
        flags = mmap.PROT_READ | mmap.PROT_WRITE, mmap.MAP_SHARED
        address = libc.mmap(None, ctypes.c_size_t(1), *flags, file.fileno(), ctypes.c_long(0))
    for digit in (b"2", b"3"):
        ctypes.memmove(address, digit, 1)
        host.replicate()
        assert host.disk.read("uploads/counter") == digit
    libc.munmap(ctypes.c_void_p(address), ctypes.c_size_t(1))
