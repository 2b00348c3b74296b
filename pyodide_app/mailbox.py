"""Posts a running node's messages to its worker.

Each post wakes another thread, which costs about as much as a vote. So what one callback has to say
goes in one post, a message on each line. Only the start of a handler cannot wait, since the handler
may never return.
"""

from __future__ import annotations

import math
import time
from collections.abc import Callable

from ftweb.tab import messages


class Mailbox:
    """Collects messages for the net worker. ``post`` posts text, and ``clock`` tells seconds.

    Attributes:
        holding: whether messages wait for :meth:`flush`.
    """

    def __init__(
        self, post: Callable[[str], None], clock: Callable[[], float] = time.monotonic
    ) -> None:
        self._post = post
        self._clock = clock
        self.holding = False
        self._waiting: list[str] = []
        self._ended = False
        """The watchdog has yet to hear of a handler's end. The next start implies it."""
        self._group_until = -math.inf
        """Until then, the start of a handler in a group has been announced."""

    def tell(self, message: messages.Outgoing) -> None:
        """Post a message, now or with the next :meth:`flush`."""
        if type(message) is messages.HandlerEnded:
            self._ended = True
            return
        if type(message) is messages.HandlersBegan:
            self._ended = False
            if (now := self._clock()) < self._group_until:
                return
            self._group_until = now + message.milliseconds / 1000
        elif type(message) is messages.HandlerBegan:
            self._ended, self._group_until = False, -math.inf
        elif self.holding:
            self._waiting.append(messages.encode(message))
            return
        self._post_with(messages.encode(message))

    def flush(self) -> None:
        """Post what was held back."""
        if self._ended:
            self._ended, self._group_until = False, -math.inf
            self._post_with(messages.encode(messages.HandlerEnded()))
        elif self._waiting:
            self._post_with()

    def _post_with(self, *last: str) -> None:
        waiting, self._waiting = self._waiting, []
        self._post("\n".join((*waiting, *last)))
