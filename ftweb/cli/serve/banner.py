"""The first output of ``ftweb run``: one JSON object for scripts, or a page for people."""

from __future__ import annotations

import dataclasses
import json
import shlex
import shutil
import sys
from typing import Any, TextIO
from urllib.parse import urlsplit

import click

from ftweb.bridge import BridgeConfig, Started
from ftweb.bridge.group.group import local_names
from ftweb.bridge.nats.address import parse
from ftweb.bridge.pages import host_page
from ftweb.bridge.status.advice import describe_http_warning
from ftweb.cli.serve.qr import qr_lines
from ftweb.cli.terminal import has_colours
from ftweb.mdns.addresses import is_loopback, is_public, url

PORT = BridgeConfig.__dataclass_fields__["port"].default

LOCKED = "The door is locked, so nobody new can join. Unlock it on the presenter's page."


def as_json(started: Started, *, data_dir: str, nats: str = "", native: bool = False) -> str:
    """The one line of ``--json``."""
    facts: dict[str, Any] = dataclasses.asdict(started)
    command = bridge_command(started, nats, native=native)
    return json.dumps({**facts, "data": data_dir, "bridge_command": command})


def bridge_command(started: Started, nats: str = "", *, native: bool = False) -> str:
    """The command that adds another laptop as a bridge."""
    parts = urlsplit(_direct(started))
    servers = ",".join(server.url(parts.hostname or "") for server in parse(nats))
    command = f"ftweb bridge --nats {shlex.quote(servers)}" if servers else "ftweb bridge"
    address = f"{parts.scheme}://{parts.netloc}/#presenter={started.presenter_token}"
    return f"{command} '{address}'" + " --native" * native


def for_site(started: Started, config: BridgeConfig) -> str:
    """The first output for a web app with a native host, whose visitors are given its name."""
    here, *others = started.urls
    has_name = config.mdns and not (_is_fronted(started) or _only_here(here))
    shown = url(local_names(config)[0], started.port) if has_name else here
    joined = " as a further bridge" * (config.app_dir is None)
    lines = [*_code(shown, sys.stdout), f"{started.name} is running{joined}.", ""]
    lines += [f"  Visitors       {shown}" + "  (it moves to another machine if need be)" * has_name]
    lines += (f"  This machine   {address}" for address in [*[here] * has_name, *others])
    lines += [f"  Presenter      {started.presenter_url}"]
    if not _only_here(_direct(started)):
        command = bridge_command(started, config.nats, native=True)
        port = f" --port {started.port}" * (has_name and started.port != PORT)
        lines += [
            "",
            "On another machine, so that nobody depends on this one:",
            f"  {command}{port}",
        ]
    return "\n".join([*lines, "", "Press Ctrl-C to stop.", ""])


def for_people(
    started: Started,
    *,
    second: bool = False,
    serves_http: bool = False,
    alone: bool = False,
    nats: str = "",
    native: bool = False,
    out: TextIO | None = None,
) -> str:
    """Name, QR code, addresses, and how to stop.

    Args:
        started: the bridge.
        second: this bridge has joined another laptop's server.
        serves_http: the app answers HTTP, so it has a front page even without page files.
        alone: no other bridge can join.
        nats: the value of ``--nats``.
        native: it runs a native host.
        out: where it will be printed.
    """
    out = out or sys.stdout
    colour = has_colours(out)

    def bold(text: str) -> str:
        return click.style(text, bold=True) if colour else text

    best, *others = started.urls
    typed = started.join_url.partition("#")[0]
    visited = serves_http and typed.endswith(host_page.PATH)
    shown = best if visited else started.join_url
    lines = _code(shown, out)
    joined = ", with this laptop as a further bridge" if second else ""
    lines += [
        f"{bold(started.name)} is running{joined}.",
        "",
        f"  Phones       {bold(shown)}",
        *([f"  Stand-by     {started.join_url}"] if visited else []),
        f"               or {typed} with the join code {bold(started.join_code)}",
        f"  Presenter    {started.presenter_url}",
    ]
    if others := [other for other in others if not _only_here(other)]:
        page = shown.removeprefix(best)
        lines += [
            "",
            "On this laptop's own network phones can also open"
            if _is_fronted(started)
            else "This laptop is on several networks. If phones cannot open that address, try",
            *(f"  {other}{page}" for other in others),
            'For its QR code press "Try another address" on the presenter\'s page.',
        ]
    if not (alone or _only_here(_direct(started))):
        lines += [
            "",
            "On another laptop, so that nobody depends on this one:"
            if not second
            else "On a third laptop:",
            f"  {bridge_command(started, nats, native=native)}",
        ]
        if any(server.user for server in parse(nats)):
            lines.append("  Add your NATS credentials, or leave out --nats and set FTWEB_NATS.")
    lines += ["", LOCKED if started.locked else _reach(started), "Press Ctrl-C to stop.", ""]
    return "\n".join(lines)


def for_rehearsal(started: Started, out: TextIO) -> str:
    """The first output of ``ftweb doctor --phones``."""
    lines = [
        *_code(started.join_url, out),
        "A rehearsal is running. Open the laptop's page, and follow it.",
        "",
        f"  Phones       {started.join_url}",
        f"  Laptop       {started.presenter_url}",
    ]
    return "\n".join([*lines, "", _reach(started), "Press Ctrl-C to stop.", ""])


def _code(address: str, out: TextIO) -> list[str]:
    """A QR code between empty lines, if it can be printed there."""
    if not _can_print(out, "▀▄█"):
        return [""]
    width = shutil.get_terminal_size().columns if out.isatty() else None
    return ["", *qr_lines(address, colour=has_colours(out), width=width), ""]


def _direct(started: Started) -> str:
    """The best address that leads to the bridge without a proxy or a certificate."""
    plain = (one for one in started.urls if one == url(urlsplit(one).hostname or "", started.port))
    return next(plain, started.urls[0])


def _is_fronted(started: Started) -> bool:
    return _direct(started) != started.urls[0]


def _only_here(address: str) -> bool:
    return is_loopback(urlsplit(address).hostname or "")


def _reach(started: Started) -> str:
    if _only_here(started.join_url):
        return (
            "Only this machine can open these: it is on no network, or --host keeps others out.\n"
            "Join the phones' network (it needs no internet); the new address will appear here."
        )
    if _is_fronted(started):
        return f"Anybody who can open {started.urls[0]} and has the code can join."
    if is_public(urlsplit(started.join_url).hostname or ""):
        return (
            "This address is public: anybody who has the code may be able to join from anywhere.\n"
            + describe_http_warning(started.join_url)
        ).rstrip()
    return "Phones have to be on the same network. If none gets through: ftweb doctor"


def _can_print(out: TextIO, text: str) -> bool:
    try:
        text.encode(out.encoding or "ascii")
    except UnicodeEncodeError, LookupError:
        return False
    return True
