"""Upgrades the saved data to the app's version, before the bridge starts.

The upgraded state begins a new epoch, in one save. So a crash leaves either the old data or the
new, and no page is ever sent the old shape. The bridge does not listen for tabs first: they end
their nodes when they meet another version of the app.
"""

from __future__ import annotations

import dataclasses
import logging
import tempfile
import time
from pathlib import Path

from ftweb.app import Machine, load_app
from ftweb.app.upgrade import check_not_newer, upgraded
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.base.disk import unusable
from ftweb.bridge.base.private import DATABASE_FILE, FOLDER
from ftweb.bridge.data.backup import write_backup
from ftweb.bridge.data.copies import COPIES
from ftweb.bridge.replica.bootstrap import RecordFiles, identity_of
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.raft.snapshot import build
from ftweb.rejoin.genesis import replayed

_log = logging.getLogger(__name__)


def upgrade_saved(storage: SqliteStorage, config: BridgeConfig, bundle: str) -> None:
    """Do nothing unless the bridge has the app, and the data is of another version.

    Raises:
        AppLoadError: ``data_too_new`` or ``upgrade_failed``; nothing was changed.
        StorageError: the data cannot be trusted, or no copy of it can be kept.
    """
    saved = None if config.app_dir is None else storage.load()
    if saved is None or config.app_dir is None:
        return
    old = replayed(saved, Machine())
    if not old.guid or old.version == config.version:
        return
    check_not_newer(old.version, config.version)
    state = upgraded(config.checks or load_app(config.app_dir), old.state, old.version)
    copy = _keep_copy(storage, config)
    records = RecordFiles(storage, identity_of(config, bundle), config.data_dir)
    first = records.build_next_epoch(records.new_node_id())
    before = first.snapshot
    assert before is not None
    machine = Machine()
    machine.restore(before.data)
    machine.state, machine.version = state, config.version
    snapshot = build(
        last_index=before.last_index,
        last_term=before.last_term,
        configuration=before.configuration,
        data=machine.snapshot(),
    )
    storage.save(dataclasses.replace(first, snapshot=snapshot))
    _log.info(
        "Upgraded the data from version %d to %d. The old data is kept in %s.",
        old.version,
        config.version,
        copy,
    )


def _keep_copy(storage: SqliteStorage, config: BridgeConfig) -> Path:
    """Unlike the dated copies beside it, this one is never dropped."""
    name = time.strftime(f"before-version-{config.version}-%Y-%m-%d-%H%M%S.zip")
    path = config.data_dir / COPIES / name
    try:
        path.parent.mkdir(FOLDER, exist_ok=True)
        with tempfile.TemporaryDirectory(prefix="ftweb-") as folder:
            database = Path(folder, DATABASE_FILE)
            storage.copy_to(database)
            write_backup(
                path, config.data_dir, database=database, saves=storage.saves, shared=False
            )
    except OSError as error:
        raise unusable(config.data_dir, error) from error
    return path
