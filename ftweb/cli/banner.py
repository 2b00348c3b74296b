"""The first output of ``ftweb run``: one JSON object for scripts, or a page for people."""

from __future__ import annotations

import dataclasses
import json
import os
import shlex
import shutil
import sys
from typing import Any, TextIO
from urllib.parse import urlsplit

import click

from ftweb.bridge import Started
from ftweb.bridge.nats.address import parse
from ftweb.bridge.pages import host_page
from ftweb.cli.qr import qr_lines


def as_json(started: Started, *, data_dir: str, nats: str = "") -> str:
    """The one line of ``--json``."""
    facts: dict[str, Any] = dataclasses.asdict(started)
    return json.dumps({**facts, "data": data_dir, "bridge_command": bridge_command(started, nats)})


def bridge_command(started: Started, nats: str = "") -> str:
    """What to type on another laptop, so that the server no longer depends on this one."""
    origin = started.join_url.partition("#")[0].rstrip("/")
    parts = urlsplit(origin)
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
        second: it has joined another laptop's.
        serves_http: the app answers HTTP, so it has a front page even without page files.
        alone: no further bridge can join.
        nats: the value of ``--nats``.
        out: where it will be printed.
    """
    out = out or sys.stdout
    terminal = out.isatty()
    colour = terminal and not os.environ.get("NO_COLOR") and os.environ.get("TERM") != "dumb"

    def bold(text: str) -> str:
        return click.style(text, bold=True) if colour else text

    best, *others = started.urls
    typed = started.join_url.partition("#")[0]
    visited = serves_http and typed.endswith(host_page.PATH)
    shown = best if visited else started.join_url
    lines = [""]
    if _can_print(out, "▀▄█"):
        width = shutil.get_terminal_size().columns if terminal else None
        lines += [*qr_lines(shown, colour=colour, width=width), ""]
    joined = ", with this laptop as a further bridge" if second else ""
    lines += [
        f"{bold(started.name)} is running{joined}.",
        "",
        f"  Phones       {bold(shown)}",
        *([f"  Stand-by     {started.join_url}"] if visited else []),
        f"               or {typed} with the join code {bold(started.join_code)}",
        f"  Presenter    {started.presenter_url}",
    ]
    if others:
        page = shown.removeprefix(best)
        lines += [
            "",
            "This laptop is on several networks. If phones cannot open that address, try",
            *(f"  {url}{page}" for url in others),
            'For its QR code press "Try another address" on the presenter\'s page.',
        ]
    if not (alone or _only_here(started)):
        lines += [
            "",
            "On another laptop, so that nobody depends on this one:"
            if not second
            else "On a third laptop:",
            f"  {bridge_command(started, nats)}",
        ]
        if any(server.user for server in parse(nats)):
            lines.append("  Add your NATS credentials, or leave out --nats and set FTWEB_NATS.")
    lines += ["", _reach(started), "Press Ctrl-C to stop.", ""]
    return "\n".join(lines)


def _only_here(started: Started) -> bool:
    host = urlsplit(started.join_url).hostname or ""
    return host == "localhost" or host == "::1" or host.startswith("127.")


def _reach(started: Started) -> str:
    if _only_here(started):
        return (
            "Only this machine can open these: it is on no network, or --host keeps others out.\n"
            "Join the phones' network (it needs no internet); the new address is told here then."
        )
    return (
        "Phones have to be on the same network. A guest network may keep them apart: then use a "
        "hotspot."
    )


def _can_print(out: TextIO, text: str) -> bool:
    try:
        text.encode(out.encoding or "ascii")
    except (UnicodeEncodeError, LookupError):
        return False
    return True
