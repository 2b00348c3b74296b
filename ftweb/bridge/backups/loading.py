"""Checks a backup or a folder of data, and upgrades its state to the running app's version.

This runs in a child process. The work takes seconds, which a class must not wait for; a database
from elsewhere may be made to take for ever; and importing the app would change the bridge's modules
and working directory.

- The app is the one that this bridge serves. The copy of it that a backup may hold is never read.
- It is imported only to upgrade, to tell whether the data is its own, or to check the last entries.
- The bridge and the child exchange files in a private folder, the only one that the child changes.
"""

from __future__ import annotations

import re
import zipfile
from contextlib import closing
from pathlib import Path
from typing import Final

import msgspec

from ftweb.app import Machine, Server, load_app
from ftweb.app.api.upgrade import upgrade_state
from ftweb.app.state import payload
from ftweb.app.state.view import view
from ftweb.audit.ledger import PartVerdict
from ftweb.audit.parts import make_digest
from ftweb.bridge.backups.backup import ABOUT_FILE, DATABASE_BYTES, FORMAT, LEDGER_BYTES, BackupInfo
from ftweb.bridge.backups.zipped import BackupZip, make_damage_error
from ftweb.bridge.base.config import IDENTITY_FILE, parse_identity
from ftweb.bridge.base.disk import is_full
from ftweb.bridge.base.private import DATABASE_FILE, DIRECTORY_MODE, write_private, writing_private
from ftweb.bridge.data.checked import LEDGER_FILE
from ftweb.bridge.data.database import read_database
from ftweb.bridge.data.label import Label, read_label
from ftweb.bridge.ledger.auditor_process import AuditorOrders, check_saved_log
from ftweb.bridge.ledger.storage import load_ledger
from ftweb.errors import AppLoadError, StorageError
from ftweb.raft.types import Json
from ftweb.replica.storage import Saved

UPLOAD_FILE: Final = "backup.zip"
APP_FILE: Final = "app.zip"
"""The running app's bundle, on a laptop that does not have its folder."""

_SMALL_BYTES: Final = 64 * 1024
_SQLITE_MARK: Final = b"SQLite format 3\0"
_LATER_RELEASE: Final = re.compile(r"another version of ftweb|version \d+, expected")
"""How the storage and the machine complain of a format that they do not know."""


class LoadJob(msgspec.Struct, frozen=True, kw_only=True):
    """What to load, and what is known of the running app."""

    data_dir: str | None
    """The folder to read. None for :data:`UPLOAD_FILE`."""
    app_dir: str | None
    """None for :data:`APP_FILE`."""
    label: Label | None
    name: str
    guid: str
    bundle: str
    version: int

    def run(self, work: Path) -> LoadedData:
        """Do the job in the private folder."""
        try:
            return _load(work, self)
        except OSError as error:
            raise make_disk_error(work, error) from error


class LoadedData(msgspec.Struct, frozen=True, kw_only=True):
    """The result of a job."""

    state: msgspec.Raw
    """As a presenter sees it."""
    taken: int
    presenter_token: str
    records: dict[str, PartVerdict] = {}
    """Its laptop's verdicts."""


class _Format(msgspec.Struct):
    """All that a later release's description of a backup is sure to have."""

    format: int


def make_disk_error(folder: Path, error: OSError) -> StorageError:
    """Return the error for a temporary copy that cannot be written."""
    cause = "the disk is full" if is_full(folder, error) else error.strerror or "no reason given"
    return StorageError(
        f"This laptop cannot make a temporary copy of the backup: {cause}.", code="no_room"
    )


def _load(work: Path, job: LoadJob) -> LoadedData:
    if job.data_dir is None:
        about = _unpack(work / UPLOAD_FILE, data_dir := work / "data")
        label, taken = about.label, about.taken
    else:
        label, taken = read_label(data_dir := Path(job.data_dir)), 0
    keys = data_dir / IDENTITY_FILE
    if not keys.is_file() or (identity := parse_identity(keys.read_bytes())) is None:
        raise make_damage_error("its keys are missing")
    saved, machine = _read_replica(data_dir)
    state = _upgrade(work, job, machine, label)
    ledger = load_ledger(data_dir)
    if ledger is not None and ledger.state != make_digest(machine.state):
        orders = AuditorOrders(
            data_dir=str(data_dir),
            app_dir=job.app_dir,
            app=b"" if job.app_dir else (work / APP_FILE).read_bytes(),
            bundle=job.bundle,
            guid=identity.guid,
            presenter_token=identity.presenter_token,
            ledger=ledger,
        )
        ledger = check_saved_log(orders, saved, work)
    return LoadedData(
        state=msgspec.Raw(payload.encode(view(state, presenter=True))),
        taken=taken,
        presenter_token=identity.presenter_token,
        records=ledger.records if ledger else {},
    )


def _unpack(file: Path, data_dir: Path) -> BackupInfo:
    """Write a backup's keys, verdicts and database into a new folder. Return its description."""
    with closing(BackupZip(file)) as backup:
        text = backup.read(ABOUT_FILE, limit=_SMALL_BYTES)
        try:
            if msgspec.json.decode(text, type=_Format).format > FORMAT:
                raise _make_too_new_error("ftweb")
            about = msgspec.json.decode(text, type=BackupInfo)
        except (ValueError, RecursionError) as error:
            raise make_damage_error(f"{ABOUT_FILE} cannot be read") from error
        data_dir.mkdir(DIRECTORY_MODE)
        with writing_private(data_dir / IDENTITY_FILE) as keys:
            keys.write(backup.read(IDENTITY_FILE, limit=_SMALL_BYTES))
        if backup.has(LEDGER_FILE):
            write_private(data_dir / LEDGER_FILE, backup.read(LEDGER_FILE, limit=LEDGER_BYTES))
        with writing_private(data_dir / DATABASE_FILE) as database:
            for piece in backup.read_pieces(DATABASE_FILE, limit=DATABASE_BYTES):
                if not database.tell() and not piece.startswith(_SQLITE_MARK):
                    raise make_damage_error(f"{DATABASE_FILE} is no database")
                database.write(piece)
    return about


def _read_replica(data_dir: Path) -> tuple[Saved, Machine]:
    """Return the log and its machine, even if the last saves are lost: the rest is worth having."""
    try:
        with read_database(data_dir) as database:
            if database.saved and database.machine is not None and database.machine.guid:
                return database.saved, database.machine
            complaint = database.loss or "is empty"
    except StorageError as error:
        if error.code == "storage_failed":
            raise StorageError(error.message, code="no_room") from error
        complaint = error.message if _LATER_RELEASE.search(error.message) else "is not ftweb's"
    if _LATER_RELEASE.search(complaint):
        raise _make_too_new_error("ftweb")
    raise make_damage_error(f"its database {complaint:.200}")


def _upgrade(work: Path, job: LoadJob, machine: Machine, label: Label | None) -> Json:
    """Return the state in the running app's version, after checking that it is this app's.

    Only a built-in app has a name that is the same on every laptop. Any other is recognised by its
    history, by its files, or else by the members of its state.
    """
    is_own = machine.guid == job.guid or machine.bundle == job.bundle
    if label and job.label and label.built_in and job.label.built_in:
        if label.app != job.label.app:
            raise _make_other_app_error(machine)
        is_own = True
    if is_own and machine.version == job.version:
        return machine.state
    server = _load_running_app(work, job)
    if server.version != job.version:
        raise AppLoadError(
            "The app on this laptop has changed since it was started. Start it again.",
            code="upgrade_failed",
        )
    initial = _list_members(server.initial_state)
    if not initial:
        is_own = is_own or machine.name in (job.name, server.name)
    try:
        state = upgrade_state(server, machine.state, machine.version)
    except AppLoadError as error:
        if not is_own and not _has_most(initial, of=_list_members(machine.state)):
            raise _make_other_app_error(machine) from error
        if error.code == "data_too_new":
            raise _make_too_new_error("the app") from error
        raise
    if not is_own and not _has_most(_list_members(state), of=initial):
        raise _make_other_app_error(machine)
    return state


def _load_running_app(work: Path, job: LoadJob) -> Server:
    if job.app_dir is not None:
        return load_app(job.app_dir)
    with zipfile.ZipFile(work / APP_FILE) as bundle:
        bundle.extractall(work / "app")
    return load_app(work / "app", outlined=True)


def _list_members(state: Json) -> set[str]:
    return set(state) if isinstance(state, dict) else set()


def _has_most(members: set[str], *, of: set[str]) -> bool:
    return 2 * len(members & of) > len(of)


def _make_other_app_error(machine: Machine) -> StorageError:
    return StorageError(
        f"This is the data of another app, which ran as {machine.name[:80]!r}.", code="other_app"
    )


def _make_too_new_error(what: str) -> StorageError:
    return StorageError(
        f"This was saved by a later version of {what}. Upgrade {what} on this laptop first.",
        code="too_new",
    )
