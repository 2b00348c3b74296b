"""Chooses the environment of a process that imports an app on the laptop.

A web app gets only its own variables there, as in a tab. Otherwise a ``DATABASE_URL`` in the user's
shell would have its migrations run on that database.
"""

from __future__ import annotations

import os
from pathlib import Path
from typing import Final

from ftweb.app.web_app import read_web_app

_OF_THE_SYSTEM: Final = frozenset(
    {"APPDATA", "COMSPEC", "HOME", "LANG", "LOCALAPPDATA", "PATH", "PATHEXT", "SYSTEMDRIVE"}
    | {"SYSTEMROOT", "TEMP", "TMP", "TZ", "USER", "USERNAME", "USERPROFILE", "WINDIR"}
)

_PREFIXES: Final = ("DYLD_", "FTWEB_", "LC_", "LD_", "PYTHON", "_PYI", "_MEI")


def is_passed_on(name: str) -> bool:
    """Return whether Python itself may need this variable."""
    return name.upper() in _OF_THE_SYSTEM or name.startswith(_PREFIXES)


def make_import_environment(app_dir: Path, scratch: str) -> dict[str, str]:
    """Return the environment, with temporary files in the folder ``scratch``."""
    is_web_app = read_web_app(app_dir) is not None
    kept = {
        name: value for name, value in os.environ.items() if not is_web_app or is_passed_on(name)
    }
    return kept | {"PYTHONUTF8": "1", "TMPDIR": scratch}
