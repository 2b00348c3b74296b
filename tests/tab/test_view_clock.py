from ftweb.limits import VIEW_SECONDS
from ftweb.tab.view_clock import ViewClock
from ftweb.timing import HEARTBEAT_MS


class Stopwatch:
    def __init__(self):
        self.now = 0.0
        self.clock = ViewClock(lambda: self.now)

    def run_view(self, milliseconds):
        self.clock.begin_view()
        self.now += milliseconds
        during = self.clock.read()
        self.clock.end_view()
        assert during <= self.clock.read()


def test_quick_views_and_the_time_between_them_count_in_full():
    watch = Stopwatch()
    for _ in range(10):
        watch.run_view(100)
        watch.now += 900
        watch.clock.note_heartbeat()
    assert watch.clock.read() == 10_000


def test_a_slow_view_or_a_row_of_views_counts_as_one_heartbeat():
    watch = Stopwatch()
    watch.run_view(25_000)
    watch.clock.note_heartbeat()
    for _ in range(50):
        watch.run_view(100)
    assert watch.clock.read() == 2 * HEARTBEAT_MS


def test_a_tab_that_was_frozen_in_a_view_notices():
    watch = Stopwatch()
    watch.run_view(VIEW_SECONDS * 1000 + 60_000)
    assert watch.clock.read() == 60_000
