"""Fetches compiled packages from Pyodide's own distribution.

The runtime has that distribution's address, and the hashes from its lock file.
``FTWEB_PYODIDE_URL`` names a mirror, which need not be trusted.
"""

from __future__ import annotations

import hashlib
import http.client
import os
import ssl
import urllib.request
from contextlib import suppress
from pathlib import Path
from typing import Final

import msgspec

from ftweb.limits import BUNDLE_BYTES

MIRROR: Final = "FTWEB_PYODIDE_URL"

STALL_SECONDS: Final = 20.0

SYSTEM_ROOTS: Final = "/etc/ssl/cert.pem"
"""macOS's root certificates. The Python from python.org has none until its user installs some."""


class DownloadError(Exception):
    """A package cannot be fetched. The text says why."""


class Package(msgspec.Struct, frozen=True):
    """An entry of Pyodide's lock file."""

    version: str
    file_name: str
    sha256: str
    depends: list[str]
    imports: list[str]


class Distribution(msgspec.Struct, frozen=True):
    """The compiled packages and shared libraries, by their normalised names."""

    url: str
    packages: dict[str, Package]

    @classmethod
    def load(cls, runtime: Path) -> Distribution:
        described = (runtime / "pyodide" / "distribution.json").read_bytes()
        return msgspec.json.decode(described, type=cls)

    def fetch(self, name: str, folder: Path) -> list[Path]:
        """Put a package's wheel into a folder, with the archives of the libraries that it needs.

        A file that is there with the right hash is not fetched again.

        Raises:
            DownloadError: one cannot be fetched, or has another hash.
        """
        package = self.packages[name]
        path = folder / package.file_name
        if not (path.is_file() and _hash(path.read_bytes()) == package.sha256):
            data = self._download(package.file_name)
            if _hash(data) != package.sha256:
                raise DownloadError(f"{package.file_name} has not the hash in Pyodide's lock file")
            folder.mkdir(exist_ok=True)
            path.write_bytes(data)
        paths = [path]
        for needed in package.depends:
            if needed in self.packages and not self.packages[needed].file_name.endswith(".whl"):
                paths += self.fetch(needed, folder)
        return paths

    def _download(self, file_name: str) -> bytes:
        base = os.environ.get(MIRROR) or self.url
        context = ssl.create_default_context()
        with suppress(OSError):
            context.load_verify_locations(SYSTEM_ROOTS)
        try:
            url = f"{base.rstrip('/')}/{file_name}"
            with urllib.request.urlopen(url, timeout=STALL_SECONDS, context=context) as answer:
                data: bytes = answer.read(BUNDLE_BYTES)
        except (OSError, ValueError, http.client.HTTPException) as error:
            why = getattr(error, "reason", error)
            raise DownloadError(f"it could not be fetched from {base} ({why})") from None
        return data


def _hash(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()
