"""``ftweb continue``: tell a bridge to go on without the machines that it cannot reach."""

from __future__ import annotations

import asyncio
import secrets
from typing import Final
from urllib.parse import urlsplit

import click

from ftweb.bridge.group.join import Presenter, parse_presenter
from ftweb.client.socket import ClientSocket
from ftweb.errors import ConnectError
from ftweb.protocol import frames
from ftweb.protocol.proof import Prover

PATIENCE_SECONDS: Final = 15.0


def continue_alone(address: str, token: str | None) -> None:
    """Run the command.

    Raises:
        ConnectError: the bridge cannot be reached, refuses the token, or does not go on.
    """
    presenter = parse_presenter(address, token=token)
    try:
        click.echo(asyncio.run(asyncio.wait_for(_ask(presenter), PATIENCE_SECONDS)))
    except TimeoutError:
        raise ConnectError(
            f"The bridge at {presenter.origin} has not gone on within {PATIENCE_SECONDS:g} s. Its "
            "terminal may say why."
        ) from None


async def _ask(presenter: Presenter) -> str:
    """Send the order if the bridge waits, and return what has come of it."""
    prover = Prover(device_key=secrets.token_hex(16), presenter_token=presenter.token)
    address, has_waited = urlsplit(presenter.origin).netloc, False
    async with ClientSocket(f"ws{presenter.origin.removeprefix('http')}/ftweb/socket") as socket:
        proof = prover.hello("socket", address.removesuffix(":80"), socket.nonce)
        socket.send(frames.Hello(version=frames.PROTOCOL_VERSION, client="python", proof=proof))
        while True:
            frame = await socket.receive()
            if isinstance(frame, frames.Error) and frame.fatal:
                raise ConnectError(frame.message, code=frame.code)
            if isinstance(frame, frames.Status) and frame.quorum:
                break
            if isinstance(frame, frames.Status):
                has_waited = True
                socket.send(frames.Continue())
    if not has_waited:
        return "That bridge waits for nobody, so nothing was changed."
    return "That bridge goes on without the others. When they return, they join it."
