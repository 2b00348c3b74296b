"""Checks that a data directory has the archive and the files that its state needs."""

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
    missing: list[Need]
    """No intact copy was found."""
    borrowed: list[Need]
    """Missing or damaged in their place, but found elsewhere."""

    @property
    def lost(self) -> int:
        """How many archived values are missing. Another file may just be an unfinished upload."""
        return sum(need.is_value for need in self.missing)


def needs_of(state: Json, chunks: Chunks) -> list[Need]:
    """All files that a state needs, as far as its archive can be read."""
    identity = None
    with suppress(OSError):
        identity = parse_identity((chunks.data_dir / IDENTITY_FILE).read_bytes())
    inventory = Inventory(identity.presenter_token if identity else "")
    for manifest in inventory.unopened(state):
        inventory.open(manifest, chunks.read)
    return inventory.needs(state)


def hashes_of(needs: Sequence[Need]) -> list[str]:
    """Each chunk once."""
    return list(dict.fromkeys(sha256 for need in needs for sha256 in need.manifest.chunks))


def survey(needs: Sequence[Need], chunks: Chunks, found: set[str] | None = None) -> Survey:
    """Read every chunk, unless the caller has done so and ``found`` these."""
    if found is None:
        found = {sha256 for sha256 in hashes_of(needs) if chunks.read(sha256) is not None}
    whole = (need for need in needs if found.issuperset(need.manifest.chunks))
    return Survey(
        missing=[need for need in needs if not found.issuperset(need.manifest.chunks)],
        borrowed=[need for need in whole if not chunks.borrowed.isdisjoint(need.manifest.chunks)],
    )


def survey_directory(data_dir: Path) -> Survey:
    """Check a directory without changing it. Not for the process whose bridge uses it.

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
    """A sentence about the data that waits for a person; empty if there is none."""
    paths = find_paths(
        data_dir, lambda row: row.expiry is Expiry.BY_HAND and row is not USERS_BACKUP
    )
    found = {path.relative_to(data_dir).parts[0] for path in paths}
    names = ", ".join(sorted(found))
    return (
        names
        and f"Earlier data in {data_dir} is in no backup, and stays until you delete it: {names}."
    )
