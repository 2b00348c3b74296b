"""Decides who may use this bridge: Host, Origin, tokens, ids.

- **Host** (against DNS rebinding): a request must name this machine by an IP address of one of its
  interfaces, by ``localhost``, or by one of its ``.local`` names, with the port. Otherwise the
  answer is 421 (``bad_host``).
- **Origin** (against cross-site WebSockets and posts): on WebSockets, and on every method except
  GET and HEAD, an ``Origin`` must be an allowed host, or ``null`` with
  ``Sec-Fetch-Site: same-origin``. Browsers always send one there.
  Python clients send none, but still need the token. WebSockets, files and the bundle also
  accept the origins of this server's other bridges, learned over proven links, since pages move
  here when their own bridge is gone. So do former origins, which :mod:`.vouchers` name.
  Otherwise the answer is 403 (``bad_origin``). Under ``ftweb dev``
  another server on this machine, such as Vite's, may stand in front. Then any port is allowed,
  but a page may only ask the very Host that it came from.
- **Trusted origins** (:mod:`.trusted_origins`) may send HTTP requests to the app's own addresses.
  They get no WebSocket, and none of the bridge's routes.
- **A public URL** adds its host and origin. Its proxy may also name the bridge in ``Host``, or drop
  the port. Proofs and apps then see the public host, as the browser did.
- A pure ASGI middleware in front of everything checks both, using the parsed ``scope`` and never a
  URL rebuilt from it. It also limits the head of a request to HTTP_HEADER_BYTES, or answers 431
  (``head_too_large``), and takes only targets that begin with a slash, or answers 400
  (``bad_target``). Targets are appended to the origins of other bridges, where a leading ``@``
  would change the host.
- **The join token** and tickets are checked by :mod:`.gate`. A presenter needs neither: it proves
  that it has the presenter token, which is never sent (:mod:`ftweb.protocol.proof`).
- A **hello** proves who is joining. The proof covers the endpoint, the Host, and a nonce that the
  bridge sent on that socket. So an eavesdropper cannot replay it, and another bridge cannot
  forward it.
"""

from __future__ import annotations

import ipaddress
import secrets
import socket
from collections import deque
from collections.abc import Awaitable, Callable, Iterable, MutableMapping, Sequence
from typing import Any

from ftweb.bridge.access.gate import Admission, Gate
from ftweb.bridge.access.trusted_origins import TRUSTED_ORIGINS
from ftweb.bridge.base.proxy import PROXIED, Proxy
from ftweb.limits import HTTP_HEADER_BYTES
from ftweb.mdns.address_watch import address_readings
from ftweb.mdns.addresses import Address, machine_addresses, url
from ftweb.protocol import codec
from ftweb.protocol.frames import Challenge, Source
from ftweb.protocol.proof import Verifier
from ftweb.protocol.tokens import fingerprint
from ftweb.protocol.whereabouts import VOUCHER_PATH
from ftweb.relay.wire import Prepared, Wire

type Scope = MutableMapping[str, Any]
type Receive = Callable[[], Awaitable[MutableMapping[str, Any]]]
type Send = Callable[[MutableMapping[str, Any]], Awaitable[None]]
type App = Callable[[Scope, Receive, Send], Awaitable[None]]

BUNDLE_PATH = "/ftweb/bundle/"

VERDICTS_PATH = "/ftweb/verdicts"

_SHARED_PATHS = ("/ftweb/files/", BUNDLE_PATH, VERDICTS_PATH)
"""Where pages of this server's other origins may send more than a plain GET."""

HOST_CHARS = 255
"""The longest DNS name."""


FORMER_ORIGINS = 32
"""How many of this machine's former origins are remembered. A laptop has a few at a time."""


def is_bridge_path(path: str) -> bool:
    """Return whether a path belongs to the bridge itself, whatever the app is."""
    return path == "/healthz" or path.startswith("/ftweb/")


class AllowedHosts:
    """The exact names by which this bridge may be addressed.

    Args:
        port: the port it listens on.
        names: host names besides ``localhost`` and the machine's own ``.local`` name.
        fronted: another server on this machine may stand in front, so any port is allowed.
        proxy: through which people may come too.
        secure: the port also speaks HTTPS.
        trusted_origins: other sites whose pages may post to the app.

    Attributes:
        reached: a request has come from another machine.
    """

    def __init__(
        self,
        *,
        port: int,
        names: Iterable[str] = (),
        fronted: bool = False,
        proxy: Proxy | None = None,
        secure: bool = False,
        trusted_origins: frozenset[bytes] = frozenset(),
    ) -> None:
        self.port = port
        self.trusted_origins = trusted_origins
        self.fronted = fronted
        self.proxy = proxy
        self._secure = secure
        self._names = {"localhost", _own_name(), *(name.lower() for name in names)}
        self._linked: frozenset[bytes] = frozenset()
        self._former: deque[bytes] = deque(maxlen=FORMER_ORIGINS)
        self.reached = False
        self.set_addresses(machine_addresses())

    def set_addresses(self, addresses: Iterable[Address]) -> None:
        """Set this machine's addresses, which change with the network."""
        found = (_ip(address.ip.partition("%")[0]) for address in addresses)
        self._ips = frozenset(ip for ip in found if ip is not None)

    async def follow_addresses(self) -> None:
        """Keep the addresses up to date, until cancelled."""
        async for addresses in address_readings():
            self.set_addresses(addresses)

    def add_name(self, name: str) -> None:
        """Allow another host name: the one under which mDNS publishes this bridge."""
        self._names.add(name.lower().rstrip("."))

    def set_linked(self, origins: Iterable[str]) -> None:
        """Allow the origins of this server's other bridges, including those that are gone."""
        self._linked = frozenset(origin.encode("ascii", "replace") for origin in origins)

    def allow_former_origins(self, origins: Iterable[str]) -> None:
        """Go on allowing pages that were loaded before this machine's addresses changed."""
        new = {origin.encode("ascii", "replace") for origin in origins}
        self._former.extend(new.difference(self._former))

    def is_canonical_origin(self, origin: str) -> bool:
        """Return whether an origin is allowed, and spelt as browsers spell it.

        Only such origins are remembered. A prankster could find any number of other spellings, and
        push the real ones out.
        """
        value = origin.encode("ascii", "replace")
        if value in self._linked or value in self._former:
            return True
        hosts = (*self._names, *self._ips)
        return any(origin == url(host, self.port, "") for host in hosts)

    def allows_host(self, value: bytes | None, *, secure: bool = False) -> bool:
        """Whether the value of a Host header is one of ours. Never raises."""
        parsed = _split_host(value)
        if parsed is None:
            return False
        name, port = parsed
        usual = 443 if secure else 80
        if not self.fronted and (usual if port is None else port) != self.port:
            return False
        return name in self._names or self.owns_ip(name)

    def is_public_host(self, value: bytes) -> bool:
        """Whether a Host header has the name in the public URL, with any port."""
        given, public = _split_host(value), _split_host(self.proxy.host if self.proxy else None)
        return given is not None and public is not None and given[0] == public[0]

    def allows_origin(self, value: bytes) -> bool:
        """Whether an Origin header names a page that this bridge served."""
        if self.proxy is not None and value == self.proxy.origin.encode():
            return True
        scheme, _, rest = value.partition(b"://")
        secure = self._secure and scheme == b"https"
        return (secure or scheme == b"http") and self.allows_host(rest, secure=secure)

    def allows_page(self, value: bytes) -> bool:
        """Whether an Origin header names a page that this or a linked bridge served."""
        return value in self._linked or value in self._former or self.allows_origin(value)

    def owns_ip(self, ip: str) -> bool:
        """Whether an address is one of this machine's own, loopback included."""
        canonical = _ip(ip)
        return canonical is not None and (
            canonical in self._ips or ipaddress.ip_address(canonical).is_loopback
        )

    def is_local(self, scope: Scope) -> bool:
        """Whether a request comes from this machine itself, and not through a proxy on it."""
        client = scope.get("client")
        return client is not None and PROXIED not in scope and self.owns_ip(client[0])


class SecurityMiddleware:
    """Middleware that checks Host, Origin and the request's head, and adds security headers."""

    def __init__(self, app: App, hosts: AllowedHosts) -> None:
        self._app = app
        self._hosts = hosts

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] not in ("http", "websocket"):
            await self._app(scope, receive, send)
            return
        hosts = self._hosts
        hosts.reached = hosts.reached or not hosts.is_local(scope)
        refusal = self._refusal(scope)
        if refusal is not None:
            await _refuse(scope, send, *refusal)
            return
        if hosts.proxy is not None and PROXIED in scope:
            others = (header for header in scope["headers"] if header[0] != b"host")
            scope["headers"] = [(b"host", hosts.proxy.host), *others]

        async def send_with_headers(message: MutableMapping[str, Any]) -> None:
            if message["type"] == "http.response.start":
                message["headers"] = _add_default_headers(message.get("headers", ()), scope)
            await send(message)

        await self._app(scope, receive, send_with_headers)

    def _refusal(self, scope: Scope) -> tuple[int, str, str] | None:
        """Return the status, code and text with which to refuse a request, or None to allow it."""
        if _head_bytes(scope) > HTTP_HEADER_BYTES:  # h11 limits only heads that arrive in parts
            return 431, "head_too_large", "The request line and headers are too long."
        hosts = [value for name, value in scope["headers"] if name == b"host"]
        if len(hosts) != 1 or not self._knows(hosts[0], scope):
            return (
                421,
                "bad_host",
                "This address is not one of this bridge's. Use an address that it printed. Behind a"
                " proxy, start it with --public-url.",
            )
        if not scope["raw_path"].startswith(b"/"):
            return 400, "bad_target", "Ask for a path: this is a server, not a proxy."
        if scope["type"] == "http" and scope["path"] == VOUCHER_PATH:
            return None  # this is how a page shows that its origin is a former one
        if scope["type"] == "websocket" or scope["method"] not in ("GET", "HEAD"):
            origins = [value for name, value in scope["headers"] if name == b"origin"]
            shared = scope["type"] == "websocket" or scope["path"].startswith(_SHARED_PATHS)
            allows = self._hosts.allows_page if shared else self._hosts.allows_origin
            if self._hosts.fronted:
                allows = (b"http://" + hosts[0]).__eq__
            if origins == [b"null"] and (b"sec-fetch-site", b"same-origin") in scope["headers"]:
                return None  # a form of a page with "no-referrer"
            is_for_app = scope["type"] == "http" and not is_bridge_path(scope["path"])
            if is_for_app and len(origins) == 1 and origins[0] in self._hosts.trusted_origins:
                return None
            if len(origins) > 1 or not all(allows(origin) for origin in origins):
                advice = f" An app's owner can name some in {TRUSTED_ORIGINS}." * is_for_app
                return 403, "bad_origin", f"Pages of other origins may not connect.{advice}"
        return None

    def _knows(self, host: bytes, scope: Scope) -> bool:
        secure = scope.get("scheme") in ("https", "wss")
        if PROXIED in scope and self._hosts.is_public_host(host):
            return True
        return self._hosts.allows_host(host, secure=secure)


_DEFAULTS = (
    (b"x-content-type-options", b"nosniff"),
    (b"referrer-policy", b"same-origin"),
    (b"cross-origin-resource-policy", b"same-origin"),
)


def _add_default_headers(
    headers: Iterable[tuple[bytes, bytes]], scope: Scope
) -> list[tuple[bytes, bytes]]:
    """Return a response's headers with those security headers that it does not set itself."""
    own = list(headers)
    policies = b",".join(value for name, value in own if name.lower() == b"referrer-policy")
    if policies.rpartition(b",")[2].strip().lower() == b"no-referrer" and _is_plain_page(scope):
        # Its forms would come with ``Origin: null`` (Fetch, "append a request Origin header"), like
        # those of any other site. With "same-origin" other sites get no referrer either.
        own = [header for header in own if header[0].lower() != b"referrer-policy"]
    names = {name.lower() for name, _ in own}
    return [*own, *(header for header in _DEFAULTS if header[0] not in names)]


def _is_plain_page(scope: Scope) -> bool:
    """Whether a browser asks for a page without ``Sec-Fetch-Site``, as over plain HTTP."""
    headers = dict(scope["headers"])
    return b"text/html" in headers.get(b"accept", b"") and b"sec-fetch-site" not in headers


def _head_bytes(scope: Scope) -> int:
    """The approximate size of the request line and headers."""
    line = len(scope["raw_path"]) + len(scope["query_string"])
    return line + sum(len(name) + len(value) + 4 for name, value in scope["headers"])


async def _refuse(scope: Scope, send: Send, status: int, code: str, text: str) -> None:
    prefix = "" if scope["type"] == "http" else "websocket."
    body = f"{code}: {text}\n".encode()
    await send(
        {
            "type": f"{prefix}http.response.start",
            "status": status,
            "headers": [
                (b"content-type", b"text/plain; charset=utf-8"),
                (b"content-length", str(len(body)).encode()),
                (b"cache-control", b"no-store"),
                (b"connection", b"close"),
                *_DEFAULTS,
            ],
        }
    )
    await send({"type": f"{prefix}http.response.body", "body": body})


# --- who joins ------------------------------------------------------------------------------


def challenge(wire: Wire, gate: Gate) -> str:
    """Send a socket's first frame. Returns the nonce that the hello must sign."""
    nonce = secrets.token_hex(16)
    frame = Challenge(
        nonce=nonce,
        join=fingerprint(gate.join_token, nonce),
        presenter=fingerprint(gate.identity.presenter_token, nonce),
    )
    wire.write(Prepared(codec.encode(frame)))
    return nonce


def authenticate_hello(
    scope: Scope,
    *,
    endpoint: str,
    nonce: str,
    proof: str,
    shown: Sequence[str],
    gate: Gate,
    verifier: Verifier,
) -> tuple[Source, Admission]:
    """Authenticate a hello's ``proof``, and its token or ticket.

    :class:`SecurityMiddleware` must have checked the request first.

    Raises:
        FrameError: ``bad_proof``, or one of :meth:`Gate.admit`.
    """
    host = next(value for name, value in scope["headers"] if name == b"host")
    source = verifier.hello(proof, endpoint, host.decode("ascii").lower(), nonce)
    return source, Admission() if source.presenter else gate.admit(shown, source.device_id)


# --- parsing --------------------------------------------------------------------------------


def _split_host(value: bytes | None) -> tuple[str, int | None] | None:
    """Name and port of a Host header, or None if it is not exactly one of each."""
    if not value or len(value) > HOST_CHARS:
        return None
    try:
        text = value.decode("ascii").lower()
    except UnicodeDecodeError:
        return None
    if text.startswith("["):
        name, closed, port = text[1:].partition("]")
        if not closed or (port and not port.startswith(":")):
            return None
        port = port[1:] if port else ""
        has_port = text.endswith("]") is False
    else:
        name, colon, port = text.partition(":")
        has_port = bool(colon)
    if not has_port:
        return (name, None) if name else None
    if not name or not port.isdigit() or len(port) > 5:
        return None
    return name, int(port)


def _ip(text: str) -> str | None:
    """An IP literal in its one canonical form; None for anything else."""
    try:
        address = ipaddress.ip_address(text)
    except ValueError:
        return None
    if isinstance(address, ipaddress.IPv6Address):
        if address.ipv4_mapped is not None:
            return str(address.ipv4_mapped)
        if address.scope_id is not None:
            return None
    return str(address)


def _own_name() -> str:
    return socket.gethostname().partition(".")[0].lower() + ".local"
