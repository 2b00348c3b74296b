"""A web app without any file for ftweb gives the same responses and rows as under gunicorn."""

from __future__ import annotations

import asyncio
import os
import re
import shutil
import socket
import sqlite3
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest
from playwright.async_api import async_playwright

from ftweb.app.api.loader import packages_of
from tests.e2e.classroom import APPS, Classroom, FurtherBridge, until
from tests.e2e.test_web_apps import FORM, Visitor
from tests.e2e.websites import website
from tests.lan.lock import only_class
from tests.lan.one_machine import make_lan

TARGET = "app:create_app()"
OPTIONS = ("--database", "blog.db", "--folder", "uploads", "--env", "PASSWORD=sesame")

ZONE = {"TZ": "Australia/Adelaide"}
"""The laptop's. Its summer is in January, and its offsets are no whole hours."""

ADDRESS = "127.0.0.1:8765"
COMPANION = re.compile(r"\('set-cookie', 'ftweb-history\.[^']*'\), ")
"""The one header that ftweb adds."""
OWN_FORM = {**FORM, "Origin": f"http://{ADDRESS}"}


def visit_first(visitor: Visitor) -> None:
    assert visitor.ask("GET /")[0] == 404
    guesses = [visitor.ask("POST /login", "name=eve&password=guess", FORM)[0] for _ in range(4)]
    assert guesses == [401, 401, 401, 429]
    assert visitor.ask("POST /login", "name=ada&password=sesame", FORM)[0] == 200
    assert visitor.ask("POST /posts", "text=first", OWN_FORM)[0] == 201
    assert visitor.ask("POST /crash")[0] == 500
    assert visitor.ask("POST /uncommitted")[0] == 400
    assert visitor.ask("GET /slow?seconds=4") == visitor.ask("POST /slow") == (200, "Done")
    assert visitor.ask("POST /copy")[0] == visitor.ask("PUT /files/a.txt", "text")[0] == 200
    visitor.ask("POST /later")
    deadline, seen = time.monotonic() + 20, len(visitor.seen)
    while "by a timer" not in visitor.ask("GET /posts")[1]:
        assert time.monotonic() < deadline
        del visitor.seen[seen:]
    assert "2027-01-15 18:30:00" in visitor.ask("GET /time")[1]


def visit_again(visitor: Visitor) -> None:
    assert visitor.ask("GET /files/a.txt") == (200, "text")
    assert visitor.ask("POST /login", "name=eve&password=sesame", FORM)[0] == 429
    assert visitor.ask("POST /posts", "text=second", OWN_FORM)[0] == 201
    visitor.ask("GET /posts")
    visitor.ask("GET /time")


def dump(database) -> list[str]:
    with closing(sqlite3.connect(database)) as db:
        return list(db.iterdump())


def visit_gunicorn(project, packages) -> Visitor:
    own = {"PYTHONPATH": os.fspath(packages), "PASSWORD": "sesame", "HOME": str(project), **ZONE}
    with subprocess.Popen(
        [sys.executable, "-B", "-m", "gunicorn", "--bind", "127.0.0.1:0", TARGET],
        stderr=subprocess.PIPE,
        env=os.environ | own,
        cwd=project,
        text=True,
    ) as process:
        try:
            found = next(filter(None, (re.search(r"0\.1:(\d+)", line) for line in process.stderr)))
            visitor = Visitor(None, int(found[1]), ADDRESS)
            visitor.connect = lambda: socket.create_connection(("127.0.0.1", int(found[1])), 30)
            visit_first(visitor)
            visit_again(visitor)
            return visitor
        finally:
            process.terminate()


@pytest.fixture
def project(tmp_path):
    """A copy whose packages are fetched, since that may outlast a bridge's start."""
    check = [sys.executable, "-m", "ftweb", "check", TARGET, *OPTIONS]
    subprocess.run(check, cwd=APPS / "existing", check=True)
    return shutil.copytree(APPS / "existing", tmp_path / "blog")


@pytest.fixture
def under_gunicorn(project, tmp_path):
    """The future visitor of a copy in ``usual``, whose slow views run while the site starts."""
    usual = shutil.copytree(project, tmp_path / "usual", ignore=shutil.ignore_patterns(".ftweb"))
    with ThreadPoolExecutor() as pool:
        yield pool.submit(visit_gunicorn, usual, packages_of(project))


async def test_it_answers_and_saves_as_under_gunicorn(project, under_gunicorn, tmp_path):
    async with website(project, target=(TARGET, *OPTIONS), env=ZONE) as site:
        room, first = site.room, site.room.bridge
        expected = await asyncio.wrap_future(under_gunicorn)
        visitor = Visitor(first.host, first.port, ADDRESS)
        term = (await first.healthz())["term"]
        await asyncio.to_thread(visit_first, visitor)
        assert (await first.healthz())["term"] == term, "a slow view has cost an election"
        await site.kill_host()
        second = FurtherBridge(room.lan.host("laptop2"), first)
        room.further.append(second)
        await second.start()
        await second.takes_part()
        visitor.connect = Visitor(second.host, second.port, ADDRESS).connect
        await asyncio.to_thread(visit_again, visitor)
        for got, wanted in zip(visitor.seen, expected.seen, strict=True):
            assert COMPANION.sub("", got) == wanted
        export = [sys.executable, "-m", "ftweb", "database", "export", tmp_path / "rows.db"]
        await asyncio.to_thread(subprocess.run, [*export, "--data", first.data], check=True)
        assert dump(tmp_path / "rows.db") == dump(tmp_path / "usual" / "blog.db")
        terminal = first.log.read_text()
    assert f'File "{project / "app.py"}", line' in terminal
    assert "app | ZeroDivisionError: as asked" in terminal
    assert "to outlast that takes a second one" in terminal
    assert {path.name for path in project.iterdir()} == {
        ".ftweb",
        "app.py",
        "pages",
        "requirements.txt",
    }


@pytest.mark.release(part="http")
async def test_a_view_has_thirty_seconds_and_then_costs_one_host(project):
    async with website(project, target=(TARGET, *OPTIONS)) as site:
        bridge = site.room.bridge
        visitor = Visitor(bridge.host, bridge.port, ADDRESS)
        visitor.connect = lambda: bridge.host.connect("127.0.0.1", bridge.port, timeout=55)
        before = await bridge.healthz()
        assert await asyncio.to_thread(visitor.ask, "GET /slow?seconds=25") == (200, "Done")
        assert (await bridge.healthz())["term"] == before["term"]
        assert (await asyncio.to_thread(visitor.ask, "GET /slow?seconds=999"))[0] == 502
        assert await asyncio.to_thread(visitor.ask, "GET /posts") == (200, "[]\n")
        assert "'GET /slow' blocked the host for more than 30 s" in bridge.log.read_text()
        site.forget_tab("laptop")


@pytest.mark.release(part="http")
async def test_the_terminal_says_why_the_app_does_not_start_in_a_tab(project):
    with (project / "app.py").open("a") as file:
        file.write("import sys\nassert sys.platform != 'emscripten', 'only in a tab'\n")
    with only_class(), make_lan() as lan:
        async with async_playwright() as playwright:
            room = Classroom(lan, playwright, project, phones=0)
            room.bridge.target = (TARGET, *OPTIONS)
            try:
                await room.bridge.start()
                await room.open(room.laptop)

                async def is_told():
                    return "AssertionError: only in a tab" in room.bridge.log.read_text()

                await until(is_told, 60)
            finally:
                await room.close()
