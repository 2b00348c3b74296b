"""Which nodes a bridge asks for the requests that were acknowledged without it."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import msgspec
import pytest

from ftweb.epochs import Fork
from ftweb.errors import FrameError
from ftweb.limits import ID_CHARS, RECALL_CHARS
from ftweb.protocol import frames
from ftweb.rejoin.recall import RequestRecovery
from ftweb.relay.connection import Registry, RelayConnection
from tests.relay.test_directory import Paper, tab

FORK = Fork(epoch=7, term=3, index=40, base=1_000)


def request(serial: int) -> dict[str, Any]:
    return {"client_id": "client", "session": 5, "serial": serial, "request": "A", "reply": serial}


def left(node: str, *, index: int, term: int = 3, epoch: int = 7) -> frames.FinalPosition:
    return frames.FinalPosition(node=node, epoch=epoch, term=term, index=index)


def answer(*serials: int, last: bool = True, whole: bool = True) -> frames.Recalled:
    items = [request(serial) for serial in serials]
    return frames.Recalled(epoch=7, items=items, last=last, whole=whole)


class Bridge:
    """Uses ``RequestRecovery`` as the life of an epoch does."""

    def __init__(self) -> None:
        self.registry = Registry()
        self.taken: list[int] = []
        self.saves = True
        lineage = SimpleNamespace(forks=[FORK], bridges=[])
        self.machine = SimpleNamespace(guid="known", lineage=lineage)
        self.recovery = RequestRecovery(
            SimpleNamespace(machine=self.machine), SimpleNamespace(ignored_epochs=set)
        )

    def on_recalled(self, connection: RelayConnection, frame: frames.Recalled) -> None:
        if (items := self.recovery.read(connection, frame)) is not None:
            self.recovery.ask(connection, left("phone", index=42))  # as on every update
            self.taken += [item.serial for item in items if self.saves]
            self.recovery.finish(connection, frame, saved=self.saves)

    def tab(self, name: str) -> tuple[RelayConnection, Paper]:
        return tab(self.registry, name, local=False)


@pytest.fixture
def bridge() -> Bridge:
    return Bridge()


def test_a_node_with_a_longer_log_is_asked(bridge: Bridge) -> None:
    phone, told = bridge.tab("phone")
    bridge.recovery.ask(phone, left("phone", index=42))
    assert told.frames == [frames.Recall(epoch=7, term=3, index=40)]
    bridge.on_recalled(phone, answer(1, last=False))
    assert bridge.taken == [1], "nothing is kept until it is complete"
    bridge.on_recalled(phone, answer(2))
    assert bridge.taken == [1, 2]
    assert len(told.frames) == 1, "it is not asked again meanwhile"


def test_a_later_term_counts_more_than_a_higher_index(bridge: Bridge) -> None:
    phone, told = bridge.tab("phone")
    bridge.recovery.ask(phone, left("phone", term=4, index=38))
    assert len(told.frames) == 1


@pytest.mark.parametrize(
    "word",
    [
        left("phone", index=40),
        left("phone", term=2, index=90),
    ],
)
def test_a_node_with_nothing_new_is_not_asked(bridge: Bridge, word: frames.FinalPosition) -> None:
    phone, told = bridge.tab("phone")
    bridge.recovery.ask(phone, word)
    assert told.frames == []


def test_a_node_from_an_unknown_branch_is_asked_for_all_of_it(
    bridge: Bridge,
) -> None:
    phone, told = bridge.tab("phone")
    bridge.recovery.ask(phone, left("phone", epoch=9, index=7))
    assert told.frames == [frames.Recall(epoch=9, term=0, index=0)]


def test_a_node_is_asked_once_per_connection(bridge: Bridge) -> None:
    phone, told = bridge.tab("phone")
    for _ in range(3):
        bridge.recovery.ask(phone, left("phone", index=42))
    assert len(told.frames) == 1
    again, told = bridge.tab("phone")  # another socket
    bridge.recovery.ask(again, left("phone", index=42))
    assert len(told.frames) == 1


def test_recalled_entries_are_not_requested_again(bridge: Bridge) -> None:
    one, _ = bridge.tab("one")
    other, told = bridge.tab("other")
    bridge.recovery.ask(one, left("one", index=42))
    bridge.on_recalled(one, answer(1, 2))
    bridge.recovery.ask(other, left("other", index=42))
    assert told.frames == []
    bridge.recovery.ask(other, left("other", index=43))
    assert len(told.frames) == 1


@pytest.mark.parametrize("case", ["with a gap", "not saved"])
def test_others_are_asked_after_an_incomplete_or_unsaved_answer(bridge: Bridge, case: str) -> None:
    one, _ = bridge.tab("one")
    other, told = bridge.tab("other")
    bridge.saves = case != "not saved"
    bridge.recovery.ask(one, left("one", index=42))
    bridge.on_recalled(one, answer(1, 2, whole=case != "with a gap"))
    bridge.recovery.ask(other, left("other", index=42))
    assert len(told.frames) == 1


def test_an_answer_that_nobody_waits_for_is_dropped(bridge: Bridge) -> None:
    """For example, an answer to a request on the previous socket."""
    phone, _ = bridge.tab("phone")
    bridge.on_recalled(phone, answer(1))
    bridge.recovery.ask(phone, left("phone", index=42))
    bridge.on_recalled(phone, answer(1))
    bridge.on_recalled(phone, answer(2))
    assert bridge.taken == [1]


def handed(left: frames.FinalPosition | None, *serials: int, last: bool = True) -> frames.Recalled:
    items = [request(serial) for serial in serials]
    return frames.Recalled(epoch=9, items=items, last=last, whole=True, left=left)


def test_what_a_node_hands_in_when_it_ends_is_taken_unasked(bridge: Bridge) -> None:
    one, _ = bridge.tab("one")
    bridge.on_recalled(one, handed(left("one", epoch=9, index=7), 1, last=False))
    bridge.on_recalled(one, handed(None, 2))
    assert bridge.taken == [1, 2]


def test_a_hand_in_does_not_keep_others_from_being_heard(bridge: Bridge) -> None:
    """Anybody can claim any epoch. A request that arrives twice runs once."""
    one, _ = bridge.tab("one")
    other, told = bridge.tab("other")
    bridge.on_recalled(one, handed(left("one", epoch=9, index=2**40), last=True))
    bridge.recovery.ask(other, left("other", epoch=9, index=6))
    assert told.frames == [frames.Recall(epoch=9, term=0, index=0)]
    bridge.on_recalled(other, handed(left("other", epoch=9, index=6), 1))
    assert bridge.taken == [1]


def test_recalled_entries_are_not_taken_twice(bridge: Bridge) -> None:
    one, _ = bridge.tab("one")
    other, _ = bridge.tab("other")
    bridge.recovery.ask(one, left("one", index=42))
    bridge.on_recalled(one, answer(1, 2))
    for index in (42, 40):
        word = left("other", index=index)
        bridge.on_recalled(other, msgspec.structs.replace(answer(1, 2), left=word))
    assert bridge.taken == [1, 2]


def test_nobody_is_asked_until_the_forks_are_known(bridge: Bridge) -> None:
    """The bridge has just joined another epoch."""
    phone, told = bridge.tab("phone")
    bridge.machine.guid = ""
    bridge.recovery.ask(phone, left("phone", index=42))
    assert told.frames == []
    bridge.on_recalled(phone, handed(left("phone", epoch=9, index=7), 1))
    assert bridge.taken == [1], "what comes by itself is kept"
    bridge.machine.guid = "known"
    bridge.recovery.ask(phone, left("phone", index=42))
    assert told.frames == [frames.Recall(epoch=7, term=3, index=40)]


def test_a_hand_in_may_arrive_over_a_later_socket(bridge: Bridge) -> None:
    """There was no bridge when the node ended."""
    phone, _ = bridge.tab("another node by now")
    bridge.on_recalled(phone, handed(left("phone", epoch=9, index=7), 1))
    assert bridge.taken == [1]


def test_a_hand_in_with_mismatched_epochs_is_dropped(bridge: Bridge) -> None:
    phone, _ = bridge.tab("phone")
    bridge.on_recalled(phone, handed(left("phone", epoch=8, index=7), 1))
    assert bridge.taken == []


@pytest.mark.parametrize(
    "items",
    [
        [5],
        [{}],
        [{"client_id": "x", "session": "5", "serial": 1}],
        [request(0)],
        [request(1) | {"client_id": "x" * (ID_CHARS + 1)}],
        [request(1) | {"session": 10**30}],
    ],
)
def test_a_malformed_request_is_refused(bridge: Bridge, items: list[Any]) -> None:
    phone, _ = bridge.tab("phone")
    bridge.recovery.ask(phone, left("phone", index=42))
    with pytest.raises(FrameError):
        bridge.on_recalled(phone, frames.Recalled(epoch=7, items=items, last=True))
    assert bridge.taken == []


@pytest.mark.parametrize("field", ["request", "reply", "error"])
def test_an_oversized_piece_is_refused(bridge: Bridge, field: str) -> None:
    """Otherwise checking its proofs would block the bridge."""
    phone, _ = bridge.tab("phone")
    bridge.recovery.ask(phone, left("phone", index=42))
    text = "x" * RECALL_CHARS
    large = request(1) | {field: {"code": "no", "message": text} if field == "error" else text}
    piece = frames.Recalled(epoch=7, items=[request(2), large], last=False)
    bridge.on_recalled(phone, piece)
    assert bridge.taken == [2, 1]
    with pytest.raises(FrameError, match="at once"):
        bridge.on_recalled(phone, msgspec.structs.replace(piece, items=[large, request(3)]))
    assert bridge.taken == [2, 1]


def test_a_node_is_not_asked_again_for_a_log_with_a_gap(bridge: Bridge) -> None:
    phone, told = bridge.tab("phone")
    bridge.recovery.ask(phone, left("phone", index=42))
    bridge.on_recalled(phone, answer(1, whole=False))
    bridge.recovery.ask(phone, left("phone", index=42))
    assert len(told.frames) == 1
