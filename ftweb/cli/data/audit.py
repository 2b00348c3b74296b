"""``ftweb audit``: runs a saved log again (:mod:`ftweb.app.host.rerun`), and reports what differs.

The log comes in parts: the audit log's, then the replica's own. Each must begin where the one
before it ends. If it does not, nobody can tell how its first state came about, and the report says
so. The data directory is only read.
"""

from __future__ import annotations

import asyncio
import json
import logging
import os
from collections.abc import Iterator
from contextlib import closing
from dataclasses import asdict, dataclass, field
from functools import partial
from itertools import chain, pairwise
from pathlib import Path
from typing import Final

import click
import msgspec

from ftweb.app import Machine, Server, commands
from ftweb.app.host.rerun import Rerun, UnconfirmedResult
from ftweb.app.state import payload
from ftweb.audit.repeating.blame import RunTrials, find_apps_faults
from ftweb.bridge.base.absent import load_app_as_in_tab
from ftweb.bridge.base.app_process import run_app_job
from ftweb.bridge.base.bundle import make_bundle
from ftweb.bridge.base.config import IDENTITY_FILE, load_identity
from ftweb.bridge.base.escapes import escape_controls
from ftweb.bridge.base.private import DATABASE_FILE, DIRECTORY_MODE, write_private
from ftweb.bridge.base.repeater import Repeater, stamp_files
from ftweb.bridge.data.database import read_database
from ftweb.bridge.replica.audit_log import AUDIT_FOLDER, read_audit_log
from ftweb.bridge.replica.migration import may_have_been_too_large
from ftweb.cli.checks.check import check_app
from ftweb.errors import AppLoadError, StorageError
from ftweb.protocol.proof import Verifier
from ftweb.raft import EntryKind
from ftweb.replica.storage import Saved

APP_FILE: Final = f"{AUDIT_FOLDER}/app"
"""Holds the path of the app that ran last."""


@dataclass(kw_only=True, slots=True)
class AuditReport:
    """The findings of an audit."""

    confirmed: int = 0
    wrong: list[str] = field(default_factory=list)
    not_covered: list[str] = field(default_factory=list)
    other_version: bool = False
    """Part of the log was written by another version of the app."""


class AuditJob(msgspec.Struct, frozen=True):
    """Asks a child process for :func:`audit`."""

    data_dir: bytes
    """Not text, since a path need not be valid Unicode."""
    bundle: str

    def run(self, app_dir: Path) -> AuditReport:
        logging.disable()  # handlers that failed originally will fail again
        data_dir = Path(os.fsdecode(self.data_dir))
        with closing(Repeater()) as repeater:
            run_trials = partial(repeater.run_trials, app_dir, imported=stamp_files(app_dir))
            server = load_app_as_in_tab(app_dir)
            return asyncio.run(audit(data_dir, server, self.bundle, run_trials))


def note_app(data_dir: Path, app_dir: Path) -> None:
    """Let a later audit find the app."""
    (data_dir / AUDIT_FOLDER).mkdir(DIRECTORY_MODE, exist_ok=True)
    write_private(data_dir / APP_FILE, os.fsencode(app_dir))


def run_audit(data_dir: Path, app_dir: Path | None, *, as_json: bool) -> int:
    """Run the command; return its exit status.

    Raises:
        FtwebError: the data or the app cannot be used.
    """
    if not all((data_dir / name).is_file() for name in (DATABASE_FILE, IDENTITY_FILE)):
        raise StorageError(f"{data_dir} is not a data directory of `ftweb run` or `ftweb bridge`.")
    if app_dir is None:
        if not (data_dir / APP_FILE).is_file():
            raise AppLoadError("Say which app wrote this log: --app APP_DIR.", code="app_missing")
        app_dir = Path(os.fsdecode((data_dir / APP_FILE).read_bytes()))
    check_app(app_dir)
    job = AuditJob(os.fsencode(data_dir.absolute()), make_bundle(app_dir).tab_sha256)
    report = run_app_job(app_dir, job, timeout=None, shows_output=True)  # a log may be long
    text = json.dumps(asdict(report)) if as_json else "\n".join(_for_people(report, app_dir))
    click.echo(escape_controls(text))
    return 1 if report.wrong else 3 if report.not_covered else 0


async def audit(
    data_dir: Path, server: Server, bundle: str, run_trials: RunTrials = lambda _: []
) -> AuditReport:
    """Check the saved log against an app. ``bundle`` is the hash of the app's bundle."""
    verifier, current = _read(data_dir)
    report, machine = AuditReport(), Machine()

    async def note_finding(
        rerun: Rerun, command: commands.Command, finding: UnconfirmedResult
    ) -> None:
        if finding.own is not None and may_have_been_too_large(command):
            report.not_covered.append(
                f"entry {finding.index}: its change was too large for the ftweb that logged it"
            )
        elif not (faults := await find_apps_faults(rerun, command, finding, run_trials)):
            (report.wrong if finding.wrong else report.not_covered).append(str(finding))
        elif (
            type(command) is commands.Request
            and command.error
            and finding.own
            and finding.own.error
        ):
            report.confirmed += 1  # it is refused either way, which is all that a class checks
        else:
            report.not_covered += [f"entry {finding.index}: {handler}" for handler in faults]

    for part, following in pairwise(chain(read_audit_log(data_dir), [current, None])):
        if part is None:
            continue
        if following and (following.epoch, following.snapshot) == (part.epoch, part.snapshot):
            continue  # the bridge stopped between archiving this part and dropping it
        before, machine = _content(machine), Machine()
        if part.snapshot is not None:
            machine.restore(part.snapshot.data)
            if _content(machine) != before:
                report.not_covered.append(
                    f"the state at entry {part.snapshot.last_index}: the entries that led to it "
                    "are not here"
                )
        rerun, skipped = Rerun(server, machine, verifier), 0
        for entry in part.entries:
            if entry.kind is not EntryKind.COMMAND:
                continue
            if entry.index > 1 and machine.version != server.version:
                machine.apply(entry.index, entry.data)
                skipped += 1
                continue
            if await rerun.apply(entry.index, entry.data, note_finding):
                continue
            if entry.index > 1 or machine.version != server.version:
                report.confirmed += len(commands.results(commands.parse(entry.data)))
            elif not payload.same(machine.state, server.initial_state):
                report.wrong.append("entry 1: its initial state is not the app's")
        if skipped:
            report.not_covered.append(f"{skipped} entries of the app's version {machine.version}")
        report.other_version |= machine.bundle not in ("", bundle)
    return report


def _content(machine: Machine) -> bytes:
    """Encode the parts of the machine that a new epoch does not change."""
    table = machine.sessions.copy()
    table.forget_replies()
    sessions = {**table.to_json(), "clock": 0}
    ours = [machine.helpers, machine.agenda.to_json(), machine.door.to_json()]
    return payload.encode([machine.state, sessions, *ours])


def _read(data_dir: Path) -> tuple[Verifier, Saved | None]:
    identity = load_identity(data_dir)
    with read_database(data_dir) as database:
        if database.loss:
            raise StorageError(
                f"{data_dir / DATABASE_FILE} {database.loss}.", code="storage_untrusted"
            )
    token = identity.presenter_token
    return Verifier(
        guid=identity.guid, presenter_token=token, accepts_replaced=True
    ), database.saved


def _for_people(report: AuditReport, app_dir: Path) -> Iterator[str]:
    yield from (f"WRONG        {line}" for line in report.wrong)
    yield from (f"not covered  {line}" for line in report.not_covered)
    yield (
        f"Checked against {app_dir}: {report.confirmed} confirmed, {len(report.wrong)} wrong, "
        f"{len(report.not_covered)} not covered."
    )
    if report.other_version:
        yield "The app's files have changed since this log began."
    if report.wrong and report.other_version:
        yield "That may be why results differ. Name the version that ran: --app APP_DIR."
    elif report.wrong:
        yield (
            "Most likely a host lied: those results do not vary here"
            " (docs/reference/strategies.md)."
        )
    yield "No audit sees requests that a host ignored, or whether its times and seeds were fair."
