"""Recognises the lessons that ftweb 1.3 or earlier has exported as Markdown, which have no mark.

Such a file is the user's own, so it cannot be converted. It has the right answers, and must not go
to phones.
"""

from __future__ import annotations

import re
from pathlib import PurePosixPath
from typing import IO


def is_unmarked_export(path: PurePosixPath, file: IO[bytes]) -> bool:
    """Return whether a file is saved under the title with which it begins, as an export was."""
    title = re.sub(r" ?[(][0-9]+[)]$", "", path.stem)  # a browser numbers repeated downloads
    start = f"# {title}\n\n## ".encode(errors="replace")
    file.seek(0)
    return path.suffix == ".md" and file.read(len(start)) == start
