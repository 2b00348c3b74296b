"""Reads an app's databases on the laptop, checks that tabs can open them, and makes their outlines.

An *outline* is a database without its data: the empty tables, and the record of which migrations
they have had. Tabs get outlines with the app, for two reasons. Any phone can download the app, so
the app must contain no rows. But a tab imports the app before it has the data, and the import may
alter tables, so the tables must exist.
"""

from __future__ import annotations

import re
import shutil
import sqlite3
import tempfile
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import Final

from ftweb.app.disk.image import MAGIC, with_counters
from ftweb.errors import AppLoadError

OUTLINE: Final = ".ftweb-outline"
"""The suffix that is added to a database's name for the file with its outline."""

TABS_SQLITE: Final = "3.39"

TABS_MODULES: Final = frozenset(
    {
        "fts3",
        "fts3tokenize",
        "fts4",
        "fts4aux",
        "fts5",
        "fts5vocab",
        "geopoly",
        "rtree",
        "rtree_i32",
    }
)
"""The kinds of virtual table that SQLite has in tabs."""

_MIGRATIONS_TABLE: Final = re.compile(
    r"(django_|schema_|_yoyo_|_)?migrations?|migratehistory|(alembic|schema|db)_versions?"
)

_MIGRATIONS_COLUMN: Final = re.compile(
    r"^(id|app|key|sql)$|_(at|on|by)$|appl|batch|date|descr|dirty|exec|file|hash|migrat|module|name"
    r"|num|rev|script|seq|status|step|success|sum|time|version"
)

_QUOTED: Final = re.compile(r"""'[^']*'|"[^"]*"|`[^`]*`|\[[^\]]*\]|--[^\n]*|/\*.*?\*/""", re.DOTALL)

_NEWER_FEATURE: Final = re.compile(
    r"""\b(?<!table\ )(?<!view\ )(?<!references\ )(?<!into\ )(?:
        (?: concat(?:_ws)? | if | json_error_position | json_pretty | jsonb\w* | median
          | octet_length | percentile\w* | string_agg | timediff | unhex | unistr\w* ) (?=\s*\()
        (?! \s*\([^()]*\) \s*as\s*\( )  # a common table expression
      | (?: contentless_delete | contentless_unindexed | tokendata ) (?=\s*=)
      | fts5\s*\(.*\blocale (?=\s*=)
      | (?: group_concat | json_group_\w+ ) \s*\( (?:[^()]|\([^()]*\))* \border\s+by
      | json_valid \s*\( [^(),]* ,
      | iif \s*\( [^(),]* , [^(),]* \)
      | raise \s*\( \s*\w+\s*, (?!\s*(?:'+|\w+)\s*\))
      | \d[\da-fx]*_\w+
    )""",
    re.IGNORECASE | re.VERBOSE | re.DOTALL,
)
"""Matches SQL that a schema may contain, but that is newer than :data:`TABS_SQLITE`. The format of
the file itself is the same."""

_DATE_CALL: Final = re.compile(
    r"\b(date|datetime|julianday|strftime|time|unixepoch)\s*\((?=((?:'[^']*'|[^'()]|\([^()]*\))*))",
    re.IGNORECASE,
)

_NEWER_MODIFIER: Final = re.compile(
    r"'(?:subsec(?:ond)?|ceiling|floor|[+-]\d{4}-\d\d-\d\d[^']*)'", re.IGNORECASE
)

_TABS_DATE_FORMATS: Final = "dfHjJmMsSwWY%"


def is_database(path: Path) -> bool:
    with suppress(OSError), path.open("rb") as file:
        return file.read(len(MAGIC)) == MAGIC
    return False


def find_newer_date_format(sql: str) -> str | None:
    """Return an argument of a date function for which SQLite in tabs gives NULL, if any."""
    for function, arguments in _DATE_CALL.findall(sql):
        if modifier := _NEWER_MODIFIER.search(arguments):
            return modifier[0]
        if function.lower() == "strftime" and (first := re.match(r"\s*'([^']*)'", arguments)):
            for letter in re.findall("%(.)", first[1]):
                if letter not in _TABS_DATE_FORMATS:
                    return f"%{letter} in strftime"
    return None


def read_database(path: Path, name: str = "", saved: bytes | bytearray = b"") -> bytes:
    """Return a database's bytes for the disk, including the commits in its write-ahead log.

    ``saved`` is what the disk has so far. A feature that it uses already is not refused, since
    the app could then not even start a migration that removes it.

    Raises:
        AppLoadError: it is no database, is damaged, or needs more than the tabs' SQLite has.
    """
    name = name or str(path)
    with _open_copy(path, name) as (db, copy):
        if not copy.stat().st_size:
            db.execute("PRAGMA user_version=0")  # without a header it could have no counters
        if (features := list(_find_unsupported_features(db))) and saved:
            with closing(sqlite3.Connection(":memory:")) as old, suppress(sqlite3.Error):
                old.deserialize(saved)
                features = sorted(set(features).difference(_find_unsupported_features(old)))
        if features:
            raise AppLoadError(
                f"{name}: {features[0]}, which tabs do not have with their SQLite {TABS_SQLITE}. "
                "Nothing was changed."
            )
        # It cannot be checked if it needs the app's own functions or collations.
        with suppress(sqlite3.OperationalError):
            db.execute("PRAGMA ignore_check_constraints=ON")
            if (complaint := db.execute("PRAGMA integrity_check(1)").fetchone()[0]) != "ok":
                raise sqlite3.DatabaseError(" ".join(complaint.split()))
        return with_counters(copy.read_bytes())


def _find_unsupported_features(db: sqlite3.Connection) -> Iterator[str]:
    """Yield a description of each part of a schema that SQLite in tabs does not support."""
    for kind, name, sql in _read_schema(db):
        bare = _QUOTED.sub(lambda found: " " if found[0][0] in "-/" else "'", sql)
        bare = " ".join(bare.split())
        # An index's table is followed by a parenthesis, like a function.
        if newer := _NEWER_FEATURE.search(bare, bare.index("(") if kind == "index" else 0):
            yield f"the {kind} {name} uses {newer[0]}"
        uncommented = _QUOTED.sub(lambda found: " " if found[0][0] in "-/" else found[0], sql)
        if date_format := find_newer_date_format(uncommented):
            yield f"the {kind} {name} uses {date_format}"
        if module := re.match(r"(?is)create virtual table.*?\busing\s+(\w+)", bare):
            if module[1].lower() not in TABS_MODULES:
                yield f"the table {name} uses {module[1]}"
            elif module[1].lower() == "fts5":
                config = _quote_name(f"{name}_config")
                if db.execute(f"SELECT 1 FROM {config} WHERE k = 'version' AND v > 4").fetchall():
                    yield f"the table {name} uses secure-delete"


def make_outline(path: Path) -> str:
    """Return the SQL statements that create a database's outline, separated by NUL characters.

    Raises:
        AppLoadError: the file cannot be read.
    """
    with _open_copy(path, str(path)) as (db, _):
        statements = [
            f"PRAGMA {pragma}={db.execute(f'PRAGMA {pragma}').fetchone()[0]!r}"
            for pragma in ("encoding", "user_version", "application_id")
        ]
        for kind, name, sql in _read_schema(db):
            statements.append(sql)
            if kind != "table" or not _MIGRATIONS_TABLE.fullmatch(name.lower()):
                continue
            listed = db.execute("SELECT name FROM pragma_table_info(?)", (name,))
            columns = [column for (column,) in listed]
            if _records_migrations(name, columns):
                table = _quote_name(name)
                values = " || ',' || ".join(f"quote({_quote_name(one)})" for one in columns)
                rows = db.execute(f"SELECT {values} FROM {table}")
                statements += (f"INSERT INTO {table} VALUES ({row})" for (row,) in rows)
    return "\0".join(statements)


def _records_migrations(table: str, columns: list[str]) -> bool:
    """Return whether a table with such a name is a tool's record. Birds migrate too."""
    fitting = sum(bool(_MIGRATIONS_COLUMN.search(column.lower())) for column in columns)
    return not table.lower().startswith("migration") or 3 * fitting >= 2 * len(columns)


def write_outline(path: Path, text: str) -> None:
    """Create a database from the statements that :func:`make_outline` has returned."""
    path.unlink(missing_ok=True)
    with closing(sqlite3.Connection(path, isolation_level=None)) as db:
        db.execute("PRAGMA synchronous=OFF")
        for statement in text.split("\0"):
            # A virtual table has made it already, or it needs a function of the app's.
            with suppress(sqlite3.OperationalError):
                db.execute(statement)


def _read_schema(db: sqlite3.Connection) -> list[tuple[str, str, str]]:
    return db.execute(
        "SELECT type, name, sql FROM sqlite_master WHERE name NOT GLOB 'sqlite_*' "
        "ORDER BY sql NOT LIKE 'create virtual %', rowid"
    ).fetchall()


def _quote_name(name: str) -> str:
    return '"{}"'.format(name.replace('"', '""'))


@contextmanager
def _open_copy(path: Path, name: str) -> Iterator[tuple[sqlite3.Connection, Path]]:
    """Open a temporary copy of a database, and yield the connection and the copy's path.

    Merely opening the original could change it, or its side files. ``name`` is for error messages.
    """
    with tempfile.TemporaryDirectory(prefix="ftweb-") as folder:
        copy = Path(folder, "copy")
        try:
            shutil.copyfile(path, copy)
            if copy.stat().st_size and not is_database(copy):
                raise sqlite3.DatabaseError("it is another kind of file")
            for side in ("-wal", "-journal"):
                with suppress(FileNotFoundError):
                    shutil.copyfile(f"{path}{side}", f"{copy}{side}")
            with closing(sqlite3.Connection(copy, isolation_level=None)) as db:
                db.executescript("PRAGMA synchronous=OFF; PRAGMA journal_mode=DELETE")
                if copy.stat().st_size % db.execute("PRAGMA page_size").fetchone()[0]:
                    raise sqlite3.DatabaseError("it ends in the middle of a page")
                yield db, copy
        except (OSError, UnicodeError, sqlite3.Error) as error:
            why = error.strerror if isinstance(error, OSError) else error
            raise AppLoadError(f"{name} cannot be read as a SQLite database: {why}.") from None
