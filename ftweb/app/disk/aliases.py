"""Gives an app its saved files whose names this machine's disk cannot hold.

Requests cannot make such names (:mod:`ftweb.app.disk.names`), but first content, a migration and
the data of ftweb 1 may have them. Each such file or folder gets an *alias*: a harmless name in
the same folder. Python's functions for files are then wrapped, so that the app and ftweb go on
using the saved name. Compiled code and other programs find no file there, and never a twin's.
"""

from __future__ import annotations

import builtins
import hashlib
import io
import os
import shutil
import tempfile
from collections import Counter
from collections.abc import Callable, Collection, Iterator
from contextlib import suppress
from functools import cache, wraps
from itertools import accumulate
from pathlib import Path
from typing import Any, Final, NamedTuple, Self
from weakref import WeakSet

from ftweb.app.disk.names import PART_BYTES, fold_name, is_refused_by_windows, last_part
from ftweb.app.disk.paths import tidy_path

_TAKING_ONE_PATH: Final = {
    builtins: ("open",),
    io: ("open",),
    os: (
        *("access", "chmod", "lstat", "mkdir", "open", "remove", "rmdir", "stat", "truncate"),
        *("unlink", "utime"),
    ),
    os.path: ("exists", "isdir", "isfile", "islink", "lexists"),  # compiled, on Windows
}

_in_use: Final[WeakSet[FileAliases]] = WeakSet()


class DiskRules(NamedTuple):
    """Which names a disk cannot hold."""

    confuses_twins: bool
    follows_windows: bool


def probe_disk(folder: Path) -> DiskRules:
    """Find the rules of the disk that has this folder, by trying."""
    with tempfile.TemporaryDirectory(dir=folder) as temporary:
        Path(temporary, "a\u00e9").touch()
        with suppress(OSError):
            Path(temporary, "a?").touch()
        return DiskRules(
            confuses_twins=any(Path(temporary, one).exists() for one in ("A\u00e9", "ae\u0301")),
            follows_windows=not Path(temporary, "a?").exists(),
        )


class FileAliases:
    """The aliases in one app's directory. Names are paths from there."""

    def __init__(self, root: Path) -> None:
        self._root = root
        self._aliases: dict[str, str] = {}
        """For the name of a file or folder, without a slash at the end: its own part on disk."""
        self._saved_parts: dict[str, str] = {}

    def choose(self, names: Collection[str]) -> None:
        """Give aliases to those of a disk's names that need one. Call it before writing them."""
        counts = Counter(map(fold_name, names))
        twins = {name for name in names if counts[fold_name(name)] > 1}
        refused = {name for name in names if is_refused_by_windows(last_part(name))}
        chosen = {name for name in names if len(last_part(name).encode()) > PART_BYTES}
        if twins or refused:
            rules = probe_disk(self._root)
            chosen |= twins if rules.confuses_twins else set()
            chosen |= refused if rules.follows_windows else set()
        earlier = self._aliases
        self._aliases = {
            name: f"ftweb-{hashlib.sha256(name.encode()).hexdigest()[:32]}"
            for name in (one.removesuffix("/") for one in chosen)
        }
        self._saved_parts = {part: last_part(name) for name, part in self._aliases.items()}
        if chosen:
            _in_use.add(self)
            _wrap_file_functions()
        for name in self._aliases.keys() - earlier.keys():
            self.remove_bypassing(name)

    def to_real(self, name: str) -> str:
        """Return where a saved name is on this disk."""
        if not self._aliases:
            return name
        parts = name.split("/")
        steps = accumulate(parts, "{}/{}".format)
        return "/".join(map(self._aliases.get, steps, parts, strict=True))

    def to_saved(self, real: str) -> str:
        """Return the saved name of a path on this disk."""
        if not self._aliases:
            return real
        return "/".join(self._saved_parts.get(part, part) for part in real.split("/"))

    def is_bypassed(self, real: str) -> bool:
        """Return whether a path on this disk has a saved name where its alias should be."""
        return bool(self._aliases) and self.to_real(self.to_saved(real)) != real

    def remove_bypassing(self, real: str) -> None:
        """Remove what is at such a path. It would pass for a twin's content."""
        path = os.fsencode(self._root / real)  # the wrappers leave bytes alone
        with suppress(OSError):
            os.unlink(path)  # noqa: PTH108
        shutil.rmtree(path, ignore_errors=True)

    def find_name(self, path: str) -> str | None:
        """Return the name of a path in this directory; None for any other."""
        # Windows' abspath() would drop a dot at the end, and take NUL for a device.
        absolute = tidy_path(os.path.join(os.getcwd(), path))  # noqa: PTH109, PTH118
        prefix = f"{self._root}{os.sep}"
        if not os.path.normcase(absolute).startswith(os.path.normcase(prefix)):
            return None
        return absolute[len(prefix) :].replace(os.sep, "/")

    def redirect(self, path: str) -> str | None:
        """Return where a path is on this disk, if it leads through an alias."""
        if (name := self.find_name(path)) is None or (real := self.to_real(name)) == name:
            return None
        return str(self._root / real)


def redirect(path: Any) -> Any:
    """Return the path to open in place of this one. It is the same unless that has an alias."""
    if _in_use and isinstance(path, str | os.PathLike) and isinstance(text := os.fspath(path), str):
        with suppress(OSError):  # there is no working directory
            return next(filter(None, (one.redirect(text) for one in list(_in_use))), path)
    return path


def _name_entry(part: Any) -> Any:
    """Return the saved name of an entry in a folder."""
    if not (isinstance(part, str) and part.startswith("ftweb-")):
        return part
    names = (one.to_saved(part) for one in list(_in_use))
    return next((name for name in names if name != part), part)


class _Entry:
    """An ``os.DirEntry`` under its saved name."""

    def __init__(self, entry: os.DirEntry[str], folder: str) -> None:
        self._entry, self.name = entry, _name_entry(entry.name)
        self.path = os.path.join(folder, self.name)  # noqa: PTH118

    def __getattr__(self, name: str) -> Any:
        return getattr(self._entry, name)

    def __fspath__(self) -> str:
        return self.path


class _Listing(Iterator[Any]):
    """What ``os.scandir`` returns, with saved names."""

    def __init__(self, entries: Any, folder: str) -> None:
        self._entries, self._folder, self.close = entries, folder, entries.close

    def __next__(self) -> Any:
        entry = next(self._entries)
        renamed = _Entry(entry, self._folder)
        return entry if renamed.path == entry.path else renamed

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


@cache
def _wrap_file_functions() -> None:
    """Wrap Python's functions, for good. Most processes never need to."""
    for module, names in _TAKING_ONE_PATH.items():
        for name in names:
            setattr(module, name, _wrap(getattr(module, name), paths=1))
    for name in ("rename", "replace"):
        setattr(os, name, _wrap(getattr(os, name), paths=2))
    listdir, scandir = os.listdir, os.scandir

    def list_names(path: Any = None) -> list[Any]:
        return list(map(_name_entry, listdir(redirect(path))))

    def list_entries(path: Any = None) -> Any:
        folder = os.fspath(path) if isinstance(path, os.PathLike) else path
        entries = scandir(redirect(path))
        return _Listing(entries, folder) if _in_use and isinstance(folder, str) else entries

    vars(os).update(listdir=list_names, scandir=list_entries)


def _wrap(function: Callable[..., Any], *, paths: int) -> Callable[..., Any]:
    """Return a function that redirects so many of the first arguments."""

    @wraps(function)
    def call(*arguments: Any, **options: Any) -> Any:
        if not any(key.endswith("dir_fd") and options[key] is not None for key in options):
            arguments = (*map(redirect, arguments[:paths]), *arguments[paths:])
        return function(*arguments, **options)

    for supporting in (os.supports_dir_fd, os.supports_fd, os.supports_follow_symlinks):
        if function in supporting:
            supporting.add(call)
    return staticmethod(call)  # like a compiled function, it must not become a method
