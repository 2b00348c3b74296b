"""Tells people in the terminal what happens: who hosts, how many are here, what is wrong.

- A change of the host, the quorum or the storage is reported at once.
- Head counts are reported at most every ``COUNT_SECONDS``, so that a class that joins takes three
  lines, not thirty.
- Pages without a host are reported only after the time that any tab needs to boot.
- The facts come from ``GET /healthz``, which scripts can read as well.
"""

from __future__ import annotations

import math
from dataclasses import dataclass
from typing import Any

COUNT_SECONDS = 3.0

WAITING_SECONDS = 3.0
"""A quorum that is lost for longer does not come back by itself."""

BOOT_SECONDS = 20.0
"""A tab should have booted by then; a cold phone takes ten seconds."""


@dataclass(frozen=True, kw_only=True, slots=True)
class _Facts:
    host: str | None
    epoch: int
    term: int
    clients: int
    quorum: bool
    storage: str
    native: bool
    is_here: bool
    is_catching_up: bool
    machines: int


class Narrator:
    """Turns successive health reports into lines. Times are seconds of a monotonic clock.

    Args:
        continue_command: shown when a bridge that has a native host, or is a site's, has to wait.
        is_native: the bridge runs a native host.
    """

    def __init__(self, *, now: float, continue_command: str = "", is_native: bool = False) -> None:
        self._continue_command, self._is_native = continue_command, is_native
        self._waits_since: float | None = None
        """Since when the quorum has been lost; infinite once the command has been shown."""
        self._last: _Facts | None = None
        self._last_host: str | None = None
        self._told_clients = 0
        self._told_at = now - COUNT_SECONDS
        self._hostless_since: float | None = None
        """Since when pages have been connected without a host; infinite once reported."""

    def take(self, report: dict[str, Any], now: float) -> list[str]:
        """Return the lines to print for a new report."""
        facts = _Facts(
            host=report.get("host"),
            epoch=int(report.get("epoch", 0)),
            term=int(report.get("term", 0)),
            clients=int(report.get("clients", 0)),
            quorum=bool(report.get("quorum", True)),
            storage=str(report.get("storage", "ok")),
            native=bool(report.get("native")),
            is_here=bool(report.get("hosts_here")),
            is_catching_up=bool(report.get("catching_up")),
            machines=int(report.get("machines", 0)),
        )
        last, self._last = self._last, facts
        lines = []
        if facts.storage != "ok" and (last is None or last.storage == "ok"):
            lines.append(
                "The server's data cannot be saved (disk full?): this bridge acknowledges nothing."
            )
        if last is not None and last.quorum != facts.quorum:
            lines.append(
                "Enough replicas are here again; requests are acknowledged."
                if facts.quorum
                else "Too few replicas are here: nothing is acknowledged until some come back."
            )
        if facts.machines == 2 and (last is None or last.machines != 2):
            lines.append(
                "The site has two machines. Each write is saved on both, so it stops while either "
                "is off. With a third, any one may be off."
            )
        lines += self._host_line(last, facts)
        lines += self._hostless_line(facts, now)
        lines += self._waiting_line(facts, now)
        if facts.clients != self._told_clients and now - self._told_at >= COUNT_SECONDS:
            change = facts.clients - self._told_clients
            lines.append(f"{_count(facts.clients)} connected ({change:+d}).")
            self._told_clients, self._told_at = facts.clients, now
        return lines

    def _hostless_line(self, facts: _Facts, now: float) -> list[str]:
        if facts.host is not None or not facts.clients or self._is_native:
            self._hostless_since = None
            return []
        if self._hostless_since is None:
            self._hostless_since = now
        if now - self._hostless_since < BOOT_SECONDS:
            return []
        self._hostless_since = math.inf
        return [
            "No tab hosts the app. Open the presenter's page. If it is open, it may still be "
            "loading; should the app fail there, the reason will be shown here."
        ]

    def _waiting_line(self, facts: _Facts, now: float) -> list[str]:
        is_stuck = not (facts.quorum or facts.is_catching_up) and facts.storage == "ok"
        if not (is_stuck and (self._is_native or facts.machines)):
            self._waits_since = None
            return []
        self._waits_since = now if self._waits_since is None else self._waits_since
        if now - self._waits_since < WAITING_SECONDS:
            return []
        self._waits_since = math.inf
        # Nothing tells this machine of a new token, and going on would revive the old one.
        condition = "and the presenter token has not been replaced"
        if facts.machines == 2:
            return [
                "The site's other machine does not answer, so visitors get 503. Start it. If it is "
                f"gone for good, {condition}, go on without it: {self._continue_command}"
            ]
        return [
            f"If the other machines are off, {condition}, go on without them: "
            f"{self._continue_command}"
        ]

    def _host_line(self, last: _Facts | None, facts: _Facts) -> list[str]:
        if last is None and facts.host is None:
            return []
        if last is not None and last.host == facts.host:
            return []
        if facts.host is None:
            if self._is_native:
                return ["The host is gone."]
            if not facts.clients:
                return [
                    "The host is gone, and nobody else is here: the next page that opens hosts."
                ]
            return ["The host is gone; another tab takes over."]
        where = f"(tab {facts.host[:8]}, term {facts.term})"
        before, self._last_host = self._last_host, facts.host
        if facts.native or (self._is_native and not facts.is_here):
            machine = "This machine" if facts.is_here else "Another machine"
            return [f"{machine} runs the app now (node {facts.host[:8]}, term {facts.term})."]
        if before is None:
            return [f"A browser tab hosts the app now {where}."]
        if before == facts.host:
            return [f"The same tab hosts the app again {where}."]
        return [f"Another tab hosts the app now {where}."]


def _count(number: int) -> str:
    return "1 page or script is" if number == 1 else f"{number} pages and scripts are"
