"""The entry point of the single file that ``make standalone`` builds with PyInstaller.

- With arguments it is the ``ftweb`` command. Without any, as after a double click, it runs the
  vote on the first free port. If that vote is running already, it opens its page again.
- Closing the terminal window stops it. File managers on Linux give it no window, so it opens one.
- After an error the window stays until Enter is pressed.
- There is no Python beside it, so it also plays the part of ftweb's helper processes.
- ``--licenses`` prints the licences of everything in the file.
"""

from __future__ import annotations

import contextlib
import multiprocessing
import os
import shutil
import signal
import subprocess
import sys
from importlib import resources
from typing import Final

import click

from ftweb.bridge.base import app_child
from ftweb.bridge.base.app_process import PYTHON_OPTIONS
from ftweb.cli import commands, errors

APP: Final = "voting"

TERMINALS: Final = (
    ("xdg-terminal-exec",),
    ("x-terminal-emulator", "-e"),
    ("ptyxis", "--"),
    ("gnome-terminal", "--"),
    ("konsole", "-e"),
    ("xfce4-terminal", "-x"),
    ("xterm", "-e"),
)
"""Commands that run a program in a window. The first two use the terminal that the user chose."""


def main() -> None:
    multiprocessing.freeze_support()
    arguments = sys.argv[1:]
    if tuple(arguments[: len(PYTHON_OPTIONS)]) == PYTHON_OPTIONS:
        app_child.main(*arguments[len(PYTHON_OPTIONS) :])
    # The simulator opens no browser, and its workers need this process's unpacked files.
    if sys.platform == "linux" and arguments[:1] != ["simulate"]:
        _restore_library_path()
    if sys.platform != "win32":
        signal.signal(signal.SIGHUP, lambda *_: signal.raise_signal(signal.SIGTERM))
    if arguments == ["--licenses"]:
        click.echo((resources.files("ftweb") / "LICENSES.txt").read_bytes(), nl=False)
    elif arguments:
        commands.main(arguments)
    elif not _run_in_terminal():
        try:
            _vote()
        except KeyboardInterrupt, click.Abort:
            pass
        except Exception as error:
            status = errors.report(error)
            with contextlib.suppress(EOFError, OSError, KeyboardInterrupt):
                input("Press Enter to close this window.")
            sys.exit(status)


def _restore_library_path() -> None:
    """Keep our bundled libraries away from the browser and the terminal, which they may break.
    Our own helper processes then have to unpack theirs."""
    os.environ["LD_LIBRARY_PATH"] = os.environ.pop("LD_LIBRARY_PATH_ORIG", "")
    os.environ["PYINSTALLER_RESET_ENVIRONMENT"] = "1"


def _run_in_terminal() -> bool:
    """Start again in a terminal window. False if none is needed, or none can be opened."""
    desktop = os.environ.get("DISPLAY") or os.environ.get("WAYLAND_DISPLAY")
    if desktop and not (sys.stdin.isatty() or sys.stdout.isatty()):
        for terminal in TERMINALS:
            if shutil.which(terminal[0]):
                subprocess.Popen([*terminal, sys.executable], start_new_session=True)
                return True
    return False


def _vote() -> None:
    """Run the vote on the first free port, or open its page if it is running already."""
    click.echo("Starting the vote. Keep this window open; close it to stop.")
    # Imported late: the process that checks an app must not load the bridge.
    from ftweb.bridge.base.app_in_bridge import import_app_here
    from ftweb.bridge.base.lock import try_lock
    from ftweb.bridge.maintenance.check import load_keys
    from ftweb.cli.builtin import built_in_apps
    from ftweb.cli.data.directory_migration import find_data_dir
    from ftweb.cli.network import free_port
    from ftweb.cli.serve import run

    app = built_in_apps()[APP]
    server = import_app_here(app)
    data = find_data_dir(app, server.name, server.initial_state)
    page = f"{run.presenter_page(app)}#presenter={load_keys(data).presenter_token}"
    # Whatever answers on a port may be another account's program, and must not get the token. So
    # the running vote holds a lock in its own data directory.
    with try_lock(data / "running") as first:
        if not first:
            click.echo("The vote is running already. Opening its page.")
            run.open_page(f"http://localhost:{(data / 'port').read_text()}{page}").join()
            return
        port = free_port("0.0.0.0", commands.PORT) or commands.PORT
        (data / "port").write_text(str(port))
        commands.cli(["run", APP, "--port", str(port)], standalone_mode=False)


if __name__ == "__main__":
    main()
