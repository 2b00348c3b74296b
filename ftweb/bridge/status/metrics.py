"""``GET /metrics``: this bridge's figures for Prometheus (``docs/reference/campus.md`` lists them).

- Anybody who reaches the bridge may read them, like ``/healthz``. They are counts and times, with
  no ids, addresses or state. A token would travel in the clear with every scrape.
- A proxy's visitors may not: the internet has no business with them.
- They are collected at most once a second, so a flood of scrapes costs no more than other pages.
- An app that answers HTTP, or has a page of that name, keeps ``/metrics``. ``/ftweb/metrics`` is
  always the bridge's.
"""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Iterator
from typing import Final

from prometheus_client import CollectorRegistry, Histogram, ProcessCollector, generate_latest
from prometheus_client.core import GaugeMetricFamily
from prometheus_client.registry import Collector
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from ftweb.bridge.base.proxy import PROXIED
from ftweb.bridge.member import Member
from ftweb.bridge.pages.assets import Assets
from ftweb.bridge.status.health import Health
from ftweb.epochs import generation_of
from ftweb.relay.connection import Registry

FRESH_SECONDS: Final = 1.0


class Metrics(Collector):
    """Collects the figures and serves them."""

    def __init__(self, member: Member, registry: Registry, health: Health) -> None:
        self._health = health
        self._member = member
        self._registry = registry
        self._collectors = CollectorRegistry()
        self._collectors.register(self)
        ProcessCollector(registry=self._collectors)
        self._durations = Histogram(
            "ftweb_request_duration_seconds",
            "From passing a request on to the host until its reply is applied here.",
            registry=self._collectors,
        )
        member.relay.inflight.start_watch = self._start_watch
        self._text = b""
        self._collected_at = -math.inf

    def routes(self, assets: Assets) -> list[Route]:
        """``/ftweb/metrics``, and ``/metrics`` unless the app has a page of that name."""
        paths = ["/ftweb/metrics", *(["/metrics"] if assets.find("/metrics") is None else [])]
        return [Route(path, self._answer, methods=["GET"]) for path in paths]

    def collect(self) -> Iterator[GaugeMetricFamily]:
        relay, replica = self._member.relay, self._member.replica
        hosting, machine, health = relay.hosting, replica.machine, self._health.report()
        for name, meaning, value in (
            ("clients", "Pages and scripts at this bridge.", len(self._registry)),
            ("clients_limit", "Clients that this machine has room for.", self._registry.places),
            ("sessions", "Client sessions of the whole group.", len(machine.sessions)),
            ("bridges", "Bridges in reach, this one included.", relay.links.routes.size),
            ("nats_servers", "NATS servers that were named.", health.get("nats_servers", 0)),
            ("nats_connected", "NATS servers in use.", health.get("nats_connected", 0)),
            ("has_host", "1 if a tab hosts and is in reach.", hosting.host is not None),
            ("spare_voters", "Voters that may be lost; below 0: no quorum.", relay.reach.spare()),
            ("standbys", "Tabs that could take over.", relay.reach.standbys()),
            ("epoch", "Grows with each new epoch.", generation_of(hosting.epoch)),
            ("term", "Grows with each election.", hosting.term),
            ("provisional", "1 if replies may still change.", machine.lineage.provisional),
            ("applied_index", "The last log entry applied here.", replica.node.applied_index),
            ("requests_pending", "Requests that wait for the host.", len(relay.inflight)),
            ("replica_failed", "1 if this bridge's replica has stopped.", replica.status.failed),
        ):
            yield GaugeMetricFamily(f"ftweb_{name}", meaning, value=value)

    def _start_watch(self) -> Callable[[], None]:
        started = time.monotonic()
        return lambda: self._durations.observe(time.monotonic() - started)

    async def _answer(self, request: Request) -> Response:
        if PROXIED in request.scope:
            return Response("The metrics are not public.\n", 404, media_type="text/plain")
        now = time.monotonic()
        if now - self._collected_at >= FRESH_SECONDS:
            self._text, self._collected_at = generate_latest(self._collectors), now
        headers = {"cache-control": "no-store"}
        return Response(self._text, media_type="text/plain; version=0.0.4", headers=headers)
