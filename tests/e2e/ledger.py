"""Streams of numbered votes from phones, and the check that each counted exactly once."""

from __future__ import annotations

import asyncio
import contextlib
from collections.abc import AsyncIterator, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from playwright.async_api import TimeoutError as PlaywrightTimeout

from tests.e2e.classroom import PATIENCE, Bridge, Classroom, Tab


class Acknowledged(NamedTuple):
    """An acknowledged vote, as the page recorded it."""

    number: int
    sent: float
    done: float
    """Both times are in ms since 1970, by this machine's clock."""
    term: int
    """The page's term when the acknowledgement arrived. A new host's status precedes its replies,
    so a higher term means that a new host had taken over."""


@dataclass(frozen=True, kw_only=True)
class Report:
    """The votes that one page cast, and their results."""

    client_id: str
    cast: int
    acknowledged: list[Acknowledged]
    refused: list[tuple[int, str, str]]
    vanished: Sequence[int] = ()
    """Acknowledged votes that the page saw in one state, and not in the next."""
    changed: Sequence[int] = ()
    """Votes of which ``onOutcome`` has told it."""


@dataclass(kw_only=True)
class Outcome:
    """Filled in when the streams have ended."""

    reports: list[Report] = field(default_factory=list)
    lost: list[tuple[str, int]] = field(default_factory=list)
    """Acknowledged, but not counted."""
    doubled: list[tuple[str, int]] = field(default_factory=list)
    invented: list[tuple[str, int]] = field(default_factory=list)
    """Counted, but never cast."""
    overtaken: list[tuple[str, int]] = field(default_factory=list)
    """Counted after a newer vote from the same page."""

    def assert_exactly_once(self) -> None:
        assert not self.lost
        assert not self.doubled
        assert not self.invented
        for report in self.reports:
            assert not report.refused, report.refused
            assert set(report.vanished) <= set(report.changed)
            assert len(report.acknowledged) == report.cast  # each got its answer in the end
            assert report.cast > 0

    def assert_in_order(self) -> None:
        """Assert that votes counted exactly once and in order. Only valid without a split."""
        self.assert_exactly_once()
        assert not self.overtaken

    def firsts(self, *, above_term: int) -> list[float]:
        """For each page, when its first vote was acknowledged in a term above ``above_term``."""
        return [
            min(vote.done for vote in report.acknowledged if vote.term > above_term)
            for report in self.reports
        ]

    def firsts_sent_after(self, moment: float) -> list[float]:
        """For each page, when the first vote sent after ``moment`` was acknowledged."""
        return [
            min(vote.done for vote in report.acknowledged if vote.sent > moment)
            for report in self.reports
        ]


async def report_of(tab: Tab, *, settled: bool = True) -> Report:
    """Stop a page's stream and read it. With ``settled``, wait for its last answers first."""
    await tab.evaluate("votes.stop()")
    if settled:
        async with asyncio.timeout(PATIENCE):
            await tab.evaluate("votes.settled()")
    got: dict[str, Any] = await tab.evaluate("votes.report()")
    return Report(
        client_id=got["clientId"],
        cast=got["cast"],
        acknowledged=[Acknowledged(*vote) for vote in got["acknowledged"]],
        refused=[(n, code, text) for n, code, text in got["refused"]],
        vanished=got["vanished"],
        changed=got["changed"],
    )


def compare(reports: Sequence[Report], ledger: dict[str, Any]) -> Outcome:
    """Compare the pages' own records with the replicated ledger."""
    counted: dict[str, dict[str, int]] = ledger["counted"]
    pages = {report.client_id for report in reports}
    overtaken = [(voter, number) for voter, number in ledger["overtaken"] if voter in pages]
    outcome = Outcome(reports=list(reports), overtaken=overtaken)
    for voter, numbers in counted.items():
        doubled = [(voter, int(number)) for number, times in numbers.items() if times != 1]
        outcome.doubled += doubled
    for report in reports:
        mine = counted.get(report.client_id, {})
        for vote in report.acknowledged:
            if str(vote.number) not in mine:
                outcome.lost.append((report.client_id, vote.number))
        never_cast = {int(number) for number in mine} - set(range(1, report.cast + 1))
        outcome.invented += [(report.client_id, number) for number in sorted(never_cast)]
    return outcome


async def _settled_state(reader: Tab, reports: Sequence[Report]) -> dict[str, Any]:
    """Read a page's state once it has all acknowledged votes, or after a timeout."""
    wanted = {report.client_id: len(report.acknowledged) for report in reports}
    with contextlib.suppress(PlaywrightTimeout):
        await reader.until(
            "Object.entries(x).every(([voter, votes]) =>"
            " Object.keys(connection.state.counted[voter] ?? {}).length >= votes)",
            5.0,
            wanted,
        )
    state: dict[str, Any] = await reader.evaluate("connection.state")
    return state


async def start_over(classroom: Classroom) -> None:
    """Empty the ledger and the pages' records, so that no earlier vote can satisfy a check."""
    for tab in classroom.tabs.values():
        await tab.until("globalThis.votes?.waiting.size === 0")
        await tab.evaluate("void Object.assign(votes, {next: 1, acknowledged: [], refused: []})")
    async with asyncio.timeout(PATIENCE):
        assert await classroom.presenter.send({"type": "clear"}) == {"cleared": True}
    await classroom.presenter.until("Object.keys(connection.state.counted).length === 0")


@contextlib.asynccontextmanager
async def voting(
    classroom: Classroom,
    tabs: Sequence[Tab],
    *,
    interval: int = 25,
    reader: Tab | None = None,
    at: Bridge | None = None,
) -> AsyncIterator[Outcome]:
    """Keep the tabs voting during the block. The outcome is filled in on exit.

    A tab that is closed or killed loses its record, so its votes are only checked for duplicates. A
    new client reads the ledger, ``at`` a bridge. Pass ``reader`` if no client can join.
    """
    for tab in tabs:
        await tab.evaluate("interval => votes.start(interval)", interval)
    for tab in tabs:
        await tab.until("votes.acknowledged.length > 0")
    outcome = Outcome()
    yield outcome
    left = [tab for tab in tabs if tab in classroom.tabs.values()]
    reports = await asyncio.gather(*(report_of(tab) for tab in left))
    if reader is None:
        state = (await classroom.script(at=at))["state"]
    else:
        state = await _settled_state(reader, reports)
    vars(outcome).update(vars(compare(reports, state)))
