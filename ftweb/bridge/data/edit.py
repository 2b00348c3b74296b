"""Changes an app's saved databases and folders while its bridge is stopped.

``ftweb database`` uses this. A change is accepted only if the app starts on the result. The old
data is then copied, and the result is saved in one transaction, as the start of a new epoch.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from pathlib import Path

from ftweb.app import Machine
from ftweb.app.api.upgrade import check_not_newer
from ftweb.app.disk.image import DiskImage
from ftweb.app.machine.ancestry import Ancestry, name_writer
from ftweb.bridge.base.bundle import make_bundle
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.base.private import DATABASE_FILE, make_private
from ftweb.bridge.data.check import check_database
from ftweb.bridge.data.migrate import run_migrations
from ftweb.bridge.data.upgrade import mark_as_settled_work, save_upgrade_copy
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
            check_not_newer(apply_log(saved, old).version, config.version)
        disk = change(old.disk.copy())
        if disk.files == old.disk.files:
            return False, None
        disk = run_migrations(config.app_dir, disk)
        disk.prepared_for = " ".join(
            dict.fromkeys([identity.bundle, *old.disk.prepared_for.split()])
        )

        def replace(machine: Machine) -> None:
            machine.disk = disk
            if ends_logins:
                machine.ancestry = Ancestry(exact={}, tokens=machine.ancestry.tokens)
                machine.sessions.forget_replies()  # a repeated request would get its login back
            writer = name_writer(time.time_ns() // 1_000_000, machine.applied_index)
            machine.ancestry.add_stamp(Stamp(id=f"{writer}.0"))

        records = RecordFiles(storage, identity, config.data_dir, replace)
        copy = save_upgrade_copy(storage, config) if old.guid else None
        if not old.guid:
            storage.save(records.build_next_epoch(records.new_node_id()))
        storage.save(mark_as_settled_work(records.build_next_epoch(records.new_node_id())))
        return True, copy
