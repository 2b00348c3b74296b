"""Streaming a state with hidden parts: each client gets only what it may see."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from typing import Any, cast
from unittest import mock

import msgspec
import pytest
from hypothesis import given
from hypothesis import strategies as st

from ftweb.app import Changed, Machine, Sent
from ftweb.app.state import patch, payload, view
from ftweb.protocol import codec, frames
from ftweb.relay import changes as module
from ftweb.relay.changes import EarlierChanges
from ftweb.relay.connection import Registry, RelayConnection
from ftweb.relay.stream import Stream
from ftweb.relay.wire import Prepared
from tests.app.hiding import CHANGES, SECRET, VALUES, mark, operation

HELLO = frames.Hello(version=frames.PROTOCOL_VERSION)
PEOPLE = [("ada", False), ("ben", False), ("cem", False), ("dan", False), ("ada", True)]


class Loop:
    """A loop with one timer, which the test fires."""

    now = 0.0
    ring: Callable[[], None] | None = None

    def time(self) -> float:
        return self.now

    def call_later(self, wait: float, ring: Callable[[], None], *args: object) -> mock.Mock:
        assert self.ring is None
        self.ring, self.wait = ring, wait
        return mock.Mock()


class Page:
    """Follows the frames as ``static/src/client/state.ts`` does."""

    closing = False

    def __init__(self, device_id: str, *, presenter: bool) -> None:
        self.device_id, self.presenter = device_id, presenter
        self.backlog = 0
        self.written: list[Prepared] = []
        self.held: Any = None
        self.epoch = self.index = 0
        self.connection = self.connect()

    def connect(self) -> RelayConnection:
        self.connection = RelayConnection(
            wire=self,
            client_id=f"{self.device_id} {self.presenter}",
            device_id=self.device_id,
            presenter=self.presenter,
            local=False,
            last_heard=0.0,
        )
        return self.connection

    def write(self, prepared: Prepared) -> None:
        self.written.append(prepared)
        frame = codec.decode(prepared.text)
        if isinstance(frame, frames.State):
            self.held = frame.value
        else:
            assert isinstance(frame, frames.Change)
            assert (frame.epoch, frame.after) == (self.epoch, self.index)
            self.held = patch.apply(self.held, frame.patch)
        self.epoch, self.index = frame.epoch, frame.index

    def close(self, code: int, reason: str = "") -> None:
        raise AssertionError(reason)


class Room:
    """A stream that connects a state machine to pages."""

    def __init__(self, state: Any) -> None:
        self.loop = Loop()
        self.registry = Registry()
        self.stream = Stream(
            registry=self.registry, loop=cast(asyncio.AbstractEventLoop, self.loop)
        )
        self.machine = Machine()
        self.machine.state, self.machine.applied_index = state, 1
        self.stream.on_restored(1, self.machine)
        self.earlier = EarlierChanges(1)
        self.pages = [Page(device_id, presenter=presenter) for device_id, presenter in PEOPLE]
        for page in self.pages:
            self.join(page)

    def join(self, page: Page) -> None:
        self.registry.add(page.connect())
        held = {"epoch": page.epoch, "state_index": page.index}
        self.stream.join(page.connection, msgspec.structs.replace(HELLO, **held))

    def change(self, *operations: dict[str, Any]) -> None:
        machine = self.machine
        machine.applied_index += 1
        machine.state = patch.apply(machine.state, list(operations))
        changed = Changed(index=machine.applied_index, patch=list(operations))
        self.stream.on_applied(machine.applied_index, [changed])
        self.earlier.on_applied([changed])

    def take_over(self) -> None:
        """Move all pages to a new stream, as when a standby begins to host."""
        self.loop, self.registry = Loop(), Registry()
        self.stream = Stream(
            registry=self.registry, loop=cast(asyncio.AbstractEventLoop, self.loop)
        )
        self.stream.on_restored(1, self.machine, self.earlier)
        for page in self.pages:
            self.join(page)

    def flush(self) -> None:
        if self.loop.ring is not None:
            ring, self.loop.ring = self.loop.ring, None
            ring()

    def check(self) -> None:
        for page in self.pages:
            seen = view.view(self.machine.state, page.device_id, presenter=page.presenter)
            assert page.backlog or page.held == seen


STEPS = st.lists(
    CHANGES | st.sampled_from(["flush", "slow", "join", "resync", "takeover"]),
    min_size=1,
    max_size=12,
)


@pytest.mark.parametrize("kept", [150, 100_000])
@given(state=VALUES, steps=STEPS)
def test_every_page_holds_what_it_may_see(kept: int, state: Any, steps: list[Any]) -> None:
    with mock.patch.object(module, "CHANGES_KEPT_BYTES", kept):
        room = Room(state)
        for number, step in enumerate(steps):
            page = room.pages[number % len(PEOPLE)]
            match step:
                case "flush":
                    room.flush()
                    room.check()
                case "slow":
                    page.backlog = 0 if page.backlog else 10**9
                case "join":
                    room.join(page)
                case "takeover":
                    room.take_over()
                case "resync":
                    room.loop.now += 10.0
                    room.stream.resync(page.connection)
                case _:
                    room.change(operation(room.machine.state, *step))
        for page in room.pages:
            page.backlog = 0
        room.flush()
        room.check()


@given(state=VALUES, changes=st.lists(CHANGES, min_size=1, max_size=4))
def test_no_hidden_byte_is_sent(state: Any, changes: list[Any]) -> None:
    room = Room(mark(state))
    for change in changes:
        done = operation(room.machine.state, *change)
        if "value" in done:
            done["value"] = mark(done["value"], hidden="/_" in done["path"])
        room.change(done)
        room.flush()
    for page in room.pages[2:4]:
        assert not any(SECRET in prepared.text for prepared in page.written)


def test_a_change_is_encoded_once_for_all_if_nothing_in_it_is_hidden() -> None:
    room = Room({"count": 0, "_secret": 0, "_of": {"ada": 0}})
    room.change({"op": "replace", "path": "/count", "value": 1})
    room.flush()
    assert len({id(page.written[-1]) for page in room.pages}) == 1


def test_a_page_that_sees_nothing_of_a_change_is_sent_nothing(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(module, "CHANGES_KEPT_BYTES", 1_000)
    room = Room({"count": 0, "_of": {}})
    ada, ben, *_, presenter = room.pages
    room.change({"op": "add", "path": "/_of/ada", "value": "B"})
    room.flush()
    assert ada.held == {"count": 0, "mine": "B"}
    assert presenter.held == {"count": 0, "mine": "B", "_of": {"ada": "B"}}
    assert [len(page.written) for page in (ada, ben, presenter)] == [2, 1, 2]

    room.join(ben)  # it reconnects, already up to date
    assert len(ben.written) == 1

    for _ in range(20):  # enough to evict the changes after its index
        room.change({"op": "replace", "path": "/_of/ada", "value": "A" * 40})
        room.flush()
    assert 1 < len(ben.written) < 10
    assert all(isinstance(codec.decode(one.text), frames.Change) for one in ben.written[1:])
    room.join(ben)
    room.check()


def list_kinds(page: Page) -> list[type]:
    return [type(codec.decode(one.text)) for one in page.written]


def test_a_new_host_sends_guests_only_what_they_lack() -> None:
    room = Room({"count": 0, "_of": {}})
    ada, ben, *_, presenter = room.pages
    room.change({"op": "add", "path": "/_of/ada", "value": "B"})
    room.flush()
    room.change({"op": "add", "path": "/_of/ben", "value": "C"})
    room.machine.applied_index += 1  # an entry that changes nothing
    for page in room.pages:
        page.written.clear()
    room.take_over()
    room.check()
    assert list(map(list_kinds, (ada, ben, presenter))) == [[], [frames.Change], [frames.State]]

    room.take_over()
    assert list_kinds(presenter) == [frames.State]  # now it lacks nothing


def test_a_presenter_who_has_missed_a_takeovers_changes_sees_their_aliases() -> None:
    room = Room({"poll": {"_ftweb_alias": ["counts", "_all"], "counts": 0, "_all": 0}})
    room.change({"op": "replace", "path": "/poll/_all", "value": 1})
    room.take_over()
    assert [page.held["poll"]["counts"] for page in room.pages] == [0, 0, 0, 0, 1]

    presenter = room.pages.pop()
    room.take_over()
    room.change({"op": "replace", "path": "/poll/_all", "value": 2})
    room.join(presenter)
    assert presenter.held["poll"]["counts"] == 2
    room.change({"op": "replace", "path": "/poll/_all", "value": 3})
    room.flush()
    assert (presenter.held["poll"]["counts"], list_kinds(presenter)[-1]) == (3, frames.Change)


def test_private_answers_from_a_whole_class_take_linear_work() -> None:
    """Each device has a private part, and all see the count."""
    room = Room({"count": 0, "_of": {}})
    pages = [Page(f"device {number}", presenter=False) for number in range(500)]
    room.pages += pages
    for page in pages:
        room.join(page)
    for number, page in enumerate(pages, 1):
        room.change(
            {"op": "add", "path": f"/_of/{page.device_id}", "value": payload.clone("B")},
            {"op": "replace", "path": "/count", "value": number},
        )
    translated = mock.Mock(side_effect=view.translate)
    with mock.patch.object(view, "translate", translated):
        room.flush()
    room.check()
    assert translated.call_count <= 2 * 2 * 500, "each of what is his, the presenter of all"


def test_a_count_that_many_votes_raised_is_sent_once() -> None:
    room = Room({"counts": [0, 0], "_of": {}})
    for vote in range(1, 101):
        room.change(
            {"op": "add", "path": f"/_of/{'ada' if vote == 7 else vote}", "value": vote % 2},
            {"op": "replace", "path": f"/counts/{vote % 2}", "value": (vote + 1) // 2},
        )
    room.flush()
    ada, ben, *_ = room.pages
    assert (ada.held, ben.held) == ({"counts": [50, 50], "mine": 1}, {"counts": [50, 50]})
    assert ben.written[-1].text.count("replace") == 2


def test_the_same_path_is_another_place_once_a_list_has_shifted() -> None:
    room = Room([0])
    for op, value in (("replace", 1), ("add", 2), ("replace", 3)):
        room.change({"op": op, "path": "/0", "value": value})
    room.flush()
    assert room.pages[0].held == [3, 1]


@pytest.mark.parametrize("count,kind", [(100, frames.Change), (10_000, frames.State)])
def test_a_cut_arrives_as_removals_or_as_the_whole_state(count: int, kind: type) -> None:
    items = list(range(15_000))
    room = Room({"xs": items, "_of": {"ada": items[:200]}, "_key": items[:200]})
    runs = {"/xs": [5, count, 2, 1], "/_of/ada": [0, 50], "/_key": [0, 50]}
    room.change(*({"op": "cut", "path": path, "runs": runs[path]} for path in runs))
    room.flush()
    for page in room.pages:
        assert page.held == view.view(room.machine.state, page.device_id, presenter=page.presenter)
        assert type(codec.decode(page.written[-1].text)) is kind
        assert '"cut"' not in page.written[-1].text


@pytest.mark.parametrize("joins_first", [True, False])
@pytest.mark.parametrize("message_index, expected", [(3, 1), (4, 0)])
def test_a_late_message_skips_those_who_had_it_from_a_tab(joins_first, message_index, expected):
    room = Room({})
    wire = mock.Mock(backlog=0, closing=False)
    connection = Page("eve", presenter=False).connect()
    connection.wire, connection.came_from = wire, (1, 1)
    hello = msgspec.structs.replace(HELLO, epoch=1, message_index=message_index)
    room.registry.add(connection)
    room.stream.join(connection, hello)
    if not joins_first:
        room.registry.remove(connection)
    room.stream.on_restored(2, room.machine)
    room.stream.send_late([Sent(index=5, position=0, to=(connection.client_id,), payload="hi")])
    if not joins_first:
        room.registry.add(connection)
        room.stream.join(connection, hello)
    texts = [call.args[0].text for call in wire.write.call_args_list]
    assert sum('"hi"' in text for text in texts) == expected


@pytest.mark.parametrize(
    "withheld, expected",
    [(False, ["state", "message", "status"]), (True, ["status", "message"])],
)
def test_a_returning_client_learns_the_epoch_before_its_messages(withheld, expected):
    room = Room({})
    for page in room.pages:
        room.registry.remove(page.connection)
    room.stream.on_restored(2, room.machine)
    room.stream.status(
        frames.Status(epoch=2, term=1, host="a", successors=[], quorum=True, participants=0)
    )
    room.stream.withhold(withheld)
    room.stream.on_applied(2, [Sent(index=2, position=0, to=None, payload="hi")])
    connection = room.pages[0].connect()
    connection.wire = wire = mock.Mock(backlog=0, closing=False)
    room.stream.join(connection, msgspec.structs.replace(HELLO, epoch=1, state_index=1))
    sent = [msgspec.json.decode(call.args[0].text) for call in wire.write.call_args_list]
    assert [frame["type"] for frame in sent] == expected
