"""Drives a replica in real time, under CPython and under Pyodide.

Consensus and the app's handlers run in separate tasks, so that a slow asynchronous handler does not
hold up consensus. Each turn handles everything that has arrived. Under load this batches messages,
saves and commands.
"""

from __future__ import annotations

import asyncio
import math

from ftweb.replica.replica import Replica

REQUESTS_PER_TURN = 64
"""Requests handled before consensus gets its turn: they share one batch, one save and one
message to each member, and at 0.3 ms each under Pyodide they delay a heartbeat by 20 ms."""


async def drive(replica: Replica) -> None:
    """Drive a replica until cancelled, or until it has stopped for good."""
    async with asyncio.TaskGroup() as tasks:
        serving = tasks.create_task(_serve(replica))
        await _consensus(replica)
        serving.cancel()


async def _consensus(replica: Replica) -> None:
    loop = asyncio.get_running_loop()
    wake = replica.wakeups.turn
    while not replica.has_ended:
        wake.clear()
        replica.turn()
        if wake.is_set():  # the turn produced more work
            await asyncio.sleep(0)
            continue
        deadline = replica.next_deadline()
        if math.isinf(deadline):
            await wake.wait()
            continue
        delay = max(0.0, deadline - replica.clock.monotonic()) / 1000
        timer = loop.call_later(delay, wake.set)
        await wake.wait()
        timer.cancel()


async def _serve(replica: Replica) -> None:
    work = replica.wakeups.requests
    served = 0
    while True:
        work.clear()
        while await replica.runner.serve_one():
            served += 1
            if served % REQUESTS_PER_TURN == 0:
                await asyncio.sleep(0)  # synchronous handlers never yield by themselves
        await work.wait()
