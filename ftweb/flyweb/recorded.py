"""Converts HTTP requests and responses to the form in which the log stores them, and back.

All replicas hold the log, on other people's phones too. So it keeps a request, to run it again when
two epochs meet, only if that changed something and no credentials were in the request or its
response. Otherwise it is *withheld*, and only the bridge that answered has it
(:mod:`ftweb.bridge.http.journal`). The client's address is not kept, since nobody could vouch for
it (:mod:`ftweb.app.host.provenance`).
"""

from __future__ import annotations

import base64
import hashlib
from typing import Any, Final, Self

from ftweb.app.api.transaction import Transaction, Undone
from ftweb.app.state import payload
from ftweb.errors import LimitError
from ftweb.flyweb.exchange import ASGI, Message, Scope, Send
from ftweb.flyweb.visitors import VISITOR, describe_owner, is_owner
from ftweb.limits import HTTP_REPLY_BYTES
from ftweb.raft.types import Json

CREDENTIALS: Final = frozenset({"authorization", "cookie", "proxy-authorization", "set-cookie"})
"""Headers that identify a client to an app."""

FAILED: Final = "failed"
"""The member that marks a request whose writes were kept although it failed. Only the replay of
such a request may fail and keep its writes too."""

OTHER_VISITOR: Final = (
    "This Idempotency-Key was used before, perhaps by another visitor, so the request was not run "
    "again. Make each key a random UUID, and repeat a request with the same headers and cookies."
)

type Request = dict[str, Any]


def request_of(scope: Scope, body: bytes) -> Request | None:
    """A request as JSON. None if it is too large for the log, with its headers."""
    request = {
        "method": scope["method"],
        "path": scope["path"],
        "raw_path": scope["raw_path"].decode("latin-1"),
        "query": scope["query_string"].decode("latin-1"),
        "http_version": scope["http_version"],
        "scheme": scope["scheme"],
        "client": None,
        "server": list(scope["server"]) if scope["server"] else None,
        "headers": _decode_headers(scope["headers"]),
        "body": base64.b64encode(body).decode(),
    }
    try:
        payload.check(request)
    except LimitError:
        return None
    return request


def scope_of(request: Request, state: dict[str, Any]) -> Scope:
    """The scope for running a request again, with a copy of the lifespan's ``state``."""
    return {
        "type": "http",
        "asgi": dict(ASGI),
        "http_version": request["http_version"],
        "server": tuple(request["server"]) if request["server"] else None,
        "client": None,
        "scheme": request["scheme"],
        "method": request["method"],
        "root_path": "",
        "path": request["path"],
        "raw_path": request["raw_path"].encode("latin-1"),
        "query_string": request["query"].encode("latin-1"),
        "headers": _encode_headers(request["headers"]),
        "state": dict(state),
    }


def _has_written(transaction: Transaction) -> bool:
    return transaction.disk is not None and bool(transaction.disk.finish())


def has_effect(transaction: Transaction) -> bool:
    return _has_written(transaction) or transaction.has_other_effects


def digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()[:32]


def is_reply_to(reply: Any, request: Request) -> bool:
    """Return whether the reply that the log has for an idempotency key was for this body."""
    return bool(reply["request"] == digest(request["body"].encode()))


class Response:
    """Collects a response. ``status`` is 0 until it has begun."""

    def __init__(self) -> None:
        self.status = 0
        self.headers: list[list[str]] = []
        self.body = bytearray()
        self.complete = False

    @classmethod
    def plain(cls, status: int, text: str) -> Self:
        """Return a response of ftweb's own, with a plain text."""
        return cls()._set_text(status, text)

    @classmethod
    def from_reply(cls, reply: Any, request: Request) -> Self:
        """Rebuild the response to a request with an idempotency key from its reply in the log."""
        if not is_reply_to(reply, request):
            return cls.plain(422, "This Idempotency-Key was used with another body.")
        if not is_owner(request, reply):
            return cls.plain(409, OTHER_VISITOR)
        response, saved = cls(), reply["response"]
        response.status, response.headers = saved["status"], saved["headers"]
        response.body += base64.b64decode(saved["body"])
        return response

    def take(self, message: Message, *, buffer: bool = True) -> None:
        """Record an ASGI message that the app sends. Without ``buffer`` its body is dropped."""
        if message["type"] == "http.response.start" and not self.status:
            self.status = int(message["status"])
            self.headers = _decode_headers(message.get("headers", ()))
        elif message["type"] == "http.response.body" and self.status and not self.complete:
            if buffer:
                self.body += message.get("body", b"")
            self.complete = not message.get("more_body", False)
        elif buffer:  # otherwise the receiver checks it
            raise RuntimeError(f"Unexpected ASGI message '{message['type']}'.")

    def prepare_log_entry(
        self, transaction: Transaction, request: Request | None, *, keyed: bool, undone: Undone
    ) -> Json:
        """Decide what the log stores of a transaction, and return the reply to log.

        ``undone`` is what a status of 400 or more drops of it. ``keyed`` says that the
        request has an idempotency key; only then is the response stored.
        """
        if not self.complete:
            self._set_text(500, "Internal Server Error")
        elif keyed and payload.size(self._as_json()) > HTTP_REPLY_BYTES:
            self._set_text(500, "The response is too large to be kept with its key.")
        if self.status >= 400:
            transaction.undo(undone)
        transaction.request = None
        if request is None:
            return None
        names = (name.lower() for name, _ in (*request["headers"], *self.headers))
        # A login that sets no cookie in its replay still has its password.
        is_public = CREDENTIALS.isdisjoint(names) and "withheld" not in request
        # A form for a database may well have one, of which the rows have only a hash.
        if is_public and has_effect(transaction) and not _has_written(transaction):
            transaction.request = request
        if not keyed:
            return None
        reply = {"request": digest(request["body"].encode()), "response": self._as_json()}
        if VISITOR in request:  # one that a tab hands in for a replay may name nobody
            reply[VISITOR] = describe_owner(request, self.headers)
        return reply

    async def send(self, send: Send, *, started: bool = False) -> None:
        """Send the response. With ``started``, its status and headers have been sent already."""
        if not started:
            headers = _encode_headers(self.headers)
            await send({"type": "http.response.start", "status": self.status, "headers": headers})
        await send({"type": "http.response.body", "body": bytes(self.body)})

    def _set_text(self, status: int, text: str) -> Self:
        self.status, self.body = status, bytearray(text.encode())
        self.headers = [["content-type", "text/plain; charset=utf-8"]]
        if status in (429, 503):
            self.headers.append(["retry-after", "1"])
        return self

    def _as_json(self) -> dict[str, Any]:
        body = base64.b64encode(self.body).decode()
        return {"status": self.status, "headers": self.headers, "body": body}


def _decode_headers(headers: Any) -> list[list[str]]:
    return [[bytes(n).decode("latin-1"), bytes(v).decode("latin-1")] for n, v in headers]


def _encode_headers(headers: list[list[str]]) -> list[tuple[bytes, bytes]]:
    return [(name.encode("latin-1"), value.encode("latin-1")) for name, value in headers]
