"""Runs an app's code in the bridge's own process, which active replication needs.

A replica must have a handler's result before it takes the entry, so no child would do. The code
still gets none of the shell's variables, and what it prints cannot steer the terminal.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, redirect_stderr, redirect_stdout
from functools import cache
from pathlib import Path
from typing import Any, Final, TextIO

from ftweb.app import Machine, Server, commands
from ftweb.app.host.provenance import ProofVerifier
from ftweb.app.host.rerun import Rerun, UnconfirmedResult
from ftweb.audit.repeating.blame import find_apps_faults
from ftweb.audit.repeating.messages import TrialRequest, UnrepeatableHandler
from ftweb.bridge.base.absent import load_app_as_in_tab
from ftweb.bridge.base.environment import make_app_environment
from ftweb.bridge.base.escapes import escape_controls
from ftweb.bridge.base.repeater import Repeater, stamp_files
from ftweb.bridge.base.unrepeatable import UnrepeatableHandlers
from ftweb.errors import StorageError
from ftweb.raft import Entry, EntryKind, Node
from ftweb.replica.checker import Checker
from ftweb.replica.storage import Saved

TRIAL_SECONDS: Final = 10.0
"""The bridge waits for the trials of a disputed handler. They end if one is stuck for so long."""

OBJECTED_ENTRIES: Final = 64
"""A tab does not say which entry it objects to. So many of the latest are tried."""


class _EscapingStream:
    """Stands in for ``sys.stdout`` and ``sys.stderr``."""

    def __init__(self, stream: TextIO) -> None:
        self._stream = stream

    def write(self, text: str) -> int:
        self._stream.write(escape_controls(text))
        return len(text)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._stream, name)


_get_variables = cache(make_app_environment)


@contextmanager
def confine_app() -> Iterator[None]:
    """Give a block the app's variables, and send what it prints to standard error."""
    # Only the name is rebound, since changing the process's variables is not safe beside threads.
    variables, vars(os)["environ"] = os.environ, _get_variables()
    stream: Any = _EscapingStream(sys.stderr)
    try:
        with redirect_stdout(stream), redirect_stderr(stream):
            yield
    finally:
        vars(os)["environ"] = variables


def import_app_here(app_dir: Path) -> Server:
    """Import an app into this process, or raise ``AppLoadError``."""
    with confine_app():
        return load_app_as_in_tab(app_dir)


class ConfinedChecker(Checker):
    """The checker of a bridge. Always :meth:`close` it.

    Args:
        app_dir: where the trials import the app. Without it all handlers count as repeatable.
        found: gets the handlers that are not.
        load_saved: returns the replica's log.
    """

    def __init__(
        self,
        server: Server,
        verifier: ProofVerifier,
        *,
        app_dir: Path | None,
        found: UnrepeatableHandlers,
        load_saved: Callable[[], Saved | None],
    ) -> None:
        super().__init__(server, verifier)
        self._app_dir = app_dir and app_dir.absolute()
        self._found, self._load_saved = found, load_saved
        self._imported = stamp_files(self._app_dir) if self._app_dir else None
        self._repeater = Repeater(TRIAL_SECONDS)

    def close(self) -> None:
        """End the process of the trials."""
        self._repeater.close()

    async def is_apps_fault(
        self, head: Rerun, command: commands.Command, finding: UnconfirmedResult
    ) -> bool:
        return bool(await find_apps_faults(head, command, finding, self._run_trials))

    def has_run_unrepeatable(self) -> bool:
        try:
            saved = self._load_saved() or Saved(epoch=0)
        except StorageError:
            return False
        entries = [(it.index, it.data) for it in saved.entries if it.kind is EntryKind.COMMAND]
        if not (latest := entries[-OBJECTED_ENTRIES:]):
            return False
        snapshot = saved.snapshot.data if saved.snapshot else ""
        asked = TrialRequest(snapshot=snapshot, entries=entries, first=latest[0][0])
        return bool(self._run_trials(asked))

    def _run_trials(self, asked: TrialRequest) -> list[UnrepeatableHandler]:
        if self._app_dir is None:
            return []
        handlers = self._repeater.run_trials(self._app_dir, asked, imported=self._imported)
        self._found.add(handlers)
        return handlers

    def check_entries(self, entries: Sequence[Entry], node: Node, machine: Machine) -> None:
        with confine_app():
            super().check_entries(entries, node, machine)
