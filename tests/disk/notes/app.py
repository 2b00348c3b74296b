"""Carries out the steps that it is sent, as a route, a handler or a job."""

import asyncio
import json
import os
import shutil
import sqlite3
from contextlib import asynccontextmanager
from pathlib import Path

from starlette.applications import Starlette
from starlette.responses import FileResponse, JSONResponse
from starlette.routing import Route, WebSocketRoute

import ftweb

shared = sqlite3.connect("notes.db")  # before it is declared
shared.executescript("""
    PRAGMA journal_mode=WAL; PRAGMA locking_mode=EXCLUSIVE;
    CREATE TABLE IF NOT EXISTS notes (id INTEGER PRIMARY KEY, text);
    CREATE INDEX IF NOT EXISTS by_text ON notes (substr(text, 1, 20));
""")
other = sqlite3.connect(Path(__file__).with_name("notes.db"), autocommit=False)

server = ftweb.init_server("tests", state={"count": 0})
server.database("notes.db", atomic_requests=True)
server.folder("uploads")
server.go, server.waiting = asyncio.Event(), 0
left = []


@server.on("steps")
async def perform(steps: list) -> list:
    db, found, cursor = shared, [], None
    for step in steps:
        match step:
            case ["use", which]:
                db = {"shared": shared, "other": other}.get(which) or sqlite3.connect(which)
                left.append(db)
            case ["open", sql]:
                left.append(cursor := db.execute(sql))
                found.append(cursor.fetchone())
            case "rest":
                found += cursor
            case "commit" | "rollback":
                getattr(db, step)()
            case "count":
                with server.change() as state:
                    state["count"] += 1
                    found.append(state["count"])
            case "yield":
                await asyncio.sleep(0.001)
            case "wait":
                server.waiting += 1
                await server.go.wait()
            case "fail":
                raise ValueError("as asked")
            case ["later", later]:
                server.after(0, perform, steps=later)
            case [what, *more]:
                found.append(FILES[what](*more))
            case _:
                found += db.execute(step).fetchall()
    return json.loads(json.dumps(found))


server.job(perform)

FILES = {
    "write": lambda name, text: Path(name).write_text(text),
    "noise": lambda name, size: Path(name).write_bytes(os.urandom(size)),
    "read": lambda name: Path(name).read_text(),
    "list": lambda: sorted(path.as_posix() for path in Path("uploads").rglob("*")),
    "mkdir": os.makedirs,
    "move": os.replace,
    "remove": os.remove,
    "rmtree": shutil.rmtree,
}


async def route(request):
    try:
        return JSONResponse(await perform(json.loads(request.query_params["steps"])))
    except (sqlite3.Error, OSError, ValueError) as error:
        return JSONResponse(str(error), 409)


async def download(request):
    await perform(["INSERT INTO notes (text) VALUES ('downloaded')", "commit"])
    return FileResponse("uploads/file", headers={"etag": '"1"'})


class Late:
    """As with FastAPI's dependencies, the last steps come after the response."""

    async def __call__(self, scope, receive, send):
        await perform(["INSERT INTO notes (text) VALUES ('late')"])
        await JSONResponse([])(scope, receive, send)
        await perform(["yield", scope["query_string"].decode()])


async def socket(websocket):
    await websocket.accept()
    async for steps in websocket.iter_json():
        try:
            await websocket.send_json(await perform(steps))
        except sqlite3.Error as error:
            await websocket.send_json(str(error))


@asynccontextmanager
async def lifespan(app):
    shared.executescript("CREATE TABLE IF NOT EXISTS starts (n); INSERT INTO starts VALUES (1)")
    yield


routes = [
    Route("/steps", route, methods=["GET", "POST", "PUT", "DELETE"]),
    Route("/download", download),
    Route("/late", Late()),
    WebSocketRoute("/socket", socket),
]
server.mount(Starlette(routes=routes, lifespan=lifespan))
