"""Stores a tab's replica in memory, and its requests in the browser while there is no bridge.

The browser gets these *kept requests* when they are logged, and so before they are answered. The
page hands them to the next bridge, even after it was closed (``static/src/tab/kept-requests.ts``).
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final

from ftweb.epochs import generation_of
from ftweb.protocol import frames
from ftweb.raft import Entry
from ftweb.replica.retained_log import in_pieces, requests_in
from ftweb.replica.storage import MemoryStorage, Saved
from ftweb.tab import messages

UNNOTICED_MS: Final = 15_000
"""Tabs may have gone on for this long before this page gave its bridge up."""


class TabStorage(MemoryStorage):
    """Memory storage that can also send each saved request to the page, through ``tell``."""

    def __init__(self, tell: Callable[[messages.Outgoing], None]) -> None:
        super().__init__()
        self._tell = tell
        self._is_persisting = False
        self._earlier: tuple[int, Sequence[Entry]] = (0, ())
        self._previous: Saved | None = None
        """The replica of the epoch just before, until something of this one has arrived."""

    def load_last_copy(self) -> Saved | None:
        """Return the replica, or the previous epoch's while nothing of this one has arrived."""
        return self._previous or self.load()

    def start_persisting(self, epoch: int, log: Sequence[Entry]) -> None:
        """Have the browser store requests from the next save on, with the end of this log.

        Usually the bridge is back before that save.
        """
        if not self._is_persisting:
            self._is_persisting, self._earlier = True, (epoch, log)

    def stop_persisting(self) -> None:
        self._is_persisting, self._earlier = False, (0, ())

    def save(self, new: Saved) -> None:
        if new.snapshot is not None or new.entries:
            self._previous = None
        elif self._saved is not None and self._saved.epoch != new.epoch:
            # With a newer number, an older copy could outrank the epochs that it has missed.
            is_next = generation_of(new.epoch) == generation_of(self._saved.epoch) + 1
            self._previous = self.load() if is_next else None
        super().save(new)
        if self._is_persisting:
            earlier, self._earlier = self._earlier, (0, ())
            self._send_to_browser(*earlier, only_recent=True)
            self._send_to_browser(new.epoch, new.entries)

    def _send_to_browser(
        self, epoch: int, entries: Sequence[Entry], *, only_recent: bool = False
    ) -> None:
        signed = [request for request in requests_in(entries) if request.proof]
        if not signed:
            return
        since = signed[-1].at - UNNOTICED_MS if only_recent else 0
        last = entries[-1]
        left = frames.FinalPosition(node="kept", epoch=epoch, term=last.term, index=last.index)
        for piece in in_pieces(epoch, (one for one in signed if one.at >= since), whole=False):
            self._tell(messages.Keep(left=left, items=piece.items))
