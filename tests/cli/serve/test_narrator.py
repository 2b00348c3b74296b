"""The status lines that a running bridge prints."""

from __future__ import annotations

from typing import Any

from ftweb.cli.serve.narrator import BOOT_SECONDS, COUNT_SECONDS, Narrator


def report(
    host: str | None = None, *, clients: int = 0, term: int = 1, **other: Any
) -> dict[str, Any]:
    return {"host": host, "clients": clients, "epoch": 1, "term": term, **other}


def test_each_change_of_host_is_reported() -> None:
    narrator = Narrator(now=0.0)
    assert narrator.take(report(), 0.0) == []
    assert narrator.take(report("a" * 32), 1.0) == [
        "A browser tab hosts the app now (tab aaaaaaaa, term 1)."
    ]
    assert narrator.take(report("a" * 32), 2.0) == []
    assert "The host is gone; another tab takes over." in narrator.take(report(clients=2), 3.0)
    assert narrator.take(report("b" * 32, term=2), 4.0) == [
        "Another tab hosts the app now (tab bbbbbbbb, term 2)."
    ]
    assert narrator.take(report("a" * 32, term=3), 5.0) == [
        "Another tab hosts the app now (tab aaaaaaaa, term 3)."
    ]
    narrator.take(report(None, term=3), 6.0)
    assert narrator.take(report("a" * 32, term=4), 7.0) == [
        "The same tab hosts the app again (tab aaaaaaaa, term 4)."
    ]


def test_the_last_tab_leaves() -> None:
    narrator = Narrator(now=0.0)
    narrator.take(report("a" * 32), 0.0)
    (line,) = narrator.take(report(None), 1.0)
    assert line == "The host is gone, and nobody else is here: the next page that opens hosts."


def test_a_missing_host_is_reported_once_per_outage() -> None:
    narrator = Narrator(now=0.0)
    narrator.take(report(clients=2), 0.0)
    assert narrator.take(report(clients=2), BOOT_SECONDS - 1) == []
    (line,) = narrator.take(report(clients=2), BOOT_SECONDS)
    assert "No tab hosts the app. Open the presenter's page" in line
    assert narrator.take(report(clients=2), 10 * BOOT_SECONDS) == []
    narrator.take(report("a" * 32, clients=2), 301.0)
    narrator.take(report(clients=2), 302.0)
    assert narrator.take(report(clients=2), 303.0) == []
    assert "No tab hosts" in narrator.take(report(clients=2), 302.0 + BOOT_SECONDS)[0]


def test_head_count_changes_are_batched() -> None:
    narrator = Narrator(now=0.0)
    narrator.take(report("h"), 0.0)
    assert narrator.take(report("h", clients=1), 0.0) == ["1 page or script is connected (+1)."]
    lines = []
    for number in range(2, 31):
        lines += narrator.take(report("h", clients=number), number * COUNT_SECONDS / 30)
    assert lines == ["30 pages and scripts are connected (+29)."]
    assert narrator.take(report("h", clients=30), 100.0) == []
    assert narrator.take(report("h", clients=28), 101.0) == [
        "28 pages and scripts are connected (-2)."
    ]


def test_problems_are_reported_immediately_and_only_once() -> None:
    narrator = Narrator(now=0.0)
    narrator.take(report("a" * 32, quorum=True, storage="ok"), 0.0)
    (lost,) = narrator.take(report("a" * 32, quorum=False, storage="ok"), 0.1)
    assert "Too few" in lost
    assert narrator.take(report("a" * 32, quorum=False, storage="ok"), 0.2) == []
    (back,) = narrator.take(report("a" * 32, quorum=True, storage="ok"), 0.3)
    assert "again" in back
    (full,) = narrator.take(report("a" * 32, quorum=True, storage="failed"), 0.4)
    assert "cannot be saved" in full
    assert narrator.take(report("a" * 32, quorum=True, storage="failed"), 0.5) == []


def test_a_machine_that_is_catching_up_is_not_told_to_go_on_alone():
    def list_lines(**more):
        narrator = Narrator(now=0.0, continue_command="ftweb continue", is_native=True)
        return [line for now in (0, 60) for line in narrator.take({"quorum": False, **more}, now)]

    assert list_lines()[-1].endswith("ftweb continue")
    assert "presenter token has not been replaced" in list_lines()[-1]
    assert list_lines(catching_up=True) == []


def test_one_of_two_machines_is_told_what_it_needs_even_without_a_native_host():
    def list_lines(**more):
        narrator = Narrator(now=0.0, continue_command="ftweb continue")
        return [line for now in (0, 60) for line in narrator.take({"quorum": False, **more}, now)]

    rule, step = list_lines(machines=2)
    assert "stops while either is off" in rule
    assert step.endswith("go on without it: ftweb continue")
    assert list_lines() == []
