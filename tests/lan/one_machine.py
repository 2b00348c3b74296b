"""A fallback LAN for systems without network namespaces: every host is this machine.

Browsers, bridges and scripts all run here. Phones load their pages from this machine's address on
its LAN, so their origin is as insecure as in a class, and no frame leaves the machine. There are no
cables and no other machines: a test that needs one gets a :class:`MissingError`.
"""

from __future__ import annotations

import fcntl
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import psutil  # type: ignore[import-untyped]  # it ships no type hints

from ftweb.mdns.addresses import lan_addresses
from tests.lan.lan import Host, Lan, MissingError, check_possible, stop

NO_CABLE = "It pulls or slows down a cable, which only network namespaces have."
NO_OTHER = "It needs a second computer, or what only network namespaces can stand in for."


def make_lan() -> Lan:
    """Return a LAN of network namespaces if possible, or else :class:`OneMachine`."""
    try:
        check_possible()
    except MissingError:
        return OneMachine()
    return Lan()


class LocalHost(Host):
    """A host that is only a set of processes on this machine."""

    def __init__(self, lan: Lan, name: str, address: str) -> None:
        super().__init__(lan, name, 0)
        self.address = address
        self._started: list[subprocess.Popen[str]] = []

    def argv(self, *command: str | os.PathLike[str]) -> list[str]:
        return self.tie(*command)

    def popen(self, *command: str | os.PathLike[str], **options: Any) -> subprocess.Popen[str]:
        process = super().popen(*command, **options)
        self._started.append(process)
        return process

    def pids(self) -> list[int]:
        groups = {process.pid for process in self._started}
        return [pid for pid in psutil.pids() if _group(pid) in groups]

    def enter(self) -> None:
        """Do nothing: every thread is on this host already."""

    def _cable(self, *words: str, tool: str = "ip") -> None:
        raise MissingError(NO_CABLE)


class OneMachine(Lan):
    """This machine as laptop and phones. Only one may run at a time, since ports are shared."""

    ftweb = (sys.executable, str(Path(__file__).with_name("one_machine_ftweb.py")))

    def _begin(self) -> None:
        found = lan_addresses()
        if not found:
            raise MissingError("This machine is on no network: phones would have no address.")
        self._address = found[0]
        path = Path(tempfile.gettempdir(), f"ftweb-tests-{os.geteuid()}.lock")
        self._turn = path.open("w")
        fcntl.flock(self._turn, fcntl.LOCK_EX)

    def host(self, name: str) -> Host:
        return self.hosts.setdefault(name, LocalHost(self, name, self._address))

    def partition(self, *groups: Iterable[Host]) -> None:
        raise MissingError(NO_CABLE)

    def demand_hosts(self) -> None:
        raise MissingError(NO_OTHER)

    def _end(self) -> None:
        stop(lambda: [pid for host in self.hosts.values() for pid in host.pids()])
        self._turn.close()


def _group(pid: int) -> int | None:
    try:
        return os.getpgid(pid)
    except ProcessLookupError:
        return None
