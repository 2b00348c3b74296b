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

from ftweb.bridge import Started
from ftweb.bridge.nats.address import parse
from ftweb.bridge.pages import host_page
from ftweb.cli.serve.qr import qr_lines
from ftweb.cli.terminal import has_colours
from ftweb.mdns.addresses import is_loopback, is_public, url

LOCKED = "The door is locked, so nobody new can join. Unlock it on the presenter's page."


def as_json(started: Started, *, data_dir: str, nats: str = "") -> str:
    """The one line of ``--json``."""
    facts: dict[str, Any] = dataclasses.asdict(started)
    return json.dumps({**facts, "data": data_dir, "bridge_command": bridge_command(started, nats)})


def bridge_command(started: Started, nats: str = "") -> str:
    """The command that adds another laptop as a bridge."""
    parts = urlsplit(_direct(started))
    servers = ",".join(server.url(parts.hostname or "") for server in parse(nats))
    command = f"ftweb bridge --nats {shlex.quote(servers)}" if servers else "ftweb bridge"
    return f"{command} '{parts.scheme}://{parts.netloc}/#presenter={started.presenter_token}'"


def for_people(
    started: Started,
    *,
    second: bool = False,
    serves_http: bool = False,
    alone: bool = False,
    nats: str = "",
    out: TextIO | None = None,
) -> str:
    """Name, QR code, addresses, and how to stop.

    Args:
        started: the bridge.
        second: this bridge has joined another laptop's server.
        serves_http: the app answers HTTP, so it has a front page even without page files.
        alone: no other bridge can join.
        nats: the value of ``--nats``.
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
            f"  {bridge_command(started, nats)}",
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
        return "This address is public: anybody who has the code may be able to join from anywhere."
    return "Phones have to be on the same network. If none gets through: ftweb doctor"


def _can_print(out: TextIO, text: str) -> bool:
    try:
        text.encode(out.encoding or "ascii")
    except (UnicodeEncodeError, LookupError):
        return False
    return True
