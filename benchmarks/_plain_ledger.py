"""The baseline of ``traffic.py``: the ledger app on plain Starlette with WebSockets.

It serves the ledger's own page, with a small client in place of ftweb's. It saves each vote in
SQLite, answers it, and broadcasts the change. It has no signatures, sessions or replicas.
Arguments: port, folder of the pages, database file.
"""

from __future__ import annotations

import secrets
import sqlite3
import sys

import uvicorn
from starlette.applications import Starlette
from starlette.middleware import Middleware
from starlette.middleware.gzip import GZipMiddleware
from starlette.responses import Response
from starlette.routing import Mount, Route, WebSocketRoute
from starlette.staticfiles import StaticFiles
from starlette.websockets import WebSocket

CLIENT = """
export const connect = () => new Promise((connected) => {
  const socket = new WebSocket(`ws://${location.host}/socket`);
  const waiting = [];
  const connection = {
    status: () => ({ term: 0 }),
    send: (message) => new Promise((answered) => {
      waiting.push(answered);
      socket.send(JSON.stringify(message));
    }),
  };
  socket.onmessage = ({ data }) => {
    const { welcome, reply, change } = JSON.parse(data);
    if (welcome) connected(Object.assign(connection, welcome));
    if (reply) waiting.shift()(reply);
    if (change) (connection.state.counted[change.voter] ??= {})[change.n] = change.times;
  };
});
"""


def make_app(pages: str, database: sqlite3.Connection) -> Starlette:
    database.execute("PRAGMA journal_mode=WAL")
    database.execute("PRAGMA synchronous=FULL")
    database.execute("CREATE TABLE votes (voter TEXT, n INTEGER)")
    counted: dict[str, dict[int, int]] = {}
    sockets: set[WebSocket] = set()

    async def votes(websocket: WebSocket) -> None:
        await websocket.accept()
        voter = secrets.token_hex(16)
        state = {"counted": counted, "overtaken": []}
        await websocket.send_json({"welcome": {"clientId": voter, "state": state}})
        sockets.add(websocket)
        try:
            async for vote in websocket.iter_json():
                n, mine = vote["n"], counted.setdefault(voter, {})
                with database:
                    database.execute("INSERT INTO votes VALUES (?, ?)", (voter, n))
                mine[n] = mine.get(n, 0) + 1
                await websocket.send_json({"reply": {"accepted": True}})
                for socket in list(sockets):
                    await socket.send_json({"change": {"voter": voter, "n": n, "times": mine[n]}})
        finally:
            sockets.remove(websocket)

    routes = [
        WebSocketRoute("/socket", votes),
        Route("/ftweb/client.js", lambda _: Response(CLIENT, media_type="text/javascript")),
        Mount("/", StaticFiles(directory=pages, html=True)),
    ]
    return Starlette(routes=routes, middleware=[Middleware(GZipMiddleware)])


if __name__ == "__main__":
    port, folder, path = sys.argv[1:]
    app = make_app(folder, sqlite3.connect(path))
    uvicorn.run(app, host="0.0.0.0", port=int(port), log_level="error", ws="websockets-sansio")
