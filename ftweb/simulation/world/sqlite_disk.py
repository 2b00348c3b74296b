"""The bridge's real storage as a simulated disk.

The database is in memory, where it survives a crash of the process. If the power may fail during a
save, it is in real files, since only those have a write-ahead log that can be torn.
"""

from __future__ import annotations

import tempfile
from collections.abc import Callable
from pathlib import Path

from ftweb.bridge.replica.sqlite import DATABASE_FILE, SqliteStorage
from ftweb.simulation.world.disk import Disk


class SqliteDisk(SqliteStorage, Disk):
    """The bridge's own storage.

    Args:
        in_files: keep it in real files, in a temporary directory that :meth:`close` removes.
    """

    def __init__(self, *, in_files: bool = False) -> None:
        self._directory = tempfile.TemporaryDirectory(prefix="ftweb-") if in_files else None
        super().__init__(
            Path(self._directory.name, DATABASE_FILE) if self._directory else Path(":memory:")
        )

    def damage(self, draw: Callable[[], float]) -> str:
        rows = self._db.execute(
            "SELECT 'meta', key, value FROM meta UNION ALL SELECT 'log', idx, value FROM log"
        ).fetchall()
        if not rows:
            return ""
        table, key, value = rows[int(draw() * len(rows))]
        place = int(draw() * len(value))
        if draw() < 0.5:
            how, damaged = "row cut short in storage", value[:place]
        else:
            how = "bit flipped in storage"
            damaged = value[:place] + chr(ord(value[place]) ^ 1) + value[place + 1 :]
        column = "key" if table == "meta" else "idx"
        self._db.execute(f"UPDATE {table} SET value = ? WHERE {column} = ?", (damaged, key))
        return how

    def tear(self, write: Callable[[], None], draw: Callable[[], float]) -> bool:
        """Keep only a prefix of what ``write`` appends to the write-ahead log. It may be followed
        by zeros up to the new length, as on some file systems."""
        if self._directory is None:
            write()
            return False
        log = self._path.with_name(self._path.name + "-wal")
        main_before, before = self._path.read_bytes(), log.read_bytes()
        write()
        main, after = self._path.read_bytes(), log.read_bytes()
        if main != main_before:  # a checkpoint ran, so the log was already flushed
            return False
        if after == before:  # a bridge that is joining another epoch saves in memory
            return False
        # After a checkpoint the log restarts, and overwrites its old content.
        begin = len(before) if after.startswith(before) else 0
        end = len(after)
        while end <= len(before) and after[end - 1] == before[end - 1]:
            end -= 1
        cut = begin + int(draw() * (end - begin))
        tail = before[cut:] or bytes(len(after) - cut if draw() < 0.5 else 0)
        torn = after[:cut] + tail
        self._db.close()  # closing runs a checkpoint, so restore both files
        self._path.write_bytes(main)
        log.write_bytes(torn)
        self._db = self._open()
        return torn != after  # the end of a page may be zeros anyway

    def close(self) -> None:
        super().close()
        if self._directory is not None:
            self._directory.cleanup()
