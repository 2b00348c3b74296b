"""Saves the log entries that a replica drops in an *audit log*, which ``ftweb audit`` checks.

This happens only with ``ftweb run --audit``, since entries hold everything that was ever sent, even
what the app has deleted.

- Before a snapshot or a new epoch replaces entries, they are written to a numbered file, with the
  snapshot that they follow. So each file can be checked by itself.
- The oldest files are deleted when all together exceed AUDIT_LOG_BYTES.
- A file that cannot be written does not stop the class. The audit reports the gap.
"""

from __future__ import annotations

import dataclasses
import logging
import math
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Final

import msgspec

from ftweb.bridge.base.private import DIRECTORY_MODE, write_private
from ftweb.bridge.replica.migration import upgrade_replica
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.errors import StorageError
from ftweb.limits import AUDIT_LOG_BYTES
from ftweb.raft import Snapshot
from ftweb.replica.storage import Saved

_log = logging.getLogger(__name__)

AUDIT_FOLDER: Final = "audit"
"""The audit log's folder, beside the replica's database."""


class AuditLogStorage(SqliteStorage):
    """Storage that writes log entries to the audit log before it drops them."""

    def __init__(self, path: Path) -> None:
        super().__init__(path)
        self._folder = path.with_name(AUDIT_FOLDER)
        saved = self.load()
        self._epoch = saved.epoch if saved else 0

    def save(self, new: Saved) -> None:
        if new.epoch != self._epoch or new.snapshot is not None:
            self._append_to_audit_log()
        super().save(new)
        self._epoch = new.epoch

    def compact(self, snapshot: Snapshot) -> None:
        self._append_to_audit_log(last=snapshot.last_index)
        super().compact(snapshot)

    def replace(self, saved: Saved, replays: Sequence[str]) -> None:
        self._append_to_audit_log()
        super().replace(saved, replays)
        self._epoch = saved.epoch

    def _append_to_audit_log(self, *, last: float = math.inf) -> None:
        """Write the snapshot, and the entries up to the index ``last``, to the next file."""
        saved = self.load()
        if saved is None:
            return
        entries = [entry for entry in saved.entries if entry.index <= last]
        data = msgspec.json.encode(dataclasses.replace(saved, entries=entries))
        try:
            self._folder.mkdir(DIRECTORY_MODE, exist_ok=True)
            older = _files(self._folder)
            number = int(older[-1].stem) + 1 if older else 1
            write_private(self._folder / f"{number:08}.json", data)
            size = len(data)
            for path in reversed(older):
                size += path.stat().st_size
                if size > AUDIT_LOG_BYTES:
                    path.unlink()
        except OSError as error:
            _log.warning("Log entries could not be kept for the audit: %s.", error)


def read_audit_log(data_dir: Path) -> Iterator[Saved]:
    """Yield the parts of the audit log, the oldest first.

    Raises:
        StorageError: ``storage_untrusted``: one cannot be read.
    """
    for path in _files(data_dir / AUDIT_FOLDER):
        try:
            yield upgrade_replica(msgspec.json.decode(path.read_bytes(), type=Saved))
        except (OSError, msgspec.MsgspecError) as error:
            raise StorageError(
                f"{path} cannot be read: {error}. Move it away to audit the rest.",
                code="storage_untrusted",
            ) from error


def _files(folder: Path) -> list[Path]:
    return sorted(folder.glob("[0-9]" * 8 + ".json"))
