"""The bridge: the process on a laptop that joins browser tabs into one group.

It serves the pages and the runtime, relays frames between the tabs (:mod:`ftweb.relay`), publishes
the server over mDNS and keeps a durable replica. It never hosts the app.

Each part imports only from those below it::

    server       starts and stops all parts in order; start here
    web          the routes: everything that answers at the bridge's port
    status/      health, metrics, and the advice that a presenter sees
    archivist    encrypts what an app archives, and saves it as a file
    auditing/    has the host's results checked, and acts on a difference
    rescue/      takes a lesson over from the phones
    finding/     lets pages find the bridge at a new address
    notices/     what presenters are told about merges, rescues and wrong results
    maintenance/ checks, upgrades and edits the data directory as a whole
    backups/     backups, dated copies and data that was set aside
    ledger/      the auditor's process, and its ledger on disk
    member       the bridge's replica and relay, through all epochs
    dev/         live reload and simulated devices, for ``ftweb dev``
    group/       other bridges of the same server, and the links to them
    http/        passes HTTP and WebSockets to a tab
    files/       shared files, stored as chunks
    data/        reads the data directory, and saves the small files in it
    pages/       the files that browsers load, with their headers
    sockets/     the sockets of pages and scripts: joining, limits and the reading loop
    replica/     the replica's storage in SQLite, and its start
    nats/        ordered streams over NATS servers
    access/      who may use the bridge: origins, tokens, the door and limits by address
    base/        configuration and secrets, the data directory's layout, and the app as a zip

Names are imported on first use, so that a search for servers does not load a web server.
"""

from __future__ import annotations

import importlib
from typing import TYPE_CHECKING, Any, Final

if TYPE_CHECKING:
    from ftweb.bridge.access.started import Started
    from ftweb.bridge.base.config import BridgeConfig, Identity, load_identity
    from ftweb.bridge.server import serve
    from ftweb.mdns.browser import Found, browse

__all__ = ["BridgeConfig", "Found", "Identity", "Started", "browse", "load_identity", "serve"]

_HOMES: Final = {
    "BridgeConfig": "ftweb.bridge.base.config",
    "Found": "ftweb.mdns.browser",
    "Identity": "ftweb.bridge.base.config",
    "Started": "ftweb.bridge.access.started",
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
