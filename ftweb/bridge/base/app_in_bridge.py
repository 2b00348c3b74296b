"""Runs an app's code in the bridge's own process, which active replication needs.

A replica must have a handler's result before it takes the entry, so no child would do. The code
still gets none of the shell's variables, and what it prints cannot steer the terminal.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, redirect_stderr, redirect_stdout
from functools import cache
from pathlib import Path
from typing import Any, TextIO

from ftweb.app import Machine, Server
from ftweb.bridge.base.absent import load_app_as_in_tab
from ftweb.bridge.base.environment import make_app_environment
from ftweb.bridge.base.escapes import escape_controls
from ftweb.raft import Entry, Node
from ftweb.replica.checker import Checker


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
    """The checker of a bridge."""

    def check_entries(self, entries: Sequence[Entry], node: Node, machine: Machine) -> None:
        with confine_app():
            super().check_entries(entries, node, machine)
