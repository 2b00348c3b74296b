"""Keeps an app that is only tried from acting on the world once more, at import and in handlers.

- A file that is opened only for writing is replaced by a scratch file, so a handler that keeps a
  log can still be tried.
- An audit hook refuses every event that is not known to be harmless.
- Compiled libraries raise no such events. Only Linux stops those (:mod:`.landlock`).

It guards against an honest app's side effects, and is no sandbox for hostile code.
"""

from __future__ import annotations

import builtins
import io
import os
import sys
from pathlib import Path
from typing import Any, Final
from urllib.parse import parse_qs, urlsplit

from ftweb.audit.repeating.landlock import restrict_process

_HARMLESS_MODULES: Final = frozenset(
    {"array", "builtins", "code", "compile", "cpython", "exec", "function", "gc", "glob", "import"}
    | {"marshal", "mmap", "object", "pathlib", "pickle", "sys", "time", "_thread"}
    | {"shutil", "tempfile"}  # each of their steps has an event of its own
)

_HARMLESS_EVENTS: Final = frozenset(
    {"os.chdir", "os.listdir", "os.scandir", "os.walk", "os.fwalk", "os.putenv", "os.unsetenv"}
    | {"os.getxattr", "os.listxattr", "os.add_dll_directory", "sqlite3.connect/handle"}
    | {"socket.__new__", "socket.gethostname", "fcntl.fcntl", "msvcrt.get_osfhandle"}
    | {"winreg.OpenKey", "winreg.OpenKey/result", "winreg.EnumKey", "winreg.QueryValue"}
)

_CHANGED_PATHS: Final[dict[str, dict[int, int | None]]] = {
    **{name: {0: None} for name in ("open", "os.truncate", "os.chflags", "os.setxattr")},
    **{name: {0: -1} for name in ("os.remove", "os.rmdir", "os.mkdir", "os.chmod", "os.utime")},
    **{name: {0: 2, 1: 3} for name in ("os.rename", "os.link")},
    "os.symlink": {1: 2},
    "_winapi.CopyFile2": {1: None},
}
"""Events that are allowed in the scratch folder: the position of each path, and of its dir_fd."""

_WRITING: Final = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC


class ProcessSeal:
    """Seals this process for good.

    Args:
        scratch: the only folder that can still be changed.

    Attributes:
        act: the latest that was refused or diverted. The reader clears it.
    """

    def __init__(self, scratch: str) -> None:
        self.act = ""
        self._scratch = Path(scratch).resolve()
        self._divert_writes()
        restrict_process(scratch)
        sys.addaudithook(self._check_event)

    def _divert_writes(self) -> None:
        open_file, open_descriptor = open, os.open

        def divert(path: Any) -> Path:
            self.act = f"open({os.fsdecode(path)!r})"
            return self._scratch / "diverted"

        def open_elsewhere(file: Any, mode: str = "r", *given: Any, **named: Any) -> Any:
            if not {"r", "+"} & set(mode) and not self._is_scratch(file):
                file, mode = divert(file), mode.replace("x", "w").replace("a", "w")
            return open_file(file, mode, *given, **named)

        def open_descriptor_elsewhere(
            path: Any, flags: int, mode: int = 0o777, *, dir_fd: int | None = None
        ) -> int:
            if flags & os.O_WRONLY and not self._is_scratch(path, dir_fd):
                path, flags, mode = divert(path), os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600
            return open_descriptor(path, flags, mode, dir_fd=dir_fd)

        vars(builtins)["open"] = vars(io)["open"] = open_elsewhere
        vars(os)["open"] = open_descriptor_elsewhere

    def _check_event(self, event: str, arguments: tuple[Any, ...]) -> None:
        if event.partition(".")[0] in _HARMLESS_MODULES or event in _HARMLESS_EVENTS:
            return
        if event == "open" and not arguments[2] & _WRITING:
            return
        if event == "sqlite3.connect" and _is_harmless_database(arguments[0]):
            return
        # A descriptor that is open only for reading still lets its file's mode and times change.
        is_unknown = event in ("os.chmod", "os.utime", "os.setxattr") and type(arguments[0]) is int
        if (
            not is_unknown
            and event in _CHANGED_PATHS
            and all(
                self._is_scratch(arguments[path], None if folder is None else arguments[folder])
                for path, folder in _CHANGED_PATHS[event].items()
            )
        ):
            return
        self.act = f"{event}()"
        raise PermissionError(f"An app that is only tried must not use {self.act}.")

    def _is_scratch(self, path: Any, dir_fd: int | None = None) -> bool:
        if isinstance(path, int):
            return True
        name = Path(os.fsdecode(path))
        if dir_fd is None or dir_fd < 0 or name.is_absolute():
            return name == Path(os.devnull) or name.resolve().is_relative_to(self._scratch)
        # As shutil.rmtree does it. A descriptor has no portable path, so climb from it.
        folder, below = name.parent, None
        while not os.path.samestat(status := os.stat(folder, dir_fd=dir_fd), self._scratch.stat()):
            if below is not None and os.path.samestat(status, below):
                return False
            folder, below = folder / "..", status
        return True


def _is_harmless_database(database: Any) -> bool:
    """Return whether SQLite opens a database in memory, or only for reading."""
    name = os.fsdecode(database)
    if name.startswith("file:"):
        return parse_qs(urlsplit(name).query).get("mode") in (["ro"], ["memory"])
    return name == ":memory:"
