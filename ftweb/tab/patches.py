"""Says which patches of the standard library an app's code gets in each place where it runs.

A *check* and a *test* imitate a tab. A *job* is any other child that imports the app on the laptop
(:mod:`ftweb.bridge.base.app_process`). Its threads and timers must not work on the copy of the data
that it has.

Two patches need the state of their owner, which applies them:

- ``time.sleep`` has a limit in a tab (:mod:`pyodide_app.one_thread`) and in a test
  (:mod:`ftweb.testing.stopwatch`).
- A native host's thread pools borrow the app's files (:mod:`ftweb.native.lending`).
"""

from __future__ import annotations

import asyncio
import importlib
from collections.abc import Callable
from pathlib import Path
from typing import Final, Literal

from ftweb.app.api import threadless
from ftweb.app.api.loader import follows_gunicorn, packages_of
from ftweb.app.api.threadless import Patch
from ftweb.flyweb import timers

type Place = Literal["tab", "check", "test", "job", "native host"]

PATCHES: Final[dict[Place, tuple[str, ...]]] = {
    "tab": ("refuse waits", "pools in place", "logs in place", "timers on the loop"),
    "check": ("refuse threads", "pools in place", "logs in place", "ignore timers"),
    "test": ("refuse threads", "pools in place", "ignore timers"),
    "job": ("hold threads", "ignore timers"),
    "native host": ("hold threads", "timers on the loop"),
}
"""Timers are patched only for an app that follows gunicorn's rules, and logs only for one with
packages. Pyodide itself refuses threads."""


def list_patches(
    place: Place, folder: Path | None, loop: asyncio.AbstractEventLoop | None = None
) -> list[Patch]:
    """Return the patches for the app in a folder. ``loop`` is by default the running one."""
    has_timers = folder is not None and follows_gunicorn(folder)
    has_packages = folder is not None and packages_of(folder) is not None
    makers: dict[str, Callable[[], list[Patch]]] = {
        "refuse threads": lambda: threadless.refuse_threads(has_timers=has_timers),
        "refuse waits": threadless.refuse_waits,
        "hold threads": _hold_threads,
        "pools in place": threadless.run_pools_in_place,
        "logs in place": lambda: threadless.log_in_place() if has_packages else [],
        "timers on the loop": lambda: timers.run_timers_on_loop(loop) if has_timers else [],
        "ignore timers": lambda: timers.ignore_timers() if has_timers else [],
    }
    return [patch for name in PATCHES[place] for patch in makers[name]()]


def apply_patches(
    place: Place, folder: Path | None, loop: asyncio.AbstractEventLoop | None = None
) -> None:
    """Apply them for good. Call this before the app is imported."""
    for owner, name, stand_in in list_patches(place, folder, loop):
        setattr(owner, name, stand_in)


def _hold_threads() -> list[Patch]:
    held_threads = importlib.import_module("ftweb.app.disk.held_threads")  # tabs do not have it
    patches: list[Patch] = held_threads.hold_new_threads()
    return patches
