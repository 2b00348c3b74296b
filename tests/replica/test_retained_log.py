"""What a node remembers of an epoch that it has left."""

from __future__ import annotations

import tracemalloc
from typing import Any

import pytest

from ftweb.app import commands
from ftweb.app.machine.lineage import Lineage
from ftweb.limits import RECALL_CHARS
from ftweb.protocol import frames
from ftweb.raft import Entry, EntryKind
from ftweb.replica import retained_log
from ftweb.replica.retained_log import RetainedLog, branch, hand_in


def vote(index: int, *, term: int = 3, request: Any = "A") -> Entry:
    data = {
        "kind": "request",
        "at": 1,
        "client_id": "client",
        "session": 5,
        "serial": index,
        "acknowledged": 0,
        "request": request,
        "reply": index,
    }
    return Entry(index=index, term=term, kind=EntryKind.COMMAND, data=data)


def noop(index: int, *, term: int) -> Entry:
    return Entry(index=index, term=term, kind=EntryKind.NOOP)


def asked(*, term: int = 3, index: int = 2, epoch: int = 7) -> frames.Recall:
    return frames.Recall(epoch=epoch, term=term, index=index)


def serials(pieces: list[frames.Recalled]) -> list[int]:
    return [item["serial"] for piece in pieces for item in piece.items]


def test_it_answers_with_what_the_bridge_does_not_have() -> None:
    memory = RetainedLog()
    memory.close_epoch(7, [vote(index) for index in range(1, 6)])
    (piece,) = memory.answer(asked(index=2))
    assert serials([piece]) == [3, 4, 5]
    assert piece.last
    assert piece.whole
    assert piece.items[0]["request"] == "A"
    assert piece.items[0]["reply"] == 3


def test_entries_of_a_later_term_are_sent_even_at_lower_indexes() -> None:
    """The bridge's own last entries were never committed, and have been overwritten."""
    memory = RetainedLog()
    memory.close_epoch(7, [vote(1), vote(2), noop(3, term=4), vote(4, term=4)])
    (piece,) = memory.answer(asked(term=3, index=6))
    assert serials([piece]) == [4]
    assert piece.whole


def test_what_was_compacted_is_remembered() -> None:
    memory = RetainedLog()
    memory.add_compacted([vote(1), vote(2), vote(3)])
    memory.close_epoch(7, [vote(4)])
    (piece,) = memory.answer(asked(index=1))
    assert serials([piece]) == [2, 3, 4]
    assert piece.whole


def test_a_gap_is_reported() -> None:
    """A snapshot took the place of entries."""
    memory = RetainedLog()
    memory.add_compacted([vote(1), vote(2)])
    memory.close_epoch(7, [vote(5), vote(6)])
    (piece,) = memory.answer(asked(index=1))
    assert serials([piece]) == [2, 5, 6]
    assert not piece.whole


def test_only_the_previous_epoch_is_remembered() -> None:
    memory = RetainedLog()
    memory.close_epoch(7, [vote(1)])
    assert list(memory.answer(asked(epoch=8))) == []
    memory.close_epoch(8, [vote(9)])
    assert list(memory.answer(asked(epoch=7))) == []
    assert len(list(memory.answer(asked(epoch=8)))) == 1


@pytest.mark.parametrize("busy", [(), range(100), range(97), range(98, 100)])
def test_it_is_bounded(monkeypatch: pytest.MonkeyPatch, busy) -> None:
    monkeypatch.setattr(retained_log, "REMEMBERED_CHARS", 2_000)
    memory = RetainedLog()
    for index in range(1, 100):
        memory.add_compacted([vote(index, request="x" * 300)], busy=index in busy)
    memory.close_epoch(7, [])
    kept = serials(list(memory.answer(asked(index=0))))
    assert kept == list(range(kept[0], 100))
    assert 2 <= len(kept) <= 6


def test_retained_entries_take_little_memory() -> None:
    memory = RetainedLog()
    tracemalloc.start()
    memory.add_compacted(vote(index) for index in range(1, 5001))
    held, _ = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    assert held < 5000 * 100
    memory.close_epoch(7, [])
    assert serials(list(memory.answer(asked(index=0)))) == list(range(1, 5001))


def test_a_large_answer_is_split_to_fit_into_frames() -> None:
    memory = RetainedLog()
    memory.close_epoch(7, [vote(index, request="x" * 30_000) for index in range(1, 9)])
    pieces = list(memory.answer(asked(index=1)))
    assert serials(pieces) == list(range(2, 9))
    assert [piece.last for piece in pieces] == [False] * (len(pieces) - 1) + [True]
    assert all(len(piece.items) * 30_000 <= RECALL_CHARS + 30_000 for piece in pieces)


POSITION = frames.FinalPosition(node="n", epoch=7, term=3, index=9)


def lineage(*serials: int) -> Lineage:
    """The lineage of a provisional epoch with these serials in its journal."""
    made = Lineage()
    made.unheard, made.since = ["b"], 5
    for serial in serials:
        command = commands.parse(vote(serial).data)
        assert isinstance(command, commands.Request)
        made.record(command)
    return made


def test_a_whole_branch_is_its_journal_and_then_its_unapplied_entries() -> None:
    memory = RetainedLog()
    entries = [noop(7, term=3), vote(8), vote(9)]
    memory.close_epoch(7, entries, branch(lineage(3, 4, 8), entries[2:]))
    (piece,) = memory.answer(asked(term=0, index=0))
    assert serials([piece]) == [3, 4, 8, 9]
    assert piece.whole
    assert piece.left is None
    assert serials(list(memory.answer(asked(term=3, index=8)))) == [9], "of an ancestor"


def test_a_hand_in_carries_its_position_in_the_first_piece() -> None:
    pieces = list(hand_in(POSITION, branch(lineage(*range(3, 1_900)), [])))
    assert [piece.left for piece in pieces] == [POSITION] + [None] * (len(pieces) - 1)
    assert len(pieces) > 1
    assert serials(pieces) == list(range(3, 1_900))
    assert [piece.whole for piece in pieces][-1]


def test_an_empty_branch_hands_in_nothing() -> None:
    assert list(hand_in(POSITION, branch(Lineage(), [noop(7, term=3)]))) == []


def test_a_branch_whose_journal_was_dropped_is_not_whole() -> None:
    (piece,) = hand_in(POSITION, branch(Lineage(), [vote(9)]))
    assert serials([piece]) == [9]
    assert not piece.whole


@pytest.mark.parametrize("limit", ["JOURNAL_REQUESTS", "JOURNAL_CHARS"])
def test_no_more_is_handed_in_than_a_bridge_takes(
    limit: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    (item,), _ = branch(lineage(3), [])
    most = 3 if limit == "JOURNAL_REQUESTS" else 3 * item.weight
    monkeypatch.setattr(retained_log, limit, most)
    items, whole = branch(lineage(3, 4), [vote(8), vote(9)])
    assert [item.serial for item in items] == [3, 4, 8]
    assert not whole


def list_indexes(memory: RetainedLog, *, after: int = 0) -> list[tuple[int, int]]:
    pieces = memory.list_entries(20, [], after=after)
    return [(piece.epoch, entry.index) for piece in pieces for entry in piece.items]


def test_the_entries_of_all_epochs_are_listed_even_by_a_new_node() -> None:
    memory = RetainedLog()
    for epoch in (7, 8, 9):
        memory.close_epoch(epoch, [vote(10 * epoch), noop(10 * epoch + 1, term=4)])
    memory.add_compacted([vote(100)])
    successor = memory.make_successor(10, [vote(101)])
    expected = [(7, 71), (8, 80), (8, 81), (9, 90), (9, 91), (10, 100), (10, 101)]
    assert list_indexes(successor, after=70) == expected
    assert list(successor.answer(asked(epoch=9))) == []


def test_the_earlier_epochs_share_one_bound(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(retained_log, "REMEMBERED_CHARS", 2_000)
    memory = RetainedLog()
    for epoch in range(1, 20):
        memory.close_epoch(epoch, [vote(epoch, request="x" * 300)])
    assert list_indexes(memory) == [(epoch, epoch) for epoch in range(15, 20)]
