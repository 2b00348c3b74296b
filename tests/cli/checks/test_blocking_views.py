"""Long polls and streams that hold up other visitors. ``# !`` marks each line to be named."""

import ast
import json

import pytest

from ftweb.cli.checks.blocking_views import find_blocking_views

FLASK = """
import queue, threading, time, requests, feed
from time import sleep
from flask import Response, stream_with_context
from flask_socketio import SocketIO
from flask_sse import sse  # !

socketio = SocketIO(app)  # !
changed, inbox = threading.Event(), queue.Queue()

@app.route("/clock")
def clock():
    def generate():
        while True:
            yield "tick"
            sleep(1)  # !
    return Response(stream_with_context(generate()))

@app.route("/export")
def export():
    def generate():
        while piece := file.read(4096):
            yield piece
            time.sleep(0)
    return Response(generate(), mimetype="text/csv")

@app.get("/messages")
def messages():
    def follow():
        listener = announcer.subscribe()
        while True:
            yield listener.get()  # !
    return follow(), {"Content-Type": "text/event-stream"}

@app.get("/feed")
def other_file():
    return Response(feed.follow(), mimetype="text/event-stream")  # !

@app.get("/poll")
def poll():
    changed.wait(25)  # !

@app.get("/quick")
def quick():
    inbox.get(block=False)
    while not inbox.empty():
        inbox.get()
    process.wait(timeout=5)
    return requests.get(URL, timeout=5).text

def for_another_file():
    for message in bus.listen():  # !
        yield f"data: {message}\\n\\n"

def for_a_worker():
    while True:
        time.sleep(1)
        yield fetch()
"""

DJANGO = """
import asyncio, time
from django.http import StreamingHttpResponse

class Events(View):
    def events(self):
        for number in range(60):
            time.sleep(1)  # !
            yield number

    def get(self, request):
        return StreamingHttpResponse(self.events(), content_type="text/event-stream")

def rows():
    for row in Order.objects.iterator():
        yield row.text, Shop.objects.get(), Tax.objects.filter(on=True).get(), cache.get("a")

def export(request):
    return StreamingHttpResponse(rows(), content_type="text/csv")

def poll(request):
    while not News.objects.exists():
        time.sleep(1)  # !

async def ticks():
    while True:
        yield "data: tick\\n\\n"
        await asyncio.sleep(1)  # WSGI
"""

ASGI = """
import asyncio, socketio, time
from fastapi.responses import StreamingResponse

app = socketio.ASGIApp(socketio.AsyncServer(), api)

@api.get("/good")
async def good():
    async def generate():
        while True:
            yield "data: tick\\n\\n"
            await asyncio.sleep(1)
    return StreamingResponse(generate(), media_type="text/event-stream")

@api.get("/bad")
async def bad():
    def generate():
        while True:
            yield "tick"
            time.sleep(1)  # !
    return StreamingResponse(generate())
"""


@pytest.mark.parametrize(
    "source, is_wsgi",
    [(FLASK, False), (DJANGO, True), (DJANGO, False), (ASGI, False)],
    ids=["Flask", "Django", "Django under ASGI", "FastAPI"],
)
def test_the_lines_that_wait_are_named_and_no_others(source, is_wsgi):
    marks = ("# !", "# WSGI") if is_wsgi else "# !"
    marked = [number for number, line in enumerate(source.split("\n"), 1) if line.endswith(marks)]
    assert [line for line, _ in find_blocking_views(ast.parse(source), is_wsgi=is_wsgi)] == marked


def test_check_names_the_file_and_the_line(ftweb):
    (ftweb.home / "clock.py").write_text(
        "import time\n"
        "def app(environ, start_response):\n"
        "    start_response('200 OK', [])\n"
        "    while True:\n"
        "        yield b'tick'\n"
        "        time.sleep(1)\n"
    )
    notes = json.loads(ftweb("check", "clock:app", "--native", "--json").stdout)["notes"]
    assert any(note.startswith("clock.py:6: This stream waits between") for note in notes)
