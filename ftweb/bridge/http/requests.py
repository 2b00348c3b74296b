"""Passes HTTP requests to the hosting tab, and copes with its loss.

Every request for the app comes through here, except those for its page files.

- Limits are checked before a tab hears of a request: 413, 429, 503 (with ``Retry-After``).
- Without a host a request waits for HTTP_HOST_SECONDS, which is longer than a takeover, and then
  gets 503. It reaches a host at another bridge through a tunnel (:mod:`.remote_hosts`).
- Any request that the tab refused before it began goes to the next host.
- If the host dies before the response begins, the request goes to the next host only if that is
  safe: its method is idempotent (RFC 9110, section 9.2.2) or it has an ``Idempotency-Key``, and
  the body can be sent again. Otherwise the client gets 503, since the request may have taken
  effect. It is marked as a repeat, so that it cannot write twice (:mod:`ftweb.flyweb.route`).
- If the host dies during a download, the next host continues from the next byte, provided that the
  app allows it (:mod:`ftweb.bridge.http.resume`). Otherwise the client's connection is closed
  early, so that nobody takes a part for the whole.
- After HOST_DEATHS_PER_REQUEST hosts have died with a request, it is not tried again: 502. Nor
  is a view for which a watchdog has ended one host.
- A tab has HTTP_HEAD_SECONDS to begin its response, or the client gets 504. If it breaks off
  before that, the client gets 502.
"""

from __future__ import annotations

import asyncio
import contextlib
import logging
from collections import Counter
from collections.abc import Callable, Iterator
from typing import Any, Final

from ftweb.bridge.access.security import Receive, Scope, Send
from ftweb.bridge.http.body import GONE, Upload, UploadError
from ftweb.bridge.http.refusals import refuse
from ftweb.bridge.http.resume import DownloadProgress
from ftweb.bridge.http.tabs import LOST, Hosts, TabStream, describe_request
from ftweb.bridge.http.websockets import serve_websocket
from ftweb.bridge.sockets.http_server import ABORT
from ftweb.flyweb import wire
from ftweb.flyweb.wire import Kind
from ftweb.limits import (
    HOST_DEATHS_PER_REQUEST,
    HTTP_BODY_BYTES,
    HTTP_BUFFER_BYTES,
    HTTP_HEAD_SECONDS,
    HTTP_HOST_SECONDS,
    HTTP_MOVED_SECONDS,
    HTTP_STREAMS,
    HTTP_STREAMS_PER_ADDRESS,
    HTTP_WINDOW_MAX,
    HTTP_WINDOW_MIN,
)

_log = logging.getLogger(__name__)

IDEMPOTENT: Final = frozenset({"GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE"})

REFUSED_SECONDS: Final = 0.05
"""Pause before a host that refused is asked again, unless there is another one by then."""

type HasEnded = Callable[[str, str], bool]


class Forwarder:
    """ASGI application that forwards requests and WebSockets to the host.

    ``has_ended_host`` tells whether the node with an id was ended by a method and path.
    ``count_writes`` is for hosts that cannot undo a repeat's writes: a request is repeated only if
    that count has not changed since it came.
    """

    def __init__(
        self,
        channels: Hosts,
        has_ended_host: HasEnded = lambda *_: False,
        count_writes: Callable[[], int] = lambda: 0,
    ) -> None:
        self._count_writes = count_writes
        self._has_ended_host = has_ended_host
        self._channels = channels
        self._open: Counter[str] = Counter()

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        address = str((scope["client"] or ("", 0))[0])
        with self._count_request(address) as status:
            if status:
                await refuse(scope, receive, send, status)
            elif scope["type"] == "http":
                request = _Request(self._channels, scope, receive, send, self.window)
                await request.answer(self._has_ended_host, self._count_writes)
            else:
                await serve_websocket(self._channels, scope, receive, send, self.window)

    @property
    def window(self) -> int:
        """The flow-control window for a new response (see HTTP_BUFFER_BYTES)."""
        share = HTTP_BUFFER_BYTES // (self._open.total() or 1)
        return max(HTTP_WINDOW_MIN, min(HTTP_WINDOW_MAX, share))

    @contextlib.contextmanager
    def _count_request(self, address: str) -> Iterator[int]:
        """Count a request as open during the block. Yield 0, or the status that refuses it."""
        if self._open.total() >= HTTP_STREAMS:
            yield 503
            return
        if self._open[address] >= HTTP_STREAMS_PER_ADDRESS:
            yield 429
            return
        self._open[address] += 1
        try:
            yield 0
        finally:
            self._open[address] -= 1
            if not self._open[address]:
                del self._open[address]


class _Request:
    """One request, over as many hosts as it takes."""

    def __init__(
        self, channels: Hosts, scope: Scope, receive: Receive, send: Send, window: int
    ) -> None:
        self._channels = channels
        self._scope = scope
        self._receive = receive
        self._send = send
        self._window = window
        self._upload = Upload(receive, limit=HTTP_BODY_BYTES)
        self._has_body = False
        self._safe_again = scope["method"] in IDEMPOTENT
        self._too_large = False
        self._lost_at: list[str] = []
        """The nodes with which it was lost. A tunnel to a dead one may be tried before the news."""
        self._length: bytes | None = None
        self._route = f"{scope['method']} {scope['path'][:100]}"
        self._give_up_at = float("inf")
        for name, value in scope["headers"]:
            if name == b"content-length":
                self._has_body |= value != b"0"
                self._too_large |= int(value) > HTTP_BODY_BYTES
            elif name == b"transfer-encoding":
                self._has_body = True
            elif name == b"idempotency-key":
                self._safe_again |= bool(value)
        self._progress = DownloadProgress(scope)

    async def answer(self, has_ended_host: HasEnded, count_writes: Callable[[], int]) -> None:
        writes = count_writes()
        if self._too_large:
            await self._refuse(413)
            return
        route = f"{self._scope['method']} {self._scope['raw_path'].decode('latin-1')}"
        while True:
            channel = await self._channels.host(HTTP_HOST_SECONDS)
            if any(has_ended_host(node_id, route) for node_id in self._lost_at):
                await self._refuse(502)
                return
            if channel is None:
                await self._refuse(503)
                return
            opened = describe_request(
                self._scope, window=self._window, headers=self._make_headers()
            )
            stream = channel.open(opened, ended=not self._has_body)
            pump = asyncio.get_running_loop().create_task(self._pump(stream, asks=opened.asks))
            try:
                status = await self._relay(stream)
            finally:
                pump.cancel()
                stream.end()
            if status is None:
                return
            if status == "lost":
                self._lost_at.append(channel.node_id)
            if not await self._may_retry(status):
                return
            if self._lost_at and count_writes() != writes:
                await self._refuse(503)
                return

    def _make_headers(self) -> wire.Headers:
        """Return the headers for the next attempt."""
        given = self._progress.headers() if self._progress.begun else self._scope["headers"]
        headers = [header for header in given if header[0] != wire.REPEAT_HEADER]
        if self._lost_at:
            repeat: wire.Repeat = "resumed" if self._progress.begun else "unanswered"
            headers.append((wire.REPEAT_HEADER, repeat.encode()))
        return headers

    async def _may_retry(self, status: str) -> bool:
        """Whether to retry after a host refused or was lost. If not, this ends the response."""
        if status == "refused":
            now = asyncio.get_running_loop().time()
            self._give_up_at = min(self._give_up_at, now + HTTP_HOST_SECONDS)
            if not self._upload.replayable or now > self._give_up_at:
                await self._refuse(503)
                return False
            self._upload.rewind()
            # That tab is not the host now, and this bridge has yet to learn who is.
            await self._wait_for_change(REFUSED_SECONDS)
            return True
        if self._length == b"%d" % self._progress.sent:
            # The client has it all, and may have sent its next request on this connection.
            await self._body(b"", more=False)
            return False
        if self._progress.begun:
            if self._progress.resumable:
                return True
            self._abort()
            return False
        deaths = max(len(set(self._lost_at)), len(self._lost_at) - 1)
        if deaths >= HOST_DEATHS_PER_REQUEST:
            _log.warning("%d hosts were lost during %a. Does it block?", deaths, self._route)
            await self._refuse(502)
            return False
        if self._safe_again and self._upload.replayable:
            self._upload.rewind()
            if len(set(self._lost_at)) < len(self._lost_at):
                # The news of its loss is still on its way, and each attempt counts as a death.
                await self._wait_for_change(HTTP_MOVED_SECONDS)
            return True
        await self._refuse(503)
        return False

    async def _wait_for_change(self, seconds: float) -> None:
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await self._channels.changes()

    # --- towards the tab --------------------------------------------------------------------

    async def _pump(self, stream: TabStream, *, asks: bool) -> None:
        """Forward the body, then wait for the client to disconnect."""
        try:
            if asks:
                await stream.credit.ready()
            while (piece := await self._upload.read()) is not None:
                await stream.send_data(piece)
            if self._has_body:
                await stream.send_data(b"", wire.END)
            await self._upload.wait_until_gone()
            stream.inbox.put(wire.Frame(kind=-1, flags=GONE, stream=0, payload=b""))
        except UploadError as error:
            stream.inbox.put(wire.Frame(kind=-1, flags=error.status, stream=0, payload=b""))

    # --- from the tab -----------------------------------------------------------------------

    async def _relay(self, stream: TabStream) -> str | None:
        """Pass the response on.

        Returns:
            None when the request is over, ``"refused"`` or ``"lost"`` if its host did not do it.
        """
        started = False
        while True:
            try:
                frame = await self._next(stream, started=started)
            except TimeoutError:
                stream.cancel()
                _log.warning("The route %a gave no answer in %g s.", self._route, HTTP_HEAD_SECONDS)
                await self._refuse(504)
                return None
            if frame is LOST:
                return "lost"
            match frame.kind:
                case Kind.HEAD if not started:
                    started = True
                    head = wire.decode_part(frame, wire.Head)
                    if not await self._start(head, stream):
                        return None
                case Kind.DATA if started:
                    body, end = stream.join_waiting_data(frame)
                    if not await self._body(body, more=not end):
                        stream.cancel()
                        return None
                    stream.return_credit(len(body))
                    if end:
                        return None
                case Kind.RESET:
                    reset = wire.decode_part(frame, wire.Reset)
                    if reset.why == "refused" and not started:
                        return "refused"
                    await self._refuse(502)
                    return None
                case -1:  # the client's side
                    stream.cancel()
                    if frame.flags != GONE:
                        await self._refuse(frame.flags)
                    return None

    async def _next(self, stream: TabStream, *, started: bool) -> wire.Frame:
        """The tab's next frame.

        Raises:
            TimeoutError: it has not begun its response in time.
        """
        ready = stream.inbox.get_nowait()
        if ready is not None:
            return ready
        async with asyncio.timeout(None if started else HTTP_HEAD_SECONDS):
            while True:
                try:
                    async with asyncio.timeout(HTTP_MOVED_SECONDS):
                        return await stream.inbox.get()
                except TimeoutError:
                    if not self._channels.is_host(stream):
                        # The tab may be alive, and its app would wait for ever.
                        stream.cancel()
                        return LOST

    async def _start(self, head: wire.Head, stream: TabStream) -> bool:
        """Forward the response's head, or only check it if the download is being resumed."""
        progress = self._progress
        if progress.begun:
            if progress.fits(head):
                return True
            _log.info("A download of %s could not resume: it has changed.", self._scope["path"])
            stream.cancel()
            self._abort()
            return False
        progress.note_head(head)
        self._length = {name.lower(): value for name, value in head.headers}.get(b"content-length")
        message = {
            "type": "http.response.start",
            "status": head.status,
            "headers": head.headers,
        }
        return await self._try_send(message, stream)

    async def _body(self, body: bytes, *, more: bool) -> bool:
        self._progress.sent += len(body)
        return await self._try_send(
            {"type": "http.response.body", "body": body, "more_body": more}, None
        )

    async def _try_send(self, message: dict[str, Any], stream: TabStream | None) -> bool:
        """Send a message. If it is invalid HTTP, close the connection and return False."""
        try:
            await self._send(message)
        except Exception as error:  # h11 raises several types
            _log.warning("The app's response to %s is invalid: %s", self._scope["path"], error)
            if stream is not None:
                stream.cancel()
            self._abort()
            return False
        return True

    async def _refuse(self, status: int) -> None:
        if self._progress.begun:
            self._abort()
        else:
            await refuse(
                self._scope, self._receive, self._send, status, may_be_done=bool(self._lost_at)
            )

    def _abort(self) -> None:
        """Close the client's connection in mid-response."""
        self._scope["extensions"][ABORT]()
