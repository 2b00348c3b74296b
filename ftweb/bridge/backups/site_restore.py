"""Prepares a backup for the machine of a site (:mod:`ftweb.raft.site`).

What a restore means depends on what it replaces:

- **Over a site's intact data**, a person wants to go back. The backup begins an epoch that the
  other machines follow (:mod:`ftweb.rejoin.survivor`). The machine stays who it is, whichever one
  the backup came from.
- **Anywhere else**, it stands in for a lost disk, or is a trial of the backup. Neither may cost the
  live site a row. So it becomes a new bridge, which has no vote and catches up with the others.
"""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path
from typing import Final

from msgspec.structs import replace

from ftweb.app import Machine
from ftweb.app.machine.lineage import Lineage
from ftweb.bridge.base.config import BRIDGE_ID_FILE, IDENTITY_FILE, load_bridge_id
from ftweb.bridge.base.private import DATABASE_FILE, write_private
from ftweb.bridge.data.database import Database, read_database
from ftweb.bridge.data.label import LABEL_FILE
from ftweb.bridge.data.settled import mark_as_settled_work
from ftweb.bridge.replica.bootstrap import (
    EPOCH_FILE,
    NODES_FILE,
    RecordFiles,
    last_epoch,
    own_nodes,
)
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.errors import StorageError
from ftweb.rejoin.genesis import AppIdentity, is_site
from ftweb.rejoin.restart import find_founders
from ftweb.replica.storage import Saved

_OWN_FILES: Final = (
    BRIDGE_ID_FILE,
    IDENTITY_FILE,
    LABEL_FILE,
    NODES_FILE,
    "bridges.json",
    "server.json",
    "app-*.zip",
)
"""The files that say which machine of its site a directory is."""


def read_site(data_dir: Path) -> Database | None:
    """Return what a data directory has saved, if that is a site's data and is intact."""
    with suppress(StorageError), read_database(data_dir) as database:
        if not database.loss and database.saved is not None and is_site(database.saved):
            return database
    return None


def read_started_site(data_dir: Path) -> Database | None:
    """Do as :func:`read_site`, unless the data is only a backup that has never been started.

    A database that two machines share counts even if they are no site, or not yet. The other
    machine would undo any other kind of restore.
    """
    if not own_nodes(data_dir):
        return None
    with suppress(StorageError), read_database(data_dir) as database:
        if not database.loss and database.machine and find_founders(database.machine):
            return database
    return read_site(data_dir)


def fit_backup_to_site(unpacked: Path, data_dir: Path) -> None:
    """Change an unpacked backup as the module describes, unless no site is involved.

    Raises:
        OSError, StorageError: the backup cannot be changed.
    """
    present = read_started_site(data_dir)
    with read_database(unpacked) as backup:
        saved, machine = backup.saved, backup.machine
    if saved is None or machine is None:
        return
    if present and present.saved and present.machine and present.machine.guid == machine.guid:
        _copy_files(_OWN_FILES, data_dir, unpacked)
        latest = max(present.saved.epoch, last_epoch(data_dir), last_epoch(unpacked))
        write_private(unpacked / EPOCH_FILE, b"%d\n" % latest)
        _begin_restored_epoch(unpacked, machine, present.machine.lineage, present.saved)
    elif is_site(saved):
        for name in (BRIDGE_ID_FILE, NODES_FILE):
            (unpacked / name).unlink(missing_ok=True)


def _copy_files(patterns: Iterable[str], source: Path, target: Path) -> None:
    """Make the target have exactly the source's files of these names."""
    for pattern in patterns:
        for path in target.glob(pattern):
            path.unlink()
        for path in source.glob(pattern):
            write_private(target / path.name, path.read_bytes())


def _begin_restored_epoch(folder: Path, backup: Machine, replaced: Lineage, saved: Saved) -> None:
    """Begin an epoch from a backup, as the latest restore, in place of the ``saved`` history."""
    identity = AppIdentity(
        guid=backup.guid,
        name=backup.name,
        bundle=backup.bundle,
        initial_state=None,
        bridge=load_bridge_id(folder),
    )
    with SqliteStorage(folder / DATABASE_FILE) as storage:
        records = RecordFiles(storage, identity, folder)
        first = records.build_next_epoch(records.new_node_id())

        def mark(machine: Machine) -> None:
            lineage = machine.lineage
            lineage.settle(first.epoch)
            lineage.bridges = list(replaced.bridges)  # they are known, but not awaited
            at = max(int(time.time() * 1000), replaced.work.restored_at + 1)
            lineage.work = replace(lineage.work, restored_at=at)

        snapshot = mark_as_settled_work(first, mark).snapshot
        assert snapshot is not None
        configuration = replace(snapshot.configuration, site=is_site(saved))
        snapshot = replace(snapshot, configuration=configuration)
        storage.save(dataclasses.replace(first, snapshot=snapshot))
        # Otherwise tabs would hand in the very requests that were taken back.
        earlier = (fork.epoch for fork in (*replaced.forks, *backup.lineage.forks))
        records.save_ignored_epochs({saved.epoch, *earlier})
