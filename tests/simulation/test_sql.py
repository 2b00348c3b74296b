"""The SQL workload passes, and notices a database that goes wrong."""

from __future__ import annotations

import pytest

from ftweb.app.disk.head import DiskHead
from ftweb.simulation.checks.authors_app import SQL_APP
from ftweb.simulation.schedule.runner import run_seeds


def test_rows_survive_faults_and_merges() -> None:
    results = [result for result, _ in run_seeds([1, 2, 6], SQL_APP)]
    assert [result.violation for result in results] == [None] * 3
    assert all(result.votes for result in results)


def test_a_row_of_a_failed_request_is_found(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(DiskHead, "undo", lambda head: setattr(head, "_changes", None))
    monkeypatch.setattr(
        DiskHead, "undo_unowned_writes", lambda head: ""
    )  # it would undo the row too
    ((result, _),) = run_seeds([1], SQL_APP)
    assert result.violation.invariant == "the_rows_match_the_state"
