"""A clock for tests whose bridges, tabs and clients share one event loop, on real sockets.

It stands still while the process computes, or waits for a core or a disk. So no timeout can expire
because the machine is slow. It runs only while the loop waits, and runs fast if only a timer can
end that wait. While a thread or a child process may be working, it runs at the real pace.

``tests/conftest.py`` says which tests get it.
"""

import asyncio
import contextlib
import os
import selectors
import threading
import time

import pytest

from ftweb.bridge.base import repeater

SPEED = 20
"""The clock does not jump to the next timer, since a packet may still be in the kernel."""

TURN_SECONDS = 100e-6
"""What a turn of the loop takes. So a task that never waits does not stop all timers, and a request
that follows another's reply falls into a later millisecond."""

REPEATER = repeater.__name__.encode()
"""This child works only while a thread of its parent waits for the answer. The one that ``play``
starts outlives its test, and would hold all later ones to the real pace."""

FORK_SERVER, CHILD_SERVER = b"/fork_server.py", b"/child_server.py"
"""These outlive their test too. The first works while it has a fork, and the second while a command
or another child waits for it."""


def has_children():
    try:
        os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT)
    except ChildProcessError:
        return False
    return True


def read_proc(name):
    """Without pathlib, since each wait of the loop reads several of these."""
    with open(f"/proc/{name}", "rb", buffering=0) as file:  # noqa: PTH123
        return file.read()


def list_children(parent="self"):
    """Return the ids of a process's children. Only Linux says which there are."""
    threads = os.listdir(f"/proc/{parent}/task")  # noqa: PTH208
    lists = (read_proc(f"{parent}/task/{thread}/children") for thread in threads)
    return b" ".join(lists).decode().split()


def is_working(child):
    command = read_proc(f"{child}/cmdline")
    if FORK_SERVER in command:
        return bool(list_children(child))
    return REPEATER not in command.split(b"\0") and CHILD_SERVER not in command


def has_working_children():
    """Return whether a child may be working."""
    if not has_children():
        return False
    try:
        ids = list_children()
        return not ids or any(map(is_working, ids))
    except OSError:  # a thread or a child has just ended
        return True


@contextlib.contextmanager
def use_virtual_clock():
    """Replace ``time.monotonic``, which asyncio uses, and the wall clock during the block.

    Yields a function that lets some seconds pass at once, as when the whole machine stalls.
    """
    now = time.monotonic()
    wall_offset = time.time() - now
    owner, earlier_threads = threading.current_thread(), set(threading.enumerate())
    jobs = set()
    real_select = selectors.DefaultSelector.select
    real_run_in_executor = asyncio.BaseEventLoop.run_in_executor

    def stall(seconds):
        nonlocal now
        now += seconds

    def run_in_executor(loop, *arguments):
        jobs.add(job := real_run_in_executor(loop, *arguments))
        job.add_done_callback(jobs.discard)
        return job

    def has_outside_work():
        # asyncio's own threads outlive their jobs.
        threads = set(threading.enumerate()) - earlier_threads
        has_threads = any(not one.name.startswith("asyncio_") for one in threads)
        return jobs or has_threads or has_working_children()

    def select(selector, timeout=None):
        nonlocal now
        if threading.current_thread() is not owner:
            return real_select(selector, timeout)
        now += TURN_SECONDS
        if (events := real_select(selector, 0)) or timeout == 0:
            return events
        # In slices, since other threads read the clock too.
        timeout = 0.1 if timeout is None else min(timeout, 0.1)
        before = time.perf_counter()
        events = real_select(selector, timeout if has_outside_work() else timeout / SPEED)
        now += min(timeout, time.perf_counter() - before) if events else timeout
        return events

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(time, "monotonic", lambda: now)
        patch.setattr(time, "time", lambda: now + wall_offset)
        patch.setattr(time, "time_ns", lambda: int(time.time() * 1e9))
        patch.setattr(selectors.DefaultSelector, "select", select)
        patch.setattr(asyncio.BaseEventLoop, "run_in_executor", run_in_executor)
        yield stall
