"""Keeps a native host's files, in a folder of the data directory.

The host runs a copy of the bundle, as a tab does. So all machines run the same code, also after the
project has been edited. The system's folder for temporary files would not do: systemd and macOS
clear old files out of it.

- Each set of packages has a virtual environment of its own. So those of a new bundle can be
  installed while the old one's host runs. A bundle without one runs with the packages that it has
  for tabs.
- A bundle has no file modes, since Windows has none and must make the same bundle. So a file is
  made executable if it is a script or a compiled program.
"""

from __future__ import annotations

import compileall
import hashlib
import io
import logging
import shutil
import zipfile
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Final

import msgspec

from ftweb.app.api.loader import SITE
from ftweb.app.native_lock import NATIVE_LOCK, NativeLock
from ftweb.protocol.frames import FinalPosition

_log = logging.getLogger(__name__)

OWN_WHEELS: Final = "ftweb.wheels"
"""The folder among a bundle's packages with the wheels that no index has."""

_PROGRAM_STARTS: Final = (b"#!", b"\x7fELF", b"\xcf\xfa\xed\xfe", b"\xca\xfe\xba\xbe")
"""The first bytes of a script, of a program for Linux, and of both kinds for macOS."""

_STAMP: Final = "ftweb-stamp"


class HostFolder:
    """The paths in that folder.

    Attributes:
        app: the app's working directory, with its databases and folders.
        packages: the packages from the bundle, if it has no environment. They outlast a restart.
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
        self._venvs = path / "venvs"
        self._venv_name = path / "venv.txt"

    @property
    def venv(self) -> Path | None:
        """The virtual environment of the bundle that was last unpacked, if it has one."""
        with suppress(OSError, ValueError):
            if (path := self._venvs / self._venv_name.read_text("ascii")).is_dir():
                return path
        return None

    def locate_venv(self, bundle: bytes) -> Path:
        """Return where the virtual environment for a bundle belongs."""
        with zipfile.ZipFile(io.BytesIO(bundle)) as archive:
            has_lock = NATIVE_LOCK in archive.namelist()
            pins = NativeLock.parse(archive.read(NATIVE_LOCK) if has_lock else b"").pins
            return self._venvs / _hash_members(archive, f"{SITE}/{OWN_WHEELS * bool(pins)}", pins)

    def remove_other_venvs(self, wanted: Path) -> None:
        """Remove all virtual environments but this one and that of the last host."""
        for path in set(self._venvs.glob("*")) - {wanted, self.venv}:
            shutil.rmtree(path, ignore_errors=True)

    def unpack(self, bundle: bytes) -> None:
        """Replace what an earlier host has left with the app's own files.

        Raises:
            OSError: they cannot be written.
        """
        self.clear()
        self.scratch.mkdir(parents=True, exist_ok=True)
        self._venv_name.write_text(self.locate_venv(bundle).name, "ascii")
        with zipfile.ZipFile(io.BytesIO(bundle)) as archive:
            for name in archive.namelist():
                if not name.startswith(f"{SITE}/"):
                    mark_if_program(Path(archive.extract(name, self.app)))
            self._unpack_packages(archive)

    def _unpack_packages(self, archive: zipfile.ZipFile) -> None:
        stamp, wanted = self.packages / _STAMP, _hash_members(archive, f"{SITE}/").encode()
        if self.venv is None and stamp.is_file() and stamp.read_bytes() == wanted:
            return
        shutil.rmtree(self.packages, ignore_errors=True)
        if self.venv is not None:
            self.packages.mkdir(parents=True, exist_ok=True)  # it shows that the app has packages
        elif names := [name for name in archive.namelist() if name.startswith(f"{SITE}/")]:
            archive.extractall(self.app, names)
            compileall.compile_dir(self.packages, quiet=2)  # or each start of the host would
            stamp.write_bytes(wanted)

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


def mark_if_program(path: Path) -> None:
    """Let whoever may read a file run it, if it is a script or a compiled program."""
    if path.is_file():
        with path.open("rb") as file:
            start = file.read(4)
        if start.startswith(_PROGRAM_STARTS) or path.suffix == ".sh":
            mode = path.stat().st_mode
            path.chmod(mode | (mode & 0o444) >> 2)


def _hash_members(archive: zipfile.ZipFile, prefix: str, text: str = "") -> str:
    """Return a short hash of a text, and of the members whose names have a prefix."""
    members = (one for one in archive.infolist() if one.filename.startswith(prefix))
    text += "".join(f"{one.filename} {one.CRC}\n" for one in members)
    return hashlib.sha256(text.encode()).hexdigest()[:16]
