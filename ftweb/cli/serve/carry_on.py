"""``ftweb continue``: tell a bridge to go on without the machines that it cannot reach."""

from __future__ import annotations

import asyncio
import secrets
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Final
from urllib.parse import urlsplit

import click

from ftweb.bridge.group.join import Presenter, parse_presenter
from ftweb.client.socket import ClientSocket
from ftweb.errors import ConnectError
from ftweb.protocol import frames
from ftweb.protocol.proof import Prover

PATIENCE_SECONDS: Final = 15.0

WHAT_MAY_BE_LOST: Final = (
    "This machine will go on from its own copy of the data. That lacks whatever the others have "
    "confirmed without it. If they are still running, both sides take writes. When they meet "
    "again, what cannot be merged is set aside, or you are asked which side to keep."
)


def continue_alone(address: str, token: str | None) -> None:
    """Run the command.

    Raises:
        ConnectError: the bridge cannot be reached, refuses the token, or does not go on.
    """
    presenter = parse_presenter(address, token=token)
    try:
        if not asyncio.run(_is_waiting(presenter)):
            click.echo("That bridge waits for nobody, so nothing was changed.")
            return
        click.echo(WHAT_MAY_BE_LOST, err=True)
        if sys.stdin is not None and sys.stdin.isatty():
            click.confirm("Go on?", abort=True, err=True)
        click.echo(asyncio.run(_order(presenter)))
    except TimeoutError:
        raise ConnectError(
            f"The bridge at {presenter.origin} has not gone on within {PATIENCE_SECONDS:g} s. Its "
            "terminal may say why."
        ) from None


async def _is_waiting(presenter: Presenter) -> bool:
    async with _connect(presenter) as socket:
        return not (await _receive_status(socket)).quorum


async def _order(presenter: Presenter) -> str:
    """Send the order if the bridge still waits, and return what has come of it."""
    async with _connect(presenter) as socket:
        status = before = await _receive_status(socket)
        while not status.quorum:
            socket.send(frames.Continue())
            status = await _receive_status(socket)
    if before.epoch in (0, status.epoch):
        return "That bridge has reached the others, so nothing was changed."
    return "That bridge goes on without the others. When they return, the two sides merge."


@asynccontextmanager
async def _connect(presenter: Presenter) -> AsyncIterator[ClientSocket]:
    """Join a bridge as a presenter, for PATIENCE_SECONDS at most."""
    prover = Prover(device_key=secrets.token_hex(16), presenter_token=presenter.token)
    address = urlsplit(presenter.origin).netloc.removesuffix(":80")
    url = f"ws{presenter.origin.removeprefix('http')}/ftweb/socket"
    async with asyncio.timeout(PATIENCE_SECONDS), ClientSocket(url) as socket:
        proof = prover.hello("socket", address, socket.nonce)
        socket.send(frames.Hello(version=frames.PROTOCOL_VERSION, client="python", proof=proof))
        yield socket


async def _receive_status(socket: ClientSocket) -> frames.Status:
    while not isinstance(frame := await socket.receive(), frames.Status):
        if isinstance(frame, frames.Error) and frame.fatal:
            raise ConnectError(frame.message, code=frame.code)
    return frame
