"""What works on a laptop but not in a tab is named, with file, line and remedy."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace
from typing import Any

import httpx
import pytest

from ftweb.app.api.loader import uses_disk
from ftweb.bridge.base.bundle import make_bundle
from ftweb.cli.checks.page_mistakes import page_mistakes
from ftweb.cli.checks.python_mistakes import python_mistakes
from ftweb.cli.checks.report import _mistakes

ROOT = Path(__file__).parents[3]


def in_python(body: str, *, audits: bool = False) -> list[tuple[int, str]]:
    source = "import asyncio, time, threading as th\nfrom threading import Timer as Later\n"
    source += "@server.on('x')\nasync def handler():\n "
    source += body.replace("\n", "\n ")
    return python_mistakes(source.encode(), "imaplib".__eq__, audits=audits)


@pytest.mark.parametrize(
    "body",
    [
        "asyncio.create_task(close())",
        "task = asyncio.ensure_future(close())\nawait other",
        "asyncio.get_running_loop().call_later(30, close)",
        "loop.create_task(close())",
        "Later(30, close).start()",
        "th.Thread(target=close).start()",
        "class Worker(th.Thread): pass",
        "time.sleep(2)",
        "await asyncio.sleep(30)",
        "try: Later(30, close).start()\nexcept KeyError: pass",
    ],
)
def test_work_in_the_background_is_named(body: str) -> None:
    ((line, text),) = in_python(body)
    assert line == 5
    assert "server.after() or @server.every()" in text


@pytest.mark.parametrize(
    "body,remedy",
    [
        ("time.time()", "server.time()"),
        ("from datetime import datetime; datetime.now()", "server.time()"),
        ("from random import choice; choice('ab')", "server.random"),
        ("import uuid; uuid.uuid4()", "server.random"),
        ("import random; random.Random()", "server.random"),
        ("time.strftime('%H:%M')", "server.time()"),
        ("time.strftime('%H:%M', time.gmtime(server.time()))", None),
        ("server.random.choice('ab'); server.time()", None),
        ("random = server.random; random.choice('ab')", None),
        ("import random; random.Random(7).random()", None),
        ("import datetime; print(f'{datetime.datetime.now():%H}')", None),
        ("import logging; logging.getLogger('a').info('%s', time.time())", None),
        ("began = time.time(); took = time.time() - began; _log.debug(took)", None),
        ("now = time.time(); print(now); state['at'] = now", "server.time()"),
        ("now = time.time(); now = now + 1; return now", "server.time()"),
        ("global now; now = time.time(); print(now)", "server.time()"),
        ("log.append(time.time())", "server.time()"),
    ],
)
def test_what_an_audit_cannot_repeat_is_named(body: str, remedy: str | None) -> None:
    found = [(line, text.split()[-1]) for line, text in in_python(body, audits=True)]
    assert found == ([(5, f"{remedy}.")] if remedy else [])
    assert in_python(body) == []


def test_an_import_inside_a_function_is_named() -> None:
    assert in_python("import json, imaplib") == [
        (5, "Tabs have no module 'imaplib', so this import fails.")
    ]


@pytest.mark.parametrize(
    "body",
    [
        "await asyncio.create_task(read())",
        "tasks = [asyncio.create_task(read()) for _ in 'ab']\nawait asyncio.gather(*tasks)",
        "tasks.append(asyncio.create_task(read()))\nawait asyncio.wait(tasks)",
        "async with asyncio.TaskGroup() as group: group.create_task(read())",
        "try: th.Thread(target=read).start()\nexcept RuntimeError: read()",
        "try: import imaplib\nexcept ImportError: pass",
        "time.sleep(0.01); th.Lock(); create_task('homework')",
        "async def stream(): await asyncio.sleep(30)",
        "this is not Python",
    ],
)
def test_python_that_works_is_left_alone(body: str) -> None:
    assert in_python(body) == []


@pytest.mark.parametrize(
    "name,text,remedy",
    [
        ("a.html", "\n<script>go()</script>", ".js file"),
        ("a.html", '\n<SCRIPT type="Module">go()</SCRIPT>', ".js file"),
        ("a.html", '<button\n onClick="go()">', "@click (docs/apps/pages.md)"),
        ("a.html", '\n<form onsubmit="go()">', "@submit"),
        ("a.html", "\n<style>p {}</style>", ".css file"),
        ("a.html", '<![odd]><p :style="a"\n style="color: red">', ".css file"),
        ("a.html", '\n<a href=" JavaScript:go()">', "addEventListener"),
        ("a.html", '\n<script src="https://cdn.example/a.js"></script>', "Copy it"),
        ("a.html", '\n<link rel="stylesheet" href="//cdn.example/a.css">', "Copy it"),
        ("a.html", '\n<img srcset="a.png 1x, https://cdn.example/b.png 2x">', "b.png"),
        ("a.css", "/* url(//x.example)\n*/ @import url('https://cdn.example/a');", "Copy it"),
        ("a.css", "\n@font-face { src: url(https://cdn.example/a.woff2) }", "a.woff2"),
        ("a.js", '\nimport confetti from "https://cdn.example/a.js";', "Copy it"),
    ],
)
def test_what_the_policy_blocks_is_named(name: str, text: str, remedy: str) -> None:
    ((line, said),) = page_mistakes(name, text.encode())
    assert line == 2
    assert remedy in said


def test_what_the_policy_allows_is_left_alone() -> None:
    page = b"""<script type="application/json">{"a": "<style>"}</script>
        <script type="module" src="/ftweb/client.js"></script> <!-- <style> -->
        <button x-on:click="a" @click="b" :class="c" :style="d" x-bind:style="e" once="1">
        <a href="https://example.org">&lt;style&gt;</a> <img src="data:image/png;base64,//8=">
        <link rel="canonical" href="https://example.org"> \xff"""
    assert page_mistakes("index.html", page) == []
    assert page_mistakes("a.js", b'// import a from "https://cdn.example/a.js"') == []


@pytest.mark.parametrize(
    "app_file", sorted(ROOT.glob("examples/*/app.py")), ids=lambda p: p.parent.name
)
def test_the_examples_have_no_mistakes(app_file: Path) -> None:
    kept = ["a name"] if uses_disk(app_file.parent) else []
    facts = SimpleNamespace(
        databases=kept, folders=kept, modules=None, atomic_requests=True, why_not_in_tabs=""
    )
    facts.audits = any(b"audit=True" in one.read_bytes() for one in app_file.parent.glob("*.py"))
    bundle = make_bundle(app_file.parent)
    assert list(_mistakes(app_file.parent, facts, bundle)) == []
    assert bundle.selection.withheld == []


@pytest.mark.parametrize("command", ["check", "run", "dev"])
def test_each_command_names_them_and_goes_on(ftweb: Any, app: Path, command: str) -> None:
    (app / "pages" / "more.html").write_text('<!doctype html>\n<p onclick="go()">', "utf-8")
    (app / "later.py").write_text("import threading\nthreading.Timer(1, print)\n", "utf-8")
    (app / "pages" / "send.html").write_text('<html>\n<button x-send="paly">', "utf-8")
    (app / "copies.py").write_text("def add():\n server.get_state()['n'] += 1\n", "utf-8")
    if command == "check":
        done = ftweb("check", app)
        status, said = done.returncode, done.stdout
    else:
        local = ["--host", "127.0.0.1", "--no-mdns"] if command == "run" else []
        process = ftweb.start(command, app, *local, "--port", "0", "--json")
        port = ftweb.first_line(process)["port"]
        with httpx.Client(base_url=f"http://localhost:{port}", verify=False) as client:
            posted = [client.post("/ftweb/dev/printed", json=body) for body in (["hello"], [1])]
            page = client.get("/more.html").text
        status, _, said = ftweb.stop(process)
        assert ("host | hello" in said) == ("html><script" in page) == (command == "dev")
        assert posted[1].status_code >= 400
    assert status == 0
    assert "Note: later.py:2: threading.Timer does not work in a tab." in said
    assert "Note: pages/more.html:2: onclick= is blocked." in said
    assert "Note: pages/send.html:2: x-send does nothing without Alpine." in said
    assert "Note: copies.py:2: This changes only a copy of the state." in said


def test_dev_compares_pages_and_handlers_after_each_save(ftweb: Any, app: Path) -> None:
    process = ftweb.start("dev", app, "--port", "0", "--json")
    ftweb.first_line(process)
    with (app / "app.py").open("a", encoding="utf-8") as file:
        file.write('\n@server.on("bid")\ndef bid(amount: int):\n server.get_state()["n"] = 1\n')
    ftweb.until_it_says(process, "This changes only a copy of the state.")
    (app / "pages" / "bid.html").write_text('<button x-send="bid">', "utf-8")
    ftweb.until_it_says(process, 'pages/bid.html:1: The handler of "bid" needs amount')
