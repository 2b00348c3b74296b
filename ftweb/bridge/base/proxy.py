"""Recognises requests that come through a proxy or tunnel, and finds their visitors' addresses.

- The public URL is given, never guessed from headers. Without one no header changes anything.
- A request has come through the proxy if it names the public host, comes from a page there, or has
  a header that only proxies add. Anybody may claim that, since it only takes rights away.
- Its visitor is the last address in ``X-Forwarded-For`` that is no trusted proxy, if a trusted
  proxy has sent it. Each proxy appends the address that it sees, so earlier ones may be forged.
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

LOOPBACK: Final = (ipaddress.ip_network("127.0.0.0/8"), ipaddress.ip_network("::1"))

PROXIED: Final = "ftweb.proxied"
"""A key in the scope of each request that has come through the proxy."""

_PROXY_HEADERS: Final = frozenset(
    (b"x-forwarded-for", b"x-forwarded-host", b"x-forwarded-proto", b"x-real-ip", b"forwarded")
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

    def trusts(self, address: str) -> bool:
        ip = _address(address)
        return ip is not None and any(ip in network for network in self.trusted)


class ProxyReader:
    """Recognises the proxy's requests, and warns once of each mistake in its set-up."""

    def __init__(self, proxy: Proxy) -> None:
        self._proxy = proxy
        self._warned: set[bool] = set()

    def mark(self, scope: MutableMapping[str, Any]) -> None:
        """If a request has come through the proxy, say so in its scope, with visitor and scheme."""
        proxy, headers = self._proxy, scope["headers"]
        peer = scope["client"][0] if scope["client"] else ""
        trusted = proxy.trusts(peer)
        # A page from the public origin may also connect to the LAN address directly.
        signs = {(b"host", proxy.host), *([(b"origin", proxy.origin.encode())] if trusted else [])}
        if not any(
            name in _PROXY_HEADERS or (name, text.lower()) in signs for name, text in headers
        ):
            return
        scope[PROXIED] = True
        scope["scheme"] = proxy.origin.partition(":")[0]
        forwarded = b",".join(text for name, text in headers if name == b"x-forwarded-for")
        if trusted != bool(forwarded):
            self._warn(peer, trusted=trusted)
        elif trusted:
            for entry in reversed(forwarded.decode("latin-1").split(",")):
                if (visitor := _address(entry)) is None:
                    break
                scope["client"] = (str(visitor), 0)
                if not proxy.trusts(str(visitor)):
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
