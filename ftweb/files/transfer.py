"""Tracks which parts of a file are missing, and from which byte on.

- One stream at a time fetches a chunk, and ``FILE_STREAMS`` chunks are fetched at once.
- If a stream breaks off, its bytes are kept. The chunk continues from the next byte, from another
  holder if there is one.
- A complete chunk is checked by its hash. If it is wrong, it is thrown away and counts as a
  failure of everybody who contributed. The next attempt takes the whole chunk from one holder,
  which reveals who sends wrong data.
- Chunks are fetched in the file's order, so that reading can begin early.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable
from dataclasses import dataclass, field

from ftweb.files.holders import Holders
from ftweb.files.manifest import Manifest
from ftweb.limits import FILE_STREAMS


@dataclass(eq=False, kw_only=True, slots=True)
class Fetch:
    """A request to a holder for the bytes from ``start`` to the end of a chunk."""

    holder: str
    index: int
    start: int


@dataclass(eq=False, kw_only=True, slots=True)
class _PartialChunk:
    data: bytearray = field(default_factory=bytearray)
    givers: set[str] = field(default_factory=set)
    last: str | None = None
    """The holder that last failed on this chunk."""
    alone: bool = False
    """The chunk failed its hash check, so it must now come from a single holder."""


class Transfer:
    """One download in progress.

    Args:
        manifest: what is fetched.
        holders: whom to ask.
        have: chunks that are here already.
        streams: chunks fetched at the same time.
    """

    def __init__(
        self,
        manifest: Manifest,
        holders: Holders,
        *,
        have: Iterable[int] = (),
        streams: int = FILE_STREAMS,
    ) -> None:
        self.manifest = manifest
        self.holders = holders
        self._streams = streams
        self._have = set(have)
        self._parts: dict[int, _PartialChunk] = {}
        self._under_way: dict[int, Fetch] = {}

    @property
    def done(self) -> bool:
        return len(self._have) == len(self.manifest.chunks)

    @property
    def received(self) -> int:
        """Bytes received, including partial chunks."""
        whole = sum(self.manifest.chunk_size(index) for index in self._have)
        return whole + sum(len(part.data) for part in self._parts.values())

    def next(self, now: float) -> Fetch | None:
        """The next request to make; None if no stream, chunk or holder is available."""
        if len(self._under_way) >= self._streams:
            return None
        index = self._next_index()
        if index is None:
            return None
        part = self._parts.setdefault(index, _PartialChunk())
        holder = self.holders.pick(now, besides=part.last)
        if holder is None:
            return None
        self.holders.asked(holder)
        fetch = Fetch(holder=holder, index=index, start=len(part.data))
        self._under_way[index] = fetch
        return fetch

    def wait(self, now: float) -> float | None:
        """Seconds until :meth:`next` may return a request; None means wait for an event."""
        if self.done or len(self._under_way) >= self._streams or self._next_index() is None:
            return None
        return self.holders.wait(now)

    def take(self, fetch: Fetch, data: bytes, now: float) -> bytes | None:
        """Add received bytes. Returns the chunk once it is complete and verified. Afterwards
        :meth:`alive` tells whether the request is still open."""
        if not self.alive(fetch):
            return None
        part = self._parts[fetch.index]
        part.data += data
        part.givers.add(fetch.holder)
        size = self.manifest.chunk_size(fetch.index)
        if len(part.data) < size:
            return None
        if (
            len(part.data) > size
            or hashlib.sha256(part.data).hexdigest() != self.manifest.chunks[fetch.index]
        ):
            del self._under_way[fetch.index]
            self._parts[fetch.index] = _PartialChunk(last=fetch.holder, alone=True)
            self.holders.failed(fetch.holder, now)
            for giver in part.givers - {fetch.holder}:
                self.holders.distrust(giver, now)
            return None
        del self._under_way[fetch.index], self._parts[fetch.index]
        self._have.add(fetch.index)
        self.holders.served(fetch.holder)
        return bytes(part.data)

    def alive(self, fetch: Fetch) -> bool:
        """Whether more bytes of this request are wanted."""
        return self._under_way.get(fetch.index) is fetch

    def failed(self, fetch: Fetch, now: float) -> None:
        """Record an interrupted request. Its bytes are kept, unless the chunk was wrong before."""
        if not self.alive(fetch):
            return
        del self._under_way[fetch.index]
        part = self._parts[fetch.index]
        part.last = fetch.holder
        if part.alone:
            part.data.clear()
            part.givers.clear()
        self.holders.failed(fetch.holder, now)

    def _next_index(self) -> int | None:
        for index in range(len(self.manifest.chunks)):
            if index not in self._have and index not in self._under_way:
                return index
        return None
