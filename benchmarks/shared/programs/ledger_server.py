"""The baseline of ``traffic.py`` and ``lesson.py``: the ledger app on plain Starlette.

It serves the ledger's own page, with a small client in place of ftweb's. It saves each vote in
SQLite, answers it, and broadcasts the change over WebSockets. A vote that is sent again is only
answered. It has no signatures, sessions or replicas.
Arguments: port, folder of the pages, database file.
"""

from __future__ import annotations

import contextlib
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
from starlette.websockets import WebSocket, WebSocketDisconnect

CLIENT = """
export const connect = () => new Promise((connected) => {
  const socket = new WebSocket(`ws://${location.host}/socket`);
  const waiting = [];
  const connection = {
    status: () => ({ term: 0 }),
    onState() {},
    onOutcome() {},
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

RECONNECTING_CLIENT = """
const RETRY_MS = 250;
// Longer than a roam, which the socket survives.
const SILENCE_MS = 3000;

export function connect(address, voter) {
  const waiting = [];
  let socket, state, watchdog;
  const watch = () => {
    clearTimeout(watchdog);
    const expecting = waiting.length > 0 || socket.readyState === WebSocket.CONNECTING;
    watchdog = expecting ? setTimeout(dial, SILENCE_MS) : undefined;
  };
  const dial = () => {
    if (socket) {
      socket.onclose = socket.onmessage = null;
      socket.close();
    }
    socket = new WebSocket(`ws://${address}/socket?voter=${voter}`);
    socket.onopen = () => waiting.forEach(({ text }) => socket.send(text));
    socket.onclose = () => {
      clearTimeout(watchdog);
      watchdog = setTimeout(dial, RETRY_MS);
    };
    socket.onmessage = ({ data }) => {
      const { welcome, reply, change } = JSON.parse(data);
      if (welcome) state = welcome.state;
      if (reply) waiting.shift().answered(reply);
      if (change) (state.counted[change.voter] ??= {})[change.n] = change.times;
      watch();
    };
    watch();
  };
  dial();
  return {
    send: (message) => new Promise((answered) => {
      const text = JSON.stringify(message);
      waiting.push({ text, answered });
      if (socket.readyState === WebSocket.OPEN) socket.send(text);
      if (watchdog === undefined) watch();
    }),
  };
}
"""
"""For phones that sleep and roam: it replaces a closed or silent socket, and sends open votes
again. It is separate from CLIENT, whose bytes ``traffic.py`` counts."""


def make_app(pages: str, database: sqlite3.Connection) -> Starlette:
    database.execute("PRAGMA journal_mode=WAL")
    database.execute("PRAGMA synchronous=FULL")
    database.execute("CREATE TABLE votes (voter TEXT, n INTEGER)")
    counted: dict[str, dict[int, int]] = {}
    sockets: set[WebSocket] = set()

    async def send(socket: WebSocket, message: object) -> None:
        """A socket that has just closed must not end the handler of another."""
        with contextlib.suppress(WebSocketDisconnect, RuntimeError):
            await socket.send_json(message)

    async def votes(websocket: WebSocket) -> None:
        await websocket.accept()
        voter = websocket.query_params.get("voter") or secrets.token_hex(16)
        state = {"counted": counted, "overtaken": []}
        await send(websocket, {"welcome": {"clientId": voter, "state": state}})
        sockets.add(websocket)
        try:
            async for vote in websocket.iter_json():
                n, mine = vote["n"], counted.setdefault(voter, {})
                if n in mine:
                    await send(websocket, {"reply": {"accepted": True}})
                    continue
                with database:
                    database.execute("INSERT INTO votes VALUES (?, ?)", (voter, n))
                mine[n] = 1
                await send(websocket, {"reply": {"accepted": True}})
                for socket in list(sockets):
                    await send(socket, {"change": {"voter": voter, "n": n, "times": mine[n]}})
        except RuntimeError:
            pass  # Starlette refuses to read from a socket that a send has found closed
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
