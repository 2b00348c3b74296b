"""Writes an app's databases and folders as files that other programs open."""

from __future__ import annotations

import re
import zipfile
from collections.abc import Iterable
from pathlib import Path
from typing import BinaryIO, Final

from ftweb.app.disk.image import DiskImage
from ftweb.bridge.base.private import DIRECTORY_MODE, write_private, writing_private

FILES_ZIP: Final = "files.zip"


def export_disk(disk: DiskImage, folder: Path) -> None:
    """Write each database as a SQLite file into a new folder, and all other files as one zip.

    Raises:
        OSError: they cannot be written.
    """
    folder.mkdir(DIRECTORY_MODE)
    for name in disk.databases:
        # These names come from a phone's snapshot, so they must not lead out of the folder.
        plain = re.sub(r"[^\w.-]", "-", name).strip(".")[-100:]
        while (path := folder / plain).exists() or plain == FILES_ZIP:
            plain = f"_{plain}"
        write_private(path, bytes(disk.read(name)))
    others = [name for name in disk.files if name not in disk.databases]
    if any(not name.endswith("/") for name in others):
        with writing_private(folder / FILES_ZIP) as file:
            write_zip(disk, others, file)


def write_zip(disk: DiskImage, names: Iterable[str], target: BinaryIO) -> None:
    """Write some of a disk's files and folders as a zip archive."""
    with zipfile.ZipFile(target, "w") as archive:
        for name in sorted(names):
            archive.writestr(name, bytes(disk.read(name)))
