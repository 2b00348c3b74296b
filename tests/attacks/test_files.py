"""What a device that has joined can do to the files of others."""

from __future__ import annotations

import asyncio
import contextlib
import random
from typing import Any

import httpx

from ftweb.files import describe, parse_manifest
from ftweb.limits import FILE_UPLOADS
from tests.bridge.conftest import Bridge, app_dir, bridge, config, runtime_dir

__all__ = ["app_dir", "bridge", "config", "runtime_dir"]

CONTENT = random.Random(8).randbytes(100_000)


async def put(bridge: Bridge, path: str, *, address: str = "127.0.0.1", **body: Any) -> int:
    """PUT to the file store with the join token, and return the status."""
    headers = {"authorization": f"Bearer {bridge.config.identity.join_token}"}
    transport = httpx.AsyncHTTPTransport(local_address=address)
    async with httpx.AsyncClient(verify=False, transport=transport, headers=headers) as client:
        return (await client.put(f"{bridge.origin}/ftweb/files/{path}", **body)).status_code


async def test_a_false_manifest_cannot_delete_another_files_chunks(bridge: Bridge) -> None:
    """A manifest may name any chunk, with any size."""
    honest = describe("notes.txt", "text/plain", [CONTENT], chunk_bytes=131072)
    lying = parse_manifest({**honest.to_dict(), "size": 5, "name": "lies.txt"})
    assert await put(bridge, honest.id, json=honest.to_dict()) == 201
    assert await put(bridge, f"{honest.id}/chunks/0", content=CONTENT) == 204
    assert await put(bridge, lying.id, json=lying.to_dict()) == 201
    await bridge.end()
    await bridge.start()
    assert (await bridge.get(f"/ftweb/files/{honest.id}")).content == CONTENT


async def test_stalled_uploads_leave_room_for_other_devices(bridge: Bridge) -> None:
    manifest = describe("notes.txt", "text/plain", [CONTENT], chunk_bytes=131072)
    assert await put(bridge, manifest.id, json=manifest.to_dict()) == 201
    chunk = f"{manifest.id}/chunks/0"
    head = (
        f"PUT /ftweb/files/{chunk} HTTP/1.1\r\nHost: 127.0.0.1:{bridge.port}\r\n"
        f"Authorization: Bearer {bridge.config.identity.join_token}\r\n"
        f"Content-Length: {len(CONTENT)}\r\nExpect: 100-continue\r\n\r\n"
    )
    async with contextlib.AsyncExitStack() as stack:
        for _ in range(FILE_UPLOADS):
            reader, writer = await asyncio.open_connection("127.0.0.1", bridge.port)
            stack.callback(writer.close)
            writer.write(head.encode())
            assert b" 100 " in await reader.readline()  # the upload now holds a slot
        assert await put(bridge, chunk, address="127.0.0.2", content=CONTENT) == 204
