"""Lists the files of an app's folder, leaving out those that are only for development."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path
from typing import Final

from ftweb.app.web_app import read_web_app

NOT_SENT: Final = frozenset(
    {"node_modules", "requirements.lock", "requirements.txt", "simulation.py", "tests", "web"}
)
"""Names at the top of an app's directory that stay on the laptop."""

_MAY_BE_MODULES: Final = frozenset({"simulation.py", "web"})
"""Those of them that mean nothing to ftweb in a web app's project."""


@dataclass(frozen=True, slots=True)
class Listing:
    """A folder's content, by relative names with forward slashes."""

    files: dict[str, Path]
    skipped: dict[str, str]
    """Why each other file or folder is left out. A folder's name ends in a slash."""
    empty_folders: list[str]
    """Those that have nothing but what is left out, each with its slash."""


def list_folder(root: Path) -> Listing:
    """List a folder by names alone. No file is opened."""
    listing, resolved = Listing({}, {}, []), root.resolve()
    not_sent = NOT_SENT if read_web_app(root) is None else NOT_SENT - _MAY_BE_MODULES
    for folder, directories, names in root.walk():
        for name in [*directories, *names]:
            path, is_folder = folder / name, name in directories
            relative = path.relative_to(root).as_posix()
            reason = _find_reason_to_skip(path, resolved, is_folder=is_folder)
            if reason := reason or "only for development" * (relative in not_sent):
                listing.skipped[relative + "/" * is_folder] = reason
                if is_folder:
                    directories.remove(name)
            elif not is_folder:
                listing.files[relative] = path
        inside = folder.relative_to(root).as_posix()
        has_files = any(f"{inside}/{name}" in listing.files for name in names)
        if not (folder == root or directories or has_files):
            listing.empty_folders.append(f"{inside}/")
    return listing


def _find_reason_to_skip(path: Path, root: Path, *, is_folder: bool) -> str:
    if path.name.startswith("."):
        return "hidden"
    if is_folder:
        if path.name == "__pycache__":
            return "compiled Python"
        return "a virtual environment" if (path / "pyvenv.cfg").exists() else ""
    if path.name.endswith((".pyc", ".pyo", ".whl")):
        return "compiled Python"
    if not path.resolve().is_relative_to(root):
        return "a link that leads out of the folder"
    return "" if path.is_file() else "not a regular file"
