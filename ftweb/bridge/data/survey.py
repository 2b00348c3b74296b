"""Checks that a data directory has all files that the app's state refers to.

These are the shared files, and the files that hold the values of the app's archive.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from ftweb.bridge.base.config import IDENTITY_FILE, parse_identity
from ftweb.bridge.base.layout import USERS_BACKUP, Expiry, find_paths
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.data.database import read_database
from ftweb.bridge.replica.chunks import Chunks
from ftweb.bridge.replica.inventory import Inventory, Need
from ftweb.errors import StorageError
from ftweb.raft.types import Json


@dataclass(frozen=True, kw_only=True, slots=True)
class Survey:
    """The result of such a check."""

    missing: list[Need]
    """The files of which no intact copy was found."""
    borrowed: list[Need]
    """The files that are missing or damaged in their place, but were found elsewhere."""

    @property
    def lost(self) -> int:
        """How many archived values are missing. Another file may just be an unfinished upload."""
        return sum(need.is_value for need in self.missing)


def needs_of(state: Json, chunks: Chunks) -> list[Need]:
    """Return all files that a state refers to, as far as its archived values can be read."""
    identity = None
    with suppress(OSError):
        identity = parse_identity((chunks.data_dir / IDENTITY_FILE).read_bytes())
    inventory = Inventory(identity.presenter_token if identity else "")
    for manifest in inventory.unopened(state):
        inventory.open(manifest, chunks.read)
    return inventory.needs(state)


def hashes_of(needs: Sequence[Need]) -> list[str]:
    """Return the hashes of these files' chunks, each once."""
    return list(dict.fromkeys(sha256 for need in needs for sha256 in need.manifest.chunks))


def survey(needs: Sequence[Need], chunks: Chunks, found: set[str] | None = None) -> Survey:
    """Find out which of these files are missing or damaged.

    This reads every chunk, unless the caller has done so and passes the intact ones as ``found``.
    """
    if found is None:
        found = {sha256 for sha256 in hashes_of(needs) if chunks.read(sha256) is not None}
    whole = (need for need in needs if found.issuperset(need.manifest.chunks))
    return Survey(
        missing=[need for need in needs if not found.issuperset(need.manifest.chunks)],
        borrowed=[need for need in whole if not chunks.borrowed.isdisjoint(need.manifest.chunks)],
    )


def survey_directory(data_dir: Path) -> Survey:
    """Check a directory's files without changing anything.

    The process whose bridge uses the directory must not call this: copying the database's file
    would release the bridge's lock on it.

    Raises:
        StorageError: its database cannot be read, or has lost something.
    """
    with read_database(data_dir) as database:
        if database.loss:
            raise StorageError(f"{data_dir / DATABASE_FILE} {database.loss}.")
        state = database.machine.state if database.machine else None
    chunks = Chunks(data_dir)
    return survey(needs_of(state, chunks), chunks)


def earlier_data(data_dir: Path) -> str:
    """Return a sentence that lists the old data which only a person deletes, or "" if none."""
    paths = find_paths(
        data_dir, lambda row: row.expiry is Expiry.BY_HAND and row is not USERS_BACKUP
    )
    found = {path.relative_to(data_dir).parts[0] for path in paths}
    names = ", ".join(sorted(found))
    return (
        names
        and f"Earlier data in {data_dir} is in no backup, and stays until you delete it: {names}."
    )
