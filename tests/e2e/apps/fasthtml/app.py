"""FastHTML with its own database: fastlite, on apsw, which asks for a write-ahead log."""

import asyncio

import apsw
from fasthtml.common import Response, fast_app
from fastlite import database
from starlette.routing import WebSocketRoute

import ftweb

app, route = fast_app(secret_key="for tests", default_hdrs=False, pico=False)
db = database("data/todos.db")
second = database("data/todos.db")


class Todo:
    id: int
    title: str


todos = db.create(Todo, transform=True)
unread = []
left_open = []


def list_titles(connection):
    return ",".join(row["title"] for row in connection.q("SELECT title FROM todo ORDER BY id"))


@route("/titles")
def titles():
    assert list_titles(db) == list_titles(second)
    return Response(list_titles(db))


@route("/add/{title}")
async def add(title: str, how: str = ""):
    if how == "uncommitted":
        db.execute("BEGIN")
    todos.insert(title=title)
    if how == "unread":
        unread.append(second.execute("SELECT * FROM todo"))
    if how == "refused":
        assert title in list_titles(second)  # now both connections have it in their caches
    await asyncio.sleep(0)
    return Response(title, 409 if how == "refused" else 200)


@route("/rest")
def rest():
    return Response(",".join(title for _, title in unread.pop()))


@route("/copy")
def copy():
    db.execute("VACUUM INTO 'data/copy.db'")


@route("/foreign")
def write_as_an_unknown_library():
    """Without the hooks, apsw is a C library with its own SQLite, of which ftweb knows nothing."""
    hooks, apsw.connection_hooks = apsw.connection_hooks, []
    left_open.append(foreign := apsw.Connection("data/todos.db"))
    apsw.connection_hooks = hooks
    foreign.pragma("journal_mode", "wal")
    foreign.execute("INSERT INTO todo (title) VALUES ('in the log')")


async def add_by_socket(websocket):
    await websocket.accept()
    try:
        todos.insert(title="by socket")
    except apsw.ReadOnlyError as error:
        await websocket.send_text(str(error))
    await websocket.close()


app.routes.append(WebSocketRoute("/socket", add_by_socket))

server = ftweb.init_server("todos")
server.database("data/todos.db", atomic_requests=True)
server.mount(app)
