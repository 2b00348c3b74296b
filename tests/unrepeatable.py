"""Handlers that are not repeatable, one for each cause, and those that only look so."""

from contextlib import contextmanager
from pathlib import Path

from ftweb.testing.reporting import REPORTERS

SOURCE = """\
import datetime, functools, itertools, json, random, secrets, time, uuid
from time import time as read_clock

import ftweb

server = ftweb.init_server("tests", state={{"count": 0, "seen": []}}, {options})
CALLS = []
{top}


@server.on("work")
def work(names: list[str]):
    with server.change() as state:
        state["seen"] = [{value}]


@server.on("add")
def add():
    with server.change() as state:
        state["count"] += {added}
"""

HANDLER = "Handler work (app.py:11) is not repeatable"
WORK = {"type": "work", "names": ["Ada", "Ben"]}
ADD = {"type": "add"}

CAUSES = {
    "set": ("list(set(names))", "the set at app.py:14 has another order", "sorted()"),
    "hash": ("hash(names[0]) % 2", "hash() at app.py:14", "hashlib"),
    "random": ("random.choice(names)", "choice() at app.py:14", "server.random"),
    "uuid": ("uuid.uuid4().hex", "uuid4() at app.py:14", "server.random"),
    "secrets": ("secrets.token_hex()", "token_hex() at app.py:14", "server.random"),
    "clock": ("int(time.time() / 3600)", "time() at app.py:14", "server.time()"),
    "date": ("datetime.datetime.now().year", "now() at app.py:14", "server.time()"),
    "global": ("CALLS.append(0) or len(CALLS)", "global variable CALLS in app.py", "the state"),
}
"""What the handler stores, the cause that is named, and its remedy."""


def write_app(folder: Path, value: str, *, options="audit=True", top="", added="1") -> Path:
    """Write an app whose handler ``work`` stores a value. Its handler ``add`` is repeatable."""
    folder.mkdir(exist_ok=True)
    source = SOURCE.format(value=value, options=options, top=top, added=added)
    (folder / "app.py").write_text(source, "utf-8")
    return folder


@contextmanager
def collect_findings():
    """Yield a list that gets what ``play`` reports, which would otherwise fail the test."""
    REPORTERS.append((reports := []).append)
    try:
        yield reports
    finally:
        REPORTERS.pop()


def assert_names_cause(text: str, cause: str) -> None:
    for words in (HANDLER, "state['seen'][0]", *CAUSES[cause][1:]):
        assert words in text
