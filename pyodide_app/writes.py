"""Records what changes in the tab's file system (``static/src/tab/writes.ts``)."""

from __future__ import annotations

from collections.abc import Callable
from functools import cache
from importlib import import_module
from pathlib import Path

import msgspec

from ftweb.app.disk.writes import Write


@cache
def watch(folder: Path) -> Callable[[], list[Write]]:
    """Begin to record. The result returns the writes since its last call."""
    take = import_module("ftweb_writes").watch(f"{folder}/")
    return lambda: msgspec.json.decode(text) if (text := take()) else []
