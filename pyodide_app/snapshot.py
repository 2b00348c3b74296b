"""Prepares Python for the memory snapshot that tabs boot from (``static/src/tab/snapshot.ts``).

Every module that :mod:`pyodide_app.boot` imports is imported once, at build time, and not in a tab.
So no module may keep a random value, a time or a JavaScript object from its import.
"""

from __future__ import annotations

import gc
import importlib
import sys
from types import ModuleType
from typing import Final

from pyodide_app.time_zone import read_zone

IMPORTED: Final = ("pyodide_app.boot", "ftweb.files", "encodings.cp437", "importlib.metadata")
"""What tabs need. ``zipfile`` and ``invalidate_caches`` import the last two on first use."""


def prepare() -> str:
    """Import what tabs need. Return the files that the snapshot replaces, one per line."""
    for name in IMPORTED:
        importlib.import_module(name)
    importlib.invalidate_caches()  # tabs get a smaller archive of the standard library
    sys.path.remove("")  # Pyodide adds it at every start
    gc.collect()
    gc.freeze()  # modules stay for good, so the collector need not visit them
    modules = (module for module in sys.modules.values() if type(module) is ModuleType)
    files = {str(vars(module).get("__file__")) for module in modules}
    # A module that is frozen into Pyodide's binary names its source, and is in the archive too.
    compiled = (f"{file}c" if file.endswith(".py") else file for file in files)
    return "\n".join(sorted(file for file in compiled if file.endswith(".pyc")))


def resume() -> None:
    """Finish a restore. :func:`pyodide_app.boot.start` seeds ``random`` afterwards."""
    read_zone()
