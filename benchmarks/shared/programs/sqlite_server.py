"""The baseline of ``throughput.py``: a plain Starlette app that saves each vote in SQLite.

Like a bridge, it answers once the vote is on the disk. It checks no signature, keeps no second
copy, and tells nobody else. Arguments: address, port, database file.
"""

from __future__ import annotations

import json
import sqlite3
import sys

import uvicorn
from starlette.applications import Starlette
from starlette.routing import WebSocketRoute
from starlette.websockets import WebSocket


def make_app(database: sqlite3.Connection) -> Starlette:
    database.execute("PRAGMA journal_mode=WAL")
    database.execute("PRAGMA synchronous=FULL")
    database.execute("CREATE TABLE votes (voter TEXT, n INTEGER)")

    async def votes(websocket: WebSocket) -> None:
        await websocket.accept()
        voter = str(websocket.client)
        async for text in websocket.iter_text():
            vote = json.loads(text)
            with database:
                database.execute("INSERT INTO votes VALUES (?, ?)", (voter, vote["n"]))
            await websocket.send_json({"type": "reply", "payload": {"accepted": True}})

    return Starlette(routes=[WebSocketRoute("/", votes)])


if __name__ == "__main__":
    address, port, path = sys.argv[1:]
    app = make_app(sqlite3.connect(path))
    uvicorn.run(app, host=address, port=int(port), log_level="error", ws="websockets-sansio")
