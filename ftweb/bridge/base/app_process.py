"""Runs an app's code in a child process. This is the one way in which the laptop starts one.

There the app cannot harm the bridge, its packages may differ from the bridge's, an import that
hangs can be stopped, and its output does not mix with ftweb's.

- The child gets none of the shell's variables (:mod:`.environment`), and its temporary files are
  in a *scratch* folder. It ends without tidying up, so its parent deletes that.
- Its entry point is :mod:`.app_child`. It runs in the app's virtual environment, if there is one.
- Most children do one :class:`AppJob`, which they find in the scratch folder. They leave their
  result and their output there. The auditor, the trials of handlers and a native host run for
  longer, and take only :func:`make_child_command` and :func:`make_child_environment` from here.

Two things run an app in ftweb's own process: the simulator, and a bridge with active replication
(:mod:`.app_in_bridge`).
"""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import IO, Final, Protocol, get_type_hints

import msgspec

from ftweb.bridge.base.environment import make_app_environment
from ftweb.bridge.base.escapes import escape_controls
from ftweb.bridge.base.virtual_environment import VirtualEnvironment
from ftweb.errors import AppLoadError

PYTHON_OPTIONS: Final = ("-P", "-m", "ftweb.bridge.base.app_child")
"""With -P, files in the current directory cannot stand in for the standard library."""

JOB_FILE: Final = "job.json"
RESULT_FILE: Final = "result.json"
REFUSAL_FILE: Final = "refusal.json"
"""The code and the message of an ``FtwebError`` that the job has raised."""
OUTPUT_FILE: Final = "output.txt"

LAST_WORDS_BYTES: Final = 300

_LINE_CHARS: Final = 64 * 1024
"""Output without a line break is passed on in pieces of this size."""


class AppJob[R](Protocol):
    """A ``msgspec.Struct`` that says what a child is to do.

    The child imports the struct's module before the app, so that should import no package of which
    an app may bring its own version. An attribute ``place`` chooses other patches than a job's
    (:mod:`ftweb.tab.patches`).
    """

    def run(self, folder: Path, /) -> R:
        """Do the job in the child. The result travels as JSON, by this method's annotation."""


class UnfinishedJobError(AppLoadError):
    """A child has left no result.

    Attributes:
        status: that with which it has ended; None if it took too long.
        last_words: the end of its output, on one line.
    """

    def __init__(self, message: str, status: int | None = None, last_words: str = "") -> None:
        super().__init__(message)
        self.status, self.last_words = status, last_words


def make_child_command(
    module: str, name: str, *arguments: str | Path, venv: Path | None = None
) -> list[str]:
    """Return the command for a child that calls a function of a module, or does a class's job."""
    python = sys.executable if venv is None else str(VirtualEnvironment(venv).python)
    return [python, *PYTHON_OPTIONS, module, name, *map(str, arguments)]


def make_child_environment(scratch: Path, *, venv: Path | None = None) -> dict[str, str]:
    """Return a child's variables, with those that activate a virtual environment."""
    fixed = {"PYTHONIOENCODING": "utf-8:backslashreplace", "PYTHONUNBUFFERED": "1"}
    if venv is not None:
        active = VirtualEnvironment(venv)
        fixed["VIRTUAL_ENV"] = str(active.path)
        fixed["PATH"] = os.pathsep.join([str(active.commands), *os.get_exec_path()])
    return make_app_environment() | fixed | {"PYTHONUTF8": "1", "TMPDIR": str(scratch)}


class JobProcess[R]:
    """A child that does a job. Always :meth:`close` it.

    Args:
        folder: what the job's ``run`` gets; usually the app's.
        scratch: the caller deletes it.

    Raises:
        OSError: the child cannot be started.
    """

    def __init__(self, folder: Path, job: AppJob[R], scratch: Path) -> None:
        self._scratch, self._result_type = scratch, get_type_hints(job.run)["return"]
        (scratch / JOB_FILE).write_bytes(msgspec.json.encode(job))
        own = VirtualEnvironment.of_project(folder)
        venv = own.path if own.is_usable() else None
        with (scratch / OUTPUT_FILE).open("wb") as output:
            self.child = subprocess.Popen(
                make_child_command(
                    type(job).__module__, type(job).__name__, folder.absolute(), scratch, venv=venv
                ),
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                env=make_child_environment(scratch, venv=venv),
            )

    def close(self) -> None:
        """End the child, if it still runs."""
        self.child.kill()
        self.child.wait()

    def take_result(self) -> R:
        """Return the result of a child that has ended.

        Raises:
            AppLoadError: the job has raised an ``FtwebError``, with this code and message.
            UnfinishedJobError: it has failed in any other way.
        """
        with suppress(FileNotFoundError, ValueError):
            text = (self._scratch / RESULT_FILE).read_bytes()
            result: R = msgspec.json.decode(text, type=self._result_type)
            return result
        with suppress(FileNotFoundError, ValueError):
            code, message = msgspec.json.decode((self._scratch / REFUSAL_FILE).read_bytes())
            raise AppLoadError(message, code=code)
        status, words = self.child.returncode, self._read_last_words()
        message = f"Python ended with status {status}. {words}".rstrip()
        raise UnfinishedJobError(message, status, words)

    def _read_last_words(self) -> str:
        with (self._scratch / OUTPUT_FILE).open("rb") as output:
            output.seek(max(0, output.seek(0, os.SEEK_END) - LAST_WORDS_BYTES))
            return escape_controls(" ".join(output.read().decode(errors="replace").split()))


def run_app_job[R](
    app_dir: Path, job: AppJob[R], *, timeout: float | None, shows_output: bool = False
) -> R:
    """Do a job in a child, and return its result. Callers in an event loop use a thread.

    Args:
        shows_output: what the app has printed goes to standard error afterwards.

    Raises:
        AppLoadError: the job has raised an ``FtwebError``, with this code and message.
        UnfinishedJobError: it has failed in any other way, or has taken too long.
    """
    try:
        with ExitStack() as stack:
            made = tempfile.TemporaryDirectory(prefix="ftweb-", ignore_cleanup_errors=True)
            scratch = Path(stack.enter_context(made))
            process = JobProcess(app_dir, job, scratch)
            if shows_output:
                stack.callback(lambda: show_output(scratch / OUTPUT_FILE, sys.stderr))
            stack.callback(process.close)
            process.child.wait(timeout)
            return process.take_result()
    except subprocess.TimeoutExpired:
        raise UnfinishedJobError(f"It took more than {timeout:g} s.") from None
    except OSError as error:
        raise UnfinishedJobError(f"No process can be run for it: {error}.", 1, str(error)) from None


def show_output(source: Path | int, terminal: IO[str]) -> None:
    """Copy a child's output from a file or a pipe, up to its end, without its escape codes."""
    with open(source, encoding="utf-8", errors="backslashreplace", newline="\n") as output:  # noqa: PTH123
        while line := output.readline(_LINE_CHARS):
            with suppress(OSError):  # the child must go on, even if nobody reads
                terminal.write(escape_controls(line))
                terminal.flush()
