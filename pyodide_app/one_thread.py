"""Makes ``time.sleep`` raise if it would block the tab for as long as the watchdog allows.

:mod:`ftweb.tab.patches` has the other patches for code that expects threads.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Final

from ftweb.app.host.calls import SleepsTooLongError
from ftweb.limits import HANDLER_SECONDS

SLEEP_SHARE: Final = 0.9
"""The rest of the limit is for reporting the error."""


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
