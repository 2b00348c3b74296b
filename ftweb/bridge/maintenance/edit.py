"""Changes an app's saved databases and folders while its bridge is stopped.

``ftweb database`` uses this. A change is accepted only if the app starts on the result. The old
data is then copied, and the result is saved in one transaction, as the start of a new epoch.
With other machines an app that waits takes another way (:mod:`ftweb.bridge.site_edit`).
"""

from __future__ import annotations

import time
from collections.abc import Callable
from pathlib import Path

from ftweb.app import Machine
from ftweb.app.api.upgrade import check_not_newer
from ftweb.app.disk.image import DiskImage
from ftweb.app.machine.ancestry import name_writer
from ftweb.app.machine.replacement import AppData
from ftweb.bridge.base.bundle import make_bundle
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.base.private import DATABASE_FILE, make_private
from ftweb.bridge.data.settled import mark_as_settled_work
from ftweb.bridge.maintenance.check import check_database
from ftweb.bridge.maintenance.migrate import run_migrations
from ftweb.bridge.maintenance.upgrade import save_upgrade_copy
from ftweb.bridge.replica.bootstrap import RecordFiles, make_app_identity
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.protocol.stamps import Stamp
from ftweb.rejoin.genesis import apply_log


def edit_disk(
    config: BridgeConfig, change: Callable[[DiskImage], DiskImage], *, ends_logins: bool = False
) -> tuple[bool, Path | None]:
    """Apply ``change`` to a copy of the app's disk (its databases and folders), and save that.

    No bridge can start on the directory meanwhile.

    Args:
        ends_logins: log everybody out. The result is another database, in which the same ids may
            name other users.

    Returns:
        Whether anything has changed, and the path of the backup of the old data, if there was any.

    Raises:
        FtwebError: the change cannot be made. Nothing was changed.
    """
    assert config.app_dir is not None
    identity = make_app_identity(config, make_bundle(config.app_dir).tab_sha256)
    make_private(config.data_dir)
    check_database(config.data_dir)
    with SqliteStorage(config.data_dir / DATABASE_FILE) as storage:
        old = Machine()
        if (saved := storage.load()) is not None:
            apply_log(saved, old)
        data = old.data
        if not change_data(config, identity.bundle, change, data):
            return False, None

        def replace(machine: Machine) -> None:
            machine.disk = data.disk
            machine.note_edit(make_edit_stamp(machine.applied_index), ends_logins=ends_logins)

        records = RecordFiles(storage, identity, config.data_dir, replace)
        copy = save_upgrade_copy(storage, config) if old.guid else None
        if not old.guid:
            storage.save(records.build_next_epoch(records.new_node_id()))
        storage.save(mark_as_settled_work(records.build_next_epoch(records.new_node_id())))
        return True, copy


def change_data(
    config: BridgeConfig, bundle: str, change: Callable[[DiskImage], DiskImage], data: AppData
) -> bool:
    """Give ``data`` the changed disk, if the app starts on that. Return whether it differs."""
    assert config.app_dir is not None
    check_not_newer(data.version, config.version)
    old = data.disk
    if (disk := change(old.copy())).files == old.files:
        return False
    data.disk = run_migrations(config.app_dir, disk)
    data.disk.prepared_for = " ".join(dict.fromkeys([bundle, *old.prepared_for.split()]))
    return True


def make_edit_stamp(index: int) -> Stamp:
    """Return the id of a person's edit, which comes after about this log index."""
    return Stamp(id=f"{name_writer(time.time_ns() // 1_000_000, index)}.0")
