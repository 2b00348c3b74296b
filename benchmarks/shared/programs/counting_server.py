"""The baseline of ``load.py``: plain Starlette saves each vote in SQLite, and sends the counts.

It answers once the vote is on the disk, and tells all clients the counts four times a second, as a
bridge does for 500. It checks no signature and no result, and keeps no second copy.
Arguments: address, port, database file.
"""

from __future__ import annotations

import asyncio
import contextlib
import json
import sqlite3
import sys
from collections import Counter
from collections.abc import AsyncIterator

import uvicorn
from starlette.applications import Starlette
from starlette.routing import WebSocketRoute
from starlette.websockets import WebSocket, WebSocketDisconnect

PAUSE_SECONDS = 0.25


def make_app(database: sqlite3.Connection) -> Starlette:
    database.execute("PRAGMA journal_mode=WAL")
    database.execute("PRAGMA synchronous=FULL")
    database.execute("CREATE TABLE votes (voter TEXT, poll TEXT, choice TEXT)")
    counts: Counter[str] = Counter()
    sockets: set[WebSocket] = set()
    changed = asyncio.Event()

    async def take_votes(websocket: WebSocket) -> None:
        await websocket.accept()
        sockets.add(websocket)
        async for vote in websocket.iter_json():
            row = str(websocket.client), vote["poll_id"], vote["choice"]
            with database:
                database.execute("INSERT INTO votes VALUES (?, ?, ?)", row)
            counts[vote["choice"]] += 1
            changed.set()
            await websocket.send_json({"type": "reply", "payload": {"accepted": True}})
        sockets.remove(websocket)

    async def send_counts() -> None:
        while await changed.wait():
            changed.clear()
            text = json.dumps({"type": "counts", "counts": counts})
            for socket in list(sockets):
                with contextlib.suppress(WebSocketDisconnect, RuntimeError):
                    await socket.send_text(text)
            await asyncio.sleep(PAUSE_SECONDS)

    @contextlib.asynccontextmanager
    async def lifespan(_: Starlette) -> AsyncIterator[None]:
        sending = asyncio.create_task(send_counts())
        yield
        sending.cancel()

    return Starlette(routes=[WebSocketRoute("/", take_votes)], lifespan=lifespan)


if __name__ == "__main__":
    address, port, path = sys.argv[1:]
    app = make_app(sqlite3.connect(path))
    uvicorn.run(app, host=address, port=int(port), log_level="error", ws="websockets-sansio")
