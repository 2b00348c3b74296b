"""Keeps a native host's files, in a folder of the data directory.

The host runs a copy of the bundle, as a tab does. So all machines run the same code, also after the
project has been edited. The system's folder for temporary files would not do: systemd and macOS
clear old files out of it.
"""

from __future__ import annotations

import io
import logging
import shutil
import zipfile
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

import msgspec

from ftweb.app.api.loader import SITE
from ftweb.protocol.frames import FinalPosition

_log = logging.getLogger(__name__)


class HostFolder:
    """The paths in that folder.

    Attributes:
        app: the app's working directory, with its databases and folders.
        packages: the app's packages for this machine. They outlast a restart.
        scratch: the app's temporary files.
        activity: see :mod:`ftweb.native.activity`.
    """

    def __init__(self, path: Path) -> None:
        self.path = path
        self.app = path / "app"
        self.packages = self.app / SITE
        self.scratch = path / "tmp"
        self.activity = path / "activity"
        self._positions = path / "positions.json"

    def unpack(self, bundle: bytes) -> None:
        """Replace what an earlier host has left with the app's own files.

        Raises:
            OSError: they cannot be written.
        """
        self.clear()
        self.scratch.mkdir(parents=True, exist_ok=True)
        with zipfile.ZipFile(io.BytesIO(bundle)) as archive:
            own = [name for name in archive.namelist() if not name.startswith(f"{SITE}/")]
            archive.extractall(self.app, own)

    def clear(self) -> None:
        """Remove the app's files, and with them its copy of the data.

        Raises:
            OSError: some are still in use.
        """
        shutil.rmtree(self.scratch, ignore_errors=True)
        for path in self.app.glob("*"):
            if path.is_symlink() or not path.is_dir():
                path.unlink()
            elif path != self.packages:
                shutil.rmtree(path)

    def load_positions(self) -> list[FinalPosition]:
        """Return where the logs of earlier hosts have ended, as far as that was saved."""
        with suppress(OSError, ValueError):
            return msgspec.json.decode(self._positions.read_bytes(), type=list[FinalPosition])
        return []

    def save_positions(self, positions: Sequence[FinalPosition]) -> None:
        """Save them. Without them a later epoch only stays provisional for longer."""
        try:
            self._positions.write_bytes(msgspec.json.encode(positions))
        except OSError as error:
            _log.debug("%s cannot be written: %s", self._positions, error)
