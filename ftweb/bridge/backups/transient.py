"""Leaves out of a backup what an app keeps only for a while, such as who gave an anonymous answer.

1. The function ``drop_transient`` of the app's describing module changes the state.
2. The log and the journal would tell the same, so they go too. So do the sessions' replies and
   times, even after the app has dropped the data itself: they show who was active just then.
3. The result begins an epoch of its own. Restored into the running one, it would pass for the state
   that the phones have at that index.
4. The verdicts are brought up to the end of the log first, and then hold for the new state.
"""

from __future__ import annotations

import dataclasses
import importlib
import logging
import secrets
import tempfile
from pathlib import Path
from typing import Final

import msgspec

from ftweb.app import Machine
from ftweb.app.api.describer import VersionedState
from ftweb.app.api.folder import working_in
from ftweb.app.api.loader import load_app
from ftweb.app.api.upgrade import upgrade_state
from ftweb.app.state.private import get_transient_pattern, has_transient_data
from ftweb.audit.ledger import Ledger, SignedResults
from ftweb.audit.parts import make_digest
from ftweb.bridge.base.app_process import run_app_job
from ftweb.bridge.base.config import IDENTITY_FILE, parse_identity
from ftweb.bridge.data.checked import parse_ledger
from ftweb.bridge.ledger.auditor_process import AuditorOrders, check_saved_log
from ftweb.bridge.replica.bootstrap import last_epoch, own_nodes
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.epochs import SALTS, first_index, next_epoch
from ftweb.errors import AppLoadError, StorageError
from ftweb.raft import NodeId
from ftweb.raft.snapshot import build
from ftweb.rejoin.genesis import AppIdentity, build_epoch, end_of, last_configurations
from ftweb.replica.storage import Saved

_log = logging.getLogger(__name__)

JOB_SECONDS: Final = 120.0


class DropJob(msgspec.Struct, frozen=True):
    """Asks the app for a state without its transient data."""

    saved: VersionedState

    def run(self, app_dir: Path) -> VersionedState:
        """Import the app, upgrade the state to its version, and call its function."""
        server = load_app(app_dir)
        name = server.hooks.describing_module
        with working_in(server.directory):
            drop = getattr(importlib.import_module(name), "drop_transient", None) if name else None
            if drop is None:
                return self.saved
            drop(state := upgrade_state(server, self.saved.state, self.saved.version))
        return VersionedState(state, server.version)


class CheckJob(msgspec.Struct, frozen=True, kw_only=True):
    """Checks the entries of a copied database that its ledger has not seen."""

    database: str
    orders: AuditorOrders

    def run(self, _app_dir: Path) -> Ledger:
        """Return the ledger at the end of the log."""
        with SqliteStorage.in_memory(Path(self.database)) as storage:
            saved = storage.load() or Saved(epoch=0)
        return check_saved_log(self.orders, saved, Path(self.orders.data_dir))


@dataclasses.dataclass(frozen=True, slots=True)
class BackupSource:
    """What a backup is made from. ``machine`` has applied all of ``saved``."""

    data_dir: Path
    app_dir: Path | None
    database: Path
    saved: Saved
    machine: Machine
    ledger: bytes | None


def drop_transient(source: BackupSource) -> tuple[Saved, bytes | None] | None:
    """Return the replica and the ledger without transient data, or None if the app declares none.

    Raises:
        StorageError: they may have some, and the app cannot be asked.
    """
    machine = source.machine
    if get_transient_pattern(machine.state) is None or not last_configurations(source.saved):
        return None
    dropped = _ask_app(source.app_dir, VersionedState(machine.state, machine.version))
    first = _begin_epoch(source, dropped)
    return first, _carry_verdicts(source, dropped, first)


def _ask_app(app_dir: Path | None, saved: VersionedState) -> VersionedState:
    """Return a state without its transient data. One that has none can do without the app."""
    cause = (
        "Its folder is not on this laptop. Start ftweb, and download the backup from the "
        "presenter's page."
    )
    failure = AppLoadError(cause)
    if app_dir is not None:
        try:
            return run_app_job(app_dir, DropJob(saved), timeout=JOB_SECONDS)
        except AppLoadError as error:
            failure = error
    if not has_transient_data(saved.state):
        return saved
    raise StorageError(
        "No backup was made: only the app can take out what a backup must not keep, such as who "
        f"gave an anonymous answer. {failure.message}"
    ) from failure


def _begin_epoch(source: BackupSource, dropped: VersionedState) -> Saved:
    """Return the start of a new epoch that has the dropped state, no log and blurred sessions."""
    saved, machine = source.saved, source.machine.copy()
    machine.state, machine.version = dropped.state, dropped.version
    if dropped.state != source.machine.state:
        machine.lineage.settle(saved.epoch)
    term, index = end_of(saved)
    epoch = next_epoch(max(saved.epoch, last_epoch(source.data_dir)), secrets.randbelow(SALTS))
    machine.sessions.blur(first_index(index, epoch) + 1)  # a number that no other branch has
    snapshot = build(
        last_index=index,
        last_term=term,
        configuration=last_configurations(saved)[-1],
        data=machine.snapshot(),
    )
    return build_epoch(
        dataclasses.replace(saved, snapshot=snapshot, entries=()),
        AppIdentity(
            guid=machine.guid, name=machine.name, bundle=machine.bundle, initial_state=None
        ),
        epoch=epoch,
        node_id=NodeId(secrets.token_hex(16)),
        at=None,
        own=own_nodes(source.data_dir),
    )


def _carry_verdicts(source: BackupSource, dropped: VersionedState, first: Saved) -> bytes | None:
    """Return the ledger for the new epoch. Its signed results lose their transient data too."""
    if (ledger := parse_ledger(source.ledger)) is None:
        return None
    before = make_digest(source.machine.state)
    if ledger.state != before and source.app_dir is not None:
        ledger = _check_rest(source, source.app_dir, ledger)
    if ledger.state == before:
        ledger.state = make_digest(dropped.state)
        ledger.epoch, ledger.index = first.epoch, end_of(first)[1]
    if ledger.difference and (signed := ledger.difference.signed):
        state = _ask_app(source.app_dir, VersionedState(signed.state, source.machine.version)).state
        ledger.difference.signed = SignedResults(state=state, agenda=signed.agenda)
    return msgspec.json.encode(ledger)


def _check_rest(source: BackupSource, app_dir: Path, ledger: Ledger) -> Ledger:
    """Return the ledger at the end of the log, or as it is if that cannot be checked."""
    if (identity := parse_identity((source.data_dir / IDENTITY_FILE).read_bytes())) is None:
        return ledger
    # An empty folder, since the directory's own ledger may be ahead of the copied database.
    with tempfile.TemporaryDirectory(prefix="ftweb-") as folder:
        orders = AuditorOrders(
            data_dir=folder,
            app_dir=str(app_dir.absolute()),
            app=b"",
            bundle=source.machine.bundle,
            guid=identity.guid,
            presenter_token=identity.presenter_token,
            ledger=ledger,
        )
        job = CheckJob(database=str(source.database.absolute()), orders=orders)
        try:
            return run_app_job(app_dir, job, timeout=JOB_SECONDS)
        except AppLoadError as error:
            _log.warning("The backup's latest results are not checked. %s", error.message)
            return ledger
