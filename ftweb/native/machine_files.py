"""Keeps an app from saving data on the rest of its machine's disk, which no other host has.

A workspace watches the app's own folder (:mod:`ftweb.app.disk.workspace`). A native host can reach
any path, so this refuses the others, unless they are scratch or the owner has named their folder.
Only Python's own calls are seen, and not those of a program or a compiled library.
"""

from __future__ import annotations

import os
import re
import sys
from pathlib import Path
from typing import Any, Final

from ftweb.app.disk.paths import FILE_EVENT, find_database_file, tidy_path
from ftweb.app.disk.workspace import LOGGERS, PATH_ARGUMENTS, TEMPFILE_EVENTS, WRITE_FLAGS
from ftweb.native.folder import HostFolder

LOCAL_FOLDERS: Final = "FTWEB_LOCAL_FOLDERS"

_CACHE: Final = re.compile(r"^/var/cache/|/(\.cache|Caches|__pycache__)/")

_SCRATCH: Final = re.compile(
    r"^(/private)?/(dev|proc|sys|tmp|run(?!/media/)|var/(run|log|tmp|folders))/"
    r"|^//\./|/(AppData/Local|Windows)/Temp/",
    re.IGNORECASE,
)
"""Fits devices, and the system's places for logs and temporary files on Linux, macOS and Windows.
Removable disks are mounted in ``/run/media``."""

_READ_ONLY_URI: Final = re.compile(r"^file:.*[?&](mode=ro|immutable=1)\b")

_HARMLESS_EVENTS: Final = ("os.mkdir", "os.utime")


class MachineFileGuard:
    """Makes a write to the rest of the disk raise ``PermissionError``, until the process ends.

    Args:
        own: the app's folder or its host's, in which a workspace judges the writes. None if the
            app is imported from a temporary copy.

    Attributes:
        is_importing: no request is answered yet, so only a database is refused. The app would go on
            using that, even in a temporary folder.
    """

    def __init__(self, own: Path | HostFolder | None, *, is_web_app: bool) -> None:
        self.is_importing = True
        folder = own.path if isinstance(own, HostFolder) else own
        self._exempt = [] if folder is None else [folder.absolute(), folder.resolve()]
        self._host = HostFolder(own.path.resolve()) if isinstance(own, HostFolder) else None
        self._is_web_app = is_web_app
        sys.addaudithook(self._check_event)

    def _check_event(self, event: str, arguments: tuple[Any, ...]) -> None:
        if event in ("sqlite3.connect", FILE_EVENT):
            if not _READ_ONLY_URI.search(os.fsdecode(arguments[0])):
                self._check_path(find_database_file(arguments[0]), "uses the database", event)
        elif event not in PATH_ARGUMENTS or event in _HARMLESS_EVENTS:
            return
        elif self.is_importing:
            if event in TEMPFILE_EVENTS:
                path = _make_absolute(arguments[0])
                self._exempt += (path, path.resolve())
        elif event != "open" or arguments[2] & WRITE_FLAGS:
            caller = str(sys._getframe(1).f_globals.get("__name__")).partition(".")[0]
            for place in () if caller in LOGGERS else PATH_ARGUMENTS[event]:
                self._check_path(arguments[place], "changes the file", event)

    def _check_path(self, given: Any, use: str, event: str) -> None:
        if given is None or isinstance(given, int):
            return
        path = _make_absolute(given)
        text = f"{path.as_posix()}/"
        if self._host and path.is_relative_to(self._host.path):
            # The workspace sees neither of these if they are beside the app.
            is_unseen = event in (FILE_EVENT, *TEMPFILE_EVENTS)
            if not is_unseen or any(map(path.is_relative_to, (self._host.app, self._host.scratch))):
                return
        elif (
            _CACHE.search(text)
            or (_SCRATCH.search(text) and not self.is_importing)
            or any(map(path.is_relative_to, self._exempt))
        ):
            return
        if not any(map(path.is_relative_to, list_local_folders(os.environ.get(LOCAL_FOLDERS, "")))):
            setting = f"{LOCAL_FOLDERS}={path if path.is_dir() else path.parent}"
            raise PermissionError(
                f"The app {use} {path}, which other hosts and backups would not have. It runs in a "
                "copy of its project, so give it a relative path, and declare that. Only for files "
                "outside the project that need no backup, "
                + (f"add: --env {setting}" if self._is_web_app else f"set {setting}")
            )


def list_local_folders(setting: str) -> list[Path]:
    """Return the folders in a value of :data:`LOCAL_FOLDERS`."""
    return [_make_absolute(one.strip()) for one in setting.split(",") if one.strip()]


def _make_absolute(path: Any) -> Path:
    return Path(tidy_path(os.path.abspath(os.fsdecode(path))))  # noqa: PTH100 (it asks no disk)
