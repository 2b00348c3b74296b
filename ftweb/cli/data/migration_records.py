"""Finds out whether a change to an app's databases takes back migrations that the app would repeat.

ftweb starts the app on all data that it saves, and that runs the app's migrations. So
``manage.py migrate notes 0001`` would drop a column, only for the start to add it again, empty.

A *record* is a row of a migration tool's own table, or a database's ``user_version``.
"""

from __future__ import annotations

import tempfile
from contextlib import suppress
from pathlib import Path

from ftweb.app.disk.image import DiskImage
from ftweb.app.disk.schema import make_outline
from ftweb.bridge.maintenance.migrate import run_migrations
from ftweb.errors import AppLoadError

type Records = set[tuple[str, str]]
"""Each has a database's name, and the SQL that would write the record."""


def read_records(disk: DiskImage) -> Records:
    """Return the records of all databases that can be read."""
    records: Records = set()
    with tempfile.TemporaryDirectory(prefix="ftweb-") as folder:
        copy = Path(folder, "copy")
        for name in disk.files.keys() & disk.databases:
            copy.write_bytes(disk.read(name))
            with suppress(AppLoadError):  # the change may be what mends it
                statements = make_outline(copy).split("\0")
                records.update((name, sql) for sql in statements if _is_record(sql))
    return records


def _is_record(sql: str) -> bool:
    is_unset = sql == "PRAGMA user_version=0"
    return sql.startswith(("INSERT INTO ", "PRAGMA user_version=")) and not is_unset


def is_migrated_again(app_dir: Path, before: Records, changed: DiskImage) -> bool:
    """Return whether a change has removed records, and the app's start then migrates the result.

    Raises:
        FtwebError: as :func:`run_migrations` does.
    """
    after = read_records(changed)
    return bool(before - after) and read_records(run_migrations(app_dir, changed)) != after
