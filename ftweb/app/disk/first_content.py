"""Completes the first content of a database or a folder, in a copy of an app's directory.

That copy is made before the app has declared anything. It leaves out hidden files, the folders of
tools, and links to folders. Among an app's data these are uploads like any other.
"""

from __future__ import annotations

import shutil
from collections.abc import Collection
from pathlib import Path

from ftweb.app.disk.writes import SIDE_FILES, strip_side_suffix


def copy_missing_content(origin: Path, root: Path, saved: Collection[str], name: str) -> None:
    """Copy what a declared database or folder has in ``origin``, and lacks in ``root``.

    Args:
        saved: the names on the saved disk. Those have live data, and no first content any more.
        name: a folder's ends in a slash.

    Raises:
        OSError: a file cannot be copied.
    """
    live = tuple(one for one in saved if one.endswith("/"))
    if name in saved or name.startswith(live):
        return
    if not name.endswith("/"):
        if not (root / name).exists():
            for part in (name + side for side in ("", *SIDE_FILES)):
                if (origin / part).is_file():
                    shutil.copyfile(origin / part, root / part)
        return
    for folder, folders, files in (origin / name).walk(on_error=_raise, follow_symlinks=True):
        place = folder.relative_to(origin).as_posix()
        folders[:] = [one for one in folders if f"{place}/{one}/" not in saved]
        (root / place).mkdir(exist_ok=True)
        for one in (f"{place}/{file}" for file in files):
            is_live = strip_side_suffix(one) in saved
            if (origin / one).is_file() and not (is_live or (root / one).exists()):
                shutil.copyfile(origin / one, root / one)


def _raise(error: OSError) -> None:
    if not isinstance(error, FileNotFoundError):  # the project need not have the folder
        raise error
