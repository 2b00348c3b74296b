"""Reports the handlers that a test has shown not to be repeatable.

It is no Python warning, since ``-W error`` would turn that into a failure that nobody has asked
for. The pytest plugin says how to report, and without it the finding is logged.
"""

from __future__ import annotations

import logging
from collections.abc import Callable
from typing import Final

REPORTERS: Final[list[Callable[[str], None] | None]] = [logging.getLogger("ftweb.testing").warning]
"""The last one gets the findings; None wants none. pytest may run inside a test of pytest."""


def is_check_wanted() -> bool:
    """Return whether anybody would get a finding."""
    return REPORTERS[-1] is not None


def report_unrepeatable(findings: list[str]) -> None:
    """Report the findings of one room, if there are any."""
    __tracebackhide__ = True
    if findings and (report := REPORTERS[-1]):
        report("\n".join(findings))
