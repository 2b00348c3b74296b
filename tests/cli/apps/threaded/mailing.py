"""A WSGI app whose worker reaches the outside in every usual way, each time that ``go`` changes.

Each way sends its name to the port in ``CLOCK``, a folder of the test's.
"""

import asyncio
import contextlib
import json
import multiprocessing
import os
import queue
import socket
import sqlite3
import sys
import threading
import time
import traceback
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from ftweb.flyweb.dry_runs import find_dry_run

CLOCK = Path(os.environ["CLOCK"])
ADDRESS = "127.0.0.1", int(CLOCK.joinpath("port").read_text())

earlier = socket.socket(type=socket.SOCK_DGRAM)
earlier.connect(ADDRESS)
pool, outbox = ThreadPoolExecutor(1), queue.Queue()


def send(text):
    with socket.socket(type=socket.SOCK_DGRAM) as mail:
        mail.sendto(text.encode(), ADDRESS)


def in_process(text):
    child = multiprocessing.get_context("fork").Process(
        target=os.write, args=(earlier.fileno(), text.encode())
    )
    child.start()


async def wake_own_loop():
    loop = asyncio.get_running_loop()
    loop._write_to_self()
    return loop._ssock.recv(1)


WAYS = {
    "new socket": send,
    "earlier socket": lambda text: earlier.sendall(text.encode()),
    "process": in_process,
    "thread": lambda text: threading.Thread(target=send, args=[text]).start(),
    "pool": lambda text: pool.submit(send, text),
    "queue": outbox.put,
}


def work():
    done = ""
    while True:
        if (day := CLOCK.joinpath("go").read_text()) and day != done:
            with contextlib.closing(sqlite3.connect("mail.db")) as db:
                db.execute("SELECT count(*) FROM sqlite_schema")
            for name, way in WAYS.items():
                with contextlib.suppress(OSError):
                    way(f"{name} {day}")
            asyncio.run(wake_own_loop())
            done = day
        time.sleep(0.05)
        if done and find_dry_run() is None:  # one goes on through the pauses that it has missed
            CLOCK.joinpath(f"live {os.getpid()} {done}").touch()


def send_queued():
    while True:
        send(outbox.get())


def report_waiting():
    """Tell the test while the worker waits for its turn, since only then is its work due."""
    while True:
        stack = traceback.walk_stack(sys._current_frames()[worker.ident])
        names = [frame.f_code.co_name for frame, _ in stack]
        if names[0] in ("wait", "pause_and_wait") and "_wait_for_loan" in names:
            CLOCK.joinpath(f"waits {os.getpid()}").touch()
        time.sleep(0.02)


worker = threading.Thread(target=work, daemon=True)
worker.start()
for target in (send_queued, report_waiting):
    threading.Thread(target=target, daemon=True).start()


def wsgi(environ, start_response):
    start_response("200 OK", [("Content-Type", "application/json")])
    return [json.dumps(os.getpid()).encode()]
