"""A bridge does not wait for the host to say what the acknowledgements have shown it already."""

import dataclasses

import pytest

from ftweb.protocol import codec, frames
from tests.bridge.conftest import Bridge, eventually


def deafen(tab, monkeypatch):
    """Keep acknowledgements from a tab's node. Returns the list in which they gather."""
    answers, receive = [], tab.replica.receive

    def sort(frame):
        if isinstance(frame, frames.Raft) and frame.kind == "append_entries_response":
            answers.append(codec.decode_message(frame))
        else:
            receive(frame)

    monkeypatch.setattr(tab.replica, "receive", sort)
    return answers


async def test_a_reply_is_released_before_the_host_knows_of_the_commit(hosted, monkeypatch):
    bridge, tab = hosted
    client = await bridge.join()
    await client.request({"add": 1})
    await eventually(lambda: tab.replica.machine.state["count"] == 1)
    deafen(tab, monkeypatch)
    assert (await client.request({"add": 1})).payload == {"count": 2}
    assert tab.replica.machine.state["count"] == 1


@pytest.mark.parametrize("serves_http", [False, True])
async def test_not_if_routes_read_the_hosts_replica(config, monkeypatch, serves_http):
    """A page that has its reply must find its change with the next GET."""
    bridge = Bridge(dataclasses.replace(config, serves_http=serves_http))
    await bridge.start()
    try:
        tab = await bridge.tab()
        await tab.hosts()
        client = await bridge.join()
        await client.open_session()
        before, answers = tab.replica.node.last_index, deafen(tab, monkeypatch)
        client.send({"add": 1})
        answer = await eventually(lambda: next((a for a in answers if a.match_index > before), 0))
        assert (answer.commit_index > before) is not serves_http
    finally:
        await bridge.stop()


async def test_a_request_that_overtakes_its_session_waits_at_the_host(hosted, monkeypatch):
    bridge, tab = hosted
    client = await bridge.join()
    answers = deafen(tab, monkeypatch)
    await client.open_session()
    serials = [client.send({"add": 1}) for _ in range(3)]
    await eventually(lambda: len(tab.replica.runner.idle_host._early) == 3)
    assert client.source.client_id not in tab.replica.machine.sessions
    monkeypatch.undo()
    tab.replica.receive(codec.encode_message(answers[-1], epoch=tab.replica.epoch))
    await client.wait(frames.Reply, lambda reply: reply.serial == serials[-1])
    assert [reply.payload["count"] for reply in client.of(frames.Reply)] == [1, 2, 3]
