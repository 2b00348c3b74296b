"""Under the virtual clock, a slow machine makes no timeout expire."""

import asyncio
import subprocess
import sys
import time
from pathlib import Path

import pytest

from tests.virtual_clock import use_virtual_clock


def run_virtually(coroutine):
    with use_virtual_clock():
        return asyncio.run(coroutine)


def test_a_stall_of_the_process_takes_no_time():
    async def stall():
        async with asyncio.timeout(0.02):
            time.sleep(0.05)  # noqa: ASYNC251 - the stall
            return await asyncio.sleep(0.01, "in time")

    assert run_virtually(stall()) == "in time"


def test_each_clock_follows_the_timers():
    def read_clocks():
        return time.monotonic(), time.time(), time.time_ns() / 1e9

    async def measure_wait():
        before = read_clocks()
        with pytest.raises(TimeoutError):
            await asyncio.wait_for(asyncio.Event().wait(), 2)
        return [now - then for now, then in zip(read_clocks(), before, strict=True)]

    assert run_virtually(measure_wait()) == pytest.approx([2, 2, 2], abs=0.001)


async def wait_for_thread():
    await asyncio.to_thread(time.sleep, 0.1)


async def wait_for_process():
    code = "import time; time.sleep(0.1)"
    await (await asyncio.create_subprocess_exec(sys.executable, "-c", code)).wait()


@pytest.mark.parametrize("wait", [wait_for_thread, wait_for_process])
def test_it_does_not_run_ahead_of_work_outside_the_loop(wait):
    async def measure_lead():
        before = time.monotonic() - time.perf_counter()
        await wait()
        return time.monotonic() - time.perf_counter() - before

    assert run_virtually(measure_lead()) < 0.01


def test_an_idle_process_for_trials_does_not_hold_it_back():
    # In a process of its own, since this one may have children of other tests' fixtures.
    code = """
from contextlib import closing
from pathlib import Path
from ftweb.audit.repeating.messages import TrialRequest
from ftweb.bridge.base.repeater import Repeater
from tests.virtual_clock import has_children, has_working_children

with closing(Repeater()) as repeater:
    repeater.run_trials(Path("examples/poll").absolute(), TrialRequest(snapshot="", entries=[]))
    print(has_children(), has_working_children())
"""
    root = Path(__file__).parents[1]
    said = subprocess.check_output([sys.executable, "-c", code], cwd=root, text=True)
    assert said.split() == ["True", str(not Path("/proc/thread-self/children").exists())]


def test_nor_does_an_idle_server_of_forks():
    code = """
import os
from tests.cli.fork_server import fork_command
from tests.virtual_clock import has_children, has_working_children

fork_command(["--version"], cwd=".", env=dict(os.environ)).communicate()
while os.path.exists("/proc/thread-self/children") and has_working_children():
    os.sched_yield()  # the process that has reported the fork's status is about to end
print(has_children())
"""
    root = Path(__file__).parents[1]
    said = subprocess.check_output([sys.executable, "-c", code], cwd=root, text=True, timeout=60)
    assert said.split() == ["True"]
