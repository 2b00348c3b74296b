"""``ftweb keep``: choose whose results go on, as a presenter of the running bridge."""

from __future__ import annotations

import asyncio
import sys
from pathlib import Path
from typing import Final

import click

from ftweb.bridge.base.config import IDENTITY_FILE, load_identity
from ftweb.client import ConnectionStatus, connect
from ftweb.errors import StorageError
from ftweb.protocol.frames import Notice

MERGE_SECONDS: Final = 60.0


def keep_results(laptop: str, *, at: str, data: Path, yes: bool) -> None:
    """Run ``ftweb keep``.

    Raises:
        FtwebError: the bridge cannot be reached, or ``data`` lacks its keys.
        click.ClickException: there is no such choice, or the others do not give way.
    """
    if not (data / IDENTITY_FILE).is_file():
        raise StorageError(f"{data} is no data directory. Copy the command that ftweb printed.")
    token = load_identity(data).presenter_token
    conflict = asyncio.run(_conflict(at, token))
    if laptop not in (names := [choice.id for choice in conflict.choices]):
        raise click.UsageError(f"LAPTOP must be {' or '.join(names)}." if names else conflict.text)
    for choice in conflict.choices:
        click.echo(f"{'Keep:     ' if choice.id == laptop else 'Set aside:'} {choice.text}")
    if not yes and sys.stdin is not None and sys.stdin.isatty():
        click.confirm("Go on?", abort=True)
    for notice in asyncio.run(_choose(at, token, conflict, laptop)):
        click.echo(f"{notice.text}\nTo look at it, run on that laptop: {notice.command}")


async def _conflict(at: str, token: str) -> Notice:
    async with connect(at, presenter_token=token) as connection:
        found = _of_kind(connection.status, "conflict")
    if not found:
        raise click.ClickException(
            "There is nothing to choose: the laptops agree, or the other one is not running."
        )
    return found[0]


async def _choose(at: str, token: str, conflict: Notice, laptop: str) -> list[Notice]:
    """Return the notices of what was set aside. The conflict also ends if a laptop just leaves."""
    async with connect(at, presenter_token=token) as connection:
        before = {notice.id for notice in connection.status.notices}

        def set_aside(status: ConnectionStatus) -> list[Notice]:
            new = [notice for notice in _of_kind(status, "data") if notice.id not in before]
            return [] if _of_kind(status, "conflict") else new

        connection.answer_notice(conflict.id, laptop)
        try:
            return set_aside(await connection.wait_for_status(set_aside, MERGE_SECONDS))
        except TimeoutError:
            raise click.ClickException(
                "The laptops have not merged yet. Keep them all running, and look at their "
                "terminals and the presenter's page."
            ) from None


def _of_kind(status: ConnectionStatus, kind: str) -> list[Notice]:
    return [notice for notice in status.notices if notice.kind == kind]
