"""What differs between terminals: logs that may block, questions, escape codes, and quoting."""

from __future__ import annotations

import contextlib
import logging
import logging.handlers
import os
import queue
import re
import shlex
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Final, TextIO

import click

from ftweb.bridge.base.escapes import escape_controls
from ftweb.cli.errors import is_debugging

_VIRTUAL_TERMINAL: Final = 0x0004
"""ENABLE_VIRTUAL_TERMINAL_PROCESSING, a mode of Windows' console."""


class _EscapingFormatter(logging.Formatter):
    """A record may quote an app's error, and that a visitor."""

    def format(self, record: logging.LogRecord) -> str:
        return escape_controls(super().format(record))


@contextlib.contextmanager
def logs_in_background() -> Iterator[None]:
    """Write logs to stderr from a thread. Writing blocks while somebody selects text in Windows'
    console or has pressed Ctrl-S, and that must not stop the class."""
    printing = logging.StreamHandler()
    printing.setFormatter(_EscapingFormatter("%(asctime)s  %(message)s", datefmt="%H:%M:%S"))
    records: queue.SimpleQueue[logging.LogRecord] = queue.SimpleQueue()
    queueing = logging.handlers.QueueHandler(records)
    listener = logging.handlers.QueueListener(records, printing)
    logging.getLogger().addHandler(queueing)
    logging.getLogger("ftweb").setLevel(logging.DEBUG if is_debugging() else logging.INFO)
    if not is_debugging():
        # zeroconf logs a traceback when the Wi-Fi drops. We report that ourselves.
        logging.getLogger("zeroconf").setLevel(logging.ERROR)
    listener.start()
    try:
        yield
    finally:
        logging.getLogger().removeHandler(queueing)
        listener.stop()


def confirm(question: str) -> bool:
    """Ask a question whose default is no. Return False if there is nobody to ask."""
    return sys.stdin is not None and sys.stdin.isatty() and click.confirm(question, err=True)


def prints_to_journal() -> bool:
    """Return whether output goes to systemd's journal, which other accounts may read.

    systemd names that stream's device and inode, since a child may inherit only the variable.
    """
    for stream in (1, 2):
        with contextlib.suppress(OSError):
            status = os.fstat(stream)
            if os.environ.get("JOURNAL_STREAM") == f"{status.st_dev}:{status.st_ino}":
                return True
    return False


def has_colours(out: TextIO) -> bool:
    """Whether escape codes may be written there. Windows' classic console must be asked to obey."""
    if not out.isatty() or os.environ.get("NO_COLOR") or os.environ.get("TERM") == "dumb":
        return False
    if sys.platform == "win32":
        import ctypes
        import msvcrt

        console, mode = ctypes.c_void_p(msvcrt.get_osfhandle(out.fileno())), ctypes.c_ulong()
        kernel = ctypes.windll.kernel32
        return bool(
            kernel.GetConsoleMode(console, ctypes.byref(mode))
            and kernel.SetConsoleMode(console, mode.value | _VIRTUAL_TERMINAL)
        )
    return True


def quote_path(path: Path, platform: str = sys.platform) -> str:
    """A path as part of a command to type. cmd.exe knows no single quotes."""
    if platform != "win32":
        return shlex.quote(str(path))
    return str(path) if re.fullmatch(r"[\w.:/\\-]+", str(path)) else f'"{path}"'
