"""Accounts and notes, as people write them who have never heard of a split.

Cookies and tokens carry a user's id. Notes are changed by their ids, with no check of the owner, so
any id that has come to mean another row shows.
"""

import secrets
import sqlite3
from pathlib import Path

from starlette.applications import Starlette
from starlette.background import BackgroundTask
from starlette.responses import JSONResponse
from starlette.routing import Route, WebSocketRoute

import ftweb

db = sqlite3.connect("site.db", isolation_level=None)
db.executescript("""
    CREATE TABLE IF NOT EXISTS user (id INTEGER PRIMARY KEY, name TEXT UNIQUE, salt TEXT);
    CREATE TABLE IF NOT EXISTS note (id INTEGER PRIMARY KEY, owner INTEGER, text TEXT);
""")

server = ftweb.init_server("tests", state={"count": 0}, on_quorum_loss="continue")
server.database("site.db")
server.folder("uploads")


def find_user(request):
    token = request.headers.get("authorization", "").removeprefix("Bearer ")
    number = request.cookies.get("session") or token.partition("-")[0]
    return db.execute("SELECT id, name FROM user WHERE id = ?", (number,)).fetchone()


def start_session(number):
    response = JSONResponse({"token": f"{number}-{secrets.token_hex(8)}"})
    response.set_cookie("session", str(number))
    return response


async def sign_up(request):
    row = request.path_params["name"], secrets.token_hex(8)
    added = db.execute("INSERT OR IGNORE INTO user (name, salt) VALUES (?, ?)", row)
    return start_session(added.lastrowid) if added.rowcount else JSONResponse("taken", 409)


async def log_in(request):
    found = db.execute("SELECT id FROM user WHERE name = :name", request.path_params).fetchone()
    return start_session(found[0]) if found else JSONResponse("unknown", 403)


async def notes(request):
    text, number = (await request.body()).decode(), request.path_params.get("number")
    if (user := find_user(request)) is None:
        return JSONResponse("log in", 401)
    if request.method == "POST":
        db.execute("INSERT INTO note (owner, text) VALUES (?, ?)", (user[0], text))
    elif request.method == "PUT":
        db.execute("UPDATE note SET text = ? WHERE id = ?", (text, number))
    elif request.method == "DELETE":
        db.execute("DELETE FROM note WHERE id = ?", (number,))
    own = db.execute("SELECT id, text FROM note WHERE owner = ?", (user[0],)).fetchall()
    response = JSONResponse({"name": user[1], "notes": own})
    if "flash" in request.query_params:  # Flask sets its cookie anew for such a message
        response.set_cookie("session", str(user[0]))
    return response


async def run_sql(request):
    """Lets a test write what it likes."""
    script, later = (await request.body()).decode(), request.query_params.get("later")
    db.executescript(script)

    async def finish():
        db.executescript(later)

    return JSONResponse("done", background=BackgroundTask(finish) if later else None)


@server.on("sql")
def run_message(script: str):
    db.executescript(script)


def save(name, mode, content):
    with Path("uploads", name).open(mode) as file:
        file.write(content)


async def upload(request):
    save(request.path_params["name"], request.query_params["mode"], await request.body())
    return JSONResponse("saved")


async def greet(websocket):
    await websocket.accept()
    await websocket.send_json(find_user(websocket))
    await websocket.close()


routes = [
    Route("/signup/{name}", sign_up, methods=["POST"]),
    Route("/login/{name}", log_in, methods=["POST"]),
    Route("/notes", notes, methods=["GET", "POST"]),
    Route("/notes/{number:int}", notes, methods=["PUT", "DELETE"]),
    Route("/sql", run_sql, methods=["POST"]),
    Route("/uploads/{name}", upload, methods=["POST"]),
    WebSocketRoute("/greet", greet),
]
server.mount(Starlette(routes=routes))
