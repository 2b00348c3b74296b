"""``play`` refuses what a tab would refuse, and nothing else."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import textwrap
import threading
import time
from pathlib import Path
from time import sleep

import pytest

from ftweb import RequestError, init_server
from ftweb.errors import AppLoadError
from ftweb.limits import HANDLER_SECONDS, PAYLOAD_BYTES
from ftweb.testing import play
from tests.unrepeatable import collect_findings

APP = """\
import asyncio, random, threading, time, ftweb
from time import sleep as nap
server = ftweb.init_server("app", state={{"n": 0}}, {options})
def count():
    with server.change() as state:
        state["n"] += 1
server.on("count")(count)
@server.on("later")
def later():
    server.after(5, work)
@server.on("work")
@server.job
{kind}def work():
    count()
{body}
"""
WORK = {"type": "work"}
SEND = f"from ftweb.testing import play\nwith play('.') as room: print(room.join('a').send({WORK}))"


def write(folder: Path, body: str, options: str = "") -> Path:
    kind = "async " if "await" in body else ""
    source = APP.format(body=textwrap.indent(body, "    "), kind=kind, options=options)
    (folder / "app.py").write_text(source, encoding="utf-8")
    return folder


@pytest.mark.parametrize(
    "body",
    [
        "time.sleep(3600)",
        "nap(0.01); nap(0.995)",
        "try: time.sleep(2)\nexcept BaseException: pass",
        "while True: pass",
        "def spin():\n  while True: pass\nnap(0.95); spin()",  # it begins as the time runs out
        "any(map(lambda n: n < 0, range(10**12)))",
        "while True:\n  try: count(); random.random()\n  except Exception: pass",
        "await asyncio.Event().wait()",
        "await asyncio.to_thread(time.sleep, 3600)",
    ],
)
def test_a_slow_handler_changes_nothing(tmp_path: Path, body: str) -> None:
    with play(write(tmp_path, body)) as room:
        ada = room.join("ada")
        with pytest.raises(RequestError, match=r"server\.after") as caught:
            ada.send(WORK)
        assert caught.value.code == "handler_timeout"
        assert "await" in body or "app.py:" in caught.value.message
        ada.send({"type": "count"})
        assert room.state == {"n": 1}


LITTER = """\
class Litter:
    def __del__(self):
        tidy()
def tidy(*event):
    for _ in range(20_000):
        pass
"""


@pytest.mark.parametrize(
    "body",
    [
        "while True: litter.Litter()",
        "gc.callbacks.append(litter.tidy)\ntry:\n  while True: gc.collect(0)\n"
        "finally: gc.callbacks.remove(litter.tidy)",
    ],
    ids=["finalizer", "callback"],
)
def test_what_the_garbage_collector_runs_is_not_blamed(tmp_path: Path, body: str) -> None:
    """Nor is it interrupted: Python would swallow that with a warning, which fails this test."""
    (tmp_path / "litter.py").write_text(LITTER, encoding="utf-8")
    with (
        play(write(tmp_path, f"import gc, litter\n{body}")) as room,
        pytest.raises(RequestError, match=r"It was at .*app\.py:"),
    ):
        room.join("ada").send(WORK)


def test_a_slow_job_is_reported(tmp_path: Path) -> None:
    with play(write(tmp_path, "time.sleep(2)")) as room:
        room.join("ada").send({"type": "later"})
        room.wait(5)
        assert ([error.code for error in room.failures], room.state) == (
            ["handler_timeout"],
            {"n": 0},
        )


def test_a_server_that_was_imported_before_is_timed_too() -> None:
    server = init_server("app")
    server.on("work")(lambda: sleep(3600))
    with play(server) as room, pytest.raises(RequestError, match="within 1 s"):
        room.join("ada").send(WORK)


def test_a_handler_that_is_blocked_for_good_does_not_hang_the_test() -> None:
    server, free = init_server("app"), threading.Event()
    server.on("work")(lambda: free.wait())
    try:
        with play(server) as room, pytest.raises(RequestError, match="still blocked") as caught:
            room.join("ada").send(WORK)
    finally:
        free.set()
    assert caught.value.code == "handler_timeout"


def test_a_busy_machine_fails_no_handler(tmp_path: Path) -> None:
    write(tmp_path, "import os, signal\nos.kill(os.getpid(), signal.SIGSTOP)\nreturn 'done'")
    command = [sys.executable, "-c", SEND]
    with subprocess.Popen(command, cwd=tmp_path, stdout=subprocess.PIPE, text=True) as process:
        os.waitpid(process.pid, os.WUNTRACED)
        sleep(1.5 * HANDLER_SECONDS)  # it gets no processor time for longer than the limit
        process.send_signal(signal.SIGCONT)
        assert process.communicate(timeout=60)[0] == "done\n"


def test_a_breakpoint_may_take_its_time(tmp_path: Path) -> None:
    write(tmp_path, "breakpoint()\nreturn 'done'")
    done = subprocess.run(
        [sys.executable, "-c", SEND],
        input="!threading.Event().wait(1.5)\ncontinue\n",
        cwd=tmp_path,
        capture_output=True,
        text=True,
        timeout=60,
        check=True,
    )
    assert done.stdout.endswith("done\n")


@pytest.mark.parametrize(
    "body",
    [
        "time.sleep(0.01)",
        "await asyncio.gather(asyncio.create_task(asyncio.sleep(0.01)), asyncio.sleep(0))",
        "await asyncio.to_thread(len, 'ab')",
        "try: threading.Thread().start()\nexcept RuntimeError: pass",
        "try: import imaplib\nexcept ImportError: import json",
        "import anyio.to_thread\nawait anyio.to_thread.run_sync(len, 'ab')",
        "import os.path, starlette.responses, neighbour",
    ],
)
def test_what_works_in_a_tab_works(tmp_path: Path, body: str) -> None:
    (tmp_path / "neighbour.py").touch()
    with play(write(tmp_path, body)) as room:
        room.join("ada").send(WORK)
        assert (room.state, room.failures) == ({"n": 1}, [])
        assert time.sleep is sleep


@pytest.mark.parametrize(
    "body,error",
    [
        ("threading.Timer(5, count).start()", "cannot start threads. Use server.after"),
        ("import imaplib", "Tabs have no module 'imaplib'"),
        ("from click import echo", "Tabs have no module 'click'"),
    ],
)
def test_what_tabs_lack_fails(tmp_path: Path, body: str, error: str) -> None:
    with play(write(tmp_path, body)) as room, pytest.raises(RequestError, match=error):
        room.join("ada").send(WORK)
    with (tmp_path / "app.py").open("a", encoding="utf-8") as source:
        source.write(body)
    with pytest.raises(AppLoadError, match=rf"app\.py:16: .*{error}"), play(tmp_path):
        pass


def test_a_task_that_writes_later_is_named_and_fails(tmp_path: Path) -> None:
    body = "async def close():\n  await asyncio.sleep(30)\n  server.broadcast(1)\n"
    with play(write(tmp_path, body + "server.task = asyncio.create_task(close())")) as room:
        ada = room.join("ada")
        with pytest.warns(RuntimeWarning, match=r"task close behind.*server\.after") as warned:
            ada.send(WORK)
        assert (Path(warned[0].filename).name, warned[0].lineno) == ("app.py", 15)
        room.wait(31)
        (failure,) = room.failures
        assert "broadcast() works only while" in failure.message
        assert ada.messages == []


def test_callbacks_cannot_write_and_tasks_end_with_their_host(tmp_path: Path) -> None:
    body = """\
async def fail():
    await asyncio.sleep(60)
    raise ZeroDivisionError
server.task = asyncio.create_task(fail())
asyncio.get_running_loop().call_later(30, count)"""
    with play(write(tmp_path, body)) as room:
        room.join("ada").send(WORK)
        room.wait(31)
        room.change_host()
        room.wait(60)
        (failure,) = room.failures
        assert failure.message.startswith("A callback")
        assert room.state == {"n": 1}


@pytest.mark.parametrize(
    "value,code",
    [("x" * 5 * PAYLOAD_BYTES, "too_large"), ({1}, "bad_reply"), (2**60, "bad_reply")],
    ids=["long", "set", "huge"],
)
def test_a_message_that_cannot_travel(tmp_path: Path, value: object, code: str) -> None:
    with play(write(tmp_path, "pass")) as room:
        ada = room.join("ada")
        with pytest.raises(RequestError) as caught:
            ada.send({"type": "nobody answers", "value": value})
        assert caught.value.code == code
        ada.send(WORK)
        assert room.state == {"n": 1}


@pytest.mark.parametrize("varies", ["random.random()", "time.time()"])
def test_active_replication_needs_repeatable_handlers(tmp_path: Path, varies: str) -> None:
    active = 'replication="active"'
    with (
        collect_findings() as found,
        play(write(tmp_path, f"return {varies}", active)) as room,
    ):
        with pytest.raises(RequestError) as caught:
            room.join("ada").send(WORK)
        assert (caught.value.code, room.state) == ("not_repeatable", {"n": 0})
    assert f"Likely cause: {varies.partition('.')[2]} at app.py" in found[0]
    with play(write(tmp_path, "return server.random.random() + server.time()", active)) as room:
        room.join("ada").send(WORK)
        assert room.state == {"n": 1}


def test_an_app_with_packages_may_log_through_a_queue(tmp_path: Path) -> None:
    (tmp_path / "requirements.txt").write_text("litestar\n", "utf-8")
    source = """
        import logging.config, logging.handlers, queue, ftweb
        listener = logging.handlers.QueueListener(queue.Queue())
        listener.start()
        server = ftweb.init_server("logs")
        server.on_receive(lambda message: listener.stop())
    """
    (tmp_path / "app.py").write_text(textwrap.dedent(source), "utf-8")
    with play(tmp_path) as room:
        assert room.join("ada").send("stop") is None


def test_packages_that_were_never_fetched_are_named(tmp_path: Path) -> None:
    (tmp_path / "app.py").write_text("import a_listed_package\n")
    (tmp_path / "requirements.txt").write_text("a-listed-package\n")
    with pytest.raises(AppLoadError, match=r"'a_listed_package'\. Run `ftweb check`"):
        play(tmp_path).__enter__()
