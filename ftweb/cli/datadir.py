"""The default place for a server's data.

Each app and server name has a directory in the platform's user data directory. The same command
therefore finds the same server again, with its tokens, its GUID and its votes. A built-in app
counts by its name, wherever ftweb is installed, and any other app by its path.
"""

from __future__ import annotations

import hashlib
import os
import re
import sys
import unicodedata
from collections.abc import Mapping
from pathlib import Path

from ftweb.bridge.data.label import Label
from ftweb.cli.builtin import built_in_apps


def user_data_dir(
    environment: Mapping[str, str] = os.environ, platform: str = sys.platform
) -> Path:
    """The platform's directory for per-user application data."""
    if platform == "win32":
        local = environment.get("LOCALAPPDATA")
        return Path(local) if local else Path.home() / "AppData" / "Local"
    xdg = environment.get("XDG_DATA_HOME", "")
    if Path(xdg).is_absolute():  # the XDG specification says to ignore relative paths
        return Path(xdg)
    if platform == "darwin":
        return Path.home() / "Library" / "Application Support"
    return Path.home() / ".local" / "share"


def label_of(app_dir: Path, name: str, *, native: bool = False) -> Label:
    path = app_dir.resolve()
    built_in = built_in_apps().get(path.name) == path
    app = path.name if built_in else str(path)
    return Label(name=name, app=app, built_in=built_in, native=native)


def data_dir_of(label: Label) -> Path:
    return _directory(f"built-in {label.app}" if label.built_in else label.app, label.name)


def data_dir_by_path(app_dir: Path, name: str) -> Path:
    """The directory if a built-in app counts by its path too, as for ``ftweb dev``."""
    path, package = app_dir.resolve(), Path(__file__).resolve().parents[1]
    if getattr(sys, "frozen", False) and path.is_relative_to(package):
        path = path.relative_to(package)  # the standalone file unpacks to a new place each time
    return _directory(str(path), name)


def _directory(app: str, name: str) -> Path:
    identity = f"{app}\0{name}".encode("utf-8", "surrogateescape")
    digest = hashlib.sha256(identity).hexdigest()[:8]
    return user_data_dir() / "ftweb" / f"{_slug(name)}-{digest}"


def joined_data_dir(name: str, guid: str) -> Path:
    """The data directory of a bridge that joined this server."""
    return user_data_dir() / "ftweb" / f"bridge-{_slug(name)}-{guid[:8]}"


def list_joined_data_dirs() -> list[Path]:
    """Return the directories of the servers that were joined without ``--data``."""
    return sorted(path.parent for path in (user_data_dir() / "ftweb").glob("bridge-*/server.json"))


def _slug(name: str) -> str:
    """Make a readable part of a file name. It need not be unique."""
    plain = unicodedata.normalize("NFKD", name).encode("ascii", "ignore").decode().lower()
    return re.sub(r"[^a-z0-9]+", "-", plain).strip("-")[:40] or "server"
