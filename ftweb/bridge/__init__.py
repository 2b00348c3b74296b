"""The bridge: the process on a laptop that joins browser tabs into one group.

It serves the pages and the runtime, relays frames between the tabs (:mod:`ftweb.relay`), publishes
the server over mDNS and keeps a durable replica. It never hosts the app.

In dependency order::

    base/        configuration and secrets, the app as a zip, and who may use the bridge
    pages/       the files that it serves, with their headers
    sockets/     the sockets of pages and scripts: joining, limits and the reading loop
    replica/     the replica in SQLite, and its start
    nats/        ordered streams over NATS servers
    data/        checks of the saved data, dated copies and backups
    files/       files, stored as chunks
    http/        passes HTTP and WebSockets to a tab
    group/       other bridges of the same server, and the links to them
    playground   simulated devices and live reload, for ``ftweb dev``
    member       the bridge's replica and relay, through all epochs
    health       the state of the bridge
    metrics      its figures for Prometheus
    advice       why no phone may be getting through
    web          everything that answers at its port
    server       starts and stops all parts in order

Names are imported on first use, so that a search for servers does not load a web server.
"""

from __future__ import annotations

import importlib
from typing import TYPE_CHECKING, Any, Final

if TYPE_CHECKING:
    from ftweb.bridge.base.config import BridgeConfig, Identity, load_identity
    from ftweb.bridge.base.started import Started
    from ftweb.bridge.server import serve
    from ftweb.mdns.browser import Found, browse

__all__ = ["BridgeConfig", "Found", "Identity", "Started", "browse", "load_identity", "serve"]

_HOMES: Final = {
    "BridgeConfig": "ftweb.bridge.base.config",
    "Found": "ftweb.mdns.browser",
    "Identity": "ftweb.bridge.base.config",
    "Started": "ftweb.bridge.base.started",
    "browse": "ftweb.mdns.browser",
    "load_identity": "ftweb.bridge.base.config",
    "serve": "ftweb.bridge.server",
}


def __getattr__(name: str) -> Any:
    home = _HOMES.get(name)
    if home is None:
        raise AttributeError(f"module 'ftweb.bridge' has no attribute {name!r}")
    value = getattr(importlib.import_module(home), name)
    globals()[name] = value
    return value


def __dir__() -> list[str]:
    return sorted(__all__)
