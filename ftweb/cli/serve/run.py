"""``ftweb run``: check everything, start the bridge, print its address and report what happens.

Problems are reported before anything starts, in this order: the app, the name, which data is meant,
the port, the data directory.
"""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import logging
import os
import threading
import webbrowser
from dataclasses import dataclass
from pathlib import Path

import click

from ftweb.app import Server
from ftweb.app.api.server import check_name
from ftweb.app.web_app import read_web_app
from ftweb.bridge import BridgeConfig, Started, serve
from ftweb.bridge.backups.site_restore import read_site
from ftweb.bridge.base.app_in_bridge import import_app_here
from ftweb.bridge.base.bundle import Bundle, make_bundle
from ftweb.bridge.base.config import IDENTITY_FILE
from ftweb.bridge.data.database import is_in_use
from ftweb.bridge.data.hosting import load_order, restrict_hosting
from ftweb.bridge.data.label import Label
from ftweb.bridge.group.updater import Installer
from ftweb.bridge.maintenance.check import load_keys
from ftweb.bridge.maintenance.presenter_token import replace_presenter_token
from ftweb.bridge.pages import host_page
from ftweb.bridge.replica.sqlite import make_in_use_error
from ftweb.bridge.site_edit import leave_other_machines
from ftweb.cli.checks.check import AppFacts
from ftweb.cli.checks.native_packages import install_for_host
from ftweb.cli.checks.notes import collect_notes
from ftweb.cli.checks.report import check_app_thoroughly, describe_native_cover, notes
from ftweb.cli.checks.sent_files import describe_data_files
from ftweb.cli.data.audit import note_app
from ftweb.cli.data.backup import offering_copy
from ftweb.cli.data.directory_migration import find_data_dir
from ftweb.cli.data.second_laptop import describe_joined_data
from ftweb.cli.datadir import label_of
from ftweb.cli.network import NetworkOptions
from ftweb.cli.remembered_network import recall_network, remember_network
from ftweb.cli.serve import banner
from ftweb.cli.serve.empty_disk import refuse_second_history
from ftweb.cli.serve.watcher import Watcher
from ftweb.cli.signals import treat_sigterm_as_ctrl_c
from ftweb.cli.sites import check_data_is_here, describe_other_data, record_site, was_native
from ftweb.cli.terminal import logs_in_background, prints_to_journal, quote_path
from ftweb.errors import FtwebError

_LOG = logging.getLogger("ftweb.cli")


@dataclass(frozen=True, kw_only=True, slots=True)
class RunOptions:
    app_dir: Path
    name: str | None
    network: NetworkOptions
    data: Path | None
    open_browser: bool
    as_json: bool
    audit: bool
    new_join_code: bool = False
    new_presenter_token: bool = False
    native: bool | None = False
    """None means as at the last start."""
    hosting: str | None = None
    start_empty: bool = False


def run_app(options: RunOptions) -> None:
    """Run a bridge until SIGINT or SIGTERM.

    Raises:
        FtwebError: the app, the port or the data directory cannot be used.
        click.UsageError: ``--name`` is invalid.
    """
    treat_sigterm_as_ctrl_c()
    with logs_in_background(), contextlib.suppress(KeyboardInterrupt):
        offering_copy(lambda: _run(options))


def _run(options: RunOptions) -> None:
    app_dir = options.app_dir.absolute()
    facts, name, data_dir, native = _choose_site(app_dir, options)
    if facts.serves_http:
        recalled = recall_network(data_dir, options.network, project=app_dir)
        options = dataclasses.replace(options, network=recalled)
    network = options.network.to_config_fields(name=name)
    if options.network.nats and facts.options["replication"] == "active":
        raise FtwebError(
            "An app with active replication runs with one bridge only. Leave out --nats.",
            code="one_bridge_only",
        )
    if (options.hosting, facts.options["hosting"]) == ("anyone", "trusted"):
        raise click.UsageError(
            "--hosting anyone: this app lets only trusted devices host, and no flag undoes that.",
            click.get_current_context(silent=True),
        )
    label = label_of(app_dir, name, native=native)
    _check_data(options, facts, label, data_dir)
    load_keys(data_dir, new_join_code=options.new_join_code)
    record_site(app_dir, data_dir, label)
    if facts.serves_http:
        remember_network(data_dir, options.network, project=app_dir)
    _choose_hosting(data_dir, options.hosting)
    bundle = make_bundle(app_dir)  # only now, so that a new data directory in it is recognised
    if native:
        install_for_host(data_dir, bundle, app_dir=app_dir)
    config = BridgeConfig.create(
        name=name,
        app_dir=app_dir,
        bundle=bundle,
        data_dir=data_dir,
        initial_state=facts.state,
        version=facts.version,
        standbys=facts.standbys,
        sealed=facts.sealed,
        ack=facts.options["ack"],
        on_quorum_loss=facts.options["on_quorum_loss"],
        native=native,
        audit=options.audit,
        audits=facts.audits,
        checks=app_to_check(app_dir, facts),
        serves_http=facts.serves_http,
        helpers=() if facts.options["hosting"] == "trusted" else None,
        **network,
    )
    if options.new_presenter_token:
        if config.on_quorum_loss == "wait" and read_site(data_dir):
            asyncio.run(leave_other_machines(config))
        config = replace_presenter_token(config, bundle.tab_sha256)
    if options.audit:
        note_app(data_dir, app_dir)
        command = f"ftweb audit {quote_path(data_dir)}"
        click.echo(f"Note: Every request is kept. To check the results: {command}", err=True)
    _print_notes(app_dir, facts, bundle, is_built_in=label.built_in, native=native)
    asyncio.run(
        serve_and_print(
            config,
            presenter_page=presenter_page(app_dir),
            as_json=options.as_json,
            # A site's presenter's page is only there to host.
            open_browser=options.open_browser and not config.is_native_site,
        )
    )


def _choose_site(app_dir: Path, options: RunOptions) -> tuple[AppFacts, str, Path, bool]:
    """Check the app. Return its facts, name and data directory, and whether it runs natively."""
    native = options.native
    if native is None:
        native = was_native(app_dir, name=options.name, data=options.data)
    facts = check_app_thoroughly(app_dir, native=native)
    try:
        name = check_name(options.name if options.name is not None else facts.name)
    except ValueError as error:
        raise click.UsageError(f"--name: {error}", click.get_current_context(silent=True)) from None
    is_named = options.name is not None
    data_dir = options.data or find_data_dir(app_dir, name, facts.state, is_named=is_named)
    if options.native is None and was_native(app_dir, name=name, data=data_dir) != native:
        native = not native
        facts = check_app_thoroughly(app_dir, native=native)
    if options.native is None and native:
        click.echo("As last time: --native", err=True)
    return facts, name, data_dir.absolute(), native


def _check_data(options: RunOptions, facts: AppFacts, label: Label, data_dir: Path) -> None:
    """Refuse a data directory that is in use or may not be meant, and name the project's others."""
    app_dir, is_default = options.app_dir.absolute(), options.data is None
    if is_in_use(data_dir):
        raise make_in_use_error(data_dir)
    if label.native and not label.built_in:  # every teacher's voting app has the same name
        refuse_second_history(data_dir, label.name, options.network, is_default=is_default)
    if (facts.databases or facts.folders) and not options.start_empty:
        check_data_is_here(app_dir, data_dir, is_chosen=not is_default or bool(options.name))
    found = [] if label.built_in else describe_other_data(app_dir, data_dir)
    if is_default:
        found += collect_notes(describe_joined_data, data_dir, facts.state)
    for note in found:
        click.echo(f"Note: {note}", err=True)


def _choose_hosting(data_dir: Path, hosting: str | None) -> None:
    """Save what ``--hosting`` says, and remind the user if hosting is restricted."""
    if hosting is not None:
        restrict_hosting(data_dir, on=hosting == "trusted")
    if (order := load_order(data_dir)) is not None and order.order == "restrict":
        click.echo(
            "Note: Only your own devices host, and phones that you let in. One of them, such as "
            "your own phone, can continue without this laptop. Hosting stays restricted until you "
            "run with --hosting anyone.",
            err=True,
        )


def _print_notes(
    app_dir: Path, facts: AppFacts, bundle: Bundle, *, is_built_in: bool, native: bool
) -> None:
    # Looking for mistakes would take a third of the voting app's start, and tests have done it.
    found = collect_notes(describe_data_files, bundle, facts.databases)
    if not is_built_in:
        found = notes(app_dir, facts, bundle, native=native)
    if native:
        found += collect_notes(describe_native_cover, facts, bundle)
    elif facts.serves_http and not bundle.pages:
        found.append(
            "The site runs in the presenter's tab, or in a device that you let in there. Visitors "
            "reach it through this laptop, so to outlast that takes a second one: ftweb bridge. "
            "With --native it needs no tab."
        )
    elif facts.options["hosting"] == "trusted":
        found.append(
            "The class can continue without this laptop only on a presenter's own phone, or on "
            "phones that you let host on the presenter's page."
            + " Its web routes need a laptop in any case."
            * facts.serves_http
        )
    for note in found:
        click.echo(f"Note: {note}", err=True)


def app_to_check(app_dir: Path, facts: AppFacts) -> Server | None:
    """The app, if the bridge has to run its handlers. No other app is imported in this process."""
    return import_app_here(app_dir) if facts.options["replication"] == "active" else None


async def serve_and_print(
    config: BridgeConfig,
    *,
    presenter_page: str,
    as_json: bool,
    open_browser: bool,
    install: Installer | None = None,
) -> None:
    """Run a bridge, and print its address and events. ``presenter_page`` is a URL path."""
    loop = asyncio.get_running_loop()
    watcher = Watcher(config)

    def with_page(started: Started) -> Started:
        page = f"{started.local_url}{presenter_page.lstrip('/')}"
        tokens = started.presenter_url.partition("#")[2]
        return dataclasses.replace(started, presenter_url=f"{page}#{tokens}")

    def for_people(started: Started) -> str:
        second = config.app_dir is None
        if config.is_native_site:
            return banner.for_site(started, config)
        return banner.for_people(
            started,
            second=second,
            serves_http=config.serves_http,
            alone=config.checks is not None,
            nats=config.nats,
            native=config.native,
        )

    def on_moved(started: Started) -> None:
        started = _hide_token_from_journal(started)
        before, watcher.started = watcher.started, started
        if as_json:
            return
        if (before.urls, before.join_code) == (started.urls, started.join_code):
            text = banner.LOCKED if started.locked else "The door is open again."
        else:
            what = "The join code" if before.urls == started.urls else "This laptop's address"
            text = f"{what} has changed. From now on:\n{for_people(with_page(started))}"
        loop.run_in_executor(None, click.echo, text)  # the terminal may block

    def ready(started: Started) -> None:
        page = with_page(started).presenter_url
        started = _hide_token_from_journal(with_page(started))
        if prints_to_journal():
            click.echo(f"TOKEN is presenter_token in {config.data_dir / IDENTITY_FILE}.", err=True)
        if as_json:
            click.echo(
                banner.as_json(
                    started, data_dir=str(config.data_dir), nats=config.nats, native=config.native
                )
            )
        else:
            click.echo(for_people(started))
        if open_browser and os.environ.get("BROWSER", "").lower() != "none":
            open_page(page)
        watcher.start(started)

    try:
        await serve(config, on_ready=ready, on_moved=on_moved, install=install)
    finally:
        await asyncio.to_thread(watcher.stop)
    if not as_json:
        click.echo("Stopped. What was acknowledged is saved; the same command resumes from there.")


def _hide_token_from_journal(started: Started) -> Started:
    """Return what may be printed. The presenter token opens all data, and a journal is shared."""
    if not prints_to_journal():
        return started
    url = started.presenter_url.replace(started.presenter_token, "TOKEN")
    return dataclasses.replace(started, presenter_token="TOKEN", presenter_url=url)


def presenter_page(app_dir: Path) -> str:
    """The URL path of the presenter's page. It falls back on the page that everybody opens."""
    if read_web_app(app_dir) is not None:
        return host_page.PATH
    if (app_dir / "pages" / "presenter.html").is_file():
        return "/presenter.html"
    return "/" if (app_dir / "pages" / "index.html").is_file() else host_page.PATH


def open_page(url: str) -> threading.Thread:
    """Open a page in the user's browser, if there is one, without waiting for it."""

    def run() -> None:
        try:
            browser = webbrowser.get()
            # A text browser would take over this terminal, so open one only if the user chose it.
            if type(browser) is webbrowser.GenericBrowser and not os.environ.get("BROWSER"):
                opened = False
            else:
                opened = browser.open(url)
        except webbrowser.Error, OSError:
            opened = False
        if not opened:
            _LOG.info("No browser could be opened here: open the presenter's address yourself.")

    opening = threading.Thread(target=run, name="browser", daemon=True)
    opening.start()
    return opening
