"""Runs the auditor in a child process (:mod:`ftweb.bridge.base.piped_child`).

There the app's code can neither hold up a vote nor harm the bridge, and it gets only the processor
time that the class leaves. The child reads :class:`AuditorOrders` and then jobs from its standard
input, and answers each on its standard output, after it has saved the ledger. It ends with its
input, or when a job is overdue: stuck in the app's code, it would outlive a bridge that was killed.
"""

from __future__ import annotations

import asyncio
import faulthandler
import io
import os
import subprocess
import sys
import zipfile
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing
from functools import partial
from pathlib import Path
from typing import Final

import msgspec

from ftweb.app.host.time_limit import start_watcher
from ftweb.audit.auditor import Auditor
from ftweb.audit.jobs import Applied, AuditRound, Report, Resume
from ftweb.audit.ledger import Ledger, SignedResults
from ftweb.bridge.base.absent import load_app_as_in_tab
from ftweb.bridge.base.piped_child import PipedChild, serve_parent
from ftweb.bridge.base.repeater import Repeater, stamp_files
from ftweb.bridge.ledger.storage import load_ledger, save_ledger
from ftweb.bridge.replica.inventory import seal_archived
from ftweb.protocol.proof import Verifier
from ftweb.raft import EntryKind
from ftweb.replica.storage import Saved
from ftweb.tab.patches import apply_patches

JOB_SECONDS: Final = 600.0
"""A job may be a whole lesson's entries, on a laptop that has no time to spare."""

_NICENESS: Final = 15
"""It gets 3 % of a core that others want."""


class AuditorOrders(msgspec.Struct, frozen=True, kw_only=True):
    """What the child needs to know. It has the presenter token, so it is no argument."""

    data_dir: str
    app_dir: str | None
    app: bytes
    """The whole bundle, on a laptop that does not have the app's folder."""
    bundle: str
    guid: str
    presenter_token: str
    ledger: Ledger
    """What to begin with if none is saved."""
    job_seconds: float = JOB_SECONDS


class _AuditorRequest(msgspec.Struct, frozen=True):
    job: AuditRound
    with_signed: bool


class AuditorProcess:
    """The bridge's end. One thread talks to the child, so jobs are done in order."""

    def __init__(self, orders: AuditorOrders) -> None:
        self._orders: AuditorOrders | None = orders
        self._thread = ThreadPoolExecutor(1, "auditor")
        self._child = PipedChild(main, flags=getattr(subprocess, "BELOW_NORMAL_PRIORITY_CLASS", 0))

    def submit(self, job: AuditRound, *, with_signed: bool = False) -> Future[Report]:
        """Begin a job. The future fails with ``FtwebError`` if the child does.

        Args:
            with_signed: the report shall have the signed results, which may be large.
        """
        orders, self._orders = self._orders, None
        messages = [] if orders is None else [msgspec.json.encode(orders)]
        messages.append(msgspec.json.encode(_AuditorRequest(job, with_signed)))
        return self._thread.submit(self._child.exchange, messages, Report)

    def close(self) -> None:
        """End the child."""
        self._child.kill()
        self._thread.shutdown()
        self._child.close()


def _make_auditor(orders: AuditorOrders, folder: Path, repeater: Repeater) -> Auditor:
    if orders.app_dir is None:
        with zipfile.ZipFile(io.BytesIO(orders.app)) as bundle:
            bundle.extractall(folder / "app")
    token, app_dir = orders.presenter_token, Path(orders.app_dir or folder / "app")
    apply_patches("job", app_dir)
    run_trials = partial(repeater.run_trials, app_dir, imported=stamp_files(app_dir))
    return Auditor(
        load_app_as_in_tab(app_dir),
        load_ledger(Path(orders.data_dir)) or orders.ledger,
        verifier=Verifier(guid=orders.guid, presenter_token=token),
        bundle=orders.bundle,
        describe_file=lambda value: seal_archived(value, token)[0].to_dict(),
        run_trials=run_trials,
    )


def check_saved_log(orders: AuditorOrders, saved: Saved, folder: Path) -> Ledger:
    """Check the entries of a replica that its ledger has not seen, and return the new ledger.

    It saves nothing. It imports the app, so only a child process may call it.
    """
    snapshot, entries = saved.snapshot.data if saved.snapshot else None, list(saved.entries)
    commands = [entry for entry in entries if entry.kind is EntryKind.COMMAND]
    resume = Resume(epoch=saved.epoch, snapshot=snapshot, entries=entries)
    job = AuditRound(events=[resume, Applied(epoch=saved.epoch, entries=commands)])
    with closing(Repeater()) as repeater:
        return asyncio.run(_make_auditor(orders, folder, repeater).run(job)).ledger


def _answer(folder: Path, messages: Iterator[bytes]) -> Iterator[bytes]:
    orders = msgspec.json.decode(next(messages, b""), type=AuditorOrders)
    start_watcher()  # first, since the app's threads are held back
    # Unlike a thread, this timer also runs while compiled code hangs.
    set_deadline = partial(faulthandler.dump_traceback_later, orders.job_seconds, exit=True)
    set_deadline()
    with closing(Repeater()) as repeater, asyncio.Runner() as runner:
        auditor, saved = _make_auditor(orders, folder, repeater), b""
        if sys.platform != "win32":
            os.nice(_NICENESS)
        for message in messages:
            set_deadline()
            request = msgspec.json.decode(message, type=_AuditorRequest)
            report = runner.run(auditor.run(request.job))
            if (encoded := msgspec.json.encode(report.ledger)) != saved:
                save_ledger(Path(orders.data_dir), saved := encoded)
            difference = report.ledger.difference
            if difference and difference.signed and not request.with_signed:
                difference.signed = SignedResults(state=None, agenda=None)
            faulthandler.cancel_dump_traceback_later()
            yield msgspec.json.encode(report)


def main(folder: str) -> None:
    """Do the bridge's jobs until it ends. ``folder`` is for temporary files."""
    serve_parent(partial(_answer, Path(folder)))
