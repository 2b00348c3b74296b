"""Watches an app's real files: decides who may use them, finds their changes, and undoes those.

Three terms are used here:

- The *owner* is the one handler, job or route that may write at the moment. While there is no
  owner, any code may read. During the app's import there are no restrictions.
- The *baseline* is the bytes that the files had when the owner began. Changes are found by
  comparing with it, and undone by writing it back.
- A *loss* is a write that cannot be replicated, such as one to a file that the app has not
  declared. The next host would lack it, so its request fails. That also holds for the
  *surroundings*: the files outside the app's directory that go when the host does.

Writes are noticed in two ways. An audit hook sees the paths that Python is about to change, and
refuses most losses at once. Afterwards the file system reports what has changed, whichever library
did it (:mod:`ftweb.app.disk.writes`).

An undo must also reach SQLite's connections, or one would bring back an undone row from its cache:

- A declared database is rewritten in place, since the app may have it open. Its header then gets
  change counters that no connection has seen.
- A SQLite file in a declared folder is replicated byte for byte, without its *side files* (the
  journal, the write-ahead log and the log's index). So its counters cannot change, and its
  connections are made to drop their caches instead.
"""

from __future__ import annotations

import os
import shutil
import sys
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from functools import cache
from pathlib import Path
from typing import Any, Final, Protocol
from weakref import WeakValueDictionary

from ftweb.app.disk import image
from ftweb.app.disk.aliases import FileAliases
from ftweb.app.disk.image import BLOCK, DiskImage, FileChange
from ftweb.app.disk.names import fold_name, leads_to_twin
from ftweb.app.disk.parking import ParkedFiles
from ftweb.app.disk.paths import find_database_file, tidy_path
from ftweb.app.disk.stand_ins import remove_stand_ins
from ftweb.app.disk.undeclared import UndeclaredFiles, advise_folder, why_not_declarable
from ftweb.app.disk.writes import SIDE_FILES as SIDE_FILES
from ftweb.app.disk.writes import (
    WHOLE_FILE,
    Scanner,
    Write,
    WriteKind,
    has_content,
    is_bytecode,
    is_sqlite_file,
    is_system_file,
    may_be_sqlite_file,
    strip_side_suffix,
)

CALLER: Final[ContextVar[object]] = ContextVar("ftweb_disk_user", default=None)
"""The transaction, route or reader for which the code in this context runs. That code may write
only while this is the workspace's owner."""

IMPORTING: Final[ContextVar[Workspace | None]] = ContextVar("ftweb_importing", default=None)
"""The workspace of the app that is being imported, in which it declares its files."""

READ_ONLY_ERROR: Final = (
    "%s can be changed only by a running route, handler or job: not by a WebSocket, or by a task "
    "that was left behind. To act later, call server.after(), or in a web app threading.Timer."
)

_ONLY_SQL_ERROR: Final = "%s is a database, which only SQL can change."

_PENDING_WRITES_ERROR: Final = (
    "A library has left its writes to %s in a file beside it, which the next host would not have. "
    "Open the database with sqlite3.connect() or apsw, or have the library run this line, and "
    "commit before the request ends: PRAGMA journal_mode=MEMORY"
)

_ORPHANED_ERROR: Final = (
    "The app writes to %s through a handle from an earlier request, but the file was replaced "
    "after a request was undone or the host changed. Open the file in the request that writes "
    "to it."
)

_TWIN_ERROR: Final = (
    "This machine's disk takes %s for another file, whose name differs only in case or in how an "
    "accent is encoded. Give the file another name."
)

_BYPASS_ERROR: Final = (
    "This machine's disk cannot hold the name %s, so only Python's usual functions reach that "
    "file. Rename it with os.rename()."
)

LOGGERS: Final = ("logging", "loguru")

TEMPFILE_EVENTS: Final = ("tempfile.mkstemp", "tempfile.mkdtemp")

PATH_ARGUMENTS: Final = {
    **dict.fromkeys(TEMPFILE_EVENTS, (0,)),
    **dict.fromkeys(("open", "os.mkdir", "os.remove", "os.rmdir"), (0,)),
    **dict.fromkeys(("os.truncate", "os.utime", "shutil.rmtree"), (0,)),
    "os.rename": (0, 1),
    "os.link": (1,),
    "os.symlink": (1,),
}
"""For each audit event, the positions of the arguments that are paths which may change."""

WRITE_FLAGS: Final = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC

COPY_PREFIX: Final = "ftweb-copy-"
"""Begins the name of the temporary folder that holds a copy of an app's directory."""

_workspaces: Final[WeakValueDictionary[str, Workspace]] = WeakValueDictionary()
"""All workspaces of this process, by their ``prefix``."""


class ManagedConnection(Protocol):
    """A SQLite connection as a workspace controls it.

    :mod:`ftweb.app.disk.connections` implements this for sqlite3, and
    :mod:`ftweb.app.disk.apsw_connections` for apsw.
    """

    @property
    def in_transaction(self) -> bool: ...
    def commit(self) -> None: ...
    def ftweb_is_writing(self) -> bool:
        """Return whether an open transaction has changed rows."""

    def ftweb_read_ahead(self) -> None:
        """Read the cursors' remaining rows into memory, which releases their locks."""

    def ftweb_end_transaction(self) -> None:
        """Release the cursors' locks, and roll back what has not been committed."""


class Sharing:
    """How a workspace is shared with the app's threads. Only a native host does share it, with
    :class:`ftweb.native.lending.Lender`."""

    def offer(self) -> None:
        """Note that the owner's code is about to run, and may wait for a thread."""

    def reclaim(self) -> None:
        """Take that offer back, and wait until no thread has the files."""

    def is_other_thread(self) -> bool:
        """Return whether the calling thread has to borrow the files."""
        return False

    def borrow_for_file(self, name: str) -> None:
        """Get the files for the calling thread, or raise ``PermissionError``."""


class Workspace:
    """The real files of one imported app.

    A file's *name* is its path from ``root``, with forward slashes. In the surroundings it begins
    with ``../``. ``has_surroundings`` says that the folder above ``root`` is ftweb's, or a tab's.

    Attributes:
        root: the app's directory in a tab, and a temporary copy of it elsewhere.
        origin: the directory of which ``root`` is a temporary copy. None in a host.
        on_declare: called with the name of each new database or folder.
        databases, folders: the declared names. A folder's name ends in ``/``.
        listed_paths: the paths in ``part-of-app.txt``, whose content every tab has.
        importing: whether the app's import, or its start-up on the laptop, is running.
        restored: the saved files that were put into the folders before the import.
        baseline: the bytes of the files without the owner's changes. None without a host.
        owner: who may write now, if anybody.
        use_count: counts SQL statements and opened files, so that a route can tell if it has read.
        connections: those that have been used since the last owner left.
        take_writes: returns the file system's reports since the last call. Without it they are
            scanned for.
        undeclared: the other files in the directory.
        aliases: where the files are whose names this disk cannot hold.
        sharing: how threads get the files.
        is_diskless: the app has no disk, and is judged afterwards (:mod:`ftweb.app.disk.diskless`).
    """

    def __init__(self, root: Path, *, has_surroundings: bool = False) -> None:
        self.root = root.resolve()
        self.origin: Path | None = None
        self.on_declare: Callable[[str], None] = lambda _: None
        self.databases: list[str] = []
        self.folders: list[str] = []
        self.importing = True
        self.listed_paths: list[str] = []
        self.baseline: DiskImage | None = None
        self.restored = DiskImage()
        self.owner: object = None
        self.use_count = 0
        self.connections: WeakValueDictionary[int, ManagedConnection] = WeakValueDictionary()
        self.take_writes: Callable[[], Iterable[Write]] | None = None
        self.undeclared = UndeclaredFiles(self.root)
        self.aliases = FileAliases(self.root)
        self.sharing = Sharing()
        self.is_diskless = False
        self._scanner = Scanner(self.root)
        self._touched: set[str] = set()
        """The paths in the declared folders that may have changed."""
        self._spans: dict[str, set[tuple[int, int]]] = {}
        """For each declared database, the ranges of bytes that were written to."""
        self._journaled: set[str] = set()
        """Databases whose journal or write-ahead log was written to."""
        self._parked = ParkedFiles(self.root)
        self._replaced: set[str] = set()
        """Files that an undo has removed, or made again after the app removed them."""
        self._announced: set[str] = set()
        """The paths in the folders that Python has said it would change."""
        self._loss = ""
        self._change_counter = 1 << 24
        """The counter that a database got in the latest undo."""
        self._is_audit_suspended = False
        self.prefix = os.path.normcase(f"{self.root}{os.sep}")
        self._surroundings = os.path.normcase(self.root.parent).rstrip(os.sep) + os.sep
        self._has_surroundings = has_surroundings
        self._outside_folders: tuple[str, ...] = ()
        _workspaces[self.prefix] = self

    def refuse_writes_to(self, folder: str | os.PathLike[str]) -> None:
        """Count a folder among the surroundings, wherever it is, since it is meant for data."""
        absolute = Path(tidy_path(self.root / folder))
        if not self.root.is_relative_to(absolute):
            self._outside_folders += (os.path.normcase(f"{absolute}{os.sep}"),)

    def name_in_surroundings(self, absolute: str) -> str | None:
        """Return the name of a path outside the root, unless it is scratch or outlasts the host."""
        path, top = os.path.normcase(absolute), self._surroundings
        for folder in self._outside_folders:
            if path.startswith(folder):
                return f"../{Path(folder).name}/{absolute[len(folder) :].replace(os.sep, '/')}"
        if not (self._has_surroundings and path.startswith(top)) or path + os.sep == self.prefix:
            return None
        name = "../" + absolute[len(top) :].replace(os.sep, "/")
        return None if is_system_file(name) else name

    def declare(self, path: str | os.PathLike[str], *, folder: bool) -> str:
        """Add a database or a folder to those that are replicated, and return its name.

        Raises:
            ValueError: this path cannot be replicated.
        """
        text = os.fsdecode(path)
        absolute = Path(tidy_path((self.root / text).resolve()))
        name = absolute.relative_to(self.root).as_posix() if self.root in absolute.parents else ""
        why = why_not_declarable(self.root, name)
        if not why and absolute.exists() and absolute.is_dir() != folder:
            why = "it is a file" if folder else "it is a folder"
        if why:
            raise ValueError(
                f"{text!r} cannot be the app's {'folder' if folder else 'database'}: {why}."
            )
        remove_stand_ins(absolute)
        (absolute if folder else absolute.parent).mkdir(parents=True, exist_ok=True)
        names, name = (self.folders, f"{name}/") if folder else (self.databases, name)
        if name not in names:
            names.append(name)
            with self._suspend_audit():
                self.on_declare(name)
        return name

    def is_declared(self, name: str) -> bool:
        """Return whether a path is a declared database, or is in a declared folder."""
        return name in self.databases or self._is_in_folder(name)

    def _is_in_folder(self, name: str) -> bool:
        """Return whether a path is in a declared folder, and is no part of a declared database."""
        return f"{name}/".startswith(tuple(self.folders)) and not any(
            name == database + side for database in self.databases for side in ("", *SIDE_FILES)
        )

    def _is_beside_sqlite_file(self, name: str) -> bool:
        """Return whether a path is named like a side file of a SQLite file that exists."""
        return name.endswith(SIDE_FILES) and may_be_sqlite_file(self.root / strip_side_suffix(name))

    def _is_stored_by_app(self, name: str) -> bool:
        """Return whether the app itself put this file into a folder, whatever its name suggests."""
        return self._is_in_folder(name) and (
            self.baseline is None or name in self.baseline.files or name in self._announced
        )

    def _is_sqlites_own(self, name: str) -> bool:
        """Return whether SQLite made this path as a side file. It is then not replicated."""
        return self._is_beside_sqlite_file(name) and not self._is_stored_by_app(name)

    @property
    def may_write(self) -> bool:
        """Whether the calling code may write: it runs for the owner, or during the import."""
        return self.importing or (self.owner is not None and CALLER.get() is self.owner)

    def why_unreadable(self, name: str) -> str:
        """Count a use of a declared file. Return why the caller may not read it, if it may not."""
        self.use_count += 1
        if self.may_write:
            return ""
        if self.baseline is None:
            return f"{name} can be used only by the host, or while the app is imported."
        return "" if self.owner is None else f"{name} is locked: a request is using it."

    # --- checking what the app does -----------------------------------------------------------

    def check_access(self, event: str, name: str, *, writes: bool) -> None:
        """Check and record a path that Python is about to use. The audit hook calls this.

        Raises:
            PermissionError: the app may not use the path in this way.
        """
        if self.sharing.is_other_thread():
            if not writes or is_bytecode(name) or name in self.undeclared.logs:
                return
            self.sharing.borrow_for_file(name)
        elif name.startswith("../") and CALLER.get() is None:
            return  # ftweb has files of its own there
        if self._is_audit_suspended:
            return
        if self.importing:
            if writes and event == "open" and not is_bytecode(name):
                self.undeclared.opened_at_start.add(name)
            return
        self._unpark_written_files()
        if self._is_in_folder(name):
            if why := self.why_unreadable(name):
                raise PermissionError(why)
            if writes and not self.may_write:
                raise PermissionError(READ_ONLY_ERROR % name)
            if event in ("os.link", "os.symlink"):
                raise PermissionError(f"{name} would be a link, and only files can be kept.")
            self._refuse_twin(name, writes=writes)
            if writes:
                self._touched.add(name)
                self._announced.add(name)
        elif event in TEMPFILE_EVENTS:
            self.undeclared.temporary.add(name)
        elif writes and event != "os.mkdir" and not is_bytecode(name):
            self._check_undeclared(name)

    def _refuse_twin(self, name: str, *, writes: bool) -> None:
        """Keep a name from reaching another file's bytes, as it would on Windows and macOS."""
        if self.baseline is not None and leads_to_twin(self.root, name, self.baseline.files):
            if not writes:
                raise FileNotFoundError(_TWIN_ERROR % name)
            # mkdir(exist_ok=True) and Django's search for a free name expect the disk's own error.
            kind = FileExistsError if (self.root / name).exists() else PermissionError
            raise kind(_TWIN_ERROR % name)

    def _check_undeclared(self, name: str) -> None:
        """Refuse a direct write outside the declared folders, unless the file may be scratch."""
        if name in self.databases:
            raise PermissionError(_ONLY_SQL_ERROR % name)
        if self.is_diskless:
            with self._suspend_audit():
                self.undeclared.expect_change(name)
            return
        if self.baseline is not None:
            self._collect_writes()  # a library may have just made the file
        if not self.undeclared.may_change(name):
            raise PermissionError(advise_folder(self.root, name))

    def prepare_to_create(self, name: str) -> None:
        """Unpark a file that the app is about to open, and to create if it is missing.

        Handles that remain from an undone request then share the file with the new one.
        """
        if self.may_write and not self._is_audit_suspended:
            with self._suspend_audit():
                self._parked.unpark(name)

    def _unpark_written_files(self) -> None:
        """Move back parked files that were written to. If a path is taken, that is a loss."""
        with self._suspend_audit():
            for name in self._parked.unpark_written():
                self._loss = _ORPHANED_ERROR % name

    def end_transactions(self) -> None:
        """Roll back what the app has not committed, as closing its connections would."""
        if self.connections:
            for connection in list(self.connections.values()):
                connection.ftweb_end_transaction()
            self.connections.clear()

    # --- finding changes ----------------------------------------------------------------------

    def is_changed(self) -> bool:
        """Return whether the files may differ from :attr:`baseline`, or there is a loss."""
        self._collect_writes()
        return bool(self._spans or (self._touched and self._find_changes()) or self.describe_loss())

    def _collect_writes(self) -> None:
        """Fetch the file system's new reports, and record each by the kind of its file."""
        self._unpark_written_files()
        with self._suspend_audit():
            if self.take_writes is not None:
                self._record_writes(self.take_writes())
            else:
                watched = [*self.folders, *self.undeclared.opened_at_start]
                self._record_writes(self._scanner.scan(self.databases, watched))

    def _record_writes(self, writes: Iterable[Write]) -> None:
        for kind, real, start, end in writes:
            name = self.aliases.to_saved(real)
            if self.aliases.is_bypassed(real):
                if kind != "remove":
                    self._loss = _BYPASS_ERROR % name
                    self.aliases.remove_bypassing(real)
            elif kind == "orphan":
                # If the app has removed the file itself, it means it as scratch.
                if name in self._replaced:
                    self._loss = _ORPHANED_ERROR % name
            elif name in self.databases:
                if kind == "write":
                    span = start - start % BLOCK, end + -end % BLOCK
                else:
                    span, self._loss = WHOLE_FILE, _ONLY_SQL_ERROR % name
                self._spans.setdefault(name, set()).add(span)
            elif (database := strip_side_suffix(name)) in self.databases:
                if kind == "write" and not name.endswith("-shm"):
                    self._journaled.add(database)
            elif self._is_in_folder(name):
                self._record_in_folder(kind, name)
            elif not is_system_file(name):
                self.undeclared.record(kind, name)

    def _record_in_folder(self, kind: WriteKind, name: str) -> None:
        if not self._is_sqlites_own(name):
            self._touched.add(name)
        if kind == "write" and not name.endswith("-shm") and self._is_beside_sqlite_file(name):
            self._journaled.add(database := strip_side_suffix(name))
            self._touched.add(database)

    def describe_loss(self) -> str:
        """Return an error text for a write that cannot be replicated; empty if there is none."""
        if self._loss:
            return self._loss
        with self._suspend_audit():
            for name in self._journaled:
                is_replicated = any(
                    self._is_stored_by_app(name + side) for side in ("-wal", "-journal")
                )
                if not is_replicated and self._has_pending_writes(name):
                    return _PENDING_WRITES_ERROR % name
            return self.undeclared.describe_loss()

    def _has_pending_writes(self, database: str) -> bool:
        """Return whether a database's write-ahead log has content, or its journal is in use."""
        if has_content(self.root / f"{database}-wal"):
            return True
        journal = f"{database}-journal"
        # With journal_mode=PERSIST the file stays, and a commit fills its header with zeros.
        with self._suspend_audit():
            return has_content(self.root / journal) and any(self._read_header(journal)[:28])

    def _reset_connections(self, database: str) -> None:
        """End the transactions of all connections to a database, even those ftweb did not open."""
        if "sqlite3" not in sys.modules:
            return  # there are none, and a tab may lack the next module
        from ftweb.app.disk import raw_connections  # late: it imports sqlite3

        with self._suspend_audit():
            raw_connections.reset_connections(self.root / database)
        self._collect_writes()

    def collect_changes(self) -> dict[str, FileChange]:
        """End all transactions, and return how the files differ from :attr:`baseline`."""
        self.end_transactions()
        self._collect_writes()
        for name in sorted(filter(self._has_pending_writes, self._journaled)):
            self._reset_connections(name)
        return self._find_changes()

    def undo_unowned_writes(self) -> str:
        """Undo what was written while there was no owner. Return the error text, if any."""
        self._collect_writes()
        names = [*self._spans, *filter(self._has_pending_writes, self._journaled)]
        if self._touched - self.undeclared.logs:
            names += (name for name in self._find_changes() if name not in self.undeclared.logs)
        if why := READ_ONLY_ERROR % names[0] if names else self.describe_loss():
            self.revert()
        return why

    def _find_changes(self) -> dict[str, FileChange]:
        """Compare the files that were reported as written with the baseline."""
        assert self.baseline is not None
        old, found = self.baseline, {}
        with self._suspend_audit():
            for name, spans in self._spans.items():
                with suppress(FileNotFoundError):  # that is a loss
                    found[name] = self._compare_database(name, spans, old.read(name))
            names = self._list_names_under(self._touched)
            counts = Counter(map(fold_name, names))
            for name in names:
                has_given_way = counts[fold_name(name)] > 1 and leads_to_twin(self.root, name)
                data, modified = (None, 0) if has_given_way else self._read_file(name)
                blocks = image.changed_blocks(old.read(name), data or b"")
                found[name] = FileChange(None if data is None else len(data), modified, blocks)
        return {name: one for name, one in found.items() if _changes_file(one, old.files.get(name))}

    def _compare_database(
        self, name: str, spans: set[tuple[int, int]], old: bytes | bytearray
    ) -> FileChange:
        """Compare the written ranges of a database with its old bytes."""
        blocks: dict[int, bytes] = {}
        with open(f"{self.root}/{name}", "rb", buffering=0) as file:  # noqa: PTH123 (it is quicker)
            size = file.seek(0, os.SEEK_END)
            for start, end in spans:
                file.seek(start)
                new = file.read(max(0, min(end, size) - start))
                blocks |= image.changed_blocks(
                    old, new if start else image.with_counters(new), start
                )
        return FileChange(size, 0, dict(sorted(blocks.items())))

    def _list_names_under(self, tops: Iterable[str]) -> list[str]:
        """List the replicated files and folders that are, or were, at these paths or below them."""
        known = self.baseline.files if self.baseline else {}
        names: set[str] = set()
        for top in (one.removesuffix("/") for one in tops):
            names |= {top, f"{top}/"}
            if f"{top}/" in known:
                names.update(name for name in known if name.startswith(f"{top}/"))
            for folder, _, files in (self.root / top).walk():
                inside = folder.relative_to(self.root).as_posix()
                names.update(f"{inside}/{file}" for file in ("", *files))
        return sorted(
            one for one in names if self._is_in_folder(one) and not self._is_sqlites_own(one)
        )

    def _read_file(self, name: str) -> tuple[bytes | None, int]:
        """Return a file's content, or None if it is missing, and its time in milliseconds."""
        path = self.root / name
        try:
            if name.endswith("/"):
                return b"" if path.is_dir() else None, 0
            if not path.is_file():
                return None, 0
        except OSError:  # the app has tried a name that no file can have
            return None, 0
        return path.read_bytes(), min(max(0, round(path.stat().st_mtime * 1000)), 2**42)

    def read_folders(self) -> DiskImage:
        """Return the content of all declared folders."""
        disk = DiskImage()
        with self._suspend_audit():
            for name in self._list_names_under(self.folders):
                if name.endswith("-wal") and self._is_beside_sqlite_file(name):
                    self._reset_connections(strip_side_suffix(name))
            for name in self._list_names_under(self.folders):
                data, modified = self._read_file(name)
                if (not data or name.endswith("-shm")) and self._is_beside_sqlite_file(name):
                    continue  # it holds no rows
                if data is not None:
                    disk.put(name, data, modified)
        return disk

    def forget_changes(self) -> None:
        """Clear the recorded writes. Call this when the files and :attr:`baseline` agree."""
        self._collect_writes()
        self._spans.clear()
        self._touched.clear()
        self._journaled.clear()
        self._announced.clear()
        self._loss = ""
        self.undeclared.forget_changes()

    def accept_undeclared_files(self) -> None:
        """Accept the undeclared files as they are now, so that they count as no loss.

        This is for what a start-up has written: every host's start-up makes those files again.
        """
        self._collect_writes()
        with self._suspend_audit():
            self.undeclared.accept_files(self.is_declared)

    # --- restoring the files ------------------------------------------------------------------

    def check_out(self, disk: DiskImage) -> None:
        """Write a disk's content into the real files, and make it the baseline."""
        self.end_transactions()
        with self._suspend_audit():
            self.aliases.choose([name for name in disk.files if self._is_in_folder(name)])
        self.accept_undeclared_files()
        self.baseline = disk
        self._spans = {name: {WHOLE_FILE} for name in self.databases}
        self._journaled = set(self.databases)
        self._touched = set(self.folders)
        self.revert()

    def revert(self) -> None:
        """Undo all changes to the files since the baseline."""
        self.end_transactions()
        self._collect_writes()
        if self.baseline is None:
            return
        is_changed = self._spans or self._touched or self._journaled
        if not (is_changed or self.describe_loss() or self.undeclared.list_new_files()):
            self.undeclared.forget_changes()
            return
        with self._suspend_audit():
            for name in sorted({*self._journaled, *self._spans}):
                self._discard_side_files(name)
            for name in self.undeclared.list_changed_databases():
                self._reset_connections(name)
                self._discard_side_files(name)
            self._remove_new_files(self.undeclared.list_new_files())
            self.undeclared.restore_changed_files()
            for name, spans in self._spans.items():
                self._rewrite_database(name, spans, self.baseline.read(name))
            self._restore_folders(self.baseline)
        self.forget_changes()

    def _restore_folders(self, baseline: DiskImage) -> None:
        """Undo the changes in the declared folders."""

        def is_intact(name: str) -> bool:
            data, modified = self._read_file(name)
            file = baseline.files.get(name)
            return (
                data is None
                if file is None
                else (data, modified) == (bytes(file.data), file.modified)
            )

        for name in self._list_names_under(self._touched):
            has_log = has_content(self.root / f"{name}-wal")
            if is_sqlite_file(self.root / name) and (has_log or not is_intact(name)):
                self._reset_connections(name)
                self._discard_side_files(name)
        names = self._list_names_under(self._touched)
        new = [name for name in names if name not in baseline.files and not is_intact(name)]
        self._remove_new_files([name for name in new if not name.endswith("/")])
        for name in new:
            if name.endswith("/"):
                shutil.rmtree(self.root / name, ignore_errors=True)
        for name in names:  # compared only now, since a new twin may have stood in for one
            if name in baseline.files and not is_intact(name):
                self._restore_file(name, baseline.files[name])

    def _remove_new_files(self, names: list[str]) -> None:
        """Remove files that an undone request has created. Those that are open get parked."""
        paths = [self.root / name for name in names]
        if "sqlite3" in sys.modules and (databases := list(filter(may_be_sqlite_file, paths))):
            from ftweb.app.disk import raw_connections  # late: a tab without sqlite3 lacks it

            raw_connections.prepare_for_removal(databases)
        sides = [name + side for name in names for side in SIDE_FILES]
        self._replaced.update(names)
        self._parked.remove([*names, *filter(self._is_sqlites_own, sides)])

    def _restore_file(self, name: str, file: image.File) -> None:
        self._parked.unpark(name)
        path = self.root / name
        if not path.exists():
            self._replaced.add(name)
        elif self._is_sqlites_own(f"{name}-wal") and os.path.exists(f"{path}-wal") and file.data:  # noqa: PTH110 (it never raises)
            data = bytearray(file.data)  # connections that use the log lock all others out
            data[image.FORMAT_VERSIONS] = self._read_header(name)[image.FORMAT_VERSIONS] or b"\1\1"
            file = image.File(data, file.modified)
        write_file(self.root, name, file)

    def _discard_side_files(self, database: str) -> None:
        """Empty a database's journal and log, or SQLite would apply them to the restored bytes."""
        if self._has_pending_writes(database) or (self.root / f"{database}-wal").exists():
            self._reset_connections(database)
        if self._has_pending_writes(database):  # they are from another copy of SQLite
            for side in ("-wal", "-journal"):
                with suppress(OSError):
                    os.truncate(self.root / f"{database}{side}", 0)
            # The log's index still lists the rows, so other connections must stay out of it.
            with suppress(OSError), (self.root / database).open("r+b") as file:
                file.write(image.with_counters(self._read_header(database), self._change_counter))

    def _rewrite_database(
        self, name: str, spans: set[tuple[int, int]], data: bytes | bytearray
    ) -> None:
        """Restore the written ranges of a database in place, and give it new change counters."""
        header = self._read_header(name)
        seen = (int.from_bytes(header[offset : offset + 4]) for offset in image.COUNTERS)
        self._change_counter = (max(self._change_counter, *seen) + 1) % 2**31
        (self.root / name).touch()
        with (self.root / name).open("r+b") as file, memoryview(data) as view:
            size = file.seek(0, os.SEEK_END)
            file.truncate(len(data))
            for start, end in (*spans, (size, len(data))):
                file.seek(start)
                file.write(view[start:end])
            file.seek(0)
            file.write(image.with_counters(data[: image.HEADER_BYTES], self._change_counter))
            if header and (self.root / f"{name}-wal").exists():
                # Stay in WAL mode: connections that use the log would lock all others out.
                file.seek(image.FORMAT_VERSIONS.start)
                file.write(header[image.FORMAT_VERSIONS])

    def _read_header(self, name: str) -> bytes:
        try:
            with (self.root / name).open("rb", buffering=0) as file:
                return file.read(image.HEADER_BYTES)
        except FileNotFoundError:
            return b""

    @contextmanager
    def _suspend_audit(self) -> Iterator[None]:
        """Let ftweb itself use the files in this block, without the checks for the app."""
        was_suspended, self._is_audit_suspended = self._is_audit_suspended, True
        try:
            yield
        finally:
            self._is_audit_suspended = was_suspended


def _changes_file(change: FileChange, old: image.File | None) -> bool:
    if old is None:
        return change.size is not None
    return bool(change.blocks) or (change.size, change.modified) != (len(old.data), old.modified)


def write_file(root: Path, name: str, file: image.File) -> None:
    """Create or overwrite a real file, or create a folder."""
    path = root / name
    (path if name.endswith("/") else path.parent).mkdir(parents=True, exist_ok=True)
    if not name.endswith("/"):
        path.write_bytes(file.data)
    if file.modified:
        os.utime(path, ns=(file.modified * 1_000_000,) * 2)


def locate(path: Any) -> tuple[Workspace, str] | None:
    """Return the workspace that contains or surrounds a path, if any, and the path's name there."""
    try:
        absolute = tidy_path(os.path.abspath(os.fsdecode(path)))  # noqa: PTH100 (it asks no disk)
    except TypeError, OSError:  # a file descriptor, or no working directory
        return None
    for reference in _workspaces.valuerefs():  # a copy, since any thread may get here
        if (workspace := reference()) is None:
            continue
        if os.path.normcase(absolute).startswith(workspace.prefix):
            real = absolute[len(workspace.prefix) :].replace(os.sep, "/")
            return workspace, workspace.aliases.to_saved(real)
        if (name := workspace.name_in_surroundings(absolute)) is not None:
            return workspace, name
    return None


@cache
def watch_files() -> None:
    """Install the audit hook that reports Python's file access. It cannot be removed again."""
    sys.addaudithook(_audit)


def _audit(event: str, arguments: tuple[Any, ...]) -> None:
    """Pass an audit event on to the workspace that contains its path."""
    if event == "sqlite3.connect" and (found := locate(find_database_file(arguments[0]))):
        found[0].prepare_to_create(found[1])
    if event not in PATH_ARGUMENTS or not _workspaces:
        return
    if event in ("os.remove", "os.rmdir") and arguments[1] != -1:
        return  # relative to an open folder, as within rmtree, which has an event of its own
    writes = event != "open" or bool(arguments[2] & WRITE_FLAGS)
    for place in PATH_ARGUMENTS[event]:
        if (found := locate(arguments[place])) is None:
            continue
        workspace, name = found
        if writes and str(sys._getframe(1).f_globals.get("__name__")).split(".")[0] in LOGGERS:
            workspace.undeclared.logs.add(name)
        # NamedTemporaryFile first names its folder.
        if not (event == "open" and writes and os.path.isdir(arguments[0])):  # noqa: PTH112
            workspace.check_access(event, name, writes=writes)
        if event == "open" and arguments[2] & (os.O_CREAT | os.O_EXCL) == os.O_CREAT:
            workspace.prepare_to_create(name)
