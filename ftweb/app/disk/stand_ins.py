"""Makes an app fail if it reads a file that hosts do not get, and names the line to add.

Were the file just missing, ``exists()``, ``glob()`` or ``except OSError`` would hide that, and the
app would go on with something else. So a bundle has an empty member with its name and
:data:`STAND_IN`. In its place a host puts a *stand-in*, which can be found but not read.
"""

from __future__ import annotations

import logging
import os
import sys
import traceback
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from typing import Any, Final

from ftweb.app.disk.path_list import STAND_IN, advise_listing
from ftweb.errors import AppLoadError

_log: Final = logging.getLogger(__name__)

_WATCHERS: Final = ("ftweb.app.disk.", "ftweb.native.journal", "ftweb.native.writes")
"""Other modules of ftweb may call ``open`` for the app, as when it hands that to a thread."""

_names: Final[dict[str, str]] = {}
"""The name of each stand-in in this process, by its real path."""

_refusals: Final[list[str]] = []
"""The latest error's text, which the app may have caught."""


class UnlistedFileError(RuntimeError):
    """The app reads a stand-in. Many readers would take an ``OSError`` for a missing file."""


def place_stand_ins(root: Path) -> None:
    """Put a stand-in in the place of each marker in a copy of an app's folder."""
    _forget(root)
    for folder, folders, files in root.walk():
        folders[:] = [one for one in folders if one != "site-packages"]  # large, and has none
        for marker in (one for one in files if one.endswith(STAND_IN)):
            if marker == STAND_IN:  # it has only brought its empty folder along
                (folder / marker).unlink()
                continue
            path = (folder / marker).replace(folder / marker.removesuffix(STAND_IN))
            name = path.relative_to(root).as_posix()
            path.write_text(_explain(name), "utf-8")  # for compiled code, which no hook sees
            _names[_make_key(path)] = name
            _install_hook()


def remove_stand_ins(path: Path) -> None:
    """Delete the stand-ins at or below a path that has turned out to be the app's data."""
    for one in _forget(path):
        Path(one).unlink(missing_ok=True)


@contextmanager
def refusing_unlisted_reads() -> Iterator[None]:
    """Raise AppLoadError after an import that has read a stand-in, even if it caught the error."""
    _refusals.clear()
    yield
    if _refusals:
        raise AppLoadError(_refusals.pop())


def _forget(top: Path) -> list[str]:
    """Stop watching the stand-ins at or below a path, and return their paths."""
    prefix = _make_key(top) + os.sep
    found = [one for one in _names if (one + os.sep).startswith(prefix)]
    for one in found:
        del _names[one]
    return found


def _explain(name: str) -> str:
    return f"The app reads {name}, which hosts do not get. {advise_listing(name)}"


def _make_key(path: str | bytes | os.PathLike[str]) -> str:
    return os.path.normcase(os.path.realpath(os.fsdecode(path)))


@cache
def _install_hook() -> None:
    sys.addaudithook(_check_event)


def _check_event(event: str, arguments: tuple[Any, ...]) -> None:
    if event == "open" and (key := _find_stand_in(arguments[0])):
        if arguments[2] & os.O_TRUNC:  # from now on the content is the app's own
            del _names[key]
        elif not (arguments[2] & os.O_WRONLY or _is_ftwebs_read()):  # a log may be appended to
            _refuse(key)
    elif event == "sqlite3.connect" and isinstance(arguments[0], str | bytes | os.PathLike):
        _refuse(os.fsdecode(arguments[0]).removeprefix("file:").partition("?")[0])
    elif event == "subprocess.Popen" and isinstance(arguments[1], list):
        for word in arguments[1]:
            _refuse(word)
    elif event in ("os.remove", "os.rename"):
        _names.pop(_find_stand_in(arguments[1 if event == "os.rename" else 0]), None)


def _is_ftwebs_read() -> bool:
    """Return whether the file is opened by ftweb's watch on writes, which looks at any file."""
    for frame, _ in traceback.walk_stack(sys._getframe()):
        module = str(frame.f_globals.get("__name__"))
        is_passing = module in (__name__, "ftweb.app.disk.aliases")
        if not (is_passing or module.partition(".")[0] in sys.stdlib_module_names):
            return module.startswith(_WATCHERS)
    return False


def _find_stand_in(path: object) -> str:
    """Return the real path of the stand-in that an argument names; empty if it names none."""
    if not (_names and isinstance(path, str | bytes | os.PathLike)):
        return ""
    try:
        key = _make_key(path)
    except OSError, ValueError:  # the working directory has gone, or this is no path
        return ""
    return key if key in _names else ""


def _refuse(path: object) -> None:
    if key := _find_stand_in(path):
        text = _explain(_names[key])
        if _refusals != [text]:
            _log.error("%s", text)
        _refusals[:] = [text]
        raise UnlistedFileError(text)
