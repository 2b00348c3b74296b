"""Reads the text files in which an app lists paths, one file or folder a line."""

from __future__ import annotations

import unicodedata
from collections.abc import Collection, Iterable
from pathlib import PurePosixPath
from typing import Final

PART_OF_APP: Final = "part-of-app.txt"
"""Lists what hosts get besides the app's code, templates and pages."""

ONLY: Final = "only:"
"""A line in that list, which says that hosts get nothing else."""

STAND_IN: Final = ".ftweb-unlisted"
"""Ends the name of an empty file in a bundle, which stands in for one that is not listed."""


def parse_paths(content: bytes) -> list[str]:
    """Return the paths with forward slashes. A line that begins with ``#`` is a comment."""
    is_wide = content.startswith((b"\xff\xfe", b"\xfe\xff"))  # from Windows PowerShell
    lines = content.decode("utf-16" if is_wide else "utf-8-sig", "replace").splitlines()
    paths = (unicodedata.normalize("NFC", line.strip()).replace("\\", "/") for line in lines)
    return [str(PurePosixPath(path)) for path in paths if path and not path.startswith("#")]


def is_listed(name: str, paths: Iterable[str]) -> bool:
    """Return whether a file is one of these paths, or is in one of these folders."""
    name = unicodedata.normalize("NFC", name)  # macOS may store an accent apart from its letter
    return any(f"{name}/".startswith(f"{path}/") for path in paths)


def is_named(name: str, paths: Collection[str]) -> bool:
    """Return whether a file is itself one of these paths."""
    return unicodedata.normalize("NFC", name) in paths


def advise_listing(name: str) -> str:
    """Return a sentence that names the line with which hosts get a file."""
    return f"If the app needs it, add this line to {PART_OF_APP}, in the app's folder: {name}"


def is_path(line: str) -> bool:
    """Return whether a line of :data:`PART_OF_APP` is neither a pattern nor :data:`ONLY`."""
    return line != ONLY and "*" not in line
