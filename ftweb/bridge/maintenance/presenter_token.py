"""Replaces a presenter token that has leaked, without losing any data.

The new token is a fresh secret, a dot, and the old token. Every proof, link and new seal is derived
from the whole token, so the old token alone can do nothing any more. The old part still opens what
was sealed for it (:func:`ftweb.client.sealing.derive_presenter_pairs`), so nothing has to be sealed
again.
"""

from __future__ import annotations

from dataclasses import replace

from ftweb.app import Machine
from ftweb.app.machine.door import DoorState
from ftweb.bridge.base.config import BridgeConfig, new_identity, save_identity
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.maintenance.check import check_database
from ftweb.bridge.replica.audit_log import AuditLogStorage
from ftweb.bridge.replica.bootstrap import RecordFiles, make_app_identity
from ftweb.bridge.replica.sqlite import SqliteStorage


def replace_presenter_token(config: BridgeConfig, bundle: str) -> BridgeConfig:
    """Save a new presenter token and join token, and return the configuration that has them.

    The bridge must be stopped.

    Args:
        bundle: the hash of the tabs' bundle.

    Raises:
        StorageError: the data is damaged, or cannot be written.
    """
    check_database(config.data_dir)
    open_storage = AuditLogStorage if config.audit else SqliteStorage
    with open_storage(config.data_dir / DATABASE_FILE) as storage:
        if storage.load() is not None:
            # A new epoch has no log, whose old signatures other bridges would now refuse.
            genesis = make_app_identity(config, bundle)
            records = RecordFiles(storage, genesis, config.data_dir, _revoke_orders)
            storage.save(records.build_next_epoch(records.new_node_id()))
    fresh, old = new_identity(), config.identity
    token = f"{fresh.presenter_token}.{old.presenter_token}"
    identity = replace(old, join_token=fresh.join_token, presenter_token=token)
    save_identity(config.data_dir, identity)
    return replace(config, identity=identity)


def _revoke_orders(machine: Machine) -> None:
    """Forget who may join and host: whoever had the old token may have decided that."""
    machine.door = DoorState()
    machine.helpers = {}
    machine.lineage.bridges = []  # none of the others can return, so none is awaited
