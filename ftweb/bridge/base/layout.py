"""Describes every file of a data directory, in one table.

Backups, restores, setting aside, expiry, file modes and the fresh start of ``ftweb dev`` all follow
:data:`LAYOUT`. They leave alone what it does not name, since ``--data`` may be a folder that has
other files too.

A new file needs a row, or the tests that create it fail (``tests/layout_guard.py``). Then run
``scripts/generate_data_docs.py``, which writes the table into ``docs/reference/data-directory.md``.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from enum import Enum, auto
from functools import cache
from pathlib import Path
from typing import Final

from ftweb.limits import AUDIT_LOG_BYTES

COPY_EXPIRY_DAYS: Final = 30

NETWORK_FILE: Final = "network.json"

NATIVE_FOLDER: Final = ".ftweb-native"
"""Hidden, so that it is no part of an app in whose project the data directory is."""

_PLACEHOLDERS: Final = {
    "*": "[^/]+",
    "DATE": "[0-9]{4}-[0-9]{2}-[0-9]{2}-[0-9]{4}(?:[0-9]{2})?",
    "HASH": "[0-9a-f]{16,}",
    "NNNNNN": "[0-9]{6}",
    "NUMBER": "[0-9]+",
    "XX": "[0-9a-f]{2}",
}

_HALF_WRITTEN: Final = re.compile(r"\.(.+)\.[0-9a-f]{8}")
"""A file's name until :func:`ftweb.bridge.base.private.writing_private` has finished it."""


class InBackup(Enum):
    """Whether a backup has a file."""

    NO = auto()
    COPIED = auto()
    REBUILT = auto()
    """It has the content, but checks it and leaves out what is no longer needed."""
    DESCRIBED = auto()
    """It is no file there, but a part of the backup's description."""


class OnRestore(Enum):
    """What a restore does with a file that is already in the directory."""

    MOVED = auto()
    """It goes to the folder ``replaced-*``."""
    COPIED = auto()
    """It stays, and that folder gets a copy."""
    DELETED = auto()
    UNTOUCHED = auto()
    """It is no part of the current data, so it outlives a fresh start too."""


class Expiry(Enum):
    """When a file is deleted, in the manual's words."""

    NEVER = "never"
    BY_HAND = "when you delete it"
    AT_START = "at the next start"
    UNUSED = "once nothing uses it"
    FINAL = "once all responses are final"
    MONTH = f"after {COPY_EXPIRY_DAYS} days"
    OUTDATED = f"{COPY_EXPIRY_DAYS} days after another version came"
    OVER_QUOTA = f"the oldest, beyond {AUDIT_LOG_BYTES >> 20} MiB"


@dataclass(frozen=True, kw_only=True, slots=True)
class Row:
    """One kind of file, and what happens to it."""

    names: tuple[str, ...]
    """Paths within the directory, with ``_PLACEHOLDERS``. One that ends in a slash is a folder,
    and stands for everything in it."""
    holds: str
    """What it is, for a teacher."""
    backup: InBackup
    restore: OnRestore
    set_aside: bool
    """Whether it goes with a history that is given up, into a data directory of its own."""
    expiry: Expiry
    has_spare_chunks: bool = False
    """Whether a lost shared file may be found in it."""

    def __post_init__(self) -> None:
        if self.backup is not InBackup.NO and any(n[-1] == "/" or "*" in n for n in self.names):
            raise ValueError(f"{self.names} must be exact: a restore writes whatever matches.")

    def matches(self, name: str) -> bool:
        """Return whether the row covers a file, given by its path with forward slashes."""
        return any(
            re.fullmatch(_to_regex(one) + (".*" if one.endswith("/") else ""), name)
            for one in self.names
        )


DATED_COPY: Final = Row(
    names=("copies/NNNNNN-DATE.zip",),
    holds="a dated copy",
    backup=InBackup.NO,
    restore=OnRestore.UNTOUCHED,
    set_aside=False,
    expiry=Expiry.MONTH,
    has_spare_chunks=True,
)

UPGRADE_COPY: Final = Row(
    names=("copies/before-version-NUMBER-DATE.zip",),
    holds="the data from before an upgrade, a change by `ftweb database`, or taking signed results",
    backup=InBackup.NO,
    restore=OnRestore.UNTOUCHED,
    set_aside=False,
    expiry=Expiry.MONTH,
    has_spare_chunks=True,
)

EXPIRY_MARK: Final = Row(
    names=("copies/before-version-*.zip.expiring-since-*",),
    holds="the day from which that copy's time runs",
    backup=InBackup.NO,
    restore=OnRestore.UNTOUCHED,
    set_aside=False,
    expiry=Expiry.MONTH,
)

USERS_BACKUP: Final = Row(
    names=("copies/*.zip",),
    holds="a backup that you put there",
    backup=InBackup.NO,
    restore=OnRestore.UNTOUCHED,
    set_aside=False,
    expiry=Expiry.BY_HAND,
    has_spare_chunks=True,
)

APP_BUNDLE: Final = Row(
    names=("app-HASH.zip",),
    holds="a second laptop's copy of the app",
    backup=InBackup.COPIED,
    restore=OnRestore.MOVED,
    set_aside=True,
    expiry=Expiry.OUTDATED,
)

LOCK: Final = Row(
    names=("running", "running-journal", "port"),
    holds="where the standalone file is running",
    backup=InBackup.NO,
    restore=OnRestore.UNTOUCHED,  # the process that offers a copy may be holding the lock
    set_aside=False,
    expiry=Expiry.NEVER,
)

LAYOUT: Final = (
    # --- the app's data ---------------------------------------------------------------------
    Row(
        names=("replica.sqlite3",),
        holds="the database: the state, and the app's databases and folders",
        backup=InBackup.REBUILT,
        restore=OnRestore.MOVED,
        set_aside=True,
        expiry=Expiry.NEVER,
    ),
    Row(
        names=tuple(f"replica.sqlite3-{side}" for side in ("wal", "shm", "journal", "saves")),
        holds="its working files; a copy of the database needs none",
        backup=InBackup.NO,
        restore=OnRestore.MOVED,  # SQLite would mix them into the restored database
        set_aside=False,
        expiry=Expiry.NEVER,
    ),
    Row(
        names=("identity.json",),
        holds="the keys",
        backup=InBackup.COPIED,
        restore=OnRestore.MOVED,
        set_aside=True,
        expiry=Expiry.NEVER,
    ),
    Row(
        names=("ftweb-app.json",),
        holds="which app this is",
        backup=InBackup.DESCRIBED,
        restore=OnRestore.MOVED,
        set_aside=True,
        expiry=Expiry.NEVER,
    ),
    Row(
        names=("files/manifests/HASH.json", "files/chunks/XX/HASH"),
        holds="shared files and finished classes",
        backup=InBackup.REBUILT,
        restore=OnRestore.COPIED,  # a dated copy lacks some
        set_aside=True,
        expiry=Expiry.UNUSED,
    ),
    Row(
        names=("files/damaged/*",),
        holds="their damaged parts",
        backup=InBackup.NO,
        restore=OnRestore.COPIED,
        set_aside=True,  # it may be all that is left of a class
        expiry=Expiry.UNUSED,
    ),
    Row(
        names=("files/incoming/HASH",),
        holds="unfinished uploads",
        backup=InBackup.NO,
        restore=OnRestore.DELETED,
        set_aside=False,
        expiry=Expiry.AT_START,
    ),
    Row(
        names=("http-journal.jsonl",),
        holds="a web app's requests that may have to run again, with cookies and passwords",
        # Any copy would keep the passwords for longer than the bridge does. Without the file, a
        # merge tells the presenter which requests it could not run again.
        backup=InBackup.NO,
        restore=OnRestore.DELETED,
        set_aside=False,
        expiry=Expiry.FINAL,
    ),
    Row(
        names=("tokens.json",),
        holds="when a web app first accepted each token, without the tokens themselves",
        backup=InBackup.NO,  # the database has the same notes
        restore=OnRestore.COPIED,  # so that tokens which are newer than the backup are refused
        set_aside=False,
        expiry=Expiry.NEVER,
    ),
    Row(
        names=("audit/",),
        holds="all that was ever sent, with `--audit`",
        backup=InBackup.NO,  # it has what the app has deleted
        restore=OnRestore.MOVED,
        set_aside=False,
        expiry=Expiry.OVER_QUOTA,
    ),
    Row(
        names=("verdicts.json",),
        holds="which results [this laptop has checked](checking.md)",
        backup=InBackup.COPIED,
        restore=OnRestore.MOVED,
        set_aside=True,
        expiry=Expiry.NEVER,
    ),
    Row(
        names=("hosting.json",),
        holds="whether [only your devices](checking.md#only-my-devices) run the class",
        backup=InBackup.COPIED,
        restore=OnRestore.COPIED,  # an older backup must not let phones host again
        set_aside=False,
        expiry=Expiry.NEVER,
    ),
    # --- this bridge and its group ----------------------------------------------------------
    Row(
        names=("bridge-id", "nodes", "bridges.json"),
        holds="who this laptop is, and where the others are",
        backup=InBackup.COPIED,  # under a new id, a restored bridge would wait for its old self
        restore=OnRestore.MOVED,
        set_aside=False,  # that directory must not pass for the bridge that goes on
        expiry=Expiry.NEVER,
    ),
    Row(
        names=("epoch",),
        holds="a counter that must only rise",
        backup=InBackup.COPIED,
        restore=OnRestore.COPIED,
        set_aside=True,
        expiry=Expiry.NEVER,
    ),
    Row(
        names=("start",),
        holds="the time of the last start, which must only rise",
        backup=InBackup.COPIED,
        restore=OnRestore.COPIED,
        set_aside=False,  # it belongs to the bridge's id
        expiry=Expiry.NEVER,
    ),
    Row(
        names=("ignored-epochs",),
        holds="which results phones must not bring back",
        backup=InBackup.COPIED,  # or a phone would mix in what a person chose to set aside
        # It is right only for the history that goes on. It names the one that is set aside, which
        # a restore may bring back.
        restore=OnRestore.MOVED,
        set_aside=False,
        expiry=Expiry.NEVER,
    ),
    Row(
        names=("server.json",),
        holds="the server that a second laptop has joined",
        backup=InBackup.COPIED,
        restore=OnRestore.MOVED,
        set_aside=True,
        expiry=Expiry.NEVER,
    ),
    APP_BUNDLE,
    Row(
        names=("nats-servers",),
        holds="the NATS servers and their credentials",
        backup=InBackup.NO,  # they belong to this machine
        restore=OnRestore.COPIED,
        set_aside=False,
        expiry=Expiry.NEVER,
    ),
    Row(
        names=(NETWORK_FILE,),
        holds="a site's [options for the network](http.md#naming-the-app)",
        backup=InBackup.COPIED,
        restore=OnRestore.COPIED,
        set_aside=False,
        expiry=Expiry.NEVER,
    ),
    Row(
        names=("nats-NUMBER.conf", "audience.json", "restored", "rescued"),
        holds="notes of this laptop: NATS settings, the size of the class, a restore or rescue",
        backup=InBackup.NO,  # each is written anew when it is needed
        restore=OnRestore.MOVED,
        set_aside=False,
        expiry=Expiry.NEVER,
    ),
    LOCK,
    # --- earlier data -----------------------------------------------------------------------
    DATED_COPY,
    UPGRADE_COPY,
    EXPIRY_MARK,
    USERS_BACKUP,
    # The next three may be the only copy of somebody's work or keys, so they never expire.
    Row(
        names=("set-aside/*/",),
        holds="what was left out when [a laptop returned](recovery.md#notices)",
        backup=InBackup.NO,
        restore=OnRestore.UNTOUCHED,
        set_aside=False,
        expiry=Expiry.BY_HAND,
        has_spare_chunks=True,
    ),
    Row(
        names=("replaced-*/",),
        holds="what a restore has replaced",
        backup=InBackup.NO,
        restore=OnRestore.UNTOUCHED,
        set_aside=False,
        expiry=Expiry.BY_HAND,
        has_spare_chunks=True,
    ),
    Row(
        names=("identity.damaged-*", "replica.given-up-*.sqlite3"),
        holds="damaged keys, and set-aside databases of an older layout",
        backup=InBackup.NO,
        restore=OnRestore.UNTOUCHED,
        set_aside=False,
        expiry=Expiry.BY_HAND,
    ),
    Row(
        names=("journal.json",),
        holds="set-aside requests of an older layout",
        backup=InBackup.NO,
        restore=OnRestore.MOVED,
        set_aside=False,
        expiry=Expiry.AT_START,
    ),
    Row(
        names=(f"{NATIVE_FOLDER}/",),
        holds="for `--native`: the app's packages, and while it runs a working copy of its data",
        backup=InBackup.NO,
        restore=OnRestore.UNTOUCHED,  # each start fills it from the replica
        set_aside=False,
        expiry=Expiry.NEVER,
    ),
    Row(
        names=(".restoring.*/",),
        holds="a restore that was interrupted, or a backup that a page is reading",
        backup=InBackup.NO,
        restore=OnRestore.UNTOUCHED,  # it is also where the present one unpacks
        set_aside=False,
        expiry=Expiry.AT_START,
    ),
)
"""The first row that matches a file describes it."""


def find_row(name: str) -> Row | None:
    """Return the row of a file, given by its path in the directory with forward slashes."""
    return next((row for row in LAYOUT if row.matches(name)), None)


def find_paths(data_dir: Path, wanted: Callable[[Row], bool]) -> list[Path]:
    """Return the existing files and folders of the wanted rows, sorted.

    Raises:
        OSError: the directory exists, but cannot be listed.
    """
    return sorted(
        path
        for row in filter(wanted, LAYOUT)
        for name in row.names
        for path in _expand(data_dir, name)
        if find_row(path.relative_to(data_dir).as_posix() + "/" * name.endswith("/")) is row
    )


def is_half_written(name: str) -> bool:
    """Return whether this is the temporary name of a file of the table. Such a file follows no
    row: it is never copied, and is deleted at the next start."""
    folder, slash, last = name.rpartition("/")
    match = _HALF_WRITTEN.fullmatch(last)
    return match is not None and find_row(folder + slash + match[1]) is not None


def find_half_written(data_dir: Path) -> list[Path]:
    """Return what a crash has left of files that were being written."""
    names = [name for row in LAYOUT for name in row.names]
    patterns = {"".join(name.rpartition("/")[:2]) + ".*" for name in names}
    return sorted(
        path
        for pattern in patterns
        for path in _expand(data_dir, pattern)
        if is_half_written(path.relative_to(data_dir).as_posix())
    )


def owns_top_level(name: str) -> bool:
    """Return whether a file or folder directly in the directory is, or may hold, one of ftweb's."""
    firsts = (one.partition("/")[0] for row in LAYOUT for one in row.names)
    return is_half_written(name) or any(re.fullmatch(_to_regex(one), name) for one in firsts)


@cache
def _to_regex(pattern: str) -> str:
    parts = re.split(f"({'|'.join(map(re.escape, _PLACEHOLDERS))})", pattern)
    return "".join(_PLACEHOLDERS.get(part) or re.escape(part) for part in parts)


def _expand(folder: Path, pattern: str) -> Iterator[Path]:
    first, slash, rest = pattern.partition("/")
    regex = re.compile(_to_regex(first))
    try:
        paths = [path for path in folder.iterdir() if regex.fullmatch(path.name)]
    except FileNotFoundError, NotADirectoryError:
        return
    for path in paths:
        with suppress(OSError):  # one unreadable folder must not prevent a backup of the rest
            if path.is_dir() == bool(slash):
                yield from _expand(path, rest) if rest else [path]
