"""Provides token buckets, which limit a rate but allow short bursts."""

from __future__ import annotations

from collections import OrderedDict

from ftweb.errors import FrameError
from ftweb.limits import (
    BUCKETS_KEPT,
    CLIENT_FRAMES_PER_SECOND,
    LIVE_OVERHEAD_BYTES,
    LIVE_PER_SECOND,
    LIVE_WINDOW_BYTES,
    RATE_BURST_SECONDS,
    REPLICA_FRAMES_PER_SECOND,
)


class TokenBucket:
    """Allows ``rate`` events a second on average, and ``burst`` at once. Times are in seconds."""

    __slots__ = ("_at", "_burst", "_rate", "_tokens")

    def __init__(self, *, rate: float, burst: float, now: float) -> None:
        self._rate = rate
        self._burst = burst
        self._tokens = burst
        self._at = now

    def take(self, now: float, *, cost: float = 1) -> bool:
        """Take ``cost`` tokens, or return False if the bucket is empty. The balance may go
        negative. A cost of 0 only checks."""
        self._tokens = min(self._burst, self._tokens + (now - self._at) * self._rate)
        self._at = now
        if self._tokens < 1:
            return False
        self._tokens -= cost
        return True


class FrameRate:
    """Limits the frames on one socket. A client that runs a replica may send more."""

    def __init__(self) -> None:
        self._replica = False
        self._bucket: TokenBucket | None = None
        self._live: TokenBucket | None = None

    def admits_live(self, now: float) -> bool:
        """Count a ``live`` frame, which has its own limit, and return whether it may pass.

        ftweb's own clients always pass, even with a whole window at once after a stall.
        """
        if self._live is None:
            burst = 2 * LIVE_WINDOW_BYTES / LIVE_OVERHEAD_BYTES
            self._live = TokenBucket(rate=2 * LIVE_PER_SECOND, burst=burst, now=now)
        return self._live.take(now)

    def count(self, now: float, *, replica: bool) -> None:
        """Count a frame.

        Raises:
            FrameError: ``rate_limited``.
        """
        if self._bucket is None or replica is not self._replica:
            rate = REPLICA_FRAMES_PER_SECOND if replica else CLIENT_FRAMES_PER_SECOND
            self._bucket = TokenBucket(rate=rate, burst=rate * RATE_BURST_SECONDS, now=now)
            self._replica = replica
        if not self._bucket.take(now):
            message = "Too many frames a second; wait before connecting again."
            raise FrameError(message, code="rate_limited")


class TokenBuckets:
    """One bucket for each of the ``BUCKETS_KEPT`` most recently seen addresses."""

    def __init__(self, *, rate: float, burst: float) -> None:
        self._rate = rate
        self._burst = burst
        self._buckets: OrderedDict[str, TokenBucket] = OrderedDict()
        self.price = 1.0
        """Every cost is multiplied by this."""

    def take(self, address: str, now: float, *, cost: int = 1) -> bool:
        """Take tokens from an address's bucket, as :meth:`TokenBucket.take` does."""
        bucket = self._buckets.pop(address, None)
        if bucket is None:
            bucket = TokenBucket(rate=self._rate, burst=self._burst, now=now)
        self._buckets[address] = bucket
        if len(self._buckets) > BUCKETS_KEPT:
            self._buckets.popitem(last=False)
        return bucket.take(now, cost=cost * self.price)
