"""Servers that pages publish with ``navigator.publishServer`` from ``/ftweb/flyweb.js``.

A page has a WebSocket ``/ftweb/publish`` for each server. The first message and its answer are JSON
and say what to publish. After that the socket carries the frames of :mod:`ftweb.flyweb.wire`, like
a tab's socket for HTTP.

- The page must have the join token, and a person must have agreed.
- Each server has its own port and so its own origin, which keeps its pages' storage apart from
  that of others. ``Host`` and ``Origin`` are checked as at the bridge. Cookies ignore ports, so
  none are passed on: those of visitors belong to the app, and a page's would reach the app.
- It is announced as ``_flyweb._tcp`` with ``path`` in TXT, and then the page is told
  ``published``.
- A name that this bridge already publishes is refused, unless both pages give a state. Then the
  later one stands by, and hears ``published``, with the present state, when it is its turn. If the
  presenter decides who may host, only pages of the device that published the server stand by.
- When the last page has gone, so have the announcement, the port and all connections. All
  addresses share the slots for servers and for pages that stand by
  (:mod:`ftweb.bridge.access.slots`), so one device cannot take them all.
- The bridge checks with ``ping`` that the page is still there. The page itself answers, since a
  frozen page still answers WebSocket pings. After PAGE_SILENCE_SECONDS of silence it counts as
  gone.
"""

from __future__ import annotations

import asyncio
import contextlib
import logging
import math
from collections.abc import AsyncIterator, MutableMapping
from dataclasses import dataclass
from typing import Annotated, Any, Final

import msgspec

from ftweb.alarm import Alarm
from ftweb.app.api.server import check_name
from ftweb.app.state import payload
from ftweb.bridge.access.gate import Admission, Gate
from ftweb.bridge.access.security import AllowedHosts, App, Receive, Scope, SecurityMiddleware, Send
from ftweb.bridge.access.slots import Slots
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.http.requests import Forwarder
from ftweb.bridge.http.tabs import Channel, TabStream
from ftweb.bridge.sockets.http_server import run_http_server
from ftweb.bridge.sockets.listener import listen
from ftweb.bridge.sockets.websocket import EXTENSION, SocketWire
from ftweb.errors import FrameError, LimitError
from ftweb.flyweb.wire import Headers
from ftweb.limits import (
    HELLO_SECONDS,
    ID_CHARS,
    PAGE_PING_SECONDS,
    PAGE_SERVERS,
    PAGE_SILENCE_SECONDS,
    PAGE_STANDBYS,
    PAGE_STATE_BYTES,
)
from ftweb.mdns.publisher import Publisher, TxtRecord, host_name
from ftweb.raft.types import Json
from ftweb.relay.connection import CLOSE_CODES, GOING_AWAY, SILENT
from ftweb.relay.wire import Prepared

_log = logging.getLogger(__name__)

ANNOUNCE_SECONDS: Final = 3.0
"""How long a page waits for the announcement; where mDNS does not work the address still does."""

REFUSED: Final = 4403


class Publish(msgspec.Struct, frozen=True, kw_only=True, rename="camel"):
    """A page's first message."""

    token: Annotated[str, msgspec.Meta(max_length=ID_CHARS)]
    name: Annotated[str, msgspec.Meta(max_length=255)]
    ui_url: Annotated[str, msgspec.Meta(max_length=1024)] = ""
    state: Any = None
    ticket: Annotated[str, msgspec.Meta(max_length=ID_CHARS)] = ""


class PageMessage(msgspec.Struct, frozen=True):
    """A page's later messages: a sign of life, or a new state."""

    state: Any = None


@dataclass(frozen=True, kw_only=True, slots=True)
class PageRecord(TxtRecord):
    """The TXT record of a page's server, with only FlyWeb's fields."""

    def properties(self) -> dict[str | bytes, str | bytes | None]:
        return {"path": self.path}


class _Page(Channel):
    socket: SocketWire


class _Pages:
    """The pages of one server. The first answers, and the others stand by.

    Implements :class:`ftweb.bridge.http.tabs.Hosts`.

    Attributes:
        home: the address of the device that published the server.
        state: what the next page is given; None if there is none.
        assignments: how often it has been changed.
    """

    def __init__(self, name: str, home: str, state: Json) -> None:
        self.home = home
        self.state = state
        self.assignments = 0
        self._name = name
        self._port = 0
        self._pages: list[_Page] = []
        self._changed = asyncio.Event()

    def open(self, port: int) -> None:
        """The server can be reached."""
        self._port = port
        self._notify_first()

    def enter(self, page: _Page) -> None:
        """Another page stands by."""
        self._pages.append(page)
        if page is self._pages[0]:
            self._notify_first()

    def leave(self, page: _Page) -> None:
        """A page has gone."""
        answered = page is self._pages[0]
        self._pages.remove(page)
        page.close()
        if answered:
            self._notify_first()
        self._changed.set()

    def change(self, page: _Page, state: Json) -> None:
        """A page has changed the state; only the one that answers may."""
        if page is self._pages[0] and self.state is not None:
            self.state = state
            self.assignments += 1

    async def wait_until_gone(self) -> None:
        """Wait until no page is left."""
        while self._pages:
            await self.changes()

    def close(self, code: int, reason: str) -> None:
        """Disconnect all pages."""
        for page in self._pages:
            page.socket.close(code, reason)
            page.close()

    def _notify_first(self) -> None:
        if self._port and self._pages:
            message = {"type": "published", "name": self._name, "port": self._port}
            _send_json(self._pages[0].socket, {**message, "state": self.state})

    # --- for requests ---------------------------------------------------------------------------

    async def host(self, seconds: float) -> Channel | None:
        return self._pages[0] if self._pages else None

    def is_host(self, stream: TabStream) -> bool:
        return bool(self._pages) and stream.channel is self._pages[0]

    async def changes(self) -> None:
        self._changed.clear()
        await self._changed.wait()


def _without_cookies(app: App) -> App:
    """Strip cookies from an application's requests and responses."""

    def others(headers: Headers) -> Headers:
        return [each for each in headers if each[0].lower() not in (b"cookie", b"set-cookie")]

    async def strip_cookies(scope: Scope, receive: Receive, send: Send) -> None:
        async def answer(message: MutableMapping[str, Any]) -> None:
            if "headers" in message:
                message["headers"] = others(message["headers"])
            await send(message)

        await app({**scope, "headers": others(scope["headers"])}, receive, answer)

    return strip_cookies


class _Refused(Exception):  # noqa: N818 - carries what the page is told
    def __init__(self, code: str, message: str) -> None:
        super().__init__(message)
        self.code = code
        self.message = message


class PageServers:
    """ASGI application for the WebSocket ``/ftweb/publish``."""

    def __init__(self, config: BridgeConfig, gate: Gate) -> None:
        self._config = config
        self._gate = gate
        self._admitted: dict[SocketWire, Admission] = {}
        self._servers: dict[str, _Pages] = {}
        self._slots = Slots(PAGE_SERVERS, seconds=math.inf)
        self._standbys = Slots(PAGE_STANDBYS, seconds=math.inf)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if (await receive())["type"] != "websocket.connect":
            return
        await send({"type": "websocket.accept"})
        wire: SocketWire = scope["extensions"][EXTENSION]
        try:
            wanted = await self._hello(receive)
            if wanted is None:
                return
            self._admitted[wire] = self._admit(wanted)
            page = _Page(wanted.name, wire)
            address = str((scope["client"] or ("", 0))[0])
            pages = self._servers.get(wanted.name)
            if pages is None:
                await self._publish(wanted, page, address, receive)
            else:
                await self._stand_by(pages, wanted, page, address, receive)
        except _Refused as refused:
            _send_json(wire, {"type": "refused", "code": refused.code, "message": refused.message})
            wire.close(REFUSED, refused.code)
        finally:
            self._admitted.pop(wire, None)

    def _admit(self, wanted: Publish) -> Admission:
        try:
            return self._gate.admit_bearer((wanted.token, wanted.ticket))
        except FrameError as refused:
            raise _Refused("bad_token", refused.message) from None

    def door_changed(self) -> None:
        """Disconnect the pages that may not stay."""
        for wire, admission in list(self._admitted.items()):
            if (code := self._gate.refusal(admission)) is not None:
                wire.close(REFUSED, code)

    async def _publish(self, wanted: Publish, page: _Page, address: str, receive: Receive) -> None:
        """Serve until the last page has gone, which may be later than this one."""
        pages = _Pages(wanted.name, address, wanted.state)
        slot = self._slots.take(address, lambda: pages.close(REFUSED, "too_many_servers"))
        if slot is None:
            text = f"At most {PAGE_SERVERS} servers may be published."
            raise _Refused("too_many_servers", text)
        self._servers[wanted.name] = pages
        page.socket.mark_joined()
        pages.enter(page)
        try:
            async with self._run_server(wanted, pages):
                await self._carry(pages, page, receive)
                await pages.wait_until_gone()
                # Free the name before the teardown: a reloaded page publishes again at once.
                self._free(wanted.name, pages)
        finally:
            slot.release()
            self._free(wanted.name, pages)
            pages.close(GOING_AWAY, "the server has ended")

    def _free(self, name: str, pages: _Pages) -> None:
        if self._servers.get(name) is pages:
            del self._servers[name]

    async def _stand_by(
        self, pages: _Pages, wanted: Publish, page: _Page, address: str, receive: Receive
    ) -> None:
        is_restricted = self._config.helpers is not None or self._gate.restricts_hosting
        barred = is_restricted and address != pages.home
        if wanted.state is None or pages.state is None or barred:
            text = f"A server called {wanted.name!r} is published already."
            raise _Refused("server_name_taken", text)
        slot = self._standbys.take(address, lambda: page.socket.close(REFUSED, "too_many_servers"))
        if slot is None:
            text = f"At most {PAGE_STANDBYS} pages may stand by."
            raise _Refused("too_many_servers", text)
        page.socket.mark_joined()
        pages.enter(page)
        try:
            await self._carry(pages, page, receive)
        finally:
            slot.release()

    def close(self) -> None:
        """The bridge is stopping."""
        for pages in self._servers.values():
            pages.close(GOING_AWAY, "the bridge is stopping")

    async def _hello(self, receive: Receive) -> Publish | None:
        try:
            async with asyncio.timeout(HELLO_SECONDS):
                message = await receive()
        except TimeoutError:
            raise _Refused("hello_timeout", "No first message came in time.") from None
        if message["type"] != "websocket.receive":
            return None
        try:
            wanted = msgspec.json.decode(message.get("text") or "", type=Publish)
            name = check_name(wanted.name)
            payload.check(wanted.state, what="The state", limit=PAGE_STATE_BYTES)
        except (msgspec.MsgspecError, RecursionError, ValueError, LimitError) as error:
            raise _Refused("bad_frame", str(error)) from None
        return msgspec.structs.replace(wanted, name=name)

    @contextlib.asynccontextmanager
    async def _run_server(self, wanted: Publish, pages: _Pages) -> AsyncIterator[None]:
        async with contextlib.AsyncExitStack() as stack:
            listener = stack.enter_context(listen(self._config.host, 0))
            port: int = listener.getsockname()[1]
            hosts = AllowedHosts(port=port, names=[host_name(wanted.name).rstrip(".")])
            forwarder = Forwarder(pages, count_writes=lambda: pages.assignments)
            app = SecurityMiddleware(_without_cookies(forwarder), hosts)
            await stack.enter_async_context(run_http_server(app, listener))
            stack.callback(asyncio.create_task(hosts.follow_addresses()).cancel)
            if self._config.mdns:
                await stack.enter_async_context(self._announce(wanted, port, hosts))
            pages.open(port)
            yield

    @contextlib.asynccontextmanager
    async def _announce(
        self, wanted: Publish, port: int, hosts: AllowedHosts
    ) -> AsyncIterator[None]:
        done = asyncio.Event()

        def on_host_name(name: str) -> None:
            hosts.add_name(name)
            done.set()

        record = PageRecord(guid="", epoch=0, term=0, node="", path=wanted.ui_url or "/")
        async with Publisher(
            name=wanted.name,
            port=port,
            record=record,
            interfaces=self._config.mdns_interfaces,
            on_host_name=on_host_name,
        ):
            with contextlib.suppress(TimeoutError):
                async with asyncio.timeout(ANNOUNCE_SECONDS):
                    await done.wait()
            yield

    async def _carry(self, pages: _Pages, page: _Page, receive: Receive) -> None:
        """Read a page's messages until it has gone."""
        loop, wire = asyncio.get_running_loop(), page.socket
        heard_at = loop.time()

        def ping() -> None:
            if loop.time() - heard_at >= PAGE_SILENCE_SECONDS:
                wire.close(SILENT, "nothing heard")  # gives the reader its disconnect
                return
            _send_json(wire, {"type": "ping"})
            alarm.set(PAGE_PING_SECONDS)

        alarm = Alarm(loop, ping)
        alarm.set(PAGE_PING_SECONDS)
        try:
            while (message := await receive())["type"] == "websocket.receive":
                heard_at = loop.time()
                if (text := message.get("text")) is None:
                    page.on_message(message["bytes"])
                elif (state := _state_in(text)) is not None:
                    pages.change(page, state)
        except FrameError as error:
            _log.warning("Closed the server of a page: %s", error)
            wire.close(CLOSE_CODES["bad_frame"], "bad_frame")
        finally:
            alarm.cancel()
            pages.leave(page)


def _state_in(text: str) -> Json:
    """The new state; None for a mere sign of life.

    Raises:
        FrameError: it is neither.
    """
    try:
        state = msgspec.json.decode(text, type=PageMessage).state
        return payload.check(state, what="The state", limit=PAGE_STATE_BYTES)
    except (msgspec.MsgspecError, RecursionError, ValueError) as error:
        raise FrameError(str(error)) from None


def _send_json(wire: SocketWire, message: dict[str, Any]) -> None:
    wire.write(Prepared(msgspec.json.encode(message).decode()))
