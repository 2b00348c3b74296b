"""Begins a history, or continues it after the bridge was away.

- :mod:`ftweb.rejoin.genesis` has the first entries. At first this bridge is the only voter.
- A restarted bridge is a new node with a new id, and tabs that are still there join its new epoch.
  No acknowledged request is lost, since a bridge saves an entry before it releases the reply.
  It may be unknown whether the last entries were committed. They count as committed, and a client
  that repeats such a request gets the reply from them.
  A site's bridge instead goes on as the same node (:mod:`ftweb.rejoin.restart`).
- A running bridge does the same when its voters are gone (:mod:`ftweb.rejoin.life`).
- Epochs only rise, even if a replica was lost or restored, so the last number has a separate
  file. Another file has the ids of this bridge's last nodes: voters with these ids cannot go on
  without it.
"""

from __future__ import annotations

import logging
import secrets
import time
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any, Final

from ftweb.app import Machine
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.base.disk import make_storage_error
from ftweb.bridge.base.private import write_private
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.epochs import SALTS, next_epoch
from ftweb.errors import AppLoadError, LimitError
from ftweb.protocol.frames import FinalPosition
from ftweb.raft import NodeId
from ftweb.rejoin.genesis import AppIdentity, build_epoch
from ftweb.rejoin.restart import Records
from ftweb.replica.storage import Saved

_log = logging.getLogger(__name__)

EPOCH_FILE = "epoch"
NODES_FILE = "nodes"
START_FILE = "start"
IGNORED_FILE = "ignored-epochs"
OWN_NODES: Final = 16
"""How many past node ids are kept: enough to cover any that is still a voter."""


class RecordFiles(Records):
    """Stores a bridge's node ids and epochs in its data directory, and builds each new epoch.

    Args:
        genesis: what a history begins with. Its initial state is used only if nothing was saved.
        upgrade: brings an older state to the version of ``genesis``, and migrates the app's disk.
        disk_for: the hash of the bundle to migrate the disk for; empty if the app has no disk.
    """

    def __init__(
        self,
        storage: SqliteStorage,
        genesis: AppIdentity,
        data_dir: Path,
        upgrade: Callable[[Machine], None] | None = None,
        *,
        disk_for: str = "",
    ) -> None:
        self._storage = storage
        self._upgrade = upgrade
        self._has_failed = False
        self._disk_for = disk_for
        self._genesis = genesis
        self._data_dir = data_dir

    def new_node_id(self) -> NodeId:
        node_id = NodeId(secrets.token_hex(16))
        self.reuse_node_id(node_id)
        return node_id

    def reuse_node_id(self, node_id: NodeId) -> None:
        others = [one for one in self.own_nodes() if one != node_id]
        _write(self._data_dir, NODES_FILE, "\n".join([*others, node_id][-OWN_NODES:]))

    def own_nodes(self) -> list[str]:
        return own_nodes(self._data_dir)

    def ignored_epochs(self) -> set[int]:
        words = _read(self._data_dir, IGNORED_FILE).split()
        return {int(word) for word in words if word.isdigit() and len(word) <= 16}

    def save_ignored_epochs(self, epochs: set[int]) -> None:
        _write(self._data_dir, IGNORED_FILE, "\n".join(map(str, sorted(epochs))))

    def build_next_epoch(
        self, node_id: NodeId, left: Iterable[FinalPosition] = (), *, running: bool = False
    ) -> Saved:
        saved = self._storage.load()
        before = max(saved.epoch if saved else 0, last_epoch(self._data_dir))
        epoch = next_epoch(before, secrets.randbelow(SALTS))
        first = build_epoch(
            saved,
            self._genesis,
            epoch=epoch,
            node_id=node_id,
            at=time.time() * 1000,
            own=self.own_nodes(),
            left=left,
            running=running,
            upgrade=None if self._has_failed else self._upgrade_once,
        )
        _write(self._data_dir, EPOCH_FILE, str(epoch))
        return first

    def _upgrade_once(self, machine: Machine) -> None:
        """Upgrade the data. After a failure the machines with the old version go on instead."""
        try:
            if self._upgrade is not None:
                self._upgrade(machine)
        except AppLoadError, LimitError:
            self._has_failed = True
            raise

    def has_older_state(self, machine: Machine) -> bool:
        return self._upgrade is not None and machine.version < self._genesis.version

    def has_failed_upgrade(self) -> bool:
        return self._has_failed

    def is_outdated(self, machine: Machine) -> bool:
        if self._upgrade is None or self._has_failed or machine.version > self._genesis.version:
            return False
        # Not only the latest, or two laptops with different bundles would take turns for ever.
        is_prepared = self._disk_for in machine.disk.prepared_for
        return machine.version < self._genesis.version or not is_prepared


def make_app_identity(config: BridgeConfig, bundle: str) -> AppIdentity:
    """Return what this bridge begins a history with. ``bundle`` is the hash of the app's bundle."""
    return AppIdentity(
        guid=config.guid,
        name=config.name,
        bundle=bundle,
        initial_state=config.initial_state,
        bridge=config.bridge_id,
        version=config.version,
    )


def own_nodes(data_dir: Path) -> list[str]:
    """This bridge's most recent node ids."""
    return _read(data_dir, NODES_FILE).split()


def log_saved_state(state: Any, config: BridgeConfig) -> None:
    """Log that the saved state is used, and warn if it lacks keys of the initial state.

    An author who has just added those keys would wonder where they are.
    """
    _log.info("Using the state saved in %s. To start fresh, delete that folder.", config.data_dir)
    if missing := name_missing_keys(state, config.initial_state):
        _log.warning(
            "That state lacks %s from the initial state. It was saved by an earlier app.py or by "
            "another app. Its handlers may fail unless an @server.upgrade adds what is missing.",
            missing,
        )


def name_missing_keys(state: Any, initial: Any) -> str:
    """Return the keys of the initial state that a state lacks, as text; nothing if it has all."""
    if not (isinstance(state, dict) and isinstance(initial, dict)):
        return ""
    return ", ".join(repr(key) for key in initial if key not in state)


def next_start(data_dir: Path) -> int:
    """Save and return the time of this start, in milliseconds since 1970.

    It is later than the last start even if the clock was put back. Otherwise other bridges would
    ignore this one's reports as old.

    Raises:
        StorageError: it cannot be saved.
    """
    start = max(time.time_ns() // 1_000_000, _number(data_dir, START_FILE) + 1)
    _write(data_dir, START_FILE, str(start))
    return start


def last_epoch(data_dir: Path) -> int:
    """The last epoch that this bridge began; 0 if there is none."""
    return _number(data_dir, EPOCH_FILE)


def _number(data_dir: Path, name: str) -> int:
    text = _read(data_dir, name)
    return int(text) if text.isdigit() and len(text) < 16 else 0


def _read(data_dir: Path, name: str) -> str:
    try:
        return (data_dir / name).read_text(encoding="ascii").strip()
    except OSError, UnicodeDecodeError:
        return ""


def _write(data_dir: Path, name: str, text: str) -> None:
    try:
        write_private(data_dir / name, f"{text}\n".encode("ascii"))
    except OSError as error:
        raise make_storage_error(data_dir, error) from error
