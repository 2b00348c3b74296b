"""Makes a copy of saved data that can be served without any effect on the original.

``ftweb open`` shows backups and set-aside data this way. The copy is another server: it has a GUID
of its own, so no bridge of the original links with it. It has the same presenter token, which is
needed to open sealed values.
"""

from __future__ import annotations

import tempfile
from dataclasses import replace
from pathlib import Path

from ftweb.bridge.backups.backup import open_backup
from ftweb.bridge.backups.restore import restore
from ftweb.bridge.backups.set_aside import copy_all_but_database
from ftweb.bridge.base.config import load_bridge_id, load_identity, new_identity, save_identity
from ftweb.bridge.base.disk import make_storage_error
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.data.database import read_database
from ftweb.bridge.replica.bootstrap import RecordFiles
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.epochs import next_epoch
from ftweb.errors import StorageError
from ftweb.limits import SETTLE_SECONDS
from ftweb.rejoin.genesis import AppIdentity, build_epoch


def make_throwaway(source: Path, folder: Path) -> str:
    """Fill an empty folder from a data directory or a backup. Return the server's name.

    Raises:
        StorageError: it is neither, is damaged, or cannot be copied.
    """
    if not source.is_dir():
        with open_backup(source) as backup:
            label = backup.about.label
        with tempfile.TemporaryDirectory(prefix="ftweb-") as unpacked:
            restore(source, Path(unpacked), label=label)
            return make_throwaway(Path(unpacked), folder)
    with read_database(source) as database:
        saved, machine = database.saved, database.machine
    if database.loss:
        raise StorageError(f"{source / DATABASE_FILE} {database.loss}.", code="storage_untrusted")
    if saved is None or machine is None:
        raise StorageError(f"Nothing is saved in {source}. Give the folder that a notice names.")
    identity = replace(new_identity(), presenter_token=load_identity(source).presenter_token)
    try:
        copy_all_but_database(source, folder)
    except OSError as error:
        raise make_storage_error(folder, error) from error
    save_identity(folder, identity)
    genesis = AppIdentity(
        guid=identity.guid,
        name=machine.name,
        bundle=machine.bundle,
        initial_state=None,
        bridge=load_bridge_id(folder),
    )
    with SqliteStorage(folder / DATABASE_FILE) as storage:
        node_id = RecordFiles(storage, genesis, folder).new_node_id()
        later = machine.clock + 2000 * SETTLE_SECONDS  # so that it awaits no phone or laptop
        epoch = next_epoch(saved.epoch, 0)
        storage.save(build_epoch(saved, genesis, epoch=epoch, node_id=node_id, at=later))
    return machine.name
