"""Runs the trials of handlers (:mod:`ftweb.audit.repeating`) in a child process.

The child has another hash seed than its parent, and none of its variables or mocks. It starts when
it is first needed, and imports an app again only when that has changed. It uses no thread, since a
parent that has imported an app may start none.
"""

from __future__ import annotations

import asyncio
import faulthandler
import logging
import os
import secrets
import sys
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Final

import msgspec

from ftweb.audit.repeating.entropy import TrialEntropy
from ftweb.audit.repeating.messages import TrialRequest, UnrepeatableHandler
from ftweb.audit.repeating.seal import ProcessSeal
from ftweb.audit.repeating.trials import HandlerTrials
from ftweb.bridge.base.absent import load_app_as_in_tab
from ftweb.bridge.base.config import IDENTITY_FILE
from ftweb.bridge.base.piped_child import PipedChild, serve_parent
from ftweb.bridge.base.selection.pages import PAGES
from ftweb.bridge.base.selection.walk import list_folder
from ftweb.errors import FtwebError
from ftweb.tab.patches import apply_patches

_log = logging.getLogger(__name__)

STUCK_SECONDS: Final = 120.0
"""The child ends itself if an import or one entry takes this long. It may have a low priority."""


class _RepeaterRequest(msgspec.Struct, frozen=True, kw_only=True):
    folder: bytes
    version: int
    seconds: float
    trials: TrialRequest


class Repeater:
    """The parent's end. Use it from one thread at a time, and always :meth:`close` it.

    Args:
        seconds: see :data:`STUCK_SECONDS`.
        warn: is told why trials have failed.
    """

    def __init__(
        self, seconds: float = STUCK_SECONDS, warn: Callable[[str], None] = _log.warning
    ) -> None:
        self._seconds, self._warn = seconds, warn
        self._child: PipedChild | None = None
        self._is_killed = False

    def start(self) -> PipedChild:
        """Start the child ahead of time, unless it runs. Raises ``OSError``."""
        if self._child is None:
            self._child = PipedChild(main, {"PYTHONHASHSEED": str(1 + secrets.randbits(31))})
        return self._child

    def run_trials(
        self, folder: Path, asked: TrialRequest, *, imported: int | None = None
    ) -> list[UnrepeatableHandler]:
        """Return the handlers that are not repeatable. A child that fails has found none.

        Args:
            imported: the folder's :func:`stamp_files` when the caller imported the app. If that has
                changed, the caller's own result proves nothing.
        """
        version = stamp_files(folder)
        if imported != version:
            asked = msgspec.structs.replace(asked, own=None)
        request = _RepeaterRequest(
            folder=os.fsencode(folder), version=version, seconds=self._seconds, trials=asked
        )
        try:
            return self.start().exchange([msgspec.json.encode(request)], list[UnrepeatableHandler])
        except BaseException as error:
            self.close()  # otherwise the next request would get this one's answer
            if not isinstance(error, FtwebError | OSError):
                raise
            if not self._is_killed:
                self._warn(f"Whether the handlers are repeatable could not be checked. {error}")
            return []

    def kill(self) -> None:
        """End trials that another thread waits for."""
        self._is_killed = True
        if (child := self._child) is not None:
            child.kill()

    def close(self) -> None:
        """End the child."""
        child, self._child = self._child, None
        if child is not None:
            child.close()


def stamp_files(folder: Path) -> int:
    """Return a number that changes, within this process, when one of an app's files does."""
    try:
        files = list_folder(folder).files
        # Handlers read neither the pages nor a data directory, which changes all the time.
        data_dirs = (name for name in files if name.endswith(f"/{IDENTITY_FILE}"))
        others = (PAGES, *(name.removesuffix(IDENTITY_FILE) for name in data_dirs))
        statuses = ((name, files[name].stat()) for name in files if not name.startswith(others))
        return hash(frozenset((name, one.st_mtime_ns, one.st_size) for name, one in statuses))
    except FtwebError, OSError:
        return secrets.randbits(32)


def _answer(scratch: str, messages: Iterator[bytes]) -> Iterator[bytes]:
    known, trials, entropy = None, None, TrialEntropy()
    with asyncio.Runner() as runner:
        seal = ProcessSeal(scratch)  # after the loop has made its sockets
        for message in messages:
            request = msgspec.json.decode(message, type=_RepeaterRequest)
            folder = Path(os.fsdecode(request.folder))
            watch = partial(faulthandler.dump_traceback_later, request.seconds, exit=True)
            if trials is None:
                apply_patches("job", folder)
            if trials is None or known != (folder, request.version):
                known = folder, request.version
                trials = HandlerTrials(folder, load_app_as_in_tab, watch, seal, entropy)
            found = runner.run(trials.run(request.trials))
            faulthandler.cancel_dump_traceback_later()
            yield msgspec.json.encode(found)


def main(folder: str) -> None:
    """Do the parent's trials until it ends. ``folder`` is for temporary files."""
    os.chdir(folder)  # a test's working directory may be deleted
    sys.dont_write_bytecode = True
    serve_parent(partial(_answer, folder))
