"""A campus on one machine: subnets behind a router, and real NATS servers.

::

    room1 10.77.1.0/24 ──┐
                         ├── router ── servers 10.77.0.0/24
    room2 10.77.2.0/24 ──┘

The router passes no multicast. Rooms reach the subnet ``servers``, but not one another: their
packets vanish, as at a firewall. ``Host.wifi`` and ``Lan.partition`` do not work here.
"""

from __future__ import annotations

import asyncio
import os
import socket
import subprocess
import tempfile

from ftweb.bridge.nats.embedded import find_program
from ftweb.errors import FtwebError
from tests.lan.lan import Host, Lan, LanError, MissingError, _ip

SERVERS = "servers"


class Campus(Lan):
    """A LAN with several subnets. The switch's namespace is the router."""

    def __init__(self) -> None:
        super().__init__()
        self._subnets: list[str] = []
        _ip("netns", "exec", self.switch, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward")
        self._subnet(SERVERS)

    def _subnet(self, name: str) -> str:
        """Create the subnet if needed, and return the first three bytes of its addresses."""
        if name in self._subnets:
            return f"10.77.{self._subnets.index(name)}"
        self._subnets.append(name)
        network = self._subnet(name)
        self._bridge(name)
        # Otherwise the router's hardware address changes as hosts are plugged in.
        _ip("-n", self.switch, "link", "set", name, "address", "02:00:00:00:00:fd")
        _ip("-n", self.switch, "addr", "add", f"{network}.253/24", "dev", name)
        return network

    def host(self, name: str, subnet: str = "room1") -> Host:
        """Return the named host, creating it in ``subnet`` if needed."""
        if name not in self.hosts:
            network = self._subnet(subnet)
            host = self._add(name, network, subnet)
            reached = "10.77.0.0/16" if subnet == SERVERS else "10.77.0.0/24"
            _ip("-n", host.namespace, "route", "add", reached, "via", f"{network}.253")
        return self.hosts[name]


def nats_program() -> str:
    try:
        return find_program()
    except FtwebError:
        raise MissingError("It needs nats-server: run `sh scripts/system_tools nats`.") from None


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return int(probe.getsockname()[1])


class NatsServer:
    """A ``nats-server`` on a host, or else on loopback. ``settings`` is its configuration file."""

    process: subprocess.Popen[str]

    def __init__(self, host: Host | None = None, settings: str = "") -> None:
        self.host = host
        self.settings = settings
        self.address, self.port = (host.address, 4222) if host else ("127.0.0.1", free_port())
        self.url = f"nats://{self.address}:{self.port}"

    async def start(self) -> None:
        """Start or restart it, and wait until it listens."""
        with tempfile.NamedTemporaryFile("w") as file, tempfile.TemporaryFile() as log:
            print(f"listen: {self.address}:{self.port}", self.settings, sep="\n", file=file)
            file.flush()
            command = (self.host.argv if self.host else Host.tie)(nats_program(), "-c", file.name)
            self.process = subprocess.Popen(command, stderr=log, text=True)  # noqa: ASYNC220
            async with asyncio.timeout(30):
                while b"Server is ready" not in (said := os.pread(log.fileno(), 10_000, 0)):
                    if self.process.poll() is not None:
                        raise LanError(f"nats-server ended: {said.decode()}")
                    await asyncio.sleep(0.01)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    async def __aenter__(self) -> NatsServer:
        await self.start()
        return self

    async def __aexit__(self, *exc: object) -> None:
        self.kill()
