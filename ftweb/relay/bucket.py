"""Token buckets: they limit a rate, but allow short bursts."""

from __future__ import annotations

from collections import OrderedDict

from ftweb.limits import BUCKETS_KEPT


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

    def change(self, *, rate: float, burst: float) -> None:
        """Set a new rate and refill the bucket."""
        self._rate = rate
        self._burst = burst
        self._tokens = burst


class TokenBuckets:
    """One bucket for each of the ``BUCKETS_KEPT`` most recently seen addresses."""

    def __init__(self, *, rate: float, burst: float) -> None:
        self._rate = rate
        self._burst = burst
        self._buckets: OrderedDict[str, TokenBucket] = OrderedDict()
        self.price = 1.0
        """Every cost is multiplied by this."""

    def take(self, address: str, now: float, *, cost: int = 1) -> bool:
        """The same as :meth:`TokenBucket.take`, for an address."""
        bucket = self._buckets.pop(address, None)
        if bucket is None:
            bucket = TokenBucket(rate=self._rate, burst=self._burst, now=now)
        self._buckets[address] = bucket
        if len(self._buckets) > BUCKETS_KEPT:
            self._buckets.popitem(last=False)
        return bucket.take(now, cost=cost * self.price)
