"""Reports the handlers that a test has shown not to be repeatable.

It is no Python warning, since ``-W error`` would turn that into a failure that nobody has asked
for. The pytest plugin says how to report, and without it the finding is logged.
"""

from __future__ import annotations

import logging
from collections.abc import Callable
from typing import Final

_log = logging.getLogger("ftweb.testing")

REPORTERS: Final[list[Callable[[str], None] | None]] = [_log.warning]
"""The last one gets the findings; None wants none. pytest may run inside a test of pytest."""

SUMMARIES: Final[list[Callable[[str], None]]] = []
"""The last one adds a warning to pytest's summary, which leaves out the log of a passed test."""


def is_check_wanted() -> bool:
    """Return whether anybody would get a finding."""
    return REPORTERS[-1] is not None


def report_unrepeatable(findings: list[str]) -> None:
    """Report the findings of one room, if there are any."""
    __tracebackhide__ = True
    if findings and (report := REPORTERS[-1]):
        report("\n".join(findings))


def report_unchecked(text: str) -> None:
    """Report why a room's handlers could not be tried. It fails no test."""
    _log.warning(text)
    if SUMMARIES:
        SUMMARIES[-1](text)
