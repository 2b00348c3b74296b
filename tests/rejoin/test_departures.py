"""Reports from nodes that have left an epoch: which are kept, wanted and passed on."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ftweb.app.machine.lineage import OpenEpoch
from ftweb.limits import DEPARTURES
from ftweb.protocol.frames import FinalPosition
from ftweb.rejoin.departures import Departures


def left(node: str, epoch: int, index: int = 5) -> FinalPosition:
    return FinalPosition(node=node, epoch=epoch, term=2, index=index, voters=["a", "b", "c"])


@pytest.fixture
def departures() -> Departures:
    """The departures at a bridge that wants reports about epoch 7."""
    lineage = SimpleNamespace(wants=lambda one: one.epoch == 7)
    return Departures(SimpleNamespace(machine=SimpleNamespace(lineage=lineage)))


def test_each_epoch_that_a_node_has_left_counts(departures: Departures) -> None:
    """The only bridge that heard about one of them may have crashed."""
    assert not departures.record_own_reports("a", [left("a", 6)])
    assert departures.record_own_reports("a", [left("a", 6), left("a", 7), left("a", 9)])
    assert departures.list_needed([]) == [left("a", 7)]
    assert departures.list_needed([SimpleNamespace(left=[left("c", 7), left("c", 6)])]) == [
        left("a", 7),
        left("c", 7),
    ]


def test_a_report_about_another_node_is_ignored(departures: Departures) -> None:
    assert not departures.record_own_reports("a", [left("b", 7)])
    assert departures.list_needed([]) == []


def test_the_latest_report_wins(departures: Departures) -> None:
    departures.record_own_reports("a", [left("a", 7, index=5)])
    departures.record_own_reports("a", [left("a", 7, index=6)])
    assert departures.list_needed([]) == [left("a", 7, index=6)]


def test_the_number_of_reports_is_bounded(departures: Departures) -> None:
    for number in range(DEPARTURES + 3):
        departures.record_own_reports(f"n{number}", [left(f"n{number}", 7)])
    told = departures.list_needed([])
    assert len(told) == DEPARTURES
    assert told[0].node == "n3"


def test_the_bridges_own_former_nodes_count_as_departed(departures: Departures) -> None:
    departures.record_earlier_nodes(
        ["old"], OpenEpoch(epoch=7, term=3, index=8, voters=["old", "a", "b"])
    )
    (word,) = departures.list_needed([])
    assert (word.node, word.term, word.index) == ("old", 3, 8)


def test_invented_nodes_do_not_make_it_forget_where_members_run(departures: Departures) -> None:
    assert departures.claim_node("a", "phone", members=["a"])
    for number in range(2 * DEPARTURES):
        departures.claim_node(f"n{number}", "prankster", members=["a"])
    assert not departures.claim_node("a", "prankster", members=["a"])
    assert departures.claim_node("n0", "anybody", members=["a"])
