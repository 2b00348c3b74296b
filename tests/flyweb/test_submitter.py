"""The sessions with which a host's own requests take their turns."""

import asyncio
from types import SimpleNamespace

from ftweb.app import Machine, commands
from ftweb.app.api.server import HTTP_CLIENT
from ftweb.flyweb.submitter import Submitter


async def test_a_thread_goes_on_if_a_replay_has_adopted_the_session_that_it_asked_for():
    machine, asked = Machine(), asyncio.Queue()
    machine.apply(1, commands.genesis(guid="g", name="n", bundle="b", state={}, at=1))
    status = SimpleNamespace(hosting=True, epoch=2, term=1)
    replica = SimpleNamespace(node_id="n", machine=machine, status=status, receive=asked.put_nowait)
    submitter = Submitter(replica)
    opening = asyncio.create_task(submitter.open(None))
    await asked.get()
    replayed = commands.Request(
        client_id=f"{HTTP_CLIENT}n",
        session=2**30,
        serial=1,
        acknowledged=0,
        at=2,
        adopt=True,
        replay=True,
    )
    submitter.on_applied(machine.apply(2, replayed))
    assert (await asyncio.wait_for(opening, 5)).epoch == 2
