"""``ftweb dev``: runs an app on this machine only, and reloads it when a file is saved.

Each version is first imported in a separate process. If that fails, the error is reported with file
and line, and the previous version keeps running.
"""

from __future__ import annotations

import asyncio
import contextlib
import json
import os
import socket
import time
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import click

from ftweb.app.host.rerun import is_rerun_in_class
from ftweb.bridge import BridgeConfig, Started, serve
from ftweb.bridge.backups.restore import clear_data
from ftweb.bridge.base.bundle import Bundle, make_bundle
from ftweb.bridge.dev.playground import NAMES, PATH, Playground, server_part
from ftweb.bridge.replica.bootstrap import name_missing_keys
from ftweb.cli.checks.check import AppFacts
from ftweb.cli.checks.report import notes
from ftweb.cli.checks.requirements import PYPROJECT, WANTED
from ftweb.cli.datadir import data_dir_by_path
from ftweb.cli.network import check_port
from ftweb.cli.serve.run import app_to_check, open_page, presenter_page
from ftweb.cli.serve.saves import Stamps, read_app, saves, source_stamps
from ftweb.cli.signals import treat_sigterm_as_ctrl_c
from ftweb.cli.terminal import logs_in_background
from ftweb.errors import AppLoadError

HOST = "127.0.0.1"


@dataclass(frozen=True, kw_only=True, slots=True)
class DevOptions:
    app_dir: Path
    port: int
    """0 lets the system choose."""
    data: Path | None
    open_browser: bool
    as_json: bool


@dataclass(frozen=True, kw_only=True, slots=True)
class StartMode:
    """How the bridge starts."""

    first: bool = False
    fresh: bool = False
    """Discard the saved data."""
    state: Any = None
    """Replaces the app's initial state on a fresh start."""


def develop(options: DevOptions) -> None:
    """Run an app in development mode until SIGINT or SIGTERM.

    Raises:
        FtwebError: the port or the data directory cannot be used.
        AppLoadError: there is no app.
    """
    if options.port == 0:
        with socket.create_server((HOST, 0)) as free:
            options = replace(options, port=free.getsockname()[1])
    check_port(HOST, options.port)
    start: StartMode | None = StartMode(first=True)
    with logs_in_background(), contextlib.suppress(KeyboardInterrupt):
        while start is not None:
            treat_sigterm_as_ctrl_c()  # each bridge resets it
            start = asyncio.run(_Run(options).serve(start))
    if not options.as_json:
        click.echo("Stopped. The same command resumes with the same state.")


class _Run:
    """The bridge from one start to the next."""

    def __init__(self, options: DevOptions) -> None:
        self._options = options
        self._app_dir = options.app_dir.absolute()
        self._stop = asyncio.Event()
        self._playground = Playground(stop=self._stop, app_dir=self._app_dir)
        self._noted: list[str] = []

    async def serve(self, start: StartMode) -> StartMode | None:
        """Serve until stopped. Return how to restart, or None to exit."""
        stamps = source_stamps(self._app_dir)
        try:
            return await self._serve(start, stamps)
        except AppLoadError as error:
            # A script (--json) waits for the first line, so it gets the error instead.
            fatal = self._options.as_json or error.code == "app_missing"
            if (start.first and fatal) or not self._app_dir.is_dir():
                raise
            _say(f"{error.message} The app starts once you fix that.")
        async with contextlib.aclosing(saves(self._app_dir, stamps, self._options.data)) as saved:
            await anext(saved)
        return start

    async def _serve(self, start: StartMode, stamps: Stamps) -> StartMode | None:
        facts, bundle = await read_app(self._app_dir)
        data_dir = self._options.data or data_dir_by_path(self._app_dir, "dev")
        if start.fresh:
            clear_data(data_dir)
        self._playground.repeats.switch(on=_is_checked(facts))
        await self._note(facts, bundle)
        config = BridgeConfig.create(
            name=facts.name,
            app_dir=self._app_dir,
            data_dir=data_dir,
            initial_state=facts.state if start.state is None else start.state,
            version=facts.version,
            on_quorum_loss=facts.options["on_quorum_loss"],
            standbys=facts.standbys,
            sealed=facts.sealed,
            ack=facts.options["ack"],
            helpers=() if facts.options["hosting"] == "trusted" else None,
            serves_http=facts.serves_http,
            checks=app_to_check(self._app_dir, facts),
            bundle=self._playground.prepare(bundle),
            host=HOST,
            port=self._options.port,
            names=NAMES,
            fronted=True,
            copies=False,
            mdns=False,
        )

        def ready(started: Started) -> None:
            self._announce(started, first=start.first, web=facts.serves_http)
            self._warn_of_missing_keys(facts)

        def on_moved(started: Started) -> None:
            self._playground.join_at(_join_path(started))

        watching = asyncio.create_task(self._watch(facts, bundle, stamps))
        trying = asyncio.create_task(self._playground.repeats.run())
        try:
            signalled = await serve(
                config,
                on_ready=ready,
                on_moved=on_moved,
                playground=self._playground,
                stop=self._stop,
            )
        finally:
            watching.cancel()
            trying.cancel()
            await asyncio.wait([watching, trying])
        if signalled:
            return None
        if self._playground.wants_restart:
            return StartMode(fresh=True, state=self._playground.restart_state)
        return StartMode()

    def _announce(self, started: Started, *, first: bool, web: bool) -> None:
        presenter = f"{presenter_page(self._app_dir)}#{started.presenter_url.partition('#')[2]}"
        join = _join_path(started)
        self._playground.room = {"name": started.name, "presenter": presenter, "join": join}
        page = f"{started.local_url.rstrip('/')}{PATH}"
        if self._options.as_json:
            if first:
                room = self._playground.room
                click.echo(json.dumps({**room, "port": started.port, "playground": page}))
            return
        site = f"  Web app      http://{HOST}:{started.port}/\n" if web else ""
        click.echo(
            f"{started.name} runs on this machine only. It reloads when you save.\n\n"
            f"  Playground   {page}\n{site}\nPress Ctrl-C to stop."
        )
        if first and self._options.open_browser and os.environ.get("BROWSER", "").lower() != "none":
            open_page(page)

    async def _watch(self, running: AppFacts, bundle: Bundle, stamps: Stamps) -> None:
        """Reload the app on each save, or report its error. The arguments describe the version that
        the bridge started with."""
        facts, latest, checked = running, bundle.sha256, server_part(bundle)
        fixed = _list_restart_settings(running, bundle)
        async for saved in saves(self._app_dir, stamps, self._options.data):
            names = ", ".join(saved)
            try:
                bundle = make_bundle(self._app_dir)
                unchecked = server_part(bundle) != checked
                # Code that was refused may have been read in the middle of this very save.
                code_saved = any(name.endswith(".py") for name in saved)
                check_again = WANTED in saved or PYPROJECT in saved or (unchecked and code_saved)
                if bundle.sha256 == latest and not check_again:
                    continue  # the file is not in the bundle, such as a page's build source
                latest = bundle.sha256
                if unchecked or check_again:
                    # Trials import the saved files, so they wait until these are the ones that run.
                    self._playground.repeats.switch(on=False)
                    facts, bundle = await read_app(self._app_dir)
                    latest, checked = bundle.sha256, server_part(bundle)
                if _list_restart_settings(facts, bundle) == fixed:
                    self._playground.reload_app(bundle, names)
            except AppLoadError as error:
                _say(error.message)
                self._playground.refuse(error.message)
                continue
            if _list_restart_settings(facts, bundle) != fixed:
                _say(f"{names}: restarting the bridge.")
                self._stop.set()
                return
            self._playground.repeats.switch(on=_is_checked(facts))
            _say(f"{names} taken up.")
            if code_saved:
                self._warn_of_missing_keys(facts)
            await self._note(facts, bundle)

    def _warn_of_missing_keys(self, facts: AppFacts) -> None:
        if missing := name_missing_keys(self._playground.get_state(), facts.state):
            _say(
                f"The state is kept, and lacks {missing} from the initial state. Handlers may "
                "fail until you press Start afresh in the playground."
            )

    async def _note(self, facts: AppFacts, bundle: Bundle) -> None:
        """Name the likely mistakes that the last version did not have."""
        before = self._noted
        self._noted = await asyncio.to_thread(notes, self._app_dir, facts, bundle)
        for note in self._noted:
            if note not in before:
                _say(f"Note: {note}")


def _is_checked(facts: AppFacts) -> bool:
    has_disk = bool(facts.databases or facts.folders)
    return is_rerun_in_class(facts.audits, facts.options["replication"], has_disk=has_disk)


def _join_path(started: Started) -> str:
    return started.join_url.removeprefix(started.urls[0].rstrip("/"))


def _list_restart_settings(facts: AppFacts, bundle: Bundle) -> tuple[Any, ...]:
    """The settings that need a restart. Active replication adds the code, since all replicas must
    run the same version. So does a database, which the code may migrate. The playground learns the
    presenter's page only at a start."""
    whole = facts.options["replication"] == "active" or facts.databases or facts.folders
    code = server_part(bundle) if whole else None
    return (
        code,
        facts.name,
        facts.version,
        facts.options,
        facts.standbys,
        facts.sealed,
        facts.serves_http,
        facts.packages,
        next((name for name in ("presenter.html", "index.html") if name in bundle.pages), None),
    )


def _say(text: str) -> None:
    click.echo(f"{time.strftime('%H:%M:%S')}  {text}", err=True)
