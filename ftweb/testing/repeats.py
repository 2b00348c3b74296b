"""Checks that the handlers which a test has run are repeatable, and reports those that are not.

The trials run in another process when a room closes, so the test sees none of them. One such
process serves all tests.
"""

from __future__ import annotations

import atexit
import sys
import threading
from contextlib import suppress
from functools import cache
from pathlib import Path

import msgspec

from ftweb.app import Machine, Server, commands
from ftweb.app.api.loader import APP_FILE
from ftweb.app.host.rerun import is_rerun_in_class
from ftweb.audit.repeating.messages import TrialRequest
from ftweb.bridge.base.repeater import Repeater
from ftweb.protocol.frames import Source
from ftweb.testing.reporting import is_check_wanted, report_unchecked, report_unrepeatable


class PlayedLog:
    """The log of one room, if its app's results are checked in class."""

    def __init__(self, app: Path | Server, server: Server, machine: Machine) -> None:
        is_checked = is_rerun_in_class(server.audit, server.replication, has_disk=server.has_disk)
        self._folder = _find_folder(app) if is_checked and is_check_wanted() else None
        self._snapshot = machine.snapshot() if self._folder else ""
        self._entries: list[tuple[int, msgspec.Raw]] = []
        self._senders: dict[str, Source] = {}
        if self._folder is not None:
            repeater, lock = _get_repeater()
            with lock, suppress(OSError):  # run_trials reports it
                repeater.start()

    def add_sender(self, source: Source) -> None:
        """Note who has a client id."""
        self._senders[source.client_id] = source

    def add_entry(self, index: int, command: commands.Command) -> None:
        """Note a command that the room has applied."""
        if self._folder is not None:
            if type(command) is commands.Request:
                command = msgspec.structs.replace(command, proof=command.client_id)
            self._entries.append((index, msgspec.Raw(msgspec.json.encode(command))))

    def check(self) -> None:
        """Try the handlers, and report those that are not repeatable."""
        __tracebackhide__ = True
        if self._folder is not None and self._entries:
            asked = TrialRequest(
                snapshot=self._snapshot, entries=list(self._entries), senders=self._senders
            )
            repeater, lock = _get_repeater()
            with lock:
                found = repeater.run_trials(self._folder, asked)
            report_unrepeatable(list(map(str, found)))


@cache
def _get_repeater() -> tuple[Repeater, threading.Lock]:
    atexit.register((repeater := Repeater(warn=report_unchecked)).close)
    return repeater, threading.Lock()


def _find_folder(app: Path | Server) -> Path | None:
    """Return where another process can import the app; None for a server made in a test."""
    if not isinstance(app, Server):
        return app
    if app.directory is not None:
        return app.directory
    for module in list(sys.modules.values()):
        names = getattr(module, "__dict__", {})
        file = str(names.get("__file__"))
        is_app = file.endswith(APP_FILE) and Path(file).name == APP_FILE
        if is_app and any(value is app for value in names.values()):
            return Path(file).absolute().parent
    return None
