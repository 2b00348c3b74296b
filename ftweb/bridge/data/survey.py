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
from ftweb.bridge.replica.inventory import Inventory, RequiredFile
from ftweb.errors import StorageError
from ftweb.raft.types import Json


@dataclass(frozen=True, kw_only=True, slots=True)
class Survey:
    """The result of such a check."""

    missing: list[RequiredFile]
    """The files of which no intact copy was found."""
    borrowed: list[RequiredFile]
    """The files that are missing or damaged in their place, but were found elsewhere."""

    @property
    def lost(self) -> int:
        """How many archived values are missing. Another file may just be an unfinished upload."""
        return sum(file.is_value for file in self.missing)


def list_required_files(state: Json, chunks: Chunks) -> list[RequiredFile]:
    """Return all files that a state refers to, as far as its archived values can be read."""
    identity = None
    with suppress(OSError):
        identity = parse_identity((chunks.data_dir / IDENTITY_FILE).read_bytes())
    inventory = Inventory(identity.presenter_token if identity else "")
    for manifest in inventory.list_unopened(state):
        inventory.open(manifest, chunks.read)
    return inventory.list_required(state)


def list_chunk_hashes(required: Sequence[RequiredFile]) -> list[str]:
    """Return the hashes of these files' chunks, each once."""
    return list(dict.fromkeys(sha256 for file in required for sha256 in file.manifest.chunks))


def survey_files(
    required: Sequence[RequiredFile], chunks: Chunks, found: set[str] | None = None
) -> Survey:
    """Find out which of these files are missing or damaged.

    This reads every chunk, unless the caller has done so and passes the intact ones as ``found``.
    """
    if found is None:
        found = {
            sha256 for sha256 in list_chunk_hashes(required) if chunks.read(sha256) is not None
        }
    whole = (file for file in required if found.issuperset(file.manifest.chunks))
    return Survey(
        missing=[file for file in required if not found.issuperset(file.manifest.chunks)],
        borrowed=[file for file in whole if not chunks.borrowed.isdisjoint(file.manifest.chunks)],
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
    return survey_files(list_required_files(state, chunks), chunks)


def describe_earlier_data(data_dir: Path) -> str:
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
