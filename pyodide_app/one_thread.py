"""Lets code that expects threads run in a tab, or fail with a reason. It never freezes the tab.

- A function for a thread runs where it is called (see also :mod:`ftweb.app.api.threadless`).
- Waiting for another thread raises, since there is none.
- ``time.sleep`` raises if it would block for as long as the watchdog allows.
"""

from __future__ import annotations

import threading
import time
from collections.abc import Callable
from typing import Final

from ftweb.app.host.calls import SleepsTooLongError
from ftweb.limits import HANDLER_SECONDS

SLEEP_SHARE: Final = 0.9
"""The rest of the limit is for reporting the error."""


def refuse_waits() -> None:
    """Make waiting for a thread fail."""
    threading.Condition.wait = _wait  # type: ignore[assignment, method-assign]


def limit_sleep(
    blocked: Callable[[], float], limit: Callable[[], float] = lambda: HANDLER_SECONDS
) -> None:
    """Replace ``time.sleep``.

    Args:
        blocked: tells for how many seconds the loop has been held up.
        limit: tells for how many the running code may hold it up.
    """
    original = time.sleep

    def sleep(seconds: float, /) -> None:
        if seconds + blocked() > SLEEP_SHARE * limit():
            is_view = limit() > HANDLER_SECONDS
            advice = (
                "threading.Timer" if is_view else "asyncio.sleep() in a route, or server.after()"
            )
            raise SleepsTooLongError(
                f"time.sleep({seconds:g}) would stop the host for too long: the limit is "
                f"{limit():g} s. Use {advice}.",
                code="handler_timeout",
            )
        original(seconds)

    time.sleep = sleep  # type: ignore[assignment]


def _wait(_: threading.Condition, timeout: float | None = None) -> bool:
    """Stand in for the wait on which events, queues and futures all rely."""
    if timeout is None:
        raise RuntimeError(
            "Tabs have no threads, so nothing could end this wait. Use asyncio's queues and "
            "events, and give a WSGI app to server.mount() as it is."
        )
    time.sleep(max(0, timeout))
    return False
