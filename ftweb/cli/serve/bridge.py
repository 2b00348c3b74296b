"""``ftweb bridge``: join a running server with another laptop.

The server's address comes from ADDRESS, else from an earlier run (``--data`` or the default
directory), else from mDNS and the user's answers.
"""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import sys
from dataclasses import dataclass
from pathlib import Path

import click

from ftweb.bridge import BridgeConfig
from ftweb.bridge.base.config import IDENTITY_FILE, load_identity
from ftweb.bridge.data.database import is_in_use
from ftweb.bridge.data.label import read_label
from ftweb.bridge.group.join import (
    Presenter,
    ask,
    join,
    load_bridges,
    load_joined,
    parse_presenter,
    remember_nats,
    save_bridges,
    to_config_fields,
)
from ftweb.bridge.maintenance.check import load_keys
from ftweb.bridge.replica.inventory import printable
from ftweb.bridge.replica.sqlite import make_in_use_error
from ftweb.cli.checks.native_packages import install_for_host
from ftweb.cli.data.backup import offering_copy
from ftweb.cli.datadir import joined_data_dir, list_joined_data_dirs
from ftweb.cli.network import NetworkOptions, check_nats
from ftweb.cli.remembered_network import recall_network, remember_network
from ftweb.cli.serve.installer import install_in_child
from ftweb.cli.serve.run import serve_and_print
from ftweb.cli.signals import treat_sigterm_as_ctrl_c
from ftweb.cli.terminal import logs_in_background
from ftweb.errors import ConnectError, StorageError
from ftweb.mdns.browser import LOOK_SECONDS, Found, browse


@dataclass(frozen=True, kw_only=True, slots=True)
class BridgeOptions:
    address: str | None
    token: str | None = dataclasses.field(repr=False)
    network: NetworkOptions
    data: Path | None
    as_json: bool
    native: bool = False


def run_bridge(options: BridgeOptions) -> None:
    """Run an additional bridge until SIGINT or SIGTERM.

    Raises:
        FtwebError: the server cannot be joined, or the port or the data directory cannot be used.
    """
    treat_sigterm_as_ctrl_c()
    with logs_in_background(), contextlib.suppress(KeyboardInterrupt):
        offering_copy(lambda: asyncio.run(_run(options)))


async def _run(options: BridgeOptions) -> None:
    options.network.check_values()  # the address to listen on may be a remembered one
    data_dir, presenter = await _choose_server(options)
    if presenter is not None:
        data_dir = await _join(dataclasses.replace(presenter, nats=options.network.nats), data_dir)
    assert data_dir is not None, "either is known"
    kept = load_joined(data_dir)
    assert kept is not None
    joined, bundle = kept
    given = recall_network(data_dir, options.network) if joined.serves_http else options.network
    network = given.to_config_fields()
    if joined.serves_http and not is_in_use(data_dir):
        remember_network(data_dir, given)
    for one in bundle.selection.withheld:
        click.echo(
            f"Note: The app came with {printable(one.name)}, which is {one.description}. Phones "
            "do not get it from this laptop. Upgrade ftweb on the first one, and join it again.",
            err=True,
        )
    nats = remember_nats(data_dir, options.network.nats)
    check_nats(nats)
    load_keys(data_dir)
    if options.native:
        if is_in_use(data_dir):
            raise make_in_use_error(data_dir)
        await asyncio.to_thread(install_for_host, data_dir, bundle)
    elif bundle.native_lock.reason:
        click.echo(
            "Note: Tabs cannot run this app, so this machine keeps a copy but cannot take over. "
            "For that, add --native.",
            err=True,
        )
    config = BridgeConfig.create(
        app_dir=None,
        data_dir=data_dir,
        initial_state=None,
        links=load_bridges(data_dir),
        native=options.native,
        **to_config_fields(joined, bundle),
        **network | {"nats": nats},
    )
    await serve_and_print(
        config,
        presenter_page=joined.presenter_page,
        as_json=options.as_json,
        open_browser=False,
        install=install_in_child,
    )


async def _choose_server(options: BridgeOptions) -> tuple[Path | None, Presenter | None]:
    """Return the data directory, if known, and the bridge to contact, if one is needed."""
    data_dir = options.data.absolute() if options.data else None
    if options.address is not None:
        return data_dir, parse_presenter(options.address, token=options.token)
    if data_dir is not None and load_joined(data_dir) is not None:
        return data_dir, None
    found = [] if options.network.no_mdns else await _find()
    if not found:
        kept = list_joined_data_dirs() if data_dir is None else []
        if len(kept) == 1:
            return kept[0], None
        raise ConnectError(
            "No server was found on this network. Give its address: the first laptop's `ftweb run`"
            " prints the whole command, ftweb bridge 'http://192.0.2.7:8765/#presenter=…'."
            " To continue alone from saved data, give its directory with --data.",
            code="server_not_found",
        )
    if len(found) > 1:
        names = ", ".join(sorted(repr(each.name) for each in found))
        raise ConnectError(
            f"There are several servers on this network: {names}. Give the address of the one to"
            " join, as its `ftweb run` printed it.",
            code="server_not_found",
        )
    server = found[0]
    known = data_dir or joined_data_dir(server.name, server.guid)
    origin = f"{server.addresses[0]}:{server.port}"
    if load_joined(known) is not None:
        return known, parse_presenter(origin, token=load_keys(known).presenter_token)
    return data_dir, parse_presenter(origin, token=options.token or _prompt(server.name))


async def _find() -> list[Found]:
    servers: dict[str, Found] = {}
    try:
        async for found in browse(LOOK_SECONDS):
            if found.gone or not found.addresses:
                servers.pop(found.guid, None)
            else:
                servers[found.guid] = found
    except OSError:
        return []  # no multicast here
    return list(servers.values())


def _prompt(name: str) -> str:
    if not sys.stdin.isatty():
        raise ConnectError(
            f"The server {name!r} was found, but its presenter token is needed to join it. Give it"
            " with --token, or copy the whole command that the first laptop's `ftweb run` printed.",
            code="bad_token",
        )
    token: str = click.prompt(f"Presenter token of {name!r}", hide_input=True, err=True)
    return token.strip()


async def _join(presenter: Presenter, data_dir: Path | None) -> Path:
    """Join through the given bridge. If it is unreachable, fall back on saved data."""
    try:
        welcome = await ask(presenter)
    except ConnectError as error:
        known = _find_joined_data_dir(presenter, data_dir)
        if error.code != "connect_failed" or known is None:
            raise
        click.echo(f"{error.message} Continuing with the saved data.", err=True)
        return known
    if data_dir is None:
        data_dir = joined_data_dir(welcome.name, welcome.guid)
    if is_in_use(data_dir):
        raise make_in_use_error(data_dir)
    label = read_label(data_dir) if (data_dir / IDENTITY_FILE).exists() else None
    if label and label.name == welcome.name and load_identity(data_dir).guid != welcome.guid:
        raise StorageError(
            f"{data_dir} belongs to another server that is also called {welcome.name!r}. "
            "`ftweb run` begins one on an empty directory. To join, move that directory away and "
            "repeat this command, or give another with --data. Keep it if anything was written "
            "there, since the two are never merged.",
            code="storage_untrusted",
        )
    await join(presenter, welcome, data_dir)
    others = [origin for origin in load_bridges(data_dir) if origin != presenter.origin]
    save_bridges(data_dir, (presenter.origin, *others))
    return data_dir


def _find_joined_data_dir(presenter: Presenter, data_dir: Path | None) -> Path | None:
    for folder in [data_dir] if data_dir is not None else list_joined_data_dirs():
        if load_joined(folder) is not None and load_keys(folder).presenter_token == presenter.token:
            return folder
    return None
