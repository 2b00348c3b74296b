"""Where a thread's dry run ends, in the cases that a real takeover meets only by chance."""

import asyncio
import math
import queue
import threading
from types import SimpleNamespace

from ftweb.flyweb.dry_runs import DryRun
from ftweb.native import lending, pauses


def test_a_dry_run_ends_before_the_first_item_queued_since_the_takeover(monkeypatch):
    class Letters(queue.Queue):
        pass

    events, dry_run = [], DryRun(due_at=0, until=10)
    lender = SimpleNamespace(
        is_overdue=lambda: True,
        take_on_work=lambda giver: None,
        find_own_dry_run=lambda: dry_run,
        note_pause=lambda: events.append("end"),
    )
    pauses._watch_items(Letters, lender)
    letters = Letters()
    for queued_at in (8, 9, 11):
        monkeypatch.setattr(pauses, "find_due_time", lambda at=queued_at: at)
        letters.put(queued_at)
    for _ in range(3):
        events.append(letters.get())
    assert events == [8, 9, "end", 11]


async def test_a_dry_run_ends_at_a_wait_that_no_patch_reports(monkeypatch):
    monkeypatch.setattr(lending, "STANDSTILL_SECONDS", 0.01)
    monkeypatch.setattr(lending, "VIEW_SECONDS", math.inf)
    lender = lending.Lender(asyncio.get_running_loop(), joins_any_view=True)
    (gate := threading.Lock()).acquire()
    (worker := threading.Thread(target=gate.acquire)).start()
    loan = lending._Loan(thread=worker, due_at=0, dry_run=DryRun(due_at=0, until=10))

    def lend_until_returned():
        with lender.lock:
            lender._begin_loan(loan)
            lender.wait_for_return()

    try:
        await asyncio.wait_for(asyncio.to_thread(lend_until_returned), 10)
        assert worker.is_alive()
    finally:
        gate.release()
        worker.join()
