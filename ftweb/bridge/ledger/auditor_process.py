"""Runs the auditor in a child process (:mod:`ftweb.bridge.base.app_process`).

There the app's code can neither hold up a vote nor harm the bridge, and it gets only the processor
time that the class leaves. The child reads :class:`AuditorOrders` and then jobs from its standard
input, and answers each on its standard output, after it has saved the ledger. It ends with its
input.
"""

from __future__ import annotations

import asyncio
import io
import logging
import os
import signal
import subprocess
import sys
import tempfile
import zipfile
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import IO, Final

import msgspec

from ftweb.audit.auditor import Auditor
from ftweb.audit.jobs import Applied, AuditRound, Report, Resume
from ftweb.audit.ledger import Ledger, SignedResults
from ftweb.bridge.base.absent import load_app_as_in_tab
from ftweb.bridge.base.app_process import make_child_command, make_child_environment
from ftweb.bridge.ledger.storage import load_ledger, save_ledger
from ftweb.bridge.replica.inventory import seal_archived
from ftweb.errors import FtwebError
from ftweb.protocol.proof import Verifier
from ftweb.raft import EntryKind
from ftweb.replica.storage import Saved
from ftweb.tab.patches import apply_patches

_NICENESS: Final = 15
"""It gets 3 % of a core that others want."""

_LENGTH_BYTES: Final = 4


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


class _AuditorRequest(msgspec.Struct, frozen=True):
    job: AuditRound
    with_signed: bool


class AuditorProcess:
    """The bridge's end. One thread talks to the child, so jobs are done in order."""

    def __init__(self, orders: AuditorOrders) -> None:
        self._orders: AuditorOrders | None = orders
        self._folder = tempfile.TemporaryDirectory(prefix="ftweb-", ignore_cleanup_errors=True)
        self._thread = ThreadPoolExecutor(1, "auditor")
        self._child = subprocess.Popen(
            make_child_command(__name__, main.__name__, self._folder.name),
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,  # the app may print, and quote the data
            env=make_child_environment(Path(self._folder.name)),
            creationflags=getattr(subprocess, "BELOW_NORMAL_PRIORITY_CLASS", 0),
        )

    def submit(self, job: AuditRound, *, with_signed: bool = False) -> Future[Report]:
        """Begin a job. The future fails with ``FtwebError`` if the child does.

        Args:
            with_signed: the report shall have the signed results, which may be large.
        """
        orders, self._orders = self._orders, None
        messages = [] if orders is None else [msgspec.json.encode(orders)]
        messages.append(msgspec.json.encode(_AuditorRequest(job, with_signed)))
        return self._thread.submit(self._exchange, messages)

    def _exchange(self, messages: list[bytes]) -> Report:
        assert self._child.stdin is not None
        assert self._child.stdout is not None
        with suppress(OSError):  # it may have said why it has ended
            for message in messages:
                _write(self._child.stdin, message)
        if (answer := _read(self._child.stdout)) is None:
            raise FtwebError(f"Its process has ended with status {self._child.wait()}.")
        report: Report | str = msgspec.json.decode(answer, type=Report | str)
        if isinstance(report, str):
            raise FtwebError(report)
        return report

    def close(self) -> None:
        """End the child."""
        self._child.kill()
        self._thread.shutdown()
        with suppress(OSError):
            self._child.communicate()
        self._folder.cleanup()


def _write(pipe: IO[bytes], message: bytes) -> None:
    pipe.write(len(message).to_bytes(_LENGTH_BYTES) + message)
    pipe.flush()


def _read(pipe: IO[bytes]) -> bytes | None:
    """Return the next message, or None if the other side has ended."""
    length = int.from_bytes(pipe.read(_LENGTH_BYTES))
    message = pipe.read(length)
    return message if 0 < len(message) == length else None


def _make_auditor(orders: AuditorOrders, folder: Path) -> Auditor:
    if orders.app_dir is None:
        with zipfile.ZipFile(io.BytesIO(orders.app)) as bundle:
            bundle.extractall(folder / "app")
    token, app_dir = orders.presenter_token, Path(orders.app_dir or folder / "app")
    apply_patches("job", app_dir)
    return Auditor(
        load_app_as_in_tab(app_dir),
        load_ledger(Path(orders.data_dir)) or orders.ledger,
        verifier=Verifier(guid=orders.guid, presenter_token=token),
        bundle=orders.bundle,
        describe_file=lambda value: seal_archived(value, token)[0].to_dict(),
    )


def check_saved_log(orders: AuditorOrders, saved: Saved, folder: Path) -> Ledger:
    """Check the entries of a replica that its ledger has not seen, and return the new ledger.

    It saves nothing. It imports the app, so only a child process may call it.
    """
    snapshot, entries = saved.snapshot.data if saved.snapshot else None, list(saved.entries)
    commands = [entry for entry in entries if entry.kind is EntryKind.COMMAND]
    resume = Resume(epoch=saved.epoch, snapshot=snapshot, entries=entries)
    job = AuditRound(events=[resume, Applied(epoch=saved.epoch, entries=commands)])
    return asyncio.run(_make_auditor(orders, folder).run(job)).ledger


def _serve(source: IO[bytes], sink: IO[bytes], folder: Path) -> None:
    orders = msgspec.json.decode(_read(source) or b"", type=AuditorOrders)
    auditor, saved = _make_auditor(orders, folder), b""
    if sys.platform != "win32":
        os.nice(_NICENESS)
    with asyncio.Runner() as runner:
        while (message := _read(source)) is not None:
            request = msgspec.json.decode(message, type=_AuditorRequest)
            report = runner.run(auditor.run(request.job))
            if (encoded := msgspec.json.encode(report.ledger)) != saved:
                save_ledger(Path(orders.data_dir), saved := encoded)
            difference = report.ledger.difference
            if difference and difference.signed and not request.with_signed:
                difference.signed = SignedResults(state=None, agenda=None)
            _write(sink, msgspec.json.encode(report))


def main(folder: str) -> None:
    """Do the bridge's jobs until it ends. ``folder`` is for temporary files."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # the bridge has a last job after Ctrl-C
    logging.disable()  # handlers that have failed will fail again
    source, sink = os.fdopen(os.dup(0), "rb"), os.fdopen(os.dup(1), "wb")
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(2, 1)
    try:
        _serve(source, sink, Path(folder))
    except Exception as error:
        with suppress(OSError):
            _write(sink, msgspec.json.encode(f"{type(error).__name__}: {error}"))
