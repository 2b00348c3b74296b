"""``ftweb rescue``: take a running class over from its phones, and go on as ``ftweb run`` does."""

from __future__ import annotations

import asyncio
import contextlib
from dataclasses import replace
from pathlib import Path
from urllib.parse import urlsplit

import click

from ftweb.bridge.base.bundle import make_bundle
from ftweb.bridge.base.config import IDENTITY_FILE, is_token, parse_identity
from ftweb.bridge.data.check import quote_for_shell
from ftweb.bridge.data.database import read_database
from ftweb.bridge.data.label import save_label
from ftweb.bridge.data.restore import has_data, set_catch_up
from ftweb.bridge.finding.rescue import Rescue, Search
from ftweb.bridge.group.join import parse_presenter
from ftweb.cli.checks.check import check_app
from ftweb.cli.datadir import data_dir_of, label_of, user_data_dir
from ftweb.cli.serve.run import RunOptions, run_app
from ftweb.cli.signals import treat_sigterm_as_ctrl_c
from ftweb.cli.terminal import logs_in_background
from ftweb.errors import ConnectError, StorageError
from ftweb.mdns.addresses import shown_addresses, url


def read_link(link: str) -> tuple[str, int | None]:
    """The token and the plain HTTP port of a presenter's link, or ``ConnectError``."""
    with contextlib.suppress(ConnectError, ValueError):
        if is_token((presenter := parse_presenter(link)).token):
            origin = urlsplit(presenter.origin)
            return presenter.token, origin.port if origin.scheme == "http" else None
    raise ConnectError(
        "That is not the presenter's link, which ends in #presenter= and a token.", code="bad_token"
    )


def rescue_class(options: RunOptions, token: str) -> None:
    """Run until SIGINT or SIGTERM. If the laptop has data of this class, that catches up.

    Raises:
        FtwebError: the link, the app, the port or the data directory cannot be used.
    """
    treat_sigterm_as_ctrl_c()
    known = [options.data] if options.data else sorted((user_data_dir() / "ftweb").glob("*"))
    own = [folder for folder in known if _token_in(folder) == token]
    for data_dir in own:
        with read_database(data_dir) as database:
            machine, loss = database.machine, database.loss
        if machine or loss:  # starting on damaged data explains what can be done
            set_catch_up(data_dir, after=0)
            run_app(replace(options, data=data_dir, name=machine.name if machine else None))
            return
    if options.data and not own and has_data(options.data):
        raise StorageError(
            f"{options.data} has the data of another class: give an empty directory with --data.",
            code="storage_untrusted",
        )
    with contextlib.suppress(KeyboardInterrupt):
        with logs_in_background():
            options = _take_over(options, token)
        run_app(options)


def _take_over(options: RunOptions, token: str) -> RunOptions:
    app_dir = options.app_dir.absolute()
    name = check_app(app_dir).name
    network = options.network.to_config_fields()
    search = Search(
        presenter_token=token,
        name=name,
        bundle=make_bundle(app_dir).tab_sha256,
        host=network["host"],
        port=network["port"],
        mdns=network["mdns"],
    )
    options = asyncio.run(_collect(options, search))
    named = () if options.name == name else ("--name", str(options.name))
    label = label_of(app_dir, str(options.name))
    where = () if options.data == data_dir_of(label) else ("--data", str(options.data))
    click.echo(f"Next time: {quote_for_shell('ftweb', 'run', label.app, *named, *where)}", err=True)
    return options


async def _collect(options: RunOptions, search: Search) -> RunOptions:
    rescue = Rescue(search)
    async with rescue.listen_for_pages() as port:
        addresses = (urlsplit(url(one, port)).netloc for one in shown_addresses(search.host))
        click.echo(
            "Waiting for the class. Keep its pages open. If nothing happens, type this as the "
            f"laptop's address on one phone: {' or '.join(addresses)}",
            err=True,
        )
        offer = await rescue.wait()
    label = label_of(options.app_dir, offer.voucher.name)
    data_dir = options.data or data_dir_of(label)
    if options.data is None and has_data(data_dir):  # a colleague's own classes
        data_dir = data_dir.with_name(f"{data_dir.name}-rescued-{offer.voucher.guid[:8]}")
    rescue.save(offer, data_dir)
    save_label(data_dir, label)
    click.echo(offer.report(data_dir), err=True)
    network = replace(options.network, port=port)
    return replace(options, name=label.name, data=data_dir, network=network)


def _token_in(data_dir: Path) -> str | None:
    with contextlib.suppress(OSError):
        if identity := parse_identity((data_dir / IDENTITY_FILE).read_bytes()):
            return identity.presenter_token
    return None
