"""Keeps an app's late clean-up away from the user's files, in a test or a simulation.

There the app runs in a copy of its directory, in a process that outlives its hosts. A finalizer or
an exit handler runs when the working directory is the user's again. Its ``rmtree("uploads")`` would
then delete the original. In a tab such code never runs, because the tab is simply gone.
"""

from __future__ import annotations

import atexit
import os
import sys
import weakref
from collections.abc import Callable
from contextlib import suppress
from functools import cache
from pathlib import Path
from traceback import walk_stack
from typing import Any, Final

from ftweb.app.disk.workspace import COPY_PREFIX, PATH_ARGUMENTS, WRITE_FLAGS

_users_folders: Final[set[Path]] = set()

_REAL_REGISTER: Final = atexit.register


def protect_working_directory() -> None:
    """From now on, let no code from an app's copy change files while this is where it works."""
    with suppress(FileNotFoundError):
        _users_folders.add(Path.cwd())
    _install()


@cache
def _install() -> None:
    sys.addaudithook(_refuse_late_write)
    atexit.register = _register_unless_from_copy


def _is_in_copy(path: str) -> bool:
    return os.sep + COPY_PREFIX in path


def _register_unless_from_copy(
    function: Callable[..., Any], /, *arguments: Any, **options: Any
) -> Callable[..., Any]:
    """Stands in for ``atexit.register``, whose function need not be the app's own code."""
    if not _is_in_copy(sys._getframe(1).f_code.co_filename):
        _REAL_REGISTER(function, *arguments, **options)
    return function


def _refuse_late_write(event: str, arguments: tuple[Any, ...]) -> None:
    if event not in PATH_ARGUMENTS or (event == "open" and not arguments[2] & WRITE_FLAGS):
        return
    if event in ("os.remove", "os.rmdir") and arguments[1] != -1:
        return  # relative to an open folder, as within rmtree, which has an event of its own
    try:
        if (here := Path.cwd()) not in _users_folders:
            return
        names = [os.fsdecode(arguments[place]) for place in PATH_ARGUMENTS[event]]
    except FileNotFoundError, TypeError:  # no working directory, or a file descriptor
        return
    for name in names:
        path = here / name
        if path.is_relative_to(here) and not _is_in_copy(str(path)) and _is_apps_write(Path(name)):
            raise PermissionError(f"The app may not change {path} after its host has ended.")


def _is_apps_write(path: Path) -> bool:
    """Return whether the calling code is from a copy, or may have been left behind by one."""
    callers = [frame.f_code for frame, _ in walk_stack(sys._getframe())]
    # weakref.finalize(cache, shutil.rmtree, "uploads") runs no line of the app's.
    if weakref.finalize.__call__.__code__ in callers and not path.is_absolute():
        return True
    return any(_is_in_copy(code.co_filename) for code in callers)
