"""Removes the files that an undone request has made, without cutting off handles to them.

The app may keep such a file open: a log handler, say, or a connection. If it were unlinked, later
writes would vanish. So it is emptied and *parked* outside the app's directory, and it returns to
its path when the app uses it again.
"""

from __future__ import annotations

import os
import shutil
import tempfile
import weakref
from collections.abc import Collection
from contextlib import suppress
from functools import cached_property
from itertools import count
from pathlib import Path

from ftweb.app.disk.writes import has_content, strip_side_suffix


class ParkedFiles:
    """Parks the files of one directory, and moves them back. They go by their names in it."""

    def __init__(self, root: Path) -> None:
        self._root = root
        self._parked: list[tuple[str, Path]] = []
        self._numbers = count()

    @cached_property
    def _folder(self) -> Path:
        folder = tempfile.mkdtemp(prefix="ftweb-parked-")
        weakref.finalize(self, shutil.rmtree, folder, ignore_errors=True)
        return Path(folder)

    def remove(self, names: Collection[str]) -> None:
        """Remove files, and park those that are open."""
        if not names:
            return
        open_files = _list_open_files()
        for name, parked_path in list(self._parked):
            os.truncate(parked_path, 0)
            if _identify_file(parked_path) not in open_files:
                self._parked.remove((name, parked_path))
                parked_path.unlink()
        for name in names:
            path = self._root / name
            with suppress(OSError):  # it may be gone, and Windows leaves an open file empty
                # SQLite maps a log's index into memory, and would crash if it shrank.
                if path.is_symlink() or name.endswith("-shm"):
                    path.unlink()
                    continue
                with suppress(PermissionError):
                    os.truncate(path, 0)
                if _identify_file(path) in open_files:
                    parked_path = path.rename(self._folder / str(next(self._numbers)))
                    self._parked.append((name, parked_path))
                else:
                    path.unlink()

    def unpark(self, name: str) -> None:
        """Move a file back to its path, if it is parked and the path is free."""
        for parked_name, parked_path in list(self._parked):
            if parked_name == name:
                self._move_back(name, parked_path)

    def unpark_written(self) -> list[str]:
        """Move back the files that were written to. Return the names whose path is taken."""
        blocked = []
        for name, parked_path in list(self._parked):
            if not has_content(parked_path):
                continue
            if self._move_back(name, parked_path):
                self.unpark(strip_side_suffix(name))
            else:
                os.truncate(parked_path, 0)
                blocked.append(name)
        return blocked

    def _move_back(self, name: str, parked_path: Path) -> bool:
        path = self._root / name
        with suppress(OSError):
            if not path.exists():
                path.parent.mkdir(parents=True, exist_ok=True)
                parked_path.rename(path)
                self._parked.remove((name, parked_path))
                return True
        return False


def _identify_file(file: Path | int) -> tuple[int, int]:
    """Return a file's device and inode, which stay the same when it is moved."""
    status = os.stat(file)  # noqa: PTH116 (it may be a descriptor)
    return status.st_dev, status.st_ino


def _list_open_files() -> set[tuple[int, int]]:
    """Identify the files that this process has open, whichever library has opened them."""
    descriptors: list[Path] = []
    for listing in ("/proc/self/fd", "/dev/fd"):
        with suppress(OSError):  # in a tab the first can be listed, although is_dir() denies it
            descriptors = descriptors or list(Path(listing).iterdir())
    found = set()
    for descriptor in descriptors:
        with suppress(OSError):
            found.add(_identify_file(int(descriptor.name)))
    return found
