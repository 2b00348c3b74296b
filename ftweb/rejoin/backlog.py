"""Holds the requests from other epochs that a bridge has yet to replay, in order.

They are also saved (:class:`ftweb.replica.storage.Durable`), in the same order, and reloaded after
a restart.
"""

from __future__ import annotations

from collections import Counter, deque
from collections.abc import Iterable, Iterator

import msgspec

from ftweb.app.machine.lineage import Replayable


class Backlog:
    """A queue of requests, initialized from their saved JSON."""

    def __init__(self, saved: Iterable[str]) -> None:
        self.weight = 0
        """Their total length as JSON."""
        self._items: deque[Replayable] = deque()
        self._counts: Counter[object] = Counter()
        """Queued items, counted by client id and by request."""
        self.add([msgspec.json.decode(text, type=Replayable) for text in saved])

    def __len__(self) -> int:
        return len(self._items)

    def __iter__(self) -> Iterator[Replayable]:
        return iter(self._items)

    def __contains__(self, item: Replayable) -> bool:
        return _id_of(item) in self._counts

    def has_client(self, client_id: str) -> bool:
        """Whether any queued request is from this client."""
        return client_id in self._counts

    def add(self, items: Iterable[Replayable]) -> None:
        """Append requests to the queue."""
        for item in items:
            self._items.append(item)
            self._count(item, 1)

    def remove(self, count: int) -> list[Replayable]:
        """Remove and return the first ``count`` requests."""
        done = [self._items.popleft() for _ in range(count)]
        for item in done:
            self._count(item, -1)
        return done

    def _count(self, item: Replayable, by: int) -> None:
        self.weight += by * item.weight
        for key in (item.client_id, _id_of(item)):
            self._counts[key] += by
            if not self._counts[key]:
                del self._counts[key]


def _id_of(item: Replayable) -> tuple[str, int, str]:
    """Identify a request. The proof is included, to tell it from a forgery with the same serial."""
    return item.client_id, item.serial, item.proof
