"""Runs the HTTP requests that may change the replicated state through the log.

An ASGI middleware around the app. Rules:

- POST, PUT, PATCH and DELETE to an app that was mounted on a server with a state, and every
  request with an ``Idempotency-Key``, run as a :class:`~ftweb.flyweb.route.Route`. All others go
  straight to the app, which can then read the state but not change it.
  With a database or a folder, every request is a route.
- A response of 400 or more commits no change, message or job, as if a handler had raised an error.
  What it has committed to a database stays. An app may choose another rule for both.
- With a key the log keeps the response, and the same visitor's next request with that key gets it
  again (:mod:`ftweb.flyweb.visitors`). If its body differs, the answer is 422.
- A request that is replayed after a merge runs like a handler from its start, to keep its order.
  It had an effect the first time. If it has none now, or is cut short, its reply differs.
  With a database or a folder the host may set it aside instead (:mod:`ftweb.app.host.stamping`).
"""

from __future__ import annotations

import asyncio
import base64
import logging
import re
from collections.abc import Callable
from contextlib import ExitStack
from functools import partial
from itertools import chain
from typing import Any, Final

from ftweb.app import Replied, Server, Source
from ftweb.app.api.debug_pages import is_from_this_machine
from ftweb.app.api.transaction import CURRENT
from ftweb.app.disk.diskless import DisklessGuard
from ftweb.app.host.provenance import HTTP_TOO_LARGE
from ftweb.app.host.stamping import SET_ASIDE
from ftweb.flyweb.cookies import add_companions, hide_foreign_cookies
from ftweb.flyweb.diskless import run_without_disk
from ftweb.flyweb.exchange import (
    WITHHELD,
    App,
    Message,
    Receive,
    RetryOnAnotherHostError,
    Scope,
    Send,
)
from ftweb.flyweb.reader import Reader
from ftweb.flyweb.recorded import (
    FAILED,
    Request,
    Response,
    digest,
    has_effect,
    is_reply_to,
    request_of,
    scope_of,
)
from ftweb.flyweb.reply_migration import has_ownerless_reply
from ftweb.flyweb.route import Route, UncertainTurnError
from ftweb.flyweb.submitter import KEYED_CLIENT, HostingEndedError, Submitter, TooManyKeysError
from ftweb.flyweb.visitors import (
    VISITOR,
    describe_visitor,
    is_owner,
    make_key_suffix,
    may_be_owner,
)
from ftweb.flyweb.wire import REPEAT_HEADER, Repeat, Withheld
from ftweb.flyweb.wsgi import as_asgi
from ftweb.limits import HANDLER_SECONDS, HTTP_WRITE_BYTES
from ftweb.protocol.frames import RequestId
from ftweb.raft.types import Json

_log = logging.getLogger(__name__)

CHANGING: Final = frozenset({"POST", "PUT", "PATCH", "DELETE"})
"""Methods whose requests may change something (RFC 9110, section 9.2.1)."""

FAILURES: Final = {
    "too_large": 413,
    "state_too_large": 507,
    SET_ASIDE: 409,
    "serial_acknowledged": 409,
}
"""Error code of the host → status; 500 for others."""

HOST_CHANGED: Final = "The host has changed; nobody can tell whether this was done."

REPLAY_SECONDS: Final = HANDLER_SECONDS / 2
"""How long a replay waits for background tasks, which may change the state too."""


class Replicated:
    """The middleware around a server's app."""

    def __init__(self, server: Server, submitter: Submitter) -> None:
        self.reload_app(server)
        self._submitter = submitter
        self._lifespan_state: dict[str, Any] = {}
        self._in_turn: Route | None = None
        self._running: dict[str, asyncio.Event] = {}
        """The keys of requests that are under way. Their repeats wait."""

    def reload_app(self, server: Server) -> None:
        """Switch to this server's app."""
        self._server = server
        self._app = as_asgi(server.web, server.web_kind)
        if isinstance(server.guard, DisklessGuard):
            self._app = partial(run_without_disk, self._app, server.guard)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        repeat = _take_repeat_mark(scope)
        if scope["type"] == "lifespan":
            self._lifespan_state = scope["state"]
        elif self._server.has_disk:
            send = add_companions(scope, send, self._submitter.read_ancestry)
            scope = hide_foreign_cookies(scope, self._submitter.read_ancestry())
        key = _read_idempotency_key(scope)
        changing = self._server.replicates_http and scope.get("method") in CHANGING
        if self._server.has_disk and scope["type"] != "http":
            await Reader(self._server, self._submitter).run(self._app, scope, receive, send)
            return
        all_are_routes = self._server.has_disk or not self._server.atomic_requests
        if scope["type"] != "http" or not (changing or key or all_are_routes):
            await self._app(scope, receive, send)
            return
        body, ended = await _read_body(receive)
        if body is None:
            return  # the client is gone
        request = request_of(scope, body) if ended and len(body) <= HTTP_WRITE_BYTES else None
        receive = _replay_body(body, ended, receive)
        try:
            if not key:
                await self._serve(scope, receive, send, request, None, repeat=repeat)
            elif request is None:
                await Response.plain(413, "With an Idempotency-Key that is too large.").send(send)
            else:
                request[VISITOR] = describe_visitor(request, scope)
                while (name := self._name_session(request, key)) in self._running:
                    await self._running[name].wait()
                await self._serve(scope, receive, send, request, name)
        except TooManyKeysError:
            await Response.plain(429, "Too many different keys; try again later.").send(send)
        except HostingEndedError as error:
            if key or not (changing or isinstance(error, UncertainTurnError)):
                raise RetryOnAnotherHostError from None
            await Response.plain(503, HOST_CHANGED).send(send)

    def _name_session(self, request: Request, key: bytes) -> str:
        """Return the name under which the log has, or is to have, the reply to a keyed request."""
        key_digest = digest(b"\0".join((request["method"].encode(), request["path"].encode(), key)))
        own = key_digest + make_key_suffix(request)
        replies = {} if own == key_digest else self._submitter.list_replies(key_digest)
        if own in replies:
            return own
        if has_ownerless_reply(replies, key_digest, request):
            return key_digest
        stored = {
            name: replied.payload
            for name, replied in replies.items()
            if replied.payload is not None and is_reply_to(replied.payload, request)
        }
        owned = (name for name, reply in stored.items() if is_owner(request, reply))
        doubted = (name for name, reply in stored.items() if may_be_owner(request, reply))
        return next(chain(owned, doubted), own)

    async def run_function(self, name: str, function: Callable[[], None], send: Send) -> None:
        """Call a function as if it were a request's view, so that it can write.

        Raises:
            HostingEndedError, RetryOnAnotherHostError: this tab has stopped hosting.
        """

        async def call(scope: Scope, receive: Receive, send: Send) -> None:
            function()
            await Response.plain(200, "").send(send)

        scope = {"method": "TIMER", "path": name, "raw_path": name.encode()}
        await self._serve(scope, asyncio.Future[Message], send, None, None, call)

    async def _serve(
        self,
        scope: Scope,
        receive: Receive,
        send: Send,
        request: Request | None,
        key: str | None,
        app: App | None = None,
        *,
        repeat: Repeat | None = None,
    ) -> None:
        with ExitStack() as until_end, ExitStack() as until_commit:
            if key is not None:
                self._running[key] = asyncio.Event()
                until_commit.callback(lambda: self._running.pop(key).set())
            ticket = await self._submitter.open(key)
            if self._server.has_disk and self._submitter.disk is None:
                raise RetryOnAnotherHostError  # hosting has just stopped, and the app has not run
            route = Route(
                scope,
                request,
                self._submitter,
                ticket,
                self._on_turn,
                reads=key is None and scope["method"] not in CHANGING,
                directory=self._server.directory,
                undone=self._server.undone_at_failure,
                repeat=repeat,
            )
            task, replied = None, self._submitter.known_reply(ticket)
            if replied is None:
                task = route.start(app or self._app, receive, send)
                until_end.callback(route.end)
                replied = await route.wait_for_reply()
            elif request is not None and self._submitter.is_provisional:
                await _journal_repeat(replied, request, send)
            until_commit.close()
            if replied is not None:
                tells_cause = app is not None or is_from_this_machine(scope)
                await _respond(route, replied, request, send, tells_cause=tells_cause)
            if (
                task is not None
                and (replied is None or replied.error is None)
                and not route.is_refused
            ):
                route.mark_answered()
                await asyncio.wait([task])  # unlike the task, this can be cancelled at any time
                task.result()

    def _on_turn(self, route: Route) -> None:
        self._in_turn = route

    # --- in the host --------------------------------------------------------------------------

    async def route(self, request: Any, source: Source) -> Json:
        """Handle an HTTP request for the host: await the route whose turn it is, or replay one."""
        if not source.replayed and self._in_turn is not None:
            route, self._in_turn = self._in_turn, None
            return await route.hold()
        if request is None:
            return None  # a replay of a request that the log did not keep
        if "body" not in request:
            return HTTP_TOO_LARGE
        current = CURRENT.get()
        assert current is not None
        turn, keyed = current[1], source.client_id.startswith(KEYED_CLIENT)
        response, finished = await _run_again(self._app, request, self._lifespan_state)
        undone = self._server.undone_at_failure if FAILED in request else "everything"
        reply: Any = response.prepare_log_entry(
            turn, {**request, "client": None}, keyed=keyed, undone=undone
        )
        if finished and has_effect(turn):
            return reply
        return {**(reply or {}), "status": response.status, "finished": finished}


async def _journal_repeat(replied: Replied, request: Request, send: Send) -> None:
    """Give the bridge's journal a request that is answered from the log, by its key.

    The host that ran the first request with this key may have died before its bridge heard of it.
    """
    reply: Any = replied.payload
    if reply is not None and is_reply_to(reply, request) and is_owner(request, reply):
        # The replay must give the same reply, which describes the first request's visitor.
        request = {**request, VISITOR: reply[VISITOR]}
        request_id = RequestId(
            client_id=replied.client_id, session=replied.session, serial=replied.serial
        )
        await send(
            {"type": WITHHELD, "part": Withheld(id=request_id, request=request, repeat=True)}
        )


async def _respond(
    route: Route, replied: Replied, request: Request | None, send: Send, *, tells_cause: bool
) -> None:
    """Send the response, or the error, that a route's committed turn has produced.

    An error's cause may name the app's files or quote its data, so it needs ``tells_cause``.
    """
    response = route.response
    if (failure := replied.error) is not None:
        status, message = FAILURES.get(failure.ftweb_code, 500), failure.message
        message = re.sub(r"^Handler (Service|Routes)\._handle: ", "", message)
        if failure.ftweb_code == "handler_timeout":
            status, message = 504, route.too_slow % route.name
        _log.error("%s failed: %s", route.name, message)
        if not tells_cause and status != 409:  # a conflict tells the visitor what to do
            message = "ftweb's terminal has the cause."
        response = Response.plain(status, f"{failure.code}: {message}")
    elif replied.payload is not None and request is not None:
        response = Response.from_reply(replied.payload, request)
    if response.complete or not route.started:  # otherwise the connection is aborted
        await response.send(send, started=route.started)


async def _run_again(app: App, request: Request, state: dict[str, Any]) -> tuple[Response, bool]:
    """Run the app on a recorded request. Returns its response, and whether it ran to its end."""
    response = Response()
    answered = asyncio.Event()
    background = asyncio.timeout(None)

    async def disconnect() -> Message:
        await answered.wait()  # an earlier disconnect would cancel a streaming response
        return {"type": "http.disconnect"}

    async def send(message: Message) -> None:
        response.take(message)
        if response.complete:
            answered.set()
            background.reschedule(deadline)

    deadline = asyncio.get_running_loop().time() + REPLAY_SECONDS
    receive = _replay_body(base64.b64decode(request["body"]), True, disconnect)
    try:
        async with background:
            await app(scope_of(request, state), receive, send)
    except Exception:
        _log.exception("The replay of %s %s failed.", request["method"], request["path"])
        return response, False
    return response, True


async def _read_body(receive: Receive) -> tuple[bytes | None, bool]:
    """Read the body, stopping once it is too long. Return the bytes (None if the client is gone)
    and whether they are complete."""
    body = bytearray()
    while len(body) <= HTTP_WRITE_BYTES:
        message = await receive()
        if message["type"] != "http.request":
            return None, False
        body += message.get("body", b"")
        if not message.get("more_body", False):
            return bytes(body), True
    return bytes(body), False


def _replay_body(body: bytes, ended: bool, receive: Receive) -> Receive:
    """Wrap ``receive`` so that it first returns the bytes already read."""
    waiting = [body]

    async def first() -> Message:
        if waiting:
            return {"type": "http.request", "body": waiting.pop(), "more_body": not ended}
        return await receive()

    return first


def _take_repeat_mark(scope: Scope) -> Repeat | None:
    """Remove the bridge's mark of a repeated request from a scope, and return it."""
    headers = scope.get("headers")
    if not headers or headers[-1][0] != REPEAT_HEADER:
        return None
    scope["headers"] = headers[:-1]
    return "resumed" if headers[-1][1] == b"resumed" else "unanswered"


def _read_idempotency_key(scope: Scope) -> bytes:
    for name, value in scope.get("headers", ()):
        if name == b"idempotency-key" and value:  # an empty key counts as none
            return bytes(value)
    return b""
