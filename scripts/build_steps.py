"""Skips the steps of a build that are up to date, and reports those that run or fail.

Fingerprints are kept in ``build/``, because everything in ``static/dist`` is shipped.
"""

from __future__ import annotations

import hashlib
import signal
import sqlite3
import subprocess
import sys
from collections.abc import Iterable, Iterator
from contextlib import closing, contextmanager
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
DIST = ROOT / "static" / "dist"
WORK = ROOT / "build"
STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM)


def fingerprint(paths: Iterable[Path], *words: str) -> str:
    """Hash the files' names and contents, and any extra words."""
    total = hashlib.sha256()
    for path in sorted(paths):
        content = hashlib.sha256(path.read_bytes()).hexdigest()
        total.update(f"{path.relative_to(ROOT).as_posix()}\0{content}\n".encode())
    for word in words:
        total.update(f"{word}\n".encode())
    return total.hexdigest()


def is_current(name: str, wanted: str, made: Path) -> bool:
    """Whether ``made`` was built from inputs with the fingerprint ``wanted``."""
    stamp = WORK / f"{name}.stamp"
    return made.exists() and stamp.exists() and stamp.read_text(encoding="ascii") == wanted


def mark_current(name: str, wanted: str) -> None:
    """Remember what was built. The manifest is then due, even if this run is interrupted."""
    (DIST / "manifest.json").unlink(missing_ok=True)
    (WORK / f"{name}.stamp").write_text(wanted, encoding="ascii")


def say(text: str) -> None:
    """Print a line of progress in the style of ``scripts/setup``."""
    print(f"\033[1m==>\033[0m {text}\n", end="", flush=True)


def on_stop_signal(number: int, _frame: object) -> None:
    """Exit by an exception, on which ``subprocess.run`` kills its command.

    Left alone, npm would go on for seconds, and delete what the next build installs.
    """

    def refuse_command(event: str, _arguments: object) -> None:
        if event == "subprocess.Popen":
            sys.exit(128 + number)

    sys.addaudithook(refuse_command)  # other threads would go on, and the exit waits for them
    for further in STOP_SIGNALS:
        signal.signal(further, lambda *_: None)  # Ctrl-C comes twice: scripts/setup passes it on
    sys.exit(128 + number)


@contextmanager
def guard_build() -> Iterator[None]:
    """Keep other builds out during the block, and end with a message if a command fails."""
    for number in STOP_SIGNALS:
        signal.signal(number, on_stop_signal)
    WORK.mkdir(exist_ok=True)
    try:
        with closing(sqlite3.connect(WORK / "lock", timeout=3600)) as lock:
            lock.execute("BEGIN EXCLUSIVE")  # SQLite has a file lock for every system
            yield
    except subprocess.CalledProcessError as error:
        output = (error.stderr or b"").decode(errors="replace")
        command = " ".join(map(str, error.cmd))
        online = " Is this machine online?" if {"ci", "download"} & set(error.cmd) else ""
        failed = f"'{command}' failed ({error.returncode}).{online}"
        sys.exit(f"{output}ftweb: the build stopped: {failed}")
