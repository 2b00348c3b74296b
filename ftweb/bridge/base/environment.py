"""Chooses the variables that an app's code gets on the laptop.

It gets none of the shell's, as in a tab, except those that Python and a terminal need. Otherwise a
``DATABASE_URL`` there would have its migrations run on that database. A web app's own variables are
added when it is imported (:mod:`ftweb.app.api.mounting`).
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

_OF_THE_SYSTEM: Final = frozenset(
    {"APPDATA", "COMSPEC", "HOME", "LANG", "LOCALAPPDATA", "PATH", "PATHEXT", "SYSTEMDRIVE"}
    | {"SYSTEMROOT", "TEMP", "TMP", "TMPDIR", "TZ", "USER", "USERNAME", "USERPROFILE", "WINDIR"}
    | {"COLORTERM", "COLUMNS", "LINES", "NO_COLOR", "TERM"}
)

_PREFIXES: Final = ("DYLD_", "FTWEB_", "LC_", "LD_", "PYINSTALLER_", "PYTHON", "_PYI", "_MEI")

_WITH_CREDENTIALS: Final = "FTWEB_NATS"


def is_passed_on(name: str) -> bool:
    """Return whether an app's code gets this variable of the shell."""
    is_needed = name.upper() in _OF_THE_SYSTEM or name.startswith(_PREFIXES)
    return is_needed and name != _WITH_CREDENTIALS


def is_for_laptop_only(name: str) -> bool:
    """Return whether this is a setting that an app gets from the shell here, but not in a tab."""
    return name.startswith("FTWEB_") and is_passed_on(name)


def make_app_environment() -> dict[str, str]:
    """Return the variables of this process that an app's code gets."""
    return {name: value for name, value in os.environ.items() if is_passed_on(name)}


@contextmanager
def drop_shell_variables() -> Iterator[None]:
    """Remove the others for a block, in a process that does nothing but run an app meanwhile."""
    dropped = {name: os.environ.pop(name) for name in list(os.environ) if not is_passed_on(name)}
    try:
        yield
    finally:
        os.environ.update(dropped)
