"""Gives the auditor its work in rounds, and acts on each report.

- A phone that has logged a wrong result is barred from hosting (:mod:`ftweb.relay.trust`).
- A handler that is not repeatable is reported instead.
- Taking the signed results begins an epoch with them, as an upgrade does. The data before that is
  kept as a dated copy.
- A bridge asks the others, in turn, about the parts that it could not check. It takes their verdict
  where they have the same content. It does the same with a backup that a presenter opens.
- An auditor that fails is started again, after ever longer pauses. The class does not depend on it.
"""

from __future__ import annotations

import asyncio
import contextlib
import logging
import time
from collections.abc import Callable
from concurrent.futures import Future
from functools import partial
from itertools import islice
from typing import Final

import msgspec

from ftweb.app import Machine
from ftweb.audit.jobs import AuditRound, Report
from ftweb.audit.ledger import (
    OPEN_TO_OTHERS,
    Ledger,
    PartVerdict,
    SignedResults,
    Verdict,
    choose_worst,
)
from ftweb.audit.trail import Trail
from ftweb.bridge.base.bundle import Bundle
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.data.checked import LEDGER_SECONDS
from ftweb.bridge.data.settled import mark_as_settled_work
from ftweb.bridge.ledger.auditor_process import JOB_SECONDS, AuditorOrders, AuditorProcess
from ftweb.bridge.ledger.storage import load_ledger, save_ledger
from ftweb.bridge.maintenance.upgrade import save_upgrade_copy
from ftweb.bridge.member import Member
from ftweb.bridge.notices.difference import SIGNED, make_notice
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.bridge.rescue.takeover import is_just_rescued
from ftweb.errors import FtwebError
from ftweb.protocol import codec, frames
from ftweb.rejoin.life import Listening
from ftweb.relay.connection import Registry
from ftweb.relay.news import News
from ftweb.replica.storage import Saved

_log = logging.getLogger(__name__)

ROUND_SECONDS: Final = 1.0
"""The pause between two rounds, unless somebody waits. Each round writes the ledger."""

QUICK_SECONDS: Final = 0.1
"""How often the bridge looks whether a round is due."""

BUSY_RATE: Final = 50
"""Rounds wait while more entries than this come in a second, but at most for BUSY_SECONDS."""

BUSY_SECONDS: Final = 10.0

VERDICT_SECONDS: Final = 10.0
"""How long a page waits for the auditor."""

BLOCKING_SECONDS: Final = 3.0
"""How long the whole bridge waits for it, to take the signed results."""

STOP_SECONDS: Final = 15.0
"""How long a stopping bridge waits for it. What it has not checked by then stays "missed", and on a
busy laptop it needs seconds just to start."""

RETRY_SECONDS: Final = (2.0, 600.0)
"""The first and the longest pause after the auditor has failed."""

ASK_SECONDS: Final = 2.0
"""How often another bridge is asked for its verdicts."""

ASKED_PARTS: Final = 2_000
"""How many are asked for at once. The answer must fit in a frame."""


class Auditing:
    """One bridge's auditor, with what it has last reported.

    Args:
        saved: the replica as it was before the bridge began an epoch from it.
    """

    def __init__(
        self,
        config: BridgeConfig,
        bundle: Bundle,
        *,
        member: Member,
        registry: Registry,
        storage: SqliteStorage,
        saved: Saved | None,
    ) -> None:
        self._config, self._bundle, self._storage = config, bundle, storage
        self._unrepeatable = member.unrepeatable
        self._relay, self._loop = member.relay, asyncio.get_running_loop()
        self._trail = Trail(
            replica=member.replica,
            relay=member.relay,
            registry=registry,
            loop=self._loop,
            saved=saved,
        )
        if (ledger := load_ledger(config.data_dir)) is None:
            is_earlier = saved is not None and not is_just_rescued(config.data_dir)
            ledger = Ledger(unknown="earlier" if is_earlier else "missed")
            save_ledger(config.data_dir, msgspec.json.encode(ledger))
        self._ledger = ledger
        self._relay.trust.barred = frozenset(ledger.barred)
        self._relay.on_verdicts = self._hear_bridge
        self._process: AuditorProcess | None = None
        self._running: Future[Report] | None = None
        self._is_wanted, self._has_reported = asyncio.Event(), asyncio.Event()
        self._others: dict[str, PartVerdict] = {}
        self._backed_up: dict[str, PartVerdict] = {}
        self._answer: frames.Answer | None = None
        self._terms = self._asked = 0
        self._asked_at = 0.0

    # --- for presenters -----------------------------------------------------------------------

    @property
    def notices(self) -> list[frames.Notice]:
        """The notice of a difference, until a presenter has answered it."""
        difference = self._ledger.difference
        return [] if difference is None else [make_notice(difference)]

    def take_answer(self, answer: frames.Answer) -> bool:
        """Note an answer to any notice. Return True if other bridges must not act on it too."""
        if not any(notice.id == answer.notice for notice in self.notices):
            return False
        self._answer = answer
        self._is_wanted.set()
        return answer.choice == SIGNED

    async def list_verdicts(self) -> dict[str, Verdict]:
        """Return the verdicts once all that the replica has applied by now is checked."""
        trail, life = self._trail, self._relay.life
        is_whole = trail.is_whole and not (life.replaying or isinstance(life.phase, Listening))
        awaited = trail.added
        await self._wait_until(lambda: trail.handled >= awaited, VERDICT_SECONDS)
        least: Verdict = "checked" if is_whole and trail.handled >= awaited else "pending"
        verdicts = self._ledger.list_verdicts()
        return {key: choose_worst(verdict, least) for key, verdict in verdicts.items()}

    async def adopt_verdicts(self, records: dict[str, PartVerdict]) -> None:
        """Take a backup's verdicts on the same content, and wait until the ledger has them."""
        self._backed_up = self._backed_up | records  # a new one, since a round may have the old
        await self._wait_until(lambda: not self._backed_up, VERDICT_SECONDS)

    async def wait_for_ledger(self) -> None:
        """Wait until a backup would lose no verdict (:mod:`ftweb.bridge.data.checked`)."""
        trail, awaited = self._trail, self._trail.added

        def is_ready() -> bool:
            if trail.handled == trail.added:
                return True
            ledger = self._ledger
            return trail.handled >= awaited and trail.has_log_after(ledger.epoch, ledger.index)

        await self._wait_until(is_ready, LEDGER_SECONDS)

    async def _wait_until(self, is_done: Callable[[], bool], seconds: float) -> None:
        """Hurry the auditor until a condition holds, or the time is up."""
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                while not is_done():
                    self._is_wanted.set()
                    await self._has_reported.wait()

    # --- rounds -------------------------------------------------------------------------------

    async def run(self) -> None:
        """Do rounds until cancelled, and then check the last entries."""
        try:
            await self._do_rounds()
        finally:
            self._close()

    async def _do_rounds(self) -> None:
        pause = RETRY_SECONDS[0]
        while True:
            await self._wait_for_turn()
            try:
                await self._do_round()
            except Exception as error:  # whatever a host has sent must not end the bridge
                _log.warning("Results are not being checked. %s", str(error) or "It took too long.")
                self._end_process()
                await asyncio.sleep(pause)
                pause = min(2 * pause, RETRY_SECONDS[1])
                self._trail.start_over(self._storage.load())
            self._ask_a_bridge()

    async def _wait_for_turn(self) -> None:
        """Wait until a round is due. A low priority alone would still slow a burst of votes down,
        since cores share their caches and a laptop's heat."""
        trail, clock = self._trail, self._loop.time
        began = clock()
        while not trail.is_nearly_full:
            added, before = trail.added, clock()
            await asyncio.sleep(QUICK_SECONDS)
            is_busy = trail.added - added > BUSY_RATE * (clock() - before)
            waited = clock() - began
            if self._is_wanted.is_set() or waited >= BUSY_SECONDS:
                break
            if not is_busy and (trail.is_far_behind or waited >= ROUND_SECONDS):
                break
        self._is_wanted.clear()

    def _close(self) -> None:
        deadline = time.monotonic() + STOP_SECONDS
        with contextlib.suppress(FtwebError, OSError):
            if self._running is not None:
                self._finish(self._running.result(STOP_SECONDS))
            is_due = self._process is not None or self._trail.has_results
            while is_due and (job := self._trail.make_job()).events:
                self._finish(self._begin(job).result(max(0, deadline - time.monotonic())))
        self._end_process()

    async def _do_round(self) -> None:
        if self._answer is not None and self._answer.choice == SIGNED and self._process is not None:
            self._take_signed_results()
        answer, job = self._answer, self._trail.make_job()
        closes = answer.notice if answer is not None and answer.choice != SIGNED else ""
        has_new_hosts = self._ledger.difference is not None and len(job.terms) != self._terms
        if not (job.events or closes or self._others or self._backed_up or has_new_hosts):
            return
        job = msgspec.structs.replace(
            job, others=self._others, backed_up=self._backed_up, closes=closes
        )
        self._others, self._terms = {}, len(job.terms)
        # Shielded, since _close() takes the report of a round that is cancelled.
        reported = asyncio.shield(asyncio.wrap_future(self._begin(job)))
        self._finish(await asyncio.wait_for(reported, JOB_SECONDS))
        if self._backed_up is job.backed_up:
            self._backed_up = {}

    def _begin(self, job: AuditRound, *, with_signed: bool = False) -> Future[Report]:
        config = self._config
        self._process = self._process or AuditorProcess(
            AuditorOrders(
                data_dir=str(config.data_dir.absolute()),
                app_dir=str(config.app_dir.absolute()) if config.app_dir else None,
                app=b"" if config.app_dir else self._bundle.data,
                bundle=self._bundle.tab_sha256,
                guid=config.guid,
                presenter_token=config.identity.presenter_token,
                ledger=Ledger(unknown=self._ledger.unknown),
            )
        )
        self._running = self._process.submit(job, with_signed=with_signed)
        return self._running

    def _finish(self, report: Report) -> None:
        self._running, self._ledger = None, report.ledger
        self._trail.finish_job(report)
        self._unrepeatable.add(report.unrepeatable)
        if report.ledger.difference is None:
            self._answer = None
        if (barred := frozenset(report.ledger.barred)) != self._relay.trust.barred:
            self._relay.trust.barred = barred
            self._relay.announce(News.TRUST)
        self._has_reported.set()
        self._has_reported = asyncio.Event()

    def _end_process(self) -> None:
        process, self._process, self._running = self._process, None, None
        if process is not None:
            process.close()

    def _take_signed_results(self) -> None:
        """Begin an epoch with the signed results, unless the auditor lags or the bridge is busy.

        This blocks the bridge, since no entry may come between those results and the new epoch.
        """
        trail, life = self._trail, self._relay.life
        if trail.is_far_behind or life.replaying or not trail.is_whole:
            return
        self._finish(self._begin(trail.make_job()).result(BLOCKING_SECONDS))
        if trail.handled < trail.added or self._answer is None:
            return
        last = AuditRound(events=[trail.list_unapplied()])
        self._finish(self._begin(last, with_signed=True).result(BLOCKING_SECONDS))
        self._answer, difference = None, self._ledger.difference
        try:
            if difference is not None and difference.signed is not None:
                copy = save_upgrade_copy(self._storage, self._config)
                revise = partial(_replace_results, difference.signed)
                life.begin_revised_epoch(partial(mark_as_settled_work, change=revise))
                _log.info("Took the signed results. The data before that is in %s.", copy)
                self._answer = frames.Answer(notice=difference.id)
                return
        except FtwebError as error:
            _log.error("The signed results could not be taken. %s", error.message)
        trail.on_restored()  # the auditor is ahead of the replica

    # --- other bridges ------------------------------------------------------------------------

    def _ask_a_bridge(self) -> None:
        if self._loop.time() - self._asked_at < ASK_SECONDS:
            return
        self._asked_at, records = self._loop.time(), self._ledger.records
        wanted = (key for key, record in records.items() if record.verdict in OPEN_TO_OTHERS)
        if (keys := list(islice(wanted, ASKED_PARTS))) and (
            others := [other for other in self._relay.others() if other.audits]
        ):
            self._asked += 1
            asked = frames.LinkVerdicts(bridge=self._relay.info.bridge, asks=keys)
            self._relay.links.send(others[self._asked % len(others)].bridge, codec.encode(asked))

    def _hear_bridge(self, frame: frames.LinkVerdicts) -> None:
        own = self._ledger.records
        if known := {key: own[key] for key in frame.asks if key in own}:
            answer = frames.LinkVerdicts(
                bridge=self._relay.info.bridge, records=msgspec.to_builtins(known)
            )
            self._relay.links.send(frame.bridge, codec.encode(answer))
        with contextlib.suppress(msgspec.ValidationError):  # the frame does not check its records
            for key, record in msgspec.convert(frame.records, dict[str, PartVerdict]).items():
                if key in own and own[key].digest == record.digest and own[key] != record:
                    self._others[key] = record
                    self._is_wanted.set()


def _replace_results(signed: SignedResults, machine: Machine) -> None:
    machine.state = signed.state
    machine.agenda.load(signed.agenda)
