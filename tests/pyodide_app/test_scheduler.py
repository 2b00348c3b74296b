"""When callbacks run, and how often the browser is asked. test_boot.py runs it under Pyodide."""

from __future__ import annotations

import asyncio
import math
import sys
from collections.abc import Iterator
from unittest import mock

import pytest

from pyodide_app.mailbox import Mailbox

ONLY_IN_PYODIDE = ("js", "pyodide.ffi", "pyodide.webloop")

with mock.patch.dict(sys.modules, dict.fromkeys(ONLY_IN_PYODIDE, mock.Mock())):
    from pyodide_app.scheduler import SLICE_SECONDS, Scheduler


class Worker(asyncio.BaseEventLoop):
    """A loop whose clock and wake-ups are in the test's hands."""

    def __init__(self) -> None:
        super().__init__()
        self.now = 100.0
        self.wakes: list[float] = []
        self.ran: list[str] = []
        self.scheduler = Scheduler(self, Mailbox(self.ran.append))
        self.scheduler._wake = self.wakes.append

    def time(self) -> float:
        return self.now

    def receive(self, message: str) -> None:
        self.call_soon(self.call_soon, self.ran.append, message)


@pytest.fixture
def worker() -> Iterator[Worker]:
    made = Worker()
    yield made
    made.close()


def test_a_message_is_dealt_with_in_the_task_that_delivers_it(worker: Worker) -> None:
    worker.scheduler.deliver(worker.receive, "vote")
    assert (worker.ran, worker.wakes) == (["vote"], [])


def test_messages_that_queued_up_share_one_run(worker: Worker) -> None:
    for message in "abcd":
        worker.scheduler.deliver(worker.receive, message)
    assert (worker.ran, worker.wakes) == (["a"], [0])
    worker.scheduler.run()
    assert (worker.ran, worker.wakes) == (list("abcd"), [0])


def test_a_repeatedly_postponed_timer_sets_one_alarm(worker: Worker) -> None:
    timer = worker.call_later(1, worker.ran.append, "first")
    for _ in range(100):
        timer.cancel()
        timer = worker.call_later(3, worker.ran.append, "last")
    worker.call_later(math.inf, worker.ran.append, "never")
    for seconds in (1, 1.5, 0.5):  # the second time the browser is early
        assert not worker.ran
        worker.now += seconds
        worker.scheduler.ring()
    assert (worker.ran, worker.wakes) == (["last"], [1, 2, 0.5])


def test_timers_run_by_time_and_then_in_the_order_they_were_set(worker: Worker) -> None:
    for seconds, name in ((2, "c"), (1, "a"), (1, "b"), (-1, "overdue")):
        worker.call_later(seconds, worker.ran.append, name)
    assert worker.wakes == [2, 1, 0]
    worker.now += 2
    worker.scheduler.run()
    assert worker.ran == ["overdue", "a", "b", "c"]


def test_a_busy_task_starves_neither_the_browser_nor_timers(worker: Worker) -> None:
    def spin() -> None:
        worker.now += SLICE_SECONDS / 10
        worker.call_soon(spin)

    spin()
    worker.call_later(SLICE_SECONDS / 2, worker.ran.append, "heartbeat")
    worker.scheduler.run()
    worker.scheduler.run()
    assert (worker.ran, worker.wakes) == (["heartbeat"], [0, 0, 0])


def test_a_callback_that_fails_holds_up_no_other(worker: Worker) -> None:
    worker.set_exception_handler(lambda *_: worker.ran.append("reported"))
    worker.call_soon(int, "no number")
    worker.call_soon(worker.ran.append, "next")
    worker.scheduler.run()
    assert worker.ran == ["reported", "next"]
