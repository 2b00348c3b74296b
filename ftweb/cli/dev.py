"""``ftweb dev``: runs an app on this machine only, and takes up what is saved.

Each version is imported in a process of its own first. One that cannot be is told with file and
line, and the one before it goes on.
"""

from __future__ import annotations

import asyncio
import contextlib
import json
import os
import shutil
import signal
import socket
import time
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import click
from watchfiles import DefaultFilter, awatch

from ftweb.app.loader import KEPT
from ftweb.bridge import BridgeConfig, Started, serve
from ftweb.bridge.base.bundle import Bundle, make_bundle
from ftweb.bridge.playground import NAMES, PATH, Playground, server_part
from ftweb.cli.check import AppFacts, check_app
from ftweb.cli.datadir import default_data_dir
from ftweb.cli.packages import WANTED
from ftweb.cli.run import app_to_check, check_port, open_page, presenter_page, set_up_logs
from ftweb.errors import AppLoadError

HOST = "127.0.0.1"

_SOURCE = DefaultFilter(ignore_dirs=(*DefaultFilter.ignore_dirs, KEPT))


@dataclass(frozen=True, kw_only=True, slots=True)
class DevOptions:
    """The options of ``ftweb dev``, as given."""

    app_dir: Path
    port: int
    """0 lets the system choose."""
    data: Path | None
    open_browser: bool
    as_json: bool


@dataclass(frozen=True, kw_only=True, slots=True)
class Start:
    """How the bridge starts."""

    first: bool = False
    fresh: bool = False
    """Without what was saved."""
    state: Any = None
    """In place of the app's initial state, if it is fresh."""


def develop(options: DevOptions) -> None:
    """Run an app while somebody writes it, until SIGINT or SIGTERM.

    Raises:
        FtwebError: the port or the data directory cannot be used.
        AppLoadError: there is no app.
    """
    set_up_logs()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    if options.port == 0:
        with socket.create_server((HOST, 0)) as free:
            options = replace(options, port=free.getsockname()[1])
    check_port(HOST, options.port)
    start: Start | None = Start(first=True)
    with contextlib.suppress(KeyboardInterrupt):
        while start is not None:
            start = asyncio.run(_Run(options).serve(start))
    if not options.as_json:
        click.echo("Stopped. The same command goes on with the state that there was.")


class _Run:
    """The bridge from one start to the next."""

    def __init__(self, options: DevOptions) -> None:
        self._options = options
        self._app_dir = options.app_dir.absolute()
        self._stop = asyncio.Event()
        self._next: Start | None = None
        self._playground = Playground(
            stop=self._stop, restart=lambda state: self._restart(Start(fresh=True, state=state))
        )

    async def serve(self, start: Start) -> Start | None:
        """Serve until stopped; gives how to start anew, if at all."""
        facts = await self._first_version()
        data_dir = self._options.data or default_data_dir(self._app_dir, "dev")
        if start.fresh:
            shutil.rmtree(data_dir, ignore_errors=True)
        bundle = make_bundle(self._app_dir)
        config = BridgeConfig.create(
            name=facts.name,
            app_dir=self._app_dir,
            data_dir=data_dir,
            initial_state=facts.state if start.state is None else start.state,
            on_quorum_loss=facts.options["on_quorum_loss"],
            standbys=facts.standbys,
            ack=facts.options["ack"],
            helpers=() if facts.options["hosting"] == "trusted" else None,
            serves_http=facts.serves_http,
            checks=app_to_check(self._app_dir, facts),
            bundle=self._playground.prepare(bundle),
            host=HOST,
            port=self._options.port,
            names=NAMES,
            fronted=True,
            mdns=False,
        )

        def ready(started: Started) -> None:
            self._tell(started, first=start.first)

        watching = asyncio.create_task(self._watch(facts, bundle))
        try:
            await serve(config, on_ready=ready, around=self._playground.around, stop=self._stop)
        finally:
            watching.cancel()
            await asyncio.wait([watching])
        return self._next

    async def _first_version(self) -> AppFacts:
        """Wait until the app can be imported."""
        while True:
            try:
                return await asyncio.to_thread(check_app, self._app_dir)
            except AppLoadError as error:
                if error.code == "app_missing":
                    raise
                _say(f"{error.message} It starts as soon as that is mended.")
                await anext(awatch(self._app_dir, watch_filter=_SOURCE))

    def _tell(self, started: Started, *, first: bool) -> None:
        presenter = f"{presenter_page(self._app_dir)}#{started.presenter_url.partition('#')[2]}"
        join = started.join_url.removeprefix(started.urls[0].rstrip("/"))
        self._playground.room = {"name": started.name, "presenter": presenter, "join": join}
        page = f"{started.local_url.rstrip('/')}{PATH}"
        if self._options.as_json:
            if first:
                room = self._playground.room
                click.echo(json.dumps({**room, "port": started.port, "playground": page}))
            return
        click.echo(
            f"{started.name} runs on this machine only. What you save is taken up at once.\n\n"
            f"  Playground   {page}\n\nPress Ctrl-C to stop."
        )
        if first and self._options.open_browser and os.environ.get("BROWSER", "").lower() != "none":
            open_page(page)

    def _restart(self, start: Start) -> None:
        self._next = start
        self._stop.set()

    async def _watch(self, running: AppFacts, bundle: Bundle) -> None:
        """Take up what is saved, or say what is wrong with it.

        Args:
            running: what the bridge was started with.
            bundle: that version.
        """
        facts, latest, checked = running, bundle.sha256, server_part(bundle)
        fixed = _fixed(running, bundle)
        async for changes in awatch(self._app_dir, watch_filter=_SOURCE):
            saved = sorted({Path(path).name for _, path in changes})
            names = ", ".join(saved)
            try:
                bundle = make_bundle(self._app_dir)
                if bundle.sha256 == latest and WANTED not in saved:
                    continue  # sources of pages, for example: what is built counts
                latest = bundle.sha256
                if server_part(bundle) != checked or WANTED in saved:
                    facts = await asyncio.to_thread(check_app, self._app_dir)
                    bundle = make_bundle(self._app_dir)  # with its packages
                    checked = server_part(bundle)
                if _fixed(facts, bundle) == fixed:
                    self._playground.take_up(bundle, names)
            except AppLoadError as error:
                _say(error.message)
                self._playground.refuse(error.message)
                continue
            if _fixed(facts, bundle) != fixed:
                _say(f"{names}: the bridge starts anew.")
                self._restart(Start())
                return
            _say(f"{names} taken up.")


def _fixed(facts: AppFacts, bundle: Bundle) -> tuple[Any, ...]:
    """What a running bridge cannot change. With active replication all must run the same code."""
    code = server_part(bundle) if facts.options["replication"] == "active" else None
    return code, facts.name, facts.options, facts.standbys, facts.serves_http, facts.packages


def _say(text: str) -> None:
    click.echo(f"{time.strftime('%H:%M:%S')}  {text}", err=True)
