"""Keeps the search for notes from stopping a command.

A note is advice. It is worded from an app's source and settings, which may be anything, and from
frameworks that keep changing. So whatever looks for one runs under :func:`collect_notes`.
"""

from __future__ import annotations

import logging
from collections.abc import Callable, Iterable

from ftweb.bridge.base.escapes import escape_controls

_log = logging.getLogger(__name__)


def collect_notes[**P](
    find: Callable[P, Iterable[str]], /, *arguments: P.args, **options: P.kwargs
) -> list[str]:
    """Return the notes that a function finds. If it fails, the last note says so."""
    found: list[str] = []
    try:
        found.extend(find(*arguments, **options))
    except (Exception, SystemExit) as error:
        _log.debug("A search for notes has failed.", exc_info=True)
        cause = f"{type(error).__name__}: {error}".rstrip(":. ")
        found.append(f"ftweb could not look for every mistake: {cause}. That stops nothing.")
    return [escape_controls(note) for note in found]
