"""Copies a database together with a ledger of verdicts that fits it.

The auditor lags behind the database by a second or more. So that a backup loses no verdict:

1. Whoever can wait does so, until the auditor has seen all that was saved when the backup was asked
   for, and the log still has every later entry.
2. The ledger is read before the database is copied, so it is never ahead.
3. A backup keeps the entries that its ledger has not seen. Whoever reads it checks them.
"""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final

import msgspec

from ftweb.app import Machine
from ftweb.audit.ledger import Ledger
from ftweb.audit.parts import make_digest
from ftweb.bridge.data.database import Database, is_in_use, read_database
from ftweb.replica.storage import Saved

LEDGER_FILE: Final = "verdicts.json"

LEDGER_SECONDS: Final = 30.0
"""How long a backup waits for the auditor, which may ask the tabs for entries for 20 seconds."""

_POLL_SECONDS: Final = 0.25

type WaitForLedger = Callable[[], Awaitable[None]]
"""Follows rule 1 in a running bridge."""


def read_ledger(data_dir: Path) -> bytes | None:
    """Return the content of a directory's ledger, or None if it has none."""
    try:
        return (data_dir / LEDGER_FILE).read_bytes()
    except FileNotFoundError:
        return None


def cut_at_ledger(saved: Saved, machine: Machine, encoded: bytes | None) -> Saved:
    """Return a replica without the entries that have yet to be checked. ``machine`` has them all.

    It stays whole if they cannot be checked anyway, since the log does not reach back far enough.
    """
    ledger = parse_ledger(encoded)
    if ledger is None or _has_seen(ledger, machine) or not _can_follow(ledger, saved):
        return saved
    checked = [entry for entry in saved.entries if entry.index <= ledger.index]
    return dataclasses.replace(saved, entries=checked)


@contextmanager
def read_checked_database(data_dir: Path) -> Iterator[tuple[Database, bytes | None]]:
    """Read a database and its ledger by rules 1 and 2, from outside the bridge's process.

    Raises:
        StorageError: as :func:`read_database` does.
    """
    deadline, awaited = time.monotonic() + LEDGER_SECONDS, None
    while True:
        encoded = None
        with suppress(OSError):  # writing the backup reports it
            encoded = read_ledger(data_dir)
        with read_database(data_dir) as database:
            ledger, saved, machine = parse_ledger(encoded), database.saved, database.machine
            is_ready = True
            if ledger is not None and saved is not None and machine is not None:
                awaited = awaited or (saved.epoch, machine.applied_index)
                is_past = _can_follow(ledger, saved) and (ledger.epoch, ledger.index) >= awaited
                is_ready = is_past or _has_seen(ledger, machine)
            if is_ready or time.monotonic() >= deadline or not is_in_use(data_dir):
                yield database, encoded
                return
        time.sleep(_POLL_SECONDS)


def parse_ledger(encoded: bytes | None) -> Ledger | None:
    """Return the ledger in a file's content, or None if there is none that can be read."""
    try:
        return msgspec.json.decode(encoded or b"", type=Ledger)
    except msgspec.MsgspecError, RecursionError:
        return None


def _has_seen(ledger: Ledger, machine: Machine) -> bool:
    return ledger.state == make_digest(machine.state)


def _can_follow(ledger: Ledger, saved: Saved) -> bool:
    """Return whether a log has all entries after the last one that a ledger has seen."""
    compacted = saved.snapshot.last_index if saved.snapshot else 0
    return ledger.epoch == saved.epoch and compacted <= ledger.index
