from __future__ import annotations

import pytest

from ftweb.errors import FrameError
from ftweb.limits import (
    BUCKETS_KEPT,
    CLIENT_FRAMES_PER_SECOND,
    RATE_BURST_SECONDS,
    REPLICA_FRAMES_PER_SECOND,
)
from ftweb.relay.bucket import FrameRate, TokenBucket, TokenBuckets


def test_burst_then_rate() -> None:
    bucket = TokenBucket(rate=10, burst=5, now=0.0)
    assert [bucket.take(0.0) for _ in range(6)] == [True] * 5 + [False]
    assert not bucket.take(0.05)
    assert bucket.take(0.11)
    assert not bucket.take(0.11)


def test_idle_time_saves_up_at_most_one_burst() -> None:
    bucket = TokenBucket(rate=10, burst=5, now=0.0)
    assert sum(bucket.take(1000.0) for _ in range(20)) == 5


def test_a_replica_gets_its_higher_rate_at_once() -> None:
    rate = FrameRate()
    for replica, allowed in [(False, CLIENT_FRAMES_PER_SECOND), (True, REPLICA_FRAMES_PER_SECOND)]:
        for _ in range(int(allowed * RATE_BURST_SECONDS)):
            rate.count(0.0, replica=replica)
        with pytest.raises(FrameError, match="Too many frames"):
            rate.count(0.0, replica=replica)


def test_each_address_has_a_bucket_of_its_own() -> None:
    buckets = TokenBuckets(rate=1, burst=2)
    assert [buckets.take("one", 0.0) for _ in range(3)] == [True, True, False]
    assert buckets.take("other", 0.0)
    assert buckets.take("one", 1.0)


def test_a_flooding_address_is_not_evicted_before_quiet_ones() -> None:
    buckets = TokenBuckets(rate=0, burst=1)
    assert buckets.take("flood", 0.0)
    for number in range(2 * BUCKETS_KEPT):
        buckets.take(f"{number}", 0.0)
        assert not buckets.take("flood", 0.0)
