"""Forwarding requests. tests/bridge/test_relay.py uses a real bridge."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any, cast

from ftweb.app import Machine, Replied
from ftweb.limits import HELD_CHARS, NEW_SESSIONS, PAYLOAD_BYTES, PENDING_REQUESTS
from ftweb.protocol import codec, frames
from ftweb.relay.connection import Registry, RelayConnection
from ftweb.relay.requests import HeldRequests, Requests
from tests.relay.test_directory import tab


class Rig:
    def __init__(self) -> None:
        self.hosts: str | None = "first"
        self.sent: list[tuple[str, frames.Forward]] = []
        self.replied: list[Replied] = []
        self.machine = Machine()
        self.requests = Requests(
            stream=cast(Any, SimpleNamespace(reply=lambda replied: self.replied.append(replied))),
            replica=cast(
                Any, SimpleNamespace(machine=self.machine, status=SimpleNamespace(epoch=3, term=5))
            ),
            reach=cast(Any, SimpleNamespace(host=lambda: self.hosts)),
            rounds=cast(Any, SimpleNamespace(send=self.send)),
        )

    def send(self, to: str, text: str, *, is_alone: bool) -> None:
        self.sent.append((to, cast(frames.Forward, codec.decode(text))))


REPLAYED = frames.Forward(
    epoch=0,
    term=0,
    source=frames.Source(client_id="ada", device_id="phone"),
    session=7,
    serial=2,
    payload="hangs on the other state",
    replay=frames.EarlierReply(payload="went well"),
)


def test_a_replayed_request_that_hangs_is_not_run_by_the_next_host() -> None:
    rig = Rig()
    rig.requests.replay(REPLAYED)
    (to, forward), *_ = rig.sent
    assert (to, forward.epoch, forward.term, forward.refuse) == ("first", 3, 5, None)
    rig.requests.inflight.stuck(("ada", 7, 2), "first")
    rig.hosts = "second"
    rig.requests.replay(REPLAYED)
    to, forward = rig.sent[-1]
    assert to == "second"
    assert forward.refuse is not None
    assert forward.refuse.code == "handler_timeout"
    rig.requests.on_replied(Replied(client_id="ada", session=7, serial=2))
    assert len(rig.requests.inflight) == 0


def test_replies_that_came_in_a_snapshot_are_found() -> None:
    rig = Rig()
    rig.requests.replay(REPLAYED)
    assert rig.requests.answered_in_snapshot() == [], "it is still new"
    answer = Replied(client_id="ada", session=7, serial=2, payload="done")
    rig.machine.reply_for = lambda *key: answer  # type: ignore[method-assign]
    assert rig.requests.answered_in_snapshot() == [answer]
    rig.requests.on_replied(answer)
    assert len(rig.requests.inflight) == 0


def test_without_a_host_nothing_is_replayed() -> None:
    rig = Rig()
    rig.hosts = None
    assert not rig.requests.replay(REPLAYED)
    assert rig.sent == []


def test_held_requests_are_bounded_and_released_in_order() -> None:
    held = HeldRequests()
    text = "x" * PAYLOAD_BYTES
    for number in range(2 * HELD_CHARS // PAYLOAD_BYTES // PENDING_REQUESTS):
        client = RelayConnection(
            wire=cast(Any, SimpleNamespace()),
            client_id=f"c{number}",
            device_id="phone",
            presenter=False,
            local=False,
            last_heard=0.0,
        )
        for serial in (*range(PENDING_REQUESTS + 1, 0, -1), 3, 3):
            request = frames.Request(session=2**40, serial=serial, acknowledged=0)
            held.add(client, request, text)
    released = held.take()
    assert held.take() == []
    assert len(released) == HELD_CHARS // PAYLOAD_BYTES
    first = [request.serial for client, request, _ in released if client.client_id == "c0"]
    assert first == list(range(2, PENDING_REQUESTS + 2))


def test_five_hundred_phones_behind_one_router_may_reload_five_times() -> None:
    rig, registry = Rig(), Registry()
    for number in range(500 * 6):
        page, told = tab(registry, f"{number}", local=False)
        rig.requests.open_session(page)
        registry.remove(page)
        assert told.frames == []
    assert len(rig.sent) == 500 * 6


def test_the_session_limit_counts_each_client_once_and_is_reported() -> None:
    rig, registry = Rig(), Registry()
    first, _ = tab(registry, "first", local=False)
    assert first.may_open(NEW_SESSIONS - 1)
    for _ in range(3):
        page, told = tab(registry, "comes back", local=False)
        rig.requests.open_session(page)
        assert told.frames == []
    assert len(rig.sent) == 3
    late, told = tab(registry, "late", local=False)
    rig.requests.open_session(late)
    elsewhere = frames.Request(session=10**12, serial=1, acknowledged=0)
    rig.requests.forward(late, elsewhere)
    assert [(frame.code, frame.fatal) for frame in told.frames] == [("too_many_pages", False)] * 2
    assert len(rig.sent) == 3, "nor does it get one for a session of another epoch"
