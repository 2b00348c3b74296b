"""Stops a bridge from starting on damaged or incomplete data, and tells the user what to do."""

from __future__ import annotations

import logging
import os
import shlex
import subprocess
import time
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from ftweb.bridge.backups.backup import open_backup
from ftweb.bridge.backups.copies import add_copy, find_newest_copy
from ftweb.bridge.base.config import (
    IDENTITY_FILE,
    Identity,
    load_identity,
    new_identity,
    parse_identity,
    save_identity,
)
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.data.database import Database, format_time, read_database
from ftweb.errors import StorageError

_log = logging.getLogger(__name__)


class DataLostError(StorageError):
    """The database is empty, damaged, or lacks its last saves.

    Attributes:
        found: sentences that say what is missing, and which dated copy there is.
        copy: the newest dated copy, if there is one.
    """

    code = "storage_untrusted"

    def __init__(self, found: str, *, data_dir: Path, copy: Path | None) -> None:
        how = "Restore a backup with `ftweb restore`."
        if copy is not None:
            command = quote_for_shell("ftweb", "restore", copy, "--data", data_dir, "--force")
            how = f"To go on from it, run `{command}`."
        super().__init__(f"{found} {how} To start empty, move the directory away.")
        self.found, self.data_dir, self.copy = found, data_dir, copy


def quote_for_shell(*words: str | Path) -> str:
    """Join the words of a command, quoted for this system's shell."""
    texts = list(map(str, words))
    return subprocess.list2cmdline(texts) if os.name == "nt" else shlex.join(texts)


def check_database(data_dir: Path) -> None:
    """Check the database before a bridge opens it.

    Raises:
        StorageError: it cannot be read, or it has lost something (:class:`DataLostError`).
    """
    with read_database(data_dir) as database:
        if database.loss:
            raise make_data_lost_error(data_dir, database)


def make_data_lost_error(data_dir: Path, database: Database) -> DataLostError:
    """Return the error that describes a database's loss and offers the newest copy.

    If the database lacks only its last saves, and no copy has as many, what is left of it is first
    saved as a dated copy.
    """
    newest = find_newest_copy(data_dir)
    if database.saved is not None and (newest is None or newest[1].saves < database.saves):
        with suppress(OSError, StorageError):
            add_copy(data_dir, database=database.copy, saves=database.saves)
        newest = find_newest_copy(data_dir)
    if newest is None:
        offer = "There is no copy."
    elif database.saved is not None and newest[1].saves == database.saves:
        offer = "The newest copy has all that is left."
    else:
        offer = f"The newest copy is of {format_time(newest[1].taken)}."
    found = f"{data_dir / DATABASE_FILE} {database.loss}. Its files are kept as they are. {offer}"
    return DataLostError(found, data_dir=data_dir, copy=newest[0] if newest else None)


def load_keys(data_dir: Path, *, new_join_code: bool = False) -> Identity:
    """Load the server's identity. If its file is lost, put it back from the newest dated copy.

    Args:
        new_join_code: replace the join token. Also allows new keys, if no copy has the old ones.

    Raises:
        StorageError: the keys are lost, or the directory cannot be used.
    """
    try:
        identity = load_identity(data_dir)
    except StorageError as error:
        copied = _read_copied_identity(data_dir) if error.code == "storage_untrusted" else None
        if copied is None and not (new_join_code and error.code == "storage_untrusted"):
            raise
        path = data_dir / IDENTITY_FILE
        with suppress(FileNotFoundError):
            path.replace(path.with_suffix(time.strftime(".damaged-%Y-%m-%d-%H%M%S")))
        identity = copied or new_identity()
        save_identity(data_dir, identity)
        if copied is None:
            _log.warning("%s was lost. With the new keys, what was sealed stays closed.", path)
        else:
            _log.warning(
                "%s was missing or damaged, and was put back from the newest copy. For a new join "
                "code, use --new-join-code.",
                path,
            )
    if new_join_code:
        identity = replace(identity, join_token=new_identity().join_token)
        save_identity(data_dir, identity)
    return identity


def _read_copied_identity(data_dir: Path) -> Identity | None:
    """Return the identity in the newest dated copy, or None if there is none."""
    newest = find_newest_copy(data_dir)
    with suppress(StorageError):
        if newest is not None:
            with open_backup(newest[0]) as backup:
                return parse_identity(backup.read(IDENTITY_FILE))
    return None
