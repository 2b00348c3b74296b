"""Reports from nodes that have left an epoch: which are kept, wanted and passed on."""

from __future__ import annotations

import pytest

from ftweb.app.lineage import Rest
from ftweb.limits import LEAVERS
from ftweb.protocol.frames import Left
from ftweb.rejoin.leavers import Leavers


def left(node: str, epoch: int, index: int = 5) -> Left:
    return Left(node=node, epoch=epoch, term=2, index=index, voters=["a", "b", "c"])


@pytest.fixture
def leavers() -> Leavers:
    """The leavers at a bridge that wants reports about epoch 7."""
    return Leavers(wants=lambda one: one.epoch == 7, elsewhere=lambda: [left("c", 7)])


def test_each_epoch_that_a_node_has_left_counts(leavers: Leavers) -> None:
    """The only bridge that heard about one of them may have crashed."""
    assert not leavers.note("a", [left("a", 6)])
    assert leavers.note("a", [left("a", 6), left("a", 7), left("a", 9)])
    assert leavers.told() == [left("a", 7)]
    assert leavers.wanted() == [left("a", 7), left("c", 7)]


def test_a_report_about_another_node_is_ignored(leavers: Leavers) -> None:
    assert not leavers.note("a", [left("b", 7)])
    assert leavers.told() == []


def test_the_latest_report_wins(leavers: Leavers) -> None:
    leavers.note("a", [left("a", 7, index=5)])
    leavers.note("a", [left("a", 7, index=6)])
    assert leavers.told() == [left("a", 7, index=6)]


def test_the_number_of_reports_is_bounded(leavers: Leavers) -> None:
    for number in range(LEAVERS + 3):
        leavers.note(f"n{number}", [left(f"n{number}", 7)])
    told = leavers.told()
    assert len(told) == LEAVERS
    assert told[0].node == "n3"


def test_the_bridges_own_former_nodes_count_as_leavers(leavers: Leavers) -> None:
    leavers.ended(["old"], Rest(epoch=7, term=3, index=8, voters=["old", "a", "b"]))
    (word,) = leavers.told()
    assert (word.node, word.term, word.index) == ("old", 3, 8)


def test_invented_nodes_do_not_make_it_forget_where_members_run(leavers: Leavers) -> None:
    assert leavers.runs_on("a", "phone", members=["a"])
    for number in range(2 * LEAVERS):
        leavers.runs_on(f"n{number}", "prankster", members=["a"])
    assert not leavers.runs_on("a", "prankster", members=["a"])
    assert leavers.runs_on("n0", "anybody", members=["a"])
