"""Runs the Python that it is sent, so that a test can write files in any way."""

import asyncio
import io
import logging
import sqlite3
import weakref
from contextlib import asynccontextmanager

from starlette.applications import Starlette
from starlette.responses import PlainTextResponse
from starlette.routing import Route, WebSocketRoute

import ftweb

server = ftweb.init_server("writers")
server.database("notes.db", atomic_requests=True)
server.folder("files")


def close_later(handle):
    """Close it when this import is dropped, or Python would warn in some other test."""
    weakref.finalize(server, handle.close)
    return handle


def connect_raw(path, **options):
    return close_later(sqlite3.Connection(path, check_same_thread=False, **options))


db = sqlite3.connect("notes.db", autocommit=True)
db.execute("CREATE TABLE IF NOT EXISTS notes (text)")
raw = connect_raw("notes.db")
undeclared = close_later(io.FileIO("votes.txt", "a"))
declared = close_later(io.FileIO("files/votes.txt", "a"))
logger = logging.Logger("writers")
for name in ("app.log", "files/app.log"):
    logger.addHandler(close_later(logging.FileHandler(name)))


@server.on("run")
def run(code: str) -> str:
    """Run code, and return what it has assigned to ``result``."""
    names = globals()
    exec("import os, shelve, tempfile\nfrom pathlib import Path\n" + code, names)
    return str(names.pop("result", ""))


async def route(request):
    try:
        for part in request.query_params["code"].split("WAIT"):
            result = run(part)
            await asyncio.sleep(0)
    except (sqlite3.Error, OSError, ValueError) as error:
        return PlainTextResponse(str(error), 409)
    return PlainTextResponse(result)


async def socket(websocket):
    await websocket.accept()
    async for code in websocket.iter_text():
        try:
            await websocket.send_text(f"done {run(code)}")
        except ftweb.FtwebError as error:
            await websocket.send_text(str(error))


@asynccontextmanager
async def lifespan(app):
    cache = sqlite3.Connection("cache.db")
    cache.executescript("CREATE TABLE IF NOT EXISTS warm AS SELECT 'warm' AS word")
    cache.close()
    yield


server.mount(Starlette(routes=[Route("/", route), WebSocketRoute("/", socket)], lifespan=lifespan))
