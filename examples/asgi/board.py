"""An ordinary Starlette application: a notice board. It knows nothing of ftweb.

Under uvicorn: ``uvicorn board:app``. From a tab: see ``app.py``, and ``ftweb run examples/asgi``.
"""

from __future__ import annotations

import asyncio
import html
import json
from collections.abc import AsyncIterator
from string import Template
from urllib.parse import parse_qs

from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import (
    HTMLResponse,
    JSONResponse,
    PlainTextResponse,
    RedirectResponse,
    Response,
    StreamingResponse,
)
from starlette.routing import Route, WebSocketRoute
from starlette.websockets import WebSocket, WebSocketDisconnect

KEPT = 200
"""The most notes on the board. The oldest is dropped first."""

FORM_BYTES = 4096
"""Enough for the longest note."""

PAGE = Template("""<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Notice board</title>
<link rel="icon" href="data:,">
<style>
  :root { color-scheme: light dark; background: Canvas; }
  body { max-width: 60em; margin: 0 auto; padding: 0 1rem; }
  body { font: max(1.125rem, 1.4vw)/1.4 system-ui, sans-serif; }
  form, ul { display: flex; flex-wrap: wrap; gap: 0.6em; padding: 0; list-style: none; }
  label, li { flex: 1 1 12em; min-width: 0; overflow-wrap: anywhere; }
  li { padding: 1em; border-radius: 4px; background: #ffe58f; color: #15202b; }
  input, button { box-sizing: border-box; min-height: 2.6em; padding: 0 0.75em; font: inherit; }
  input { display: block; width: 100%; }
  button { align-self: end; border: 0; border-radius: 4px; background: #0c5f58; color: #fff; }
</style>
<main>
  <h1>Notice board</h1>
  <form method="post" action="/notes">
    <label>Note <input name="text" dir="auto" required autofocus
      pattern=".{1,200}" title="Up to 200 characters"></label>
    <button>Pin it</button>
  </form>
  <p role="status"></p>
  <ul aria-live="polite">$notes</ul>
  <p><a href="/notes.json">as JSON</a></p>
</main>
<script type="module">
  const list = document.querySelector("ul"), status = document.querySelector("[role=status]");
  let seen = $count;
  function follow() {
    const events = new EventSource("/events?after=" + seen);
    events.onopen = () => (status.textContent = "");
    events.onmessage = ({ data, lastEventId }) => {
      if (Number(lastEventId) <= seen) list.replaceChildren(); // the board has started afresh
      seen = Number(lastEventId);
      const note = document.createElement("li");
      list.prepend(Object.assign(note, { dir: "auto", textContent: JSON.parse(data) }));
      list.children[$kept]?.remove();
    };
    // A browser reconnects by itself, but gives up for good after a 503.
    events.onerror = () => {
      events.close();
      status.textContent ||= "Reconnecting…";
      setTimeout(follow, 1000);
    };
  }
  follow();
</script>
</html>
""")


class Board:
    """The notes, in the memory of this process."""

    def __init__(self) -> None:
        self._notes: list[str] = []
        self._count = 0
        self._news = asyncio.Event()

    def read(self) -> tuple[int, list[str]]:
        """Return the number of notes ever pinned, and the latest notes."""
        return self._count, self._notes

    def pin(self, text: str) -> None:
        """Add a note."""
        self._notes = [*self._notes, text][-KEPT:]
        self._count += 1
        self._news.set()
        self._news = asyncio.Event()

    async def changed(self) -> None:
        """Wait for the next note."""
        await self._news.wait()


async def home(request: Request) -> Response:
    count, notes = request.app.state.board.read()
    items = "".join(f'<li dir="auto">{html.escape(note)}</li>' for note in reversed(notes))
    return HTMLResponse(PAGE.substitute(notes=items, count=count, kept=KEPT))


def notes(request: Request) -> Response:
    """A tab has no threads, so a sync endpoint like this one runs on the event loop."""
    count, notes = request.app.state.board.read()
    return JSONResponse({"count": count, "notes": notes})


async def pin(request: Request) -> Response:
    body = b""
    async for piece in request.stream():
        body += piece
        if len(body) > FORM_BYTES:
            return PlainTextResponse("That is too much for a note.", status_code=413)
    form = parse_qs(body.decode(errors="replace"))
    text = form.get("text", [""])[0].strip()
    if not text or len(text) > 200:
        return PlainTextResponse("A note has 1 to 200 characters.", status_code=422)
    request.app.state.board.pin(text)
    return RedirectResponse("/", status_code=303)


async def events(request: Request) -> Response:
    """Server-sent events. ``Last-Event-ID`` or ``?after=`` is the number of the last note seen."""
    board = request.app.state.board
    last = request.headers.get("last-event-id", request.query_params.get("after", ""))[:20]

    async def stream() -> AsyncIterator[str]:
        yield ": the board\n\n"
        seen = int(last) if last.isdecimal() else 0
        while True:
            count, notes = board.read()
            if seen > count:  # the board was reset, so all its notes are new
                seen = 0
            for number, text in enumerate(notes, count - len(notes) + 1):
                if number > seen:
                    yield f"id: {number}\ndata: {json.dumps(text)}\n\n"
            seen = count
            if board.read()[0] == count:
                await board.changed()

    return StreamingResponse(
        stream(), media_type="text/event-stream", headers={"Cache-Control": "no-store"}
    )


async def find(socket: WebSocket) -> None:
    """Answer each message with the notes that contain it."""
    await socket.accept("board" if "board" in socket.scope["subprotocols"] else None)
    try:
        async for text in socket.iter_text():
            _, notes = socket.app.state.board.read()
            wanted = text.casefold()
            await socket.send_json([note for note in notes if wanted in note.casefold()])
    except WebSocketDisconnect:
        pass


app = Starlette(
    routes=[
        Route("/", home),
        Route("/notes", pin, methods=["POST"]),
        Route("/notes.json", notes),
        Route("/events", events),
        WebSocketRoute("/find", find),
    ]
)
app.state.board = Board()
