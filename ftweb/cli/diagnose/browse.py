"""``ftweb browse``: the servers on this network.

People get a table that grows while it listens. With ``--json`` it prints one object for each server
at the end, with its latest record.
"""

from __future__ import annotations

import asyncio
import contextlib
import json
import sys
from collections.abc import Callable, Iterable
from typing import TYPE_CHECKING, Any

import click

from ftweb.errors import FtwebError
from ftweb.mdns.addresses import url
from ftweb.mdns.browser import Found, browse

if TYPE_CHECKING:
    from rich.table import Table

SERVICE_TYPE = "_flyweb._tcp"


def browse_network(*, timeout: float, as_json: bool) -> None:
    """Listen for a while and print what was found.

    Raises:
        FtwebError: ``server_not_found``: multicast does not work here at all.
    """
    try:
        if as_json:
            for found in asyncio.run(_listen(timeout, lambda found: None)):
                click.echo(json.dumps(as_object(found)))
        else:
            _show(timeout)
    except OSError as error:
        raise FtwebError(
            f"Cannot search for servers on this network (mDNS: {error}). Open the address "
            "that the bridge prints instead.",
            code="server_not_found",
        ) from error


async def _listen(timeout: float, on_change: Callable[[Iterable[Found]], None]) -> list[Found]:
    """Return the servers that are still present after ``timeout``, sorted by name."""
    servers: dict[str, Found] = {}
    async for found in browse(timeout):
        servers[found.guid] = found
        on_change(_present(servers))
    return _present(servers)


def _present(servers: dict[str, Found]) -> list[Found]:
    present = [found for found in servers.values() if not found.gone]
    return sorted(present, key=lambda found: (found.name.casefold(), found.guid))


def as_object(found: Found) -> dict[str, Any]:
    """Describe a server for ``--json``."""
    return {
        "name": found.name,
        "type": SERVICE_TYPE,
        "host": found.host,
        "addresses": list(found.addresses),
        "port": found.port,
        "url": _url(found),
        "path": found.path,
        "guid": found.guid,
        "epoch": found.epoch,
        "term": found.term,
        "node": found.node,
    }


def _url(found: Found) -> str:
    path = found.path if found.path.startswith("/") else f"/{found.path}"
    return url(found.addresses[0] if found.addresses else found.host, found.port, path)


def _show(timeout: float) -> None:
    """Print the table. On a terminal, update it live while listening."""
    from rich.console import Console
    from rich.live import Live

    console = Console(highlight=False)
    found: list[Found] = []
    if console.is_terminal:
        with (
            Live(table([]), console=console, transient=True, auto_refresh=False) as live,
            contextlib.suppress(KeyboardInterrupt),  # Ctrl-C ends the search early
        ):

            def on_change(servers: Iterable[Found]) -> None:
                found[:] = servers
                live.update(table(found), refresh=True)

            asyncio.run(_listen(timeout, on_change))
    else:
        found = asyncio.run(_listen(timeout, lambda servers: None))
    if found:
        console.print(table(found))
        click.echo(
            "Join by the QR code or the address that the bridge prints: they hold the token."
        )
    else:
        click.echo(
            f"No server was found within {timeout:g} s. Start one with `ftweb run APP_DIR`; if "
            "one runs, this network may block multicast: open the address that it prints.",
            file=sys.stderr,
        )


def table(servers: Iterable[Found]) -> Table:
    """Build the table. Names are untrusted, so they are never parsed as markup."""
    from rich import box
    from rich.table import Table
    from rich.text import Text

    made = Table(box=box.SIMPLE_HEAD, pad_edge=False)
    made.add_column("name", style="bold")
    made.add_column("address", no_wrap=True)
    made.add_column("host name", overflow="fold")
    made.add_column("term", justify="right")
    made.add_column("host")
    for found in servers:
        host = found.node[:8] if found.node else "none yet"
        term = str(found.term) if found.epoch <= 1 else f"{found.epoch}.{found.term}"
        cells = (found.name, _url(found), found.host, term, host)
        made.add_row(*(Text(cell) for cell in cells))
    return made
