"""A WSGI app and an ASGI app that use what tabs lack. Each path is a function's name."""

import asyncio
import contextlib
import json
import os
import sqlite3
import subprocess
import sys
import threading
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import unquote

import aiosqlite

INSERT = "INSERT INTO notes VALUES (?)"

pool, lock, errors = ThreadPoolExecutor(4), threading.Lock(), []
shared = sqlite3.connect("notes.db", check_same_thread=False)
shared.execute("CREATE TABLE IF NOT EXISTS notes (text)")


def add(text):
    with contextlib.closing(sqlite3.connect("notes.db")) as db, db:
        db.execute(INSERT, [text])


def rows(_=""):
    with contextlib.closing(sqlite3.connect("notes.db")) as db:
        return sorted(text for (text,) in db.execute("SELECT text FROM notes"))


def files(_):
    return {path.name: path.read_text() for path in Path("uploads").iterdir()}


def pid(_):
    return os.getpid()


def start(function, *arguments):
    def run():
        try:
            function(*arguments)
        except Exception as error:
            errors.append(str(error))

    (thread := threading.Thread(target=run)).start()
    return thread


def failures(_):
    return errors


def joined(text):
    start(add, text).join()


def left_behind(text):
    start(add, text)


def pooled(text):
    list(pool.map(add, [f"{text}{number}" for number in range(4)]))


def pooled_and_left(text):
    pool.submit(add, text)


def locked(text):
    with lock, shared:
        shared.execute(INSERT, [text])


def locked_and_left(text):
    start(locked, text)


def forgetful(text):
    start(shared.execute, INSERT, [text]).join()


def commit(_):
    start(shared.commit).join()


def too_large(_):
    start(add, os.urandom(20 << 20))


def save(name):
    Path("uploads", name).write_text(name)


def pooled_file(name):
    pool.submit(save, name).result()


def pooled_file_and_left(name):
    pool.submit(save, name)


def thread_file(name):
    start(save, name).join()


def program_file(name):
    subprocess.run([sys.executable, "-c", f"open({name!r}, 'w').write('x')"], check=True)


def slow_program(seconds):
    """Run a program that holds SQLite's lock. Its sleep is the slow work under test."""
    program = (
        "import sqlite3, time; db = sqlite3.connect('notes.db'); "
        f"db.execute('BEGIN IMMEDIATE'); time.sleep({float(seconds)}); db.commit()"
    )
    subprocess.run([sys.executable, "-c", program], check=True, capture_output=True)


def fetched(url):
    with urllib.request.urlopen(url) as response:
        return response.read().decode()


def own_loop(text):
    return asyncio.run(asyncio.sleep(0, text))


def pragma(setting):
    with contextlib.closing(sqlite3.connect("notes.db")) as db:
        db.execute(f"PRAGMA {setting}")
        return db.execute(f"PRAGMA {setting.partition('=')[0]}").fetchone()[0]


def slow(_):
    """Block for longer than the election timeout, which must not cost the host its place."""
    time.sleep(4)  # the slow work under test, not a wait for a state
    add("slow")


def wsgi(environ, start_response):
    result = globals()[environ["PATH_INFO"][1:]](unquote(environ["QUERY_STRING"]))
    start_response("200 OK", [("Content-Type", "application/json")])
    return [json.dumps(result).encode()]


def with_worker():
    def work():
        count = len(rows())
        with Path.home().joinpath(".mail").open("a") as mail:
            print(count, file=mail)
        add("worker")

    (worker := threading.Thread(target=work, daemon=True)).start()
    while_importing = time.monotonic() + 0.3
    while worker.is_alive() and time.monotonic() < while_importing:
        pass
    return wsgi


def with_ticker():
    def tick():
        while not threading.Event().wait(0.05):
            add(f"tick {len(rows())}")

    threading.Thread(target=tick, daemon=True).start()
    return wsgi


def with_grower():
    def grow():
        while not threading.Event().wait(0.05):
            add(os.urandom(4_000).hex())

    threading.Thread(target=grow, daemon=True).start()
    return wsgi


def with_background_task():
    from starlette.background import BackgroundTask
    from starlette.responses import JSONResponse

    go = threading.Event()

    async def app(scope, receive, send):
        if scope["path"] == "/later":
            task = BackgroundTask(lambda: go.wait() and add("later"))
            await JSONResponse(None, background=task)(scope, receive, send)
        elif scope["path"] == "/go":
            await JSONResponse(go.set())(scope, receive, send)
        else:
            await asgi(scope, receive, send)

    return app


async def with_aiosqlite(text):
    async with aiosqlite.connect("notes.db") as db:
        await db.execute(INSERT, [text])
        await asyncio.sleep(0)
        await db.commit()


async def in_two_calls(text):
    db = await asyncio.to_thread(sqlite3.connect, "notes.db", check_same_thread=False)
    await asyncio.to_thread(db.execute, INSERT, [text])
    await asyncio.to_thread(db.commit)
    db.close()


async def file_in_two_calls(name):
    file = await asyncio.to_thread(open, f"uploads/{name}", "w")
    await asyncio.to_thread(file.write, name)
    await asyncio.to_thread(file.close)


async def asgi(scope, receive, send):
    function, text = globals()[scope["path"][1:]], unquote(scope["query_string"].decode())
    is_async = function in (with_aiosqlite, in_two_calls, file_in_two_calls)
    result = await (function(text) if is_async else asyncio.to_thread(function, text))
    await send({"type": "http.response.start", "status": 200, "headers": []})
    await send({"type": "http.response.body", "body": json.dumps(result).encode()})
