"""Writes that must survive a power cut go past the drive's cache on macOS too."""

import errno
import fcntl
import os

import pytest

from ftweb.bridge.base.private import write_private
from ftweb.bridge.http.journal import JOURNAL_FILE, HttpJournal
from ftweb.bridge.replica.inventory import SEALED_NAME
from ftweb.files import describe
from ftweb.flyweb.wire import Withheld
from ftweb.protocol.frames import RequestId
from tests.bridge.data.test_classes import chunk, running, upload

F_FULLFSYNC = 51


@pytest.fixture
def as_on_macos(monkeypatch):
    """Return a function that gives ``fcntl`` that command, and returns the inodes that get it."""

    def install(error=0):
        inodes, real = set(), fcntl.fcntl

        def control(descriptor, command, *more):
            if command != F_FULLFSYNC:
                return real(descriptor, command, *more)
            if error:
                raise OSError(error, os.strerror(error))
            inodes.add(os.fstat(descriptor).st_ino)
            return 0

        monkeypatch.setattr(fcntl, "F_FULLFSYNC", F_FULLFSYNC, raising=False)
        monkeypatch.setattr(fcntl, "fcntl", control)
        return inodes

    return install


def test_a_private_file_and_the_journal_are_flushed_with_their_names(tmp_path, as_on_macos):
    flushed, first, second = as_on_macos(), tmp_path / "first", tmp_path / "second"
    first.mkdir()
    second.mkdir()
    write_private(first / "file", b"x")
    journal = HttpJournal(second)
    request_id = RequestId(client_id="http-a", session=1, serial=1)
    journal.add(Withheld(id=request_id, request={"method": "POST", "path": "/"}))
    journal.save()
    paths = (first, first / "file", second, second / JOURNAL_FILE)
    assert flushed == {path.stat().st_ino for path in paths}


async def test_so_is_an_upload_for_the_archive(config, as_on_macos):
    sealed = describe(SEALED_NAME, "text/plain", [b"c0ffee"], chunk_bytes=65536)
    async with running(config) as bridge:
        flushed = as_on_macos()
        await upload(bridge, sealed, b"c0ffee")
        assert chunk(config.data_dir, sealed).stat().st_ino in flushed


def test_a_network_drive_gets_fsync_and_a_failing_drive_is_reported(
    tmp_path, as_on_macos, monkeypatch
):
    synced = []
    monkeypatch.setattr(os, "fsync", synced.append)
    as_on_macos(errno.ENOTSUP)
    write_private(tmp_path / "file", b"x")
    assert synced
    as_on_macos(errno.EIO)
    with pytest.raises(OSError, match="Input/output"):
        write_private(tmp_path / "file", b"y")
    assert (tmp_path / "file").read_bytes() == b"x"
