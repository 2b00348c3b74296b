"""Errors for people: one line and an exit status, no traceback. Only a list has more lines."""

from __future__ import annotations

import os
import sys

import click

from ftweb.bridge.base.escapes import escape_controls
from ftweb.errors import FtwebError

FAILED = 1
MISUSED = 2


def is_debugging() -> bool:
    """Whether ``FTWEB_DEBUG`` asks for tracebacks and debug logs."""
    return os.environ.get("FTWEB_DEBUG", "") not in ("", "0")


def report(error: BaseException) -> int:
    """Print an error on stderr and return the exit status.

    A message keeps its lines only if it ends in a line break.
    """
    found = _find(error)
    if isinstance(found, click.UsageError):
        command = found.ctx.command_path if found.ctx is not None else "ftweb"
        _say(f"{found.format_message()} See `{command} --help`.")
        return MISUSED
    if isinstance(found, click.ClickException):
        _say(found.format_message())
        return found.exit_code
    if isinstance(found, FtwebError):
        first, *more = (
            found.message.split("\n") if found.message.endswith("\n") else [found.message]
        )
        _say(first if more else f"{first} ({found.code})")
        if more:
            click.echo(escape_controls("\n".join(more)) + f"({found.code})", file=sys.stderr)
        return FAILED
    _say(
        f"{type(found).__name__}: {found}. This should not happen; FTWEB_DEBUG=1 shows where it "
        "came from."
    )
    return FAILED


def _find(error: BaseException) -> BaseException:
    """Pick the error to report from a group: the first of ours, or else the first."""
    if not isinstance(error, BaseExceptionGroup):
        return error
    found = [_find(inner) for inner in error.exceptions]
    return next((inner for inner in found if isinstance(inner, FtwebError)), found[0])


def _say(text: str) -> None:
    click.secho("error: ", fg="red", bold=True, err=True, nl=False)
    click.echo(escape_controls(" ".join(text.split())), file=sys.stderr)
