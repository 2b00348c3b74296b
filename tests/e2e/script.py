"""A Python client on a host of the LAN, which joins a server and sends messages."""

import asyncio
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import ftweb
from ftweb.client import Connection
from ftweb.errors import RequestError
from tests.lan.lan import Host


async def run_script(host: Host, url: str, messages: Sequence[Any] = ()) -> dict[str, Any]:
    """Join as a new client, send the messages, and return ``{"state": …, "replies": […]}``.

    A refused message's reply is ``{"error": code, "message": …}``.
    """
    # The thread is its own, since it stays in the host's namespace.
    with ThreadPoolExecutor(1, initializer=host.enter) as thread:
        return await asyncio.wrap_future(thread.submit(asyncio.run, _talk(url, messages)))


async def _talk(url: str, messages: Sequence[Any]) -> dict[str, Any]:
    async with asyncio.timeout(30), ftweb.connect(url) as connection:
        replies = [await _send(connection, message) for message in messages]
        state = await connection.wait_for(lambda known: known is not None, timeout=20)
        return {"state": state, "replies": replies}


async def _send(connection: Connection, message: Any) -> Any:
    try:
        return await connection.send(message)
    except RequestError as error:
        return {"error": error.code, "message": error.message}
