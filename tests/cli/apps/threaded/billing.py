"""A WSGI app whose import starts background work of every usual shape.

The test is its clock: each job is due again when a file for another day appears in ``CLOCK``.
"""

import asyncio
import contextlib
import json
import os
import queue
import sched
import socket
import sqlite3
import threading
import time
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

PAUSE = 0.05
CLOCK = Path(os.environ["CLOCK"])


def run(sql, *values):
    with contextlib.closing(sqlite3.connect("fees.db")) as db, db:
        return db.execute(sql, values).fetchall()


def today():
    return len(list(CLOCK.glob("day*")))


def report(*words):
    """Tell the test about this process, which gets no requests while it stands by."""
    CLOCK.joinpath(" ".join(map(str, (os.getpid(), *words)))).touch()


run("CREATE TABLE IF NOT EXISTS fees (job, day)")
run("CREATE TABLE IF NOT EXISTS outbox (text)")
run("CREATE TABLE IF NOT EXISTS letters (text)")
inboxes = queue.Queue(), queue.SimpleQueue()
pool, days, first_day = ThreadPoolExecutor(1), queue.Queue(), today()
done = defaultdict(lambda: first_day)


def is_due(job):
    return done[job] != today()


def bill(job):
    report("due", job)
    run("SELECT * FROM fees")
    done[job] = day = today()
    for _ in range(2):  # two customers, each in a transaction
        run("INSERT INTO fees VALUES (?, ?)", job, day)
    report("ran", job)


def send_mail(text):
    with socket.socket(type=socket.SOCK_DGRAM) as mail:
        mail.sendto(text.encode(), ("127.0.0.1", int(CLOCK.joinpath("port").read_text())))


def once():
    while today() < 1:
        time.sleep(PAUSE)
    if first_day == 0:
        bill("once")


def work_first():
    while True:
        run("INSERT INTO fees VALUES ('start', 0)")
        threading.Event().wait(24 * 3600)


def loop():
    while True:
        if is_due("loop"):
            bill("loop")
        time.sleep(PAUSE)


def loop_with_cleanup():
    """A standby waits in the cleanup, so the fee is overdue in the round after that."""
    while True:
        if is_due("second"):
            bill("second")
        report("due", "second")
        run("DELETE FROM fees WHERE job = 'none'")
        time.sleep(PAUSE)


def work_off(letters):
    """A standby waits in the query, and then finds what views have queued since the takeover."""
    run("SELECT * FROM fees")
    while True:
        run("INSERT INTO letters VALUES (?)", letters.get())


def wait_unseen():
    run("SELECT * FROM fees")
    os.read(os.pipe()[0], 1)


def loop_with_mail():
    while not threading.Event().wait(PAUSE):
        if is_due("mail"):
            bill("mail")
            send_mail(f"receipt {today()}")


def scheduled():
    scheduler = sched.scheduler()

    def look():
        if is_due("sched"):
            bill("sched")
        scheduler.enter(PAUSE, 0, look)

    look()
    scheduler.run()


def submitting():
    """Pile up work in a pool and in a queue."""
    while True:
        time.sleep(PAUSE)
        if is_due("submitting"):
            done["submitting"] = today()
            for name in ("a", "b"):
                pool.submit(bill, f"pool-{name}")
                days.put(f"queue-{name}")
            report("submitted", today())


def consuming():
    while True:
        bill(days.get())


async def awaiting():
    while True:
        await asyncio.sleep(PAUSE)
        if is_due("asyncio"):
            bill("asyncio")


def timer():
    if is_due("timer"):
        bill("timer")
    threading.Timer(PAUSE, timer).start()


def outbox():
    """Send what is to go out, unless the test wants that left for the next host."""
    while True:
        while (rows := run("SELECT * FROM outbox")) and not (CLOCK / f"slow{os.getpid()}").exists():
            send_mail(rows[0][0])
            run("DELETE FROM outbox WHERE text = ?", *rows[0])
        time.sleep(PAUSE)


for work in (once, work_first, loop, loop_with_mail, scheduled, submitting, consuming, outbox):
    threading.Thread(target=work, daemon=True).start()
for work in (loop_with_cleanup, wait_unseen, *(partial(work_off, one) for one in inboxes)):
    threading.Thread(target=work, daemon=True).start()
threading.Thread(target=lambda: asyncio.run(awaiting()), daemon=True).start()
threading.Timer(PAUSE, timer).start()


def wsgi(environ, start_response):
    if environ["PATH_INFO"] == "/post":
        run("INSERT INTO outbox VALUES (?)", environ["QUERY_STRING"])
    if environ["PATH_INFO"] == "/pid":
        for inbox in inboxes:
            inbox.put(os.getpid())
    table = "letters" if environ["PATH_INFO"] == "/letters" else "fees"
    result = os.getpid() if environ["PATH_INFO"] == "/pid" else run(f"SELECT * FROM {table}")
    start_response("200 OK", [("Content-Type", "application/json")])
    return [json.dumps(result).encode()]
