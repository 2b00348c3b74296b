"""Upgrades the saved data to the app's version: at the start, and after joining an older history.

The upgraded state begins a new epoch, and is saved in one transaction. So a crash leaves either the
old data or the new, and no page is ever sent the old shape. The bridge does not first listen for
tabs that have gone on without it, since tabs end their nodes when they meet another version of the
app.

Databases and folders are upgraded by importing the app (:mod:`.migrate`), once for each bundle.
Their first content is made in the same way, since it does not fit in the first log entry.

A site's data is upgraded in its log instead, once a majority is there (:mod:`.site_editor`).
"""

from __future__ import annotations

import logging
import tempfile
import time
from functools import partial
from pathlib import Path

from ftweb.app import Machine
from ftweb.app.api.loader import uses_disk
from ftweb.app.api.upgrade import check_not_newer, upgrade_state
from ftweb.app.disk.image import DiskImage
from ftweb.app.machine.replacement import AppData
from ftweb.bridge.backups.backup import write_backup
from ftweb.bridge.backups.copies import COPIES, start_expiry
from ftweb.bridge.base.app_in_bridge import confine_app
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.base.disk import make_storage_error
from ftweb.bridge.base.layout import COPY_EXPIRY_DAYS
from ftweb.bridge.base.private import DATABASE_FILE, DIRECTORY_MODE
from ftweb.bridge.maintenance.migrate import run_migrations, run_upgrades
from ftweb.bridge.replica.bootstrap import RecordFiles, make_app_identity
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.errors import AppLoadError
from ftweb.rejoin.genesis import apply_log, is_site
from ftweb.rejoin.restart import find_founders
from ftweb.replica.storage import Saved

_log = logging.getLogger(__name__)

BUNDLES = 16
"""How many earlier bundles the app's disk remembers having been migrated for."""


def open_records(storage: SqliteStorage, config: BridgeConfig, bundle: str) -> RecordFiles:
    """Return the bridge's records of its epochs and node ids, and upgrade older data.

    Only a bridge that has the app's folder upgrades. A second laptop does not.

    Raises:
        AppLoadError: ``data_too_new`` or ``upgrade_failed``; nothing was changed.
        StorageError: the data cannot be trusted, or no copy of it can be kept.
    """
    identity = make_app_identity(config, bundle)
    if config.app_dir is None:
        return RecordFiles(storage, identity, config.data_dir)
    disk_for = bundle if uses_disk(config.app_dir) else ""
    upgrade = partial(_upgrade, storage, config, bundle)
    records = RecordFiles(storage, identity, config.data_dir, upgrade, disk_for=disk_for)
    saved = storage.load()
    if disk_for and not (saved and (saved.snapshot or saved.entries)):
        storage.save(saved := records.build_next_epoch(records.new_node_id()))
    if saved is not None and (old := apply_log(saved, Machine())).guid:
        check_not_newer(old.version, config.version)
        if old.disk.files and not disk_for:
            _check_undeclared(old.disk, config)
        is_due = records.is_outdated(old) or not old.disk.prepared_for.startswith(disk_for)
        awaits_others = config.on_quorum_loss == "wait" and (is_site(saved) or find_founders(old))
        if is_due and not awaits_others:
            storage.save(records.build_next_epoch(records.new_node_id()))
    return records


def _check_undeclared(disk: DiskImage, config: BridgeConfig) -> None:
    """Refuse saved files of an app that has dropped its declarations, if any device may host.

    The declarations were what kept hosting, and so these files, to trusted devices.
    """
    names = dict.fromkeys(name.partition("/")[0] for name in disk.files if not name.endswith("/"))
    if not names:
        return
    found = f"The data has {', '.join(names)}, which the app no longer declares."
    if config.helpers is None:
        raise AppLoadError(
            f"{found} Any phone that joins would be sent that. Put server.database() or "
            'server.folder() back, add hosting="trusted" to init_server(), or start on new data '
            "with --data.",
            code="upgrade_failed",
        )
    _log.warning("%s That is kept, and the devices that may host are sent it.", found)


def _is_site(saved: Saved | None, config: BridgeConfig) -> bool:
    return saved is not None and is_site(saved) and config.on_quorum_loss == "wait"


def _upgrade(storage: SqliteStorage, config: BridgeConfig, bundle: str, machine: Machine) -> None:
    """Upgrade the data of ``machine`` in place, and back up what that replaces."""
    assert config.app_dir is not None
    if _is_site(storage.load(), config):
        return
    data = machine.data
    changes = upgrade_data(config, find_disk_bundle(config.app_dir, bundle, data.disk), data)
    machine.data, machine.bundle = data, bundle
    if changes:
        copy = save_upgrade_copy(storage, config)
        _log.info(
            "%s For %d days the old data is kept in %s.", " ".join(changes), COPY_EXPIRY_DAYS, copy
        )


def find_disk_bundle(app_dir: Path, bundle: str, disk: DiskImage) -> str:
    """Return the bundle that a disk has to be prepared for; empty if there is no disk."""
    return bundle if disk.prepared_for or uses_disk(app_dir) else ""


def upgrade_data(config: BridgeConfig, disk_for: str, data: AppData) -> list[str]:
    """Upgrade the state and migrate the disk, in place. Return sentences on what has changed.

    Args:
        disk_for: from :func:`find_disk_bundle`.

    Raises:
        AppLoadError: ``upgrade_failed``, with the cause.
        LimitError: there is no room for the result.
    """
    assert config.app_dir is not None
    old, disk, changes = data.version, data.disk, []
    if old < config.version:
        if config.checks is None:
            data.state = run_upgrades(config.app_dir, data.state, old)
        else:
            with confine_app():
                data.state = upgrade_state(config.checks, data.state, old)
        data.version = config.version
        changes.append(f"Upgraded the data from version {old} to {config.version}.")
    if not disk.prepared_for.startswith(disk_for) and old <= config.version:
        is_declared = uses_disk(config.app_dir)
        data.disk = run_migrations(config.app_dir, disk) if is_declared else disk.copy()
        data.disk.prepared_for = " ".join([disk_for, *disk.prepared_for.split()[:BUNDLES]])
        if disk.files and disk.files != data.disk.files:
            changes.append("The app's import has changed its database or files.")
    return changes


def save_upgrade_copy(storage: SqliteStorage, config: BridgeConfig) -> Path:
    """Back up the data before an upgrade or an edit, and return the backup's path.

    It lasts a month, however many dated copies follow.
    """
    try:
        with tempfile.TemporaryDirectory(prefix="ftweb-") as folder:
            storage.copy_to(database := Path(folder, DATABASE_FILE))
            return write_upgrade_copy(config, database, storage.saves)
    except OSError as error:
        raise make_storage_error(config.data_dir, error) from error


def write_upgrade_copy(config: BridgeConfig, database: Path, saves: int) -> Path:
    """Do what :func:`save_upgrade_copy` does, with a copy of the database. May raise OSError."""
    name = time.strftime(f"before-version-{config.version}-%Y-%m-%d-%H%M%S.zip")
    path = config.data_dir / COPIES / name
    path.parent.mkdir(DIRECTORY_MODE, exist_ok=True)
    write_backup(path, config.data_dir, database=database, saves=saves, shared=False)
    start_expiry(path)
    return path
