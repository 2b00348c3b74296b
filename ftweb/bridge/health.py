"""``GET /healthz``: the state of this bridge, for scripts and monitors.

============  ==================================================================================
field         meaning
============  ==================================================================================
``status``    ``ok``; ``waiting`` without a host; ``no_quorum``; ``failed`` when the bridge's own
              replica has stopped, as it does when nothing can be saved
``version``   of ftweb
``name``      of the server
``epoch``     and ``term``: of the present host
``host``      its node id, or null
``nodes``     replicas that are reachable, this bridge's own included
``standbys``  tabs that could take over from the host, at all bridges
``clients``   that have joined, each page or script once
``quorum``    whether requests can be acknowledged
``spare``     how many voters can fail without losing the quorum; lost voters are replaced
              within about a second
``storage``   ``ok`` or ``failed``
============  ==================================================================================

A bridge that has answered requests early adds its counts of them (:mod:`ftweb.relay.early`).
One with ``--nats`` adds ``nats_servers``, and ``nats_connected``: how many of them it can use now.

The answer is 200, or 503 if ``status`` is ``failed``. Apart from counts it says no more than the
mDNS record, so it needs no token.
"""

from __future__ import annotations

from collections.abc import Callable
from importlib import metadata
from typing import Any

from starlette.requests import Request
from starlette.responses import JSONResponse, Response

from ftweb.relay.connection import Registry
from ftweb.relay.relay import Relay


def version() -> str:
    """The installed version of ftweb."""
    try:
        return metadata.version("ftweb")
    except metadata.PackageNotFoundError:
        return "unknown"


def report(
    *, name: str, relay: Relay, registry: Registry, failed: bool, storage_failed: bool
) -> dict[str, Any]:
    """The fields of the table above."""
    hosting = relay.hosting
    if failed or storage_failed:
        status = "failed"
    elif not hosting.quorum:
        status = "no_quorum"
    else:
        status = "waiting" if hosting.host is None else "ok"
    return {
        "status": status,
        "version": version(),
        "name": name,
        "epoch": hosting.epoch,
        "term": hosting.term,
        "host": hosting.host,
        "nodes": 1 + len(registry.nodes()),
        "standbys": relay.reach.standbys(),
        "clients": len(registry),
        "quorum": hosting.quorum,
        "spare": relay.reach.spare(),
        "storage": "failed" if storage_failed else "ok",
    }


def endpoint(read: Callable[[], dict[str, Any]]) -> Callable[[Request], Any]:
    """The route's handler. ``read`` makes the report."""

    async def healthz(request: Request) -> Response:
        found = read()
        return JSONResponse(
            found,
            status_code=503 if found["status"] == "failed" else 200,
            headers={"cache-control": "no-store"},
        )

    return healthz
