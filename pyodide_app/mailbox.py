"""Posts a running node's messages to its worker."""

from __future__ import annotations

from collections.abc import Callable

from ftweb.tab import messages


class Mailbox:
    """Holds a handler's ``end`` back until :meth:`flush`, since the next ``begin`` implies it.

    Args:
        post: posts a message to the net worker, as JSON text.
    """

    def __init__(self, post: Callable[[str], None]) -> None:
        self._post = post
        self._ended = False

    def tell(self, message: messages.Outgoing) -> None:
        """Post a message."""
        if type(message) is messages.HandlerEnded:
            self._ended = True
            return
        if type(message) is messages.HandlerBegan:
            self._ended = False
        self._post(messages.encode(message))

    def flush(self) -> None:
        """Post the ``end`` that was held back, if any."""
        if self._ended:
            self._ended = False
            self._post(messages.encode(messages.HandlerEnded()))
