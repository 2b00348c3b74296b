"""Runs a rehearsal from the terminal, and saves its report.

Its data are in a temporary folder. It takes a class's port, since firewalls decide by port. It
reads nothing from the terminal: the buttons are on the laptop's page.
"""

from __future__ import annotations

import asyncio
import contextlib
import itertools
import json
import logging
import os
import sys
import tempfile
from pathlib import Path
from typing import Final

import click

from ftweb.bridge import BridgeConfig, Started
from ftweb.bridge.status.advice import likely_causes
from ftweb.bridge.status.firewall import read_firewall
from ftweb.cli.checks.check import check_app
from ftweb.cli.errors import is_debugging
from ftweb.cli.network import NetworkOptions
from ftweb.cli.rehearsal import verdict
from ftweb.cli.rehearsal.room import RehearsalRoom, StoppedError
from ftweb.cli.rehearsal.steps import rehearse
from ftweb.cli.serve import banner
from ftweb.cli.serve.run import open_page
from ftweb.cli.signals import treat_sigterm_as_ctrl_c
from ftweb.cli.terminal import logs_in_background
from ftweb.mdns.addresses import is_loopback

APP: Final = Path(__file__).with_name("app")


def run_rehearsal(*, host: str, port: int, as_json: bool) -> int:
    """Returns the exit status: 0 if everything was tried and worked.

    Raises:
        FtwebError: the port or the temporary folder cannot be used.
    """
    treat_sigterm_as_ctrl_c()
    network = NetworkOptions(host=host, port=port, no_mdns=is_loopback(host)).to_config_fields()
    facts = check_app(APP)

    def invite(started: Started) -> None:
        if not as_json:
            click.echo(banner.for_rehearsal(started, sys.stdout))
        if room.started is None:
            if as_json:
                click.echo(banner.as_json(started, data_dir=folder))
            if os.environ.get("BROWSER", "").lower() != "none":
                open_page(started.presenter_url)

    with tempfile.TemporaryDirectory(prefix="ftweb-", ignore_cleanup_errors=True) as folder:
        config = BridgeConfig.create(
            name=facts.name,
            app_dir=APP,
            data_dir=Path(folder),
            initial_state=facts.state,
            standbys=facts.standbys,
            on_quorum_loss=facts.options["on_quorum_loss"],
            copies=False,
            borrows_port=True,
            **network,
        )
        room = RehearsalRoom(config, invite)
        try:
            with logs_in_background(), contextlib.suppress(KeyboardInterrupt, StoppedError):
                if not is_debugging():  # the bridge would warn of the faults that are staged here
                    logging.getLogger("ftweb").setLevel(logging.ERROR)
                    logging.getLogger(__package__).setLevel(logging.INFO)
                asyncio.run(rehearse(room))
        finally:
            if room.started is not None:
                _conclude(room, room.started, as_json=as_json)
    return 0 if verdict.is_well(room.record) else 1


def _conclude(room: RehearsalRoom, started: Started, *, as_json: bool) -> None:
    record, firewall = room.record, read_firewall(started.port)
    report = verdict.report(record, firewall.state)
    if as_json:
        click.echo(json.dumps({**verdict.as_data(record), "report": report}))
        return
    click.echo(f"\n{verdict.as_text(record)}\n")
    if not (record.reached or record.phones):  # these name addresses, so the report lacks them
        click.echo("If phones have tried to join:")
        for cause in likely_causes(room.config, started.origins, firewall):
            click.echo(f"  - {cause.text} {cause.command}".rstrip())
        click.echo()
    click.echo(save(report, Path()))


def save(report: str, folder: Path) -> str:
    """Write the report into a new file. Returns what to tell the teacher."""
    paths = (folder / f"ftweb-rehearsal-{number}.txt" for number in itertools.count(1))
    try:
        path = next(path for path in paths if not path.exists()).absolute()
        with path.open("x", encoding="utf-8") as file:
            file.write(report)
    except OSError as error:
        return f"The report cannot be saved here ({error.strerror}). Copy it instead:\n\n{report}"
    return f"The report has no personal data, so you can attach it to a bug:\n  {path}"
