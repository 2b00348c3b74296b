"""FlyWeb in today's browsers: a tab that answers HTTP and WebSocket from any client on the network.

Any ASGI application can be served from a tab::

    import ftweb.flyweb
    from board import app  # an ordinary Starlette application

    server = ftweb.flyweb.publish("board", app)

Theory of operation
===================

::

    curl, browsers ──HTTP──▶ bridge ──frames over /ftweb/http──▶ tab that hosts ──ASGI──▶ app
                             (uvicorn)                           (Pyodide)

==============================  ============================================================
module                          concept
==============================  ============================================================
:mod:`~ftweb.flyweb.wire`       the frames between bridge and tab
:mod:`~ftweb.flyweb.streams`    flow control and batching, for both sides
:mod:`~ftweb.flyweb.exchange`   one HTTP request as ASGI
:mod:`~ftweb.flyweb.socket`     one WebSocket as ASGI
:mod:`~ftweb.flyweb.replicated` requests that may change the state, as requests of the host
:mod:`~ftweb.flyweb.submitter`  sends those requests through the log
:mod:`~ftweb.flyweb.service`    the app's lifespan and its open exchanges
:mod:`~ftweb.flyweb.port`       keeps the tab's HTTP socket open
==============================  ============================================================

The bridge's side is :mod:`ftweb.bridge.http.requests`.
"""

from __future__ import annotations

from typing import Any

from ftweb.app import Server, init_server
from ftweb.flyweb.exchange import App

__all__ = ["App", "publish"]


def publish(name: str, app: App, **options: Any) -> Server:
    """Serve an ASGI application from the tab that hosts.

    The application's own variables live in that tab, and are lost when another tab takes over. To
    keep data, use replicated state: see :func:`ftweb.init_server` and :meth:`ftweb.Server.mount`.

    Args:
        name: the server's name on the network.
        app: any ASGI 3 application.
        **options: passed to :func:`ftweb.init_server`.

    Returns:
        The server. Keep it in a variable at the top level of ``app.py``.
    """
    server = init_server(name, **options)
    server.mount(app)
    server.replicates_http = False
    return server
