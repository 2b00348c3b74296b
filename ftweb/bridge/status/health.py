"""``GET /healthz``: the state of this bridge, for scripts and monitors.

==============  ================================================================================
field           meaning
==============  ================================================================================
``status``      ``ok``; ``waiting`` without a host; ``no_quorum``; ``failed`` when the bridge's own
                replica has stopped, as it does when nothing can be saved
``version``     of ftweb
``name``        of the server
``local_name``  under which mDNS publishes it, or null
``epoch``       and ``term``: of the present host
``host``        its node id, or null
``native``      whether that is a native host, and no tab
``hosts_here``  whether it is at this bridge
``nodes``       replicas that are reachable, this bridge's own included
``standbys``    tabs and native hosts that could take over from the host, at all bridges
``clients``     that have joined, each page or script once
``visitors``    how many of them are on other machines
``reached``     whether any other machine has sent a request to the present address
``quorum``      whether requests can be acknowledged
``spare``       how many voters can fail without losing the quorum; lost voters are replaced
                within about a second, in a site only by another machine
``storage``     ``ok`` or ``failed``
==============  ================================================================================

A bridge that lacks a quorum only until it has caught up with the others adds ``catching_up``.
One of a site adds ``machines``: of how many a majority must confirm each write.
A bridge that has answered requests early adds its counts of them (:mod:`ftweb.relay.early`).
One with ``--nats`` adds ``nats_servers``, and ``nats_connected``: how many of them it can use now.

The answer is 200, or 503 if ``status`` is ``failed``. Apart from counts it says no more than the
mDNS record, so it needs no token. A proxy's visitors cannot hear that record, and get only
``status``. The proxy itself asks :mod:`.readiness` instead.
"""

from __future__ import annotations

from typing import Any

from starlette.requests import Request
from starlette.responses import JSONResponse, Response

from ftweb import __version__
from ftweb.bridge.access.security import AllowedHosts
from ftweb.bridge.base.proxy import PROXIED
from ftweb.bridge.group.group import BridgeGroup
from ftweb.bridge.member import Member
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.relay.connection import Registry


class Health:
    """The endpoint ``/healthz``."""

    def __init__(
        self,
        *,
        name: str,
        member: Member,
        registry: Registry,
        storage: SqliteStorage,
        group: BridgeGroup,
        hosts: AllowedHosts,
    ) -> None:
        self._name = name
        self._member = member
        self._registry = registry
        self.storage = storage
        self._group = group
        self._hosts = hosts

    def report(self) -> dict[str, Any]:
        """Return the fields that this module's docstring lists."""
        relay = self._member.relay
        hosting, early = relay.hosting, relay.early.report()
        if self._member.replica.status.failed or self.storage.failed:
            status = "failed"
        elif not hosting.quorum:
            status = "no_quorum"
        else:
            status = "waiting" if hosting.host is None else "ok"
        report = {
            "status": status,
            "version": __version__,
            "name": self._name,
            "local_name": self._group.local_name,
            "epoch": hosting.epoch,
            "term": hosting.term,
            "host": hosting.host,
            "native": hosting.host in relay.reach.list_native_nodes(),
            "hosts_here": self._registry.with_node(hosting.host) is not None,
            "nodes": 1 + len(self._registry.nodes()),
            "standbys": relay.reach.standbys(),
            "clients": len(self._registry),
            "visitors": sum(not connection.local for connection in self._registry),
            "reached": self._hosts.reached,
            "quorum": hosting.quorum,
            "spare": relay.reach.spare(),
            "storage": "failed" if self.storage.failed else "ok",
            **self._group.report(),
        }
        report |= {"catching_up": True} if relay.life.is_catching_up else {}
        report |= {"machines": relay.life.machines} if relay.life.machines else {}
        return report if early is None else {**report, "early": early}

    async def answer(self, request: Request) -> Response:
        report = self.report()
        return JSONResponse(
            {"status": report["status"]} if PROXIED in request.scope else report,
            status_code=503 if report["status"] == "failed" else 200,
            headers={"cache-control": "no-store"},
        )
