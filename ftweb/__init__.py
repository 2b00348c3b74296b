"""ftweb: web apps whose server lives in the audience's browser tabs, and outlives any of them.

An app needs no other import from ftweb::

    server = ftweb.init_server("classroom-vote", state={"ballots": {}})

A script that talks to a running app uses :func:`connect`. Names are loaded on first use, since
neither a bridge nor a tab needs the client.
"""

from __future__ import annotations

import importlib
from typing import TYPE_CHECKING, Any, Final

if TYPE_CHECKING:
    from ftweb.app.api.describing import Item, Part, PastRequest
    from ftweb.app.api.messages import Source
    from ftweb.app.api.phrases import Phrase
    from ftweb.app.api.server import Server, TypedServer, init_server
    from ftweb.client import connect
    from ftweb.errors import ConnectError, FtwebError, Refusal, RequestError

__version__: Final = "2.0.0.dev0"

__all__ = [
    "ConnectError",
    "FtwebError",
    "Item",
    "Part",
    "PastRequest",
    "Phrase",
    "Refusal",
    "RequestError",
    "Server",
    "Source",
    "TypedServer",
    "__version__",
    "connect",
    "init_server",
]

_HOMES: Final = {
    "ConnectError": "ftweb.errors",
    "FtwebError": "ftweb.errors",
    "Item": "ftweb.app.api.describing",
    "Part": "ftweb.app.api.describing",
    "PastRequest": "ftweb.app.api.describing",
    "Phrase": "ftweb.app.api.phrases",
    "Refusal": "ftweb.errors",
    "RequestError": "ftweb.errors",
    "Server": "ftweb.app.api.server",
    "Source": "ftweb.app.api.messages",
    "TypedServer": "ftweb.app.api.server",
    "connect": "ftweb.client",
    "init_server": "ftweb.app.api.server",
}


def __getattr__(name: str) -> Any:
    home = _HOMES.get(name)
    if home is None:
        raise AttributeError(f"module 'ftweb' has no attribute {name!r}")
    value = getattr(importlib.import_module(home), name)
    globals()[name] = value
    return value


def __dir__() -> list[str]:
    return sorted(__all__)
