"""Imports an app and describes it as JSON: ``python -m ftweb.cli.checks.check APP_DIR [RUNTIME]``.

Given the directory of the browser runtime, the app can import only what tabs have (:mod:`.tabs`).

It runs as a separate process for three reasons: importing the app cannot harm the bridge, an import
that hangs can be stopped, and the app's own output does not mix with the bridge's. It prints the
fields of :class:`AppFacts` except ``packages``, or ``{"code", "message"}`` with exit status 1.
"""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ftweb.cli.checks.tabs import guard
from ftweb.errors import AppLoadError

IMPORT_SECONDS = 30.0
"""An app that takes longer to import would be too slow to take over in a tab."""

SHOWN_CHARS = 300

TYPESCRIPT = "--typescript"

PYTHON_OPTIONS = ("-P", "-m", "ftweb.cli.checks.check")
"""With -P, files in the current directory cannot stand in for the standard library."""


@dataclass(frozen=True, kw_only=True, slots=True)
class AppFacts:
    """What the bridge needs to know about an app without importing it."""

    name: str
    state: Any
    """The initial state."""
    version: int
    options: dict[str, str]
    """``on_quorum_loss``, ``hosting``, ``replication``, ``ack``."""
    standbys: int
    """How many devices stand by."""
    messages: str | None
    """The names of the message handlers; None if there are none."""
    serves_http: bool
    packages: tuple[str, ...]
    """The app's dependencies, with versions."""
    databases: list[str]
    folders: list[str]
    unclear_kind: bool
    """The mounted app may be WSGI, and is taken for ASGI."""
    typescript: str = ""
    """The types of its requests, if they were asked for."""


def check_app(
    app_dir: Path, *, timeout: float = IMPORT_SECONDS, typescript: bool = False
) -> AppFacts:
    """Import an app in another process.

    Raises:
        AppLoadError: ``app_missing``, ``app_broken`` (with file and line) and so on.
    """
    if not (app_dir / "app.py").is_file():
        what = "it has no app.py" if app_dir.is_dir() else "there is no such directory"
        if app_dir.is_file():
            what = "that is a file"
        raise AppLoadError(
            f"There is no app at {app_dir}: {what}. Give the directory that holds app.py.",
            code="app_missing",
        )
    from ftweb.cli.checks.packages import prepare  # late: the subprocess must not load it

    packages = prepare(app_dir)
    command = [sys.executable, *PYTHON_OPTIONS, str(app_dir.absolute())]
    from ftweb.bridge.base.bundle import note_declared_data
    from ftweb.bridge.pages.assets import find_runtime  # likewise

    with contextlib.suppress(AppLoadError):  # a missing runtime is reported when serving
        command.append(str(find_runtime()))
    if typescript:
        command.append(TYPESCRIPT)
    environment = {**os.environ, "PYTHONDONTWRITEBYTECODE": "1", "PYTHONUTF8": "1"}
    # The subprocess ends without tidying up, and may have copied the app.
    scratch = tempfile.TemporaryDirectory(prefix="ftweb-", ignore_cleanup_errors=True)
    environment["TMPDIR"] = scratch.name
    try:
        done = subprocess.run(
            command,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            encoding="utf-8",
            errors="replace",
            timeout=timeout,
            env=environment,
            check=False,
        )
    except subprocess.TimeoutExpired:
        raise AppLoadError(
            f"{app_dir / 'app.py'} was not imported within {timeout:g} s. Does it wait for "
            "something, or loop, at its top level?"
        ) from None
    finally:
        scratch.cleanup()
    try:
        told = json.loads(done.stdout)
        if done.returncode == 0:
            note_declared_data(app_dir, databases=told["databases"], folders=told["folders"])
            return AppFacts(**told, packages=packages)
        message, code = str(told["message"]), str(told["code"])
    except (ValueError, KeyError, TypeError):
        stderr = " ".join(done.stderr.split())[-SHOWN_CHARS:]
        raise AppLoadError(
            f"{app_dir / 'app.py'} ended Python while it was imported (status "
            f"{done.returncode}){f': {stderr}' if stderr else '.'}"
        ) from None
    raise AppLoadError(message, code=code)


def print_facts(app_dir: str, runtime: str | None = None, *, typescript: bool = False) -> int:
    """Run in the subprocess: import the app, print the result and exit."""
    # Redirect the app's output to stderr, including output from C code.
    told = os.fdopen(os.dup(1), "w", encoding="utf-8")
    os.dup2(2, 1)
    from ftweb.app.api.loader import load_app
    from ftweb.flyweb.wsgi import kind_of

    if typescript:
        from ftweb.cli.checks.declarations import declarations  # before the guard: tabs lack it
    if runtime is not None:
        guard(Path(app_dir), Path(runtime))
    try:
        server = load_app(Path(app_dir), outlined=True)
        facts: dict[str, Any] = {
            "name": server.name,
            "state": server.initial_state,
            "version": server.version,
            "standbys": server.standbys,
            "options": {
                "on_quorum_loss": server.on_quorum_loss,
                "hosting": server.hosting,
                "replication": server.replication,
                "ack": server.ack,
            },
            "messages": ", ".join(server.handler_names) or None,
            "serves_http": server.web is not None,
            "databases": server.databases,
            "folders": server.folders,
            "unclear_kind": server.web is not None and not (server.web_kind or kind_of(server.web)),
        }
        if typescript:
            facts["typescript"] = declarations(server)
        status = 0
    except AppLoadError as error:
        facts, status = {"code": error.code, "message": error.message}, 1
    json.dump(facts, told)
    told.close()
    sys.stdout.flush()
    # Do not wait for threads that the app may have started.
    os._exit(status)


if __name__ == "__main__":
    paths = [argument for argument in sys.argv[1:] if argument != TYPESCRIPT]
    print_facts(*paths, typescript=TYPESCRIPT in sys.argv)
