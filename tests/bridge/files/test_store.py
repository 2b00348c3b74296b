"""A chunk on disk is either complete and correct, or absent."""

from __future__ import annotations

import contextlib
import errno
import hashlib
import os
import random
import threading
from pathlib import Path
from types import SimpleNamespace

import pytest

from ftweb.bridge.files.store import FileStore
from ftweb.errors import FileError, StorageError
from ftweb.files import Manifest, describe
from ftweb.limits import FILES_KEPT, FILES_LOW, FILES_LOW_BYTES, FILES_UNNAMED_SECONDS

CONTENT = random.Random(1).randbytes(150_000)


def cut(content: bytes = CONTENT, name: str = "x") -> Manifest:
    return describe(name, "text/plain", [content], chunk_bytes=65536)


MANIFEST = cut()


class Rig:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.now = 1000.0
        self.store = self.open()

    def open(self, **limits: int) -> FileStore:
        self.store = FileStore(self.folder, **limits)
        return self.store

    def put(self, index: int, data: bytes | None = None, manifest: Manifest = MANIFEST) -> None:
        if data is None:
            data = CONTENT[index * 65536 : (index + 1) * 65536]
        incoming = self.store.receive(manifest.chunks[index], manifest.chunk_size(index))
        try:
            incoming.write(data[:1000])
            incoming.write(data[1000:])
            incoming.finish()
        finally:
            incoming.close()

    def on_disk(self) -> set[str]:
        return {path.name for path in self.folder.rglob("*") if path.is_file()}


@pytest.fixture
def rig(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Rig:
    made = Rig(tmp_path / "files")
    monkeypatch.setattr("ftweb.bridge.files.store.time", SimpleNamespace(time=lambda: made.now))
    return made


def test_chunks_survive_a_restart(rig: Rig) -> None:
    assert rig.store.add_manifest(MANIFEST)
    assert not rig.store.add_manifest(MANIFEST)
    assert rig.store.list_missing(MANIFEST) == [0, 1, 2]
    rig.put(2)
    rig.put(0)
    assert rig.store.list_missing(MANIFEST) == [1]
    assert rig.store.used == 65536 + MANIFEST.chunk_size(2)
    store = rig.open()
    assert store.get(MANIFEST.id) == MANIFEST
    assert store.list_missing(MANIFEST) == [1]
    assert store.used == 65536 + MANIFEST.chunk_size(2)
    assert store.path(MANIFEST.chunks[0]).read_bytes() == CONTENT[:65536]


@pytest.mark.parametrize("data", [b"", CONTENT[:65535], CONTENT[1:65537], CONTENT[:65537]])
def test_a_wrong_chunk_leaves_nothing_behind(rig: Rig, data: bytes) -> None:
    rig.store.add_manifest(MANIFEST)
    with pytest.raises(FileError) as caught:
        rig.put(0, data)
    assert caught.value.code == "bad_chunk"
    assert rig.store.used == 0
    assert rig.on_disk() == {f"{MANIFEST.id}.json"}


def test_a_chunk_uploaded_twice_at_once_is_stored_once(rig: Rig) -> None:
    rig.store.add_manifest(MANIFEST)
    one = rig.store.receive(MANIFEST.chunks[0], 65536)
    rig.put(0)
    one.write(CONTENT[:65536])
    one.finish()
    one.close()
    assert rig.store.used == 65536


def test_partial_chunks_are_deleted_at_startup(rig: Rig) -> None:
    rig.store.add_manifest(MANIFEST)
    incoming = rig.store.receive(MANIFEST.chunks[0], 65536)
    incoming.write(CONTENT[:100])
    store = rig.open()
    assert store.used == 0
    assert rig.on_disk() == {f"{MANIFEST.id}.json"}


def test_corrupt_chunks_are_detected_and_kept(rig: Rig) -> None:
    rig.store.add_manifest(MANIFEST)
    for index in range(3):
        rig.put(index)
    first, second, third = MANIFEST.chunks
    rig.store.path(first).write_bytes(CONTENT[:65535] + bytes([CONTENT[65535] ^ 1]))
    rig.store.path(second).write_bytes(b"")
    store = rig.open()
    assert store.list_missing(MANIFEST) == [1], "a wrong size is seen at the start"
    for sha256 in (first, third):
        assert not store.is_checked(sha256)
        store.record_check(sha256, right=store.check(sha256))
    assert store.list_missing(MANIFEST) == [0, 1]
    assert {path.name for path in (rig.folder / "damaged").iterdir()} == {first, second}
    assert store.is_checked(third)
    rig.put(0)
    assert store.is_checked(first)


def test_a_damaged_manifest_is_kept_and_costs_no_chunk(rig: Rig) -> None:
    rig.store.add_manifest(MANIFEST)
    rig.put(0)
    (rig.folder / "manifests" / f"{MANIFEST.id}.json").write_text("{}")
    store = rig.open()
    assert store.get(MANIFEST.id) is None
    store.sweep([MANIFEST])
    assert rig.on_disk() == {f"{MANIFEST.id}.json", MANIFEST.chunks[0]}
    store.sweep([])
    assert rig.on_disk() == set()
    assert store.used == 0


def test_the_quota_is_enforced(rig: Rig) -> None:
    store = rig.open(quota=100_000)
    store.add_manifest(MANIFEST)
    rig.put(0)
    with pytest.raises(FileError, match="is full") as caught:
        rig.put(1)
    assert caught.value.code == "files_full"
    rig.put(2)  # smaller: there is room for it


def test_the_disk_keeps_room_for_the_replica(rig: Rig) -> None:
    rig.open(free=2**60)
    with pytest.raises(FileError, match="nearly full") as caught:
        rig.put(0)
    assert caught.value.code == "files_full"
    assert rig.store.used == 0


def test_a_full_disk_is_reported(rig: Rig, monkeypatch: pytest.MonkeyPatch) -> None:
    def full(*_: object) -> int:
        raise OSError(errno.ENOSPC, "No space left on device")

    rig.store.add_manifest(MANIFEST)
    monkeypatch.setattr(os, "write", full)
    with pytest.raises(FileError, match="disk is full") as caught:
        rig.put(0)
    assert caught.value.code == "files_full"
    monkeypatch.undo()
    assert rig.store.used == 0
    assert rig.on_disk() == {f"{MANIFEST.id}.json"}


def test_chunks_are_written_in_binary_mode_for_windows(
    rig: Rig, monkeypatch: pytest.MonkeyPatch
) -> None:
    binary, flags, original = 1 << 30, [], os.open

    def opened(path: Path, flag: int, mode: int) -> int:
        flags.append(flag)
        return original(path, flag & ~binary, mode)

    rig.store.add_manifest(MANIFEST)
    monkeypatch.setattr(os, "O_BINARY", binary, raising=False)
    monkeypatch.setattr(os, "open", opened)
    rig.put(0)
    assert [flag & binary for flag in flags] == [binary]


def test_the_number_of_files_is_bounded(rig: Rig) -> None:
    for number in range(FILES_KEPT):
        if number in (FILES_KEPT - FILES_LOW, FILES_KEPT - FILES_LOW + 1):
            left = FILES_KEPT - number
            assert rig.store.find_low_room().get("files") == (left if left < FILES_LOW else None)
        rig.store.add_manifest(cut(b"", f"{number}"))
    with pytest.raises(FileError) as caught:
        rig.store.add_manifest(MANIFEST)
    assert caught.value.code == "files_full"
    assert len(rig.store._touched) == FILES_KEPT, "a refused manifest takes no memory"
    assert not rig.store.add_manifest(cut(b"", "7"))


def test_the_chunks_that_manifests_list_are_bounded(
    rig: Rig, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("ftweb.bridge.files.store.FILES_CHUNKS_KEPT", 5)
    rig.store.add_manifest(MANIFEST)
    rig.store.save(MANIFEST, CONTENT)
    rig.store.add_manifest(cut(CONTENT[:70_000], "two chunks"))
    for store in (rig.store, rig.open()):
        with pytest.raises(FileError, match="too many large files"):
            store.add_manifest(cut(b"x"))
    rig.now += 10**10
    rig.store.sweep([MANIFEST])
    assert rig.store.add_manifest(cut(b"x"))


def test_room_is_low_before_the_quota_or_the_disk_is_full(
    rig: Rig, monkeypatch: pytest.MonkeyPatch
) -> None:
    disk = SimpleNamespace(free=2**40)
    monkeypatch.setattr("ftweb.bridge.files.store.shutil.disk_usage", lambda _: disk)
    rig.open(quota=FILES_LOW_BYTES, free=1000).add_manifest(MANIFEST)
    assert rig.store.find_low_room() == {}
    rig.put(0)
    assert rig.store.find_low_room() == {"bytes": FILES_LOW_BYTES - 65536}
    disk.free = 1700
    assert rig.store.find_low_room() == {"bytes": 700}


def test_unreferenced_files_are_deleted_after_a_while(rig: Rig) -> None:
    other = cut(CONTENT[:65536] + b"other", "other")
    rig.store.add_manifest(MANIFEST)
    rig.store.add_manifest(other)
    rig.put(0)
    rig.put(1)
    rig.put(1, b"other", other)
    rig.now += FILES_UNNAMED_SECONDS - 1
    rig.store.sweep([])
    assert rig.store.get(MANIFEST.id) is not None
    rig.now += 1
    rig.store.sweep([other])
    assert rig.store.get(MANIFEST.id) is None
    assert rig.store.list_missing(other) == [], "what they share stays"
    assert not rig.store.has(MANIFEST.chunks[1])
    assert rig.store.used == 65536 + 5
    rig.store.sweep([])
    assert rig.on_disk() == set()
    assert rig.store.used == 0


def test_what_cannot_be_deleted_yet_is_deleted_at_the_next_sweep(
    rig: Rig, monkeypatch: pytest.MonkeyPatch
) -> None:
    """As on Windows, while somebody downloads it."""
    rig.store.add_manifest(MANIFEST)
    rig.put(0)
    chunk, unlink = rig.store.path(MANIFEST.chunks[0]), Path.unlink

    def refused(path: Path, missing_ok: bool = False) -> None:
        if path == chunk:
            raise PermissionError
        unlink(path, missing_ok)

    monkeypatch.setattr(Path, "unlink", refused)
    rig.now += FILES_UNNAMED_SECONDS
    rig.store.sweep([])
    assert not rig.store.has(MANIFEST.chunks[0])
    assert chunk.exists()
    monkeypatch.undo()
    rig.store.sweep([])
    assert not chunk.exists()


def test_a_folder_that_cannot_be_used(tmp_path: Path) -> None:
    (tmp_path / "files").write_text("")
    with pytest.raises(StorageError, match="Make it readable and writable"):
        Rig(tmp_path / "files")


def test_hashes_are_those_of_the_content() -> None:
    assert MANIFEST.chunks[0] == hashlib.sha256(CONTENT[:65536]).hexdigest()


def test_closing_during_a_write_does_not_corrupt_another_file(rig: Rig, tmp_path: Path) -> None:
    """The system reuses a closed file's descriptor for the next file that is opened."""
    incoming = rig.store.receive(MANIFEST.chunks[0], 65536)
    hashing, go_on = threading.Event(), threading.Event()

    class Slow:
        def update(self, data: bytes) -> None:
            hashing.set()
            go_on.wait()

    incoming._digest = Slow()  # type: ignore[assignment]
    other = tmp_path / "database"

    def close_and_open() -> None:
        incoming.close()
        with other.open("wb"):
            writer.join()

    def write() -> None:
        with contextlib.suppress(FileError):
            incoming.write(CONTENT[:1000])

    writer = threading.Thread(target=write)
    closer = threading.Thread(target=close_and_open)
    writer.start()
    hashing.wait()
    closer.start()
    closer.join(0.2)
    go_on.set()
    closer.join()
    assert other.read_bytes() == b""
    with pytest.raises(FileError):
        incoming.write(b"late")
    assert rig.store.used == 0
