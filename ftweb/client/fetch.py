"""Fetches a file over HTTP from any holder, for bridges and Python scripts.

:class:`ftweb.files.Transfer` decides what to request from whom. The requests are made with the
standard library's HTTP client, in threads, and given up after FILE_STALL_SECONDS without data.
:func:`fetch` ends only when the file is there or the task is cancelled, since holders may come
back.
"""

from __future__ import annotations

import asyncio
import contextlib
import http.client
import json
import socket
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Any
from urllib.parse import urlsplit

from ftweb.errors import FileError
from ftweb.files import Fetch, Manifest, Transfer
from ftweb.limits import FILE_STALL_SECONDS, PAYLOAD_BYTES

PIECE_BYTES = 256 * 1024

type Keep = Callable[[int, bytes], Awaitable[None]]
"""Saves a verified chunk. An exception ends the transfer."""


async def fetch(
    transfer: Transfer, keep: Keep, *, on_progress: Callable[[int], object] | None = None
) -> None:
    """Fetch the missing chunks of a file.

    Args:
        transfer: what is fetched from whom.
        keep: see :data:`Keep`; chunks come in any order.
        on_progress: called with the number of bytes received so far.
    """
    loop = asyncio.get_running_loop()
    under_way: set[asyncio.Task[None]] = set()
    try:
        while not transfer.done or under_way:
            wanted = transfer.next(loop.time())
            if wanted is not None:
                under_way.add(asyncio.create_task(_fetch_part(transfer, wanted, keep)))
                continue
            wait = transfer.wait(loop.time())
            if under_way:
                done, under_way = await asyncio.wait(
                    under_way, timeout=wait, return_when=asyncio.FIRST_COMPLETED
                )
                for error in [task.exception() for task in done]:
                    if error is not None:
                        raise error
            else:
                await asyncio.sleep(0.1 if wait is None else wait)
            if on_progress is not None:
                on_progress(transfer.received)
    finally:
        for task in under_way:
            task.cancel()
        await asyncio.gather(*under_way, return_exceptions=True)


async def _fetch_part(transfer: Transfer, wanted: Fetch, keep: Keep) -> None:
    now = asyncio.get_running_loop().time
    path = f"/ftweb/files/{transfer.manifest.id}/chunks/{wanted.index}"
    headers = {"Range": f"bytes={wanted.start}-"} if wanted.start else {}
    whole: bytes | None = None
    try:
        async with get(wanted.holder, path, headers) as (status, pieces):
            if status == (206 if wanted.start else 200):
                async for piece in pieces:
                    whole = transfer.take(wanted, piece, now())
                    if not transfer.alive(wanted):
                        break
    except OSError, http.client.HTTPException:
        pass
    finally:
        transfer.failed(wanted, now())  # does nothing if the chunk is complete
    if whole is not None:
        await keep(wanted.index, whole)


async def get_chunks(origin: str, manifest: Manifest) -> set[int]:
    """Ask a holder which chunks of a file it has.

    Raises:
        FileError: ``unknown_file``: it has none; ``bad_manifest``: the response is invalid.
        OSError: the holder is unreachable.
    """
    said = await _get_status(origin, manifest.id)
    runs = said.get("missing") if isinstance(said, dict) else None
    if not isinstance(runs, list):
        raise FileError("The response is not a file status.")
    have = set(range(len(manifest.chunks)))
    for run in runs:
        match run:
            case [int(first), int(last)]:
                have -= {index for index in have if first <= index <= last}
            case _:
                raise FileError("The response is not a file status.")
    return have


async def _get_status(origin: str, file_id: str) -> Any:
    body = bytearray()
    try:
        async with get(origin, f"/ftweb/files/{file_id}/status", {}) as (status, pieces):
            async for piece in pieces:
                body += piece
                if len(body) > PAYLOAD_BYTES:
                    break
    except http.client.HTTPException as error:
        raise OSError(str(error)) from error
    if status != 200:
        raise FileError("That bridge does not know the file.", code="unknown_file")
    try:
        return json.loads(bytes(body))
    except (ValueError, RecursionError) as error:
        raise FileError("The response is not JSON.") from error


@contextlib.asynccontextmanager
async def get(
    origin: str, path: str, headers: dict[str, str]
) -> AsyncIterator[tuple[int, AsyncIterator[bytes]]]:
    """Send a GET request. Yield its status and a lazy iterator over its body.

    Raises:
        OSError: the connection fails or breaks.
        http.client.HTTPException: the server does not speak HTTP.
    """
    parts = urlsplit(origin)
    kind = http.client.HTTPSConnection if parts.scheme == "https" else http.client.HTTPConnection
    connection = kind(parts.hostname or "", parts.port, timeout=FILE_STALL_SECONDS)

    def begin() -> http.client.HTTPResponse:
        connection.request("GET", path, headers=headers)
        return connection.getresponse()

    async def in_thread[T](call: Callable[[], T]) -> T:
        running = asyncio.ensure_future(asyncio.to_thread(call))
        try:
            return await asyncio.shield(running)
        except asyncio.CancelledError:
            # A thread cannot be cancelled. Shut down its socket, and close up when it ends.
            running.add_done_callback(_discard_result)
            running.add_done_callback(lambda _: connection.close())
            if connection.sock is not None:
                with contextlib.suppress(OSError):
                    connection.sock.shutdown(socket.SHUT_RDWR)
            raise

    async def pieces(response: http.client.HTTPResponse) -> AsyncIterator[bytes]:
        while piece := await in_thread(lambda: response.read1(PIECE_BYTES)):
            yield piece

    try:
        response = await in_thread(begin)
        yield response.status, pieces(response)
    finally:
        connection.close()


def _discard_result(task: asyncio.Future[Any]) -> None:
    """Retrieve an abandoned task's exception, so that asyncio does not log it."""
    if not task.cancelled():
        task.exception()
