"""A hosting tab replays what guests hand in, and tells pages which requests are still missing."""

from __future__ import annotations

import base64
from collections.abc import AsyncIterator
from pathlib import Path
from typing import Any

import pytest

import ftweb
from ftweb.limits import ANSWERS_KEPT, FRAME_BYTES, PAYLOAD_BYTES, RECALL_CHARS
from ftweb.protocol import frames, senders
from ftweb.tab import messages
from tests.bridge.conftest import eventually
from tests.tab.bridge import Bridge
from tests.tab.test_node import together
from tests.tab.test_relay import HELLO, Guest

PROOF = base64.urlsafe_b64encode(bytes(112)).decode().rstrip("=")
"""Well formed, which is all that a tab can check."""

ADA = senders.split(PROOF).source
SESSION = 1_000_000
"""Ada's, in the other epoch."""


def vote(serial: int, /, **changed: Any) -> dict[str, Any]:
    sender = {"client_id": ADA.client_id, "session": SESSION, "proof": PROOF}
    return {**sender, "serial": serial, "request": serial, "reply": "counted", **changed}


def hand_in(guest: Guest, *items: Any) -> None:
    guest.say(frames.Recalled(epoch=1, items=list(items), last=True))


class Host:
    """Ada is a presenter, and the guest is not."""

    def __init__(self, bridge: Bridge, *tab: Any) -> None:
        self.bridge = bridge
        self.ada, self.guest = Guest(*tab, "ada"), Guest(*tab, "guest")
        self.node = self.ada.node
        self.ada.tell(
            kind="wire_open", presenter=True, clientId=ADA.client_id, deviceId=ADA.device_id
        )
        self.guest.open()
        for one in (self.ada, self.guest):
            one.say(HELLO)

    async def votes_after(self, serial: int) -> list[Any]:
        """Hand in one more vote, and return all once it has run."""
        hand_in(self.ada, vote(serial))
        await self.bridge.until(lambda: self.bridge.replica.machine.state["votes"][-1:] == [serial])
        return self.bridge.replica.machine.state["votes"]

    async def missing(self, *serials: int, epochs_ahead: int = 0) -> list[int] | None:
        """What Ada is told, or None if her ping gets no answer."""
        epoch, n = self.bridge.replica.epoch + epochs_ahead, len(self.ada.posts) * 2
        asked = frames.OwnRequests(epoch=epoch, session=SESSION, serials=list(serials))
        self.ada.say(frames.Ping(n=n, requests=asked))
        self.ada.say(frames.Ping(n=n + 1))
        assert (await self.ada.wait(frames.Pong, lambda pong: pong.n == n + 1)).missing is None
        pongs = (one for one in self.ada.frames if isinstance(one, frames.Pong) and one.n == n)
        return next((pong.missing.serials for pong in pongs), None)


@pytest.fixture
async def host(tmp_path: Path, request: pytest.FixtureRequest) -> AsyncIterator[Host]:
    server = ftweb.init_server("test", state={"votes": []}, **getattr(request, "param", {}))

    @server.on_receive
    def receive(message: Any, source: ftweb.Source) -> str:
        with server.change() as state:
            state["votes"].append(message)
        return "counted"

    bridge = Bridge(tmp_path, state={"votes": []})
    async with together(bridge, server) as tab:
        made = Host(bridge, *tab)
        await made.ada.wait(frames.State)
        yield made


async def test_requests_run_once_and_in_order_whoever_hands_them_in(host: Host) -> None:
    hand_in(host.guest, vote(1), vote(2))
    hand_in(host.ada, vote(1), vote(2))
    assert await host.votes_after(3) == [1, 2, 3]
    hand_in(host.guest, vote(2))
    assert await host.votes_after(4) == [1, 2, 3, 4]


async def test_a_sender_is_told_of_a_changed_answer_and_the_replay_ends(host: Host) -> None:
    hand_in(host.guest, vote(1), vote(2, reply="first"))
    outcome = await host.ada.wait(frames.Outcome)
    assert (outcome.serial, outcome.payload) == (2, "counted")
    await eventually(lambda: not host.node._relay._merge._replay.backlog)


@pytest.mark.parametrize(
    "items, code",
    [
        ([None], "bad_frame"),
        ([{}], "bad_frame"),
        ([vote(1, serial=0)], "bad_frame"),
        ([vote(1, session="one")], "bad_frame"),
        ([vote(2, request="x" * RECALL_CHARS), vote(3)], "too_large"),
        ([vote(2, request="x" * FRAME_BYTES)], "too_large"),
    ],
)
async def test_a_bad_piece_closes_only_its_guest(host: Host, items: list[Any], code: str) -> None:
    hand_in(host.guest, vote(1, request="in the same piece"), *items)
    assert (await host.guest.wait(frames.Error)).code == code
    assert host.guest.closed is not None
    assert await host.votes_after(1) == [1]


async def test_requests_that_cannot_run_hold_up_no_others(host: Host) -> None:
    hand_in(host.guest, vote(1, request="unsigned", proof=""), vote(1, client_id="somebody else"))
    hand_in(host.guest, vote(1, client_id="http-1", request=None, proof="", withheld=True))
    hand_in(host.guest, vote(1, request="x" * PAYLOAD_BYTES))
    assert await host.votes_after(1) == [1]
    assert host.guest.closed is None


async def test_a_full_backlog_takes_no_more(host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("ftweb.rejoin.replay.PENDING_CHARS", 1_000)
    hand_in(host.guest, vote(1, request="x" * 1_000))
    assert await host.votes_after(1) == [1]


@pytest.mark.parametrize("host", [{"hosting": "trusted"}], indirect=True)
async def test_a_guest_that_may_not_host_cannot_hand_in(host: Host) -> None:
    hand_in(host.guest, vote(1, request="forged"))
    assert await host.votes_after(1) == [1]


async def test_a_tab_that_has_found_a_bridge_leaves_the_replay_to_it(host: Host) -> None:
    found = frames.BridgeAddress(node_id="b", urls=["http://127.0.0.1:8765"])
    host.node.take(messages.BridgesFound(bridges=[found]))
    hand_in(host.guest, vote(1, request="unchecked"))
    host.node.take(messages.BridgesFound(bridges=[]))
    assert await host.votes_after(1) == [1]


async def test_a_ping_finds_the_requests_that_have_yet_to_be_replayed(host: Host) -> None:
    assert await host.missing(1, 2) == [1, 2]
    await host.votes_after(1)
    assert await host.missing(1, 2) == [2]


async def test_a_relay_that_cannot_tell_what_is_missing_stays_silent(host: Host) -> None:
    await host.votes_after(1)
    assert await host.missing(1, epochs_ahead=1) is None
    host.node._relay._stream.withhold(True)  # as a bridge does during a replay
    assert await host.missing(1, 2) is None
    assert await host.missing(1) == []


async def test_a_ping_with_too_many_serials_is_refused(host: Host) -> None:
    asked = frames.OwnRequests(epoch=1, session=1, serials=[1] * (ANSWERS_KEPT + 1))
    host.guest.say(frames.Ping(n=1, requests=asked))
    assert (await host.guest.wait(frames.Error)).code == "bad_frame"
