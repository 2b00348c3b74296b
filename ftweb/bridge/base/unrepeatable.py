"""Remembers the handlers that a bridge has found not to be repeatable, and tells the terminal."""

from __future__ import annotations

import logging
from collections.abc import Iterable

from ftweb.audit.repeating.messages import UnrepeatableHandler
from ftweb.bridge.base.escapes import escape_controls

_log = logging.getLogger(__name__)


class UnrepeatableHandlers:
    """Each is reported once while the bridge runs.

    Attributes:
        all: by their keys.
        unread: those whose notice no presenter has dismissed.
    """

    def __init__(self) -> None:
        self.unread: list[UnrepeatableHandler] = []
        self.all: dict[str, UnrepeatableHandler] = {}

    def add(self, handlers: Iterable[UnrepeatableHandler]) -> None:
        """Report those that are new."""
        for handler in handlers:
            if handler.key not in self.all:
                self.all[handler.key] = handler
                self.unread.append(handler)
                _log.warning("%s", escape_controls(str(handler)))

    def clear(self) -> None:
        """Forget them all, since the app has changed."""
        self.all.clear()
        self.unread.clear()
