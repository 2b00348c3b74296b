"""Which members count as silent."""

from __future__ import annotations

from ftweb.limits import QUIET_VOTER_SECONDS, SILENT_VOTER_SECONDS
from ftweb.relay.silence import CHECK_SECONDS, Silence


class Watch:
    """``a`` answers all the time, ``b`` was last heard at the start, ``c`` has no socket."""

    def __init__(self) -> None:
        self.silence, self.now = Silence(), 100.0
        self.check()

    def check(self) -> None:
        self.silence.check({"a": self.now, "b": 100.0, "c": None}, self.now)

    def wait(self, seconds: float) -> None:
        end = self.now + seconds
        while self.now < end:
            self.now += CHECK_SECONDS
            self.check()


def test_a_member_is_first_quiet_and_then_silent() -> None:
    watch = Watch()
    watch.wait(QUIET_VOTER_SECONDS + CHECK_SECONDS)
    assert (watch.silence.quiet, watch.silence.silent) == ({"b", "c"}, set())
    watch.wait(SILENT_VOTER_SECONDS - QUIET_VOTER_SECONDS)
    assert watch.silence.silent == {"b", "c"}


def test_a_stall_of_the_bridge_is_nobodys_silence() -> None:
    watch = Watch()
    watch.now += 60
    watch.check()
    assert not watch.silence.quiet
    watch.wait(SILENT_VOTER_SECONDS - 2 * CHECK_SECONDS)
    assert not watch.silence.silent


def test_a_stall_does_not_bring_silent_members_back() -> None:
    watch = Watch()
    watch.wait(2 * SILENT_VOTER_SECONDS)
    watch.now += 60
    watch.check()
    assert watch.silence.silent == {"b", "c"}
