"""The options of ``run`` and ``bridge`` that say how the bridge is reached, and their checks."""

from __future__ import annotations

import contextlib
import dataclasses
import http.client
import importlib.util
import ipaddress
import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final

import click

from ftweb.bridge.base.certificate import load_certificate
from ftweb.bridge.base.proxy import LOOPBACK, Network, Proxy, parse_public_url
from ftweb.bridge.nats import address, embedded
from ftweb.bridge.sockets.listener import is_free
from ftweb.errors import FtwebError
from ftweb.mdns.addresses import host_to_listen_on

PORTS_TRIED: Final = 20
"""How many further ports are tried when suggesting a free one."""


@dataclass(frozen=True, kw_only=True, slots=True)
class NetworkOptions:
    host: str
    """Empty for all addresses."""
    port: int
    no_mdns: bool
    nats: str = dataclasses.field(default="", repr=False)
    public_url: str | None = None
    trusted_proxy: tuple[str, ...] = ()
    certfile: Path | None = None
    keyfile: Path | None = None
    forget_network: bool = False

    def to_config_fields(self, *, name: str | None = None) -> dict[str, Any]:
        """The fields of a :class:`~ftweb.bridge.BridgeConfig`, for the server of that name.

        Raises:
            click.UsageError: an option is invalid.
            FtwebError: the port, the certificate or NATS cannot be used.
        """
        fields = self.check_values()
        host = host_to_listen_on(self.host or "0.0.0.0")
        check_port(host, self.port, name=name)
        return {"host": host, "port": self.port, "mdns": not self.no_mdns, **fields}

    def check_values(self) -> dict[str, Any]:
        """Return those of the fields that can be checked without listening. It raises likewise."""
        check_nats(self.nats)
        proxy = self._proxy()
        if self.keyfile and not self.certfile:
            raise _make_usage_error("--keyfile needs --certfile.")
        certificate = load_certificate(self.certfile, self.keyfile) if self.certfile else None
        return {"nats": self.nats, "proxy": proxy, "certificate": certificate}

    def _proxy(self) -> Proxy | None:
        if self.public_url is None:
            if self.trusted_proxy:
                raise _make_usage_error("--trusted-proxy needs --public-url.")
            return None
        try:
            origin = parse_public_url(self.public_url)
        except ValueError as error:
            raise _make_usage_error(f"--public-url: {error}") from None
        given = [word.strip() for words in self.trusted_proxy for word in words.split(",")]
        return Proxy(origin=origin, trusted=[_network(word) for word in given] or LOOPBACK)


def _network(given: str) -> Network:
    try:
        return ipaddress.ip_network(given, strict=False)
    except ValueError:
        raise _make_usage_error(
            f"--trusted-proxy: {given!r} is no IP address or network, such as 192.0.2.7 or"
            " 192.0.2.0/24."
        ) from None


def _make_usage_error(message: str) -> click.UsageError:
    return click.UsageError(message, click.get_current_context(silent=True))


def check_nats(given: str) -> None:
    """Check the value of ``--nats``, and that what it needs is installed.

    Raises:
        click.UsageError: it is not a list of servers.
        FtwebError: ``nats_missing``.
    """
    try:
        servers = address.parse(given)
    except ValueError as error:
        raise _make_usage_error(f"--nats: {error}") from None
    if servers and importlib.util.find_spec("nats") is None:
        raise FtwebError('--nats needs an extra: pip install "ftweb[campus]".', code="nats_missing")
    if any(server.embedded for server in servers):
        embedded.find_program()


def check_port(host: str, port: int, *, name: str | None = None) -> None:
    """Check that a port is free. With ``name``, detect that this server is already running.

    Raises:
        FtwebError: ``port_in_use`` or ``cannot_listen``.
    """
    if port == 0 or is_free(host, port):
        return
    other = free_port(host, port + 1)
    running = read_health("127.0.0.1", port, 1.0).get("name")
    if running is not None and running == name:
        message = (
            f"{name} is running already, on port {port} of this laptop: use that one. For "
            f'another class beside it: --port {other} --name "Another class".'
        )
    else:
        message = (
            f"{running or 'Another program'} is using port {port}. Stop it, or choose another "
            f"port: --port {other}."
        )
    raise FtwebError(message, code="port_in_use")


def free_port(host: str, first: int) -> int:
    """The first free port from this one on; 0 if none is near."""
    for port in range(first, min(first + PORTS_TRIED, 65536)):
        with contextlib.suppress(FtwebError):  # Windows reserves whole ranges
            if is_free(host, port):
                return port
    return 0


def read_health(host: str, port: int, seconds: float) -> dict[str, Any]:
    """``GET /healthz``; empty if no ftweb server answers. Blocks."""
    connection = http.client.HTTPConnection(host, port, timeout=seconds)
    try:
        connection.request("GET", "/healthz")
        report = json.loads(connection.getresponse().read(64 * 1024))
    except OSError, http.client.HTTPException, ValueError:
        return {}
    finally:
        connection.close()
    return report if isinstance(report, dict) else {}
