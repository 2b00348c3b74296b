"""Brings the many spellings of a file's path into one, so that paths can be compared as text."""

from __future__ import annotations

import os
import re
from typing import Any, Final
from urllib.parse import unquote, urlsplit

FILE_EVENT: Final = "ftweb.sqlite.file"
"""The audit event with the name of a further database that a statement is about to open."""

_SPARE_START: Final = re.compile(r"^\\\\[?.]\\(?=[A-Za-z]:)" if os.name == "nt" else r"^/(?=/)")
r"""What ``normpath()`` keeps although the path means the same without it: the ``\\?\`` of
``\\?\C:\app``, or the first slash of ``//app``, as ``"sqlite:////" + absolute_path`` gives it."""


def tidy_path(absolute: str | os.PathLike[str]) -> str:
    """Return the plain spelling of an absolute path, without asking the disk."""
    return _SPARE_START.sub("", os.path.normpath(absolute))


def find_database_file(database: Any) -> str | None:
    """Return the file that a path or a ``file:`` URI names. None for a database in memory."""
    path = os.fsdecode(database)
    if path.startswith("file:"):
        parts = urlsplit(path)
        path = "" if re.search("mode=memory|vfs=memdb", parts.query) else unquote(parts.path)
        path = re.sub("^/(?=[A-Za-z]:)", "", path)
    return None if path in ("", ":memory:") else path
