"""Makes an app's folder the working directory while the app's code runs.

A tab changes to it for good. Any other process has business of its own, such as a user's tests or
the bridge, so it changes only while the app's code runs.
"""

from __future__ import annotations

import contextlib
import os
from contextlib import AbstractContextManager
from pathlib import Path
from typing import Final

_STAY: Final = contextlib.nullcontext()


def working_in(folder: Path | None) -> AbstractContextManager[None]:
    """Change to a folder for a block. An app goes on if its folder has been moved."""
    if folder is None:
        return _STAY
    with contextlib.suppress(OSError):
        # Of two blocks that overlap, only the first may change back. Comparing the names first
        # spares a tab two slow calls of stat for each request.
        if os.getcwd() != str(folder) and not folder.samefile("."):  # noqa: PTH109
            return contextlib.chdir(folder)
    return _STAY
