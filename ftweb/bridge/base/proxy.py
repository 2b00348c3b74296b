"""Recognises requests that come through a proxy or tunnel, and finds their visitors' addresses.

- The public URL is given, never guessed from headers. Without one, a proxy on this machine is
  still recognised and trusted, or its visitors would pass for the machine's owner.
- A request has come through the proxy if it names the public host, comes from a page there, or has
  a header that only proxies add. Anybody may claim that, since it only takes rights away.
- Its visitor is the last address in ``X-Forwarded-For`` that is no trusted proxy, if a trusted
  proxy has sent it. Each proxy appends the address that it sees, so earlier ones may be forged.
- An app may believe a proxy's headers, as with Werkzeug's ``ProxyFix``, so it gets only those of a
  trusted proxy. It gets none that names the site, since proxies pass on what a visitor puts there.
- ``Forwarded`` is the bridge's own. It tells the host that a request may have come through a proxy,
  and what the site is called there. With a public URL every request has it, since a proxy need not
  give itself away.
"""

from __future__ import annotations

import ipaddress
import logging
import re
from collections.abc import MutableMapping, Sequence
from dataclasses import dataclass
from typing import Any, Final
from urllib.parse import urlsplit

from ftweb.mdns.addresses import url

_log = logging.getLogger(__name__)

type Network = ipaddress.IPv4Network | ipaddress.IPv6Network
type _Headers = list[tuple[bytes, bytes]]

LOOPBACK: Final = (ipaddress.ip_network("127.0.0.0/8"), ipaddress.ip_network("::1"))

PROXIED: Final = "ftweb.proxied"
"""A key in the scope of each request that has come through the proxy."""

_PROXY_HEADERS: Final = frozenset(
    (b"x-forwarded-for", b"x-forwarded-host", b"x-forwarded-proto", b"x-real-ip", b"forwarded")
)
_ADDRESS_HEADERS: Final = (b"x-forwarded-for", b"x-real-ip")
_SITE_HEADERS: Final = (
    b"forwarded",
    b"x-forwarded-host",
    b"x-forwarded-port",
    b"x-forwarded-prefix",
    b"x-forwarded-server",
)
_NAME: Final = re.compile(r"[a-z0-9_-]+(\.[a-z0-9_-]+)*")


def parse_public_url(given: str) -> str:
    """Return the origin of a public URL, as browsers write it.

    Raises:
        ValueError: it cannot be used; the message says why.
    """
    example = "Give one like https://vote.example.org."
    try:
        parts = urlsplit(given.strip())
        port, name = parts.port, parts.hostname or ""
    except ValueError:
        raise ValueError(f"{given!r} is not a URL. {example}") from None
    if parts.scheme not in ("http", "https") or not name:
        raise ValueError(f"{given!r} does not begin with https:// or http://. {example}")
    if parts.path.strip("/") or parts.query or parts.fragment or "@" in parts.netloc:
        raise ValueError(
            f"{given!r} has more than a host and a port. ftweb needs a host name of its own, and "
            f"cannot be served below a path. {example}"
        )
    if not name.isascii():
        raise ValueError(f"Write the host of {given!r} as your DNS has it, beginning with xn--.")
    if ":" in name:
        name = str(ipaddress.IPv6Address(name))
    elif not _NAME.fullmatch(name) or len(name) > 200:
        raise ValueError(f"{name!r} is not a host name. {example}")
    if port == 0:
        raise ValueError(f"Nobody can connect to port 0. {example}")
    secure = parts.scheme == "https"
    return url(name, port or (443 if secure else 80), "", secure=secure)


@dataclass(frozen=True, kw_only=True, slots=True)
class Proxy:
    """Where people reach the proxy, and where its requests come from."""

    origin: str
    trusted: Sequence[Network] = LOOPBACK

    @property
    def host(self) -> bytes:
        """The Host header that browsers send there."""
        return self.origin.partition("://")[2].encode()


class ProxyReader:
    """Recognises a proxy's requests, and warns once of each mistake in its set-up.

    Args:
        proxy: None without a public URL.
    """

    def __init__(self, proxy: Proxy | None) -> None:
        self._proxy = proxy
        self._warned: set[bool] = set()

    def mark(self, scope: MutableMapping[str, Any]) -> None:
        """If a request has come through a proxy, say so in its scope, with visitor and scheme.

        Either way, leave it only those headers of a proxy that an app may believe.
        """
        proxy, headers = self._proxy, scope["headers"]
        peer = scope["client"][0] if scope["client"] else ""
        trusted = self._trusts(peer)
        scope["headers"] = _filter_headers(headers, trusted=trusted)
        if self._is_proxied(headers, trusted=trusted):
            scope[PROXIED] = True
            if proxy is not None:
                scope["scheme"] = proxy.origin.partition(":")[0]
            forwarded = b",".join(text for name, text in headers if name == b"x-forwarded-for")
            if trusted and forwarded:
                self._set_visitor(scope, forwarded)
            elif proxy is not None and (trusted or forwarded):
                self._warn(peer, trusted=trusted)
        if proxy is not None or PROXIED in scope:
            host = dict(headers).get(b"host", b"") if proxy is None else proxy.host
            scope["headers"].append((b"forwarded", b'host="%s"' % host))

    def _trusts(self, address: str) -> bool:
        ip, networks = _address(address), LOOPBACK if self._proxy is None else self._proxy.trusted
        return ip is not None and any(ip in network for network in networks)

    def _is_proxied(self, headers: _Headers, *, trusted: bool) -> bool:
        signs = set()
        if (proxy := self._proxy) is not None:
            signs.add((b"host", proxy.host))
            if trusted:  # a page from the public origin may also connect to the LAN address
                signs.add((b"origin", proxy.origin.encode()))
        return any(
            name in _PROXY_HEADERS or (name, text.lower()) in signs for name, text in headers
        )

    def _set_visitor(self, scope: MutableMapping[str, Any], forwarded: bytes) -> None:
        for entry in reversed(forwarded.decode("latin-1").split(",")):
            if (visitor := _address(entry)) is None:
                break
            scope["client"] = (str(visitor), 0)
            if not self._trusts(str(visitor)):
                break

    def _warn(self, peer: str, *, trusted: bool) -> None:
        if trusted in self._warned:
            return
        self._warned.add(trusted)
        if trusted:
            _log.warning(
                "The proxy sends no X-Forwarded-For, so its visitors share one address's limits."
            )
        else:
            _log.warning(
                "%s forwards requests. If that is your proxy, add --trusted-proxy %s, or its"
                " visitors share the limits of one address.",
                peer,
                peer,
            )


def _filter_headers(headers: _Headers, *, trusted: bool) -> _Headers:
    """Return a request's headers without the claims that its sender cannot vouch for.

    An address becomes ``unknown``. Without it an app would take the sender's own, and if that is a
    proxy after all, its visitors would count as being on the local network.
    """
    kept = [header for header in headers if header[0] not in _SITE_HEADERS]
    if trusted:
        return kept
    return [
        (name, b"unknown" if name in _ADDRESS_HEADERS else text)
        for name, text in kept
        if name in _ADDRESS_HEADERS or not name.startswith(b"x-forwarded-")
    ]


def _address(text: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    """Parse an address, to which some proxies add the port."""
    text = text.strip()
    if text.startswith("["):
        text = text[1:].partition("]")[0]
    elif text.count(":") == 1:
        text = text.partition(":")[0]
    try:
        ip = ipaddress.ip_address(text.partition("%")[0])
    except ValueError:
        return None
    return (ip.ipv4_mapped if isinstance(ip, ipaddress.IPv6Address) else None) or ip
