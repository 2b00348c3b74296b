"""FlyWeb in today's browsers: a tab that answers HTTP and WebSocket from any client on the network.

Any ASGI or WSGI application can be served from a tab::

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
:mod:`~ftweb.flyweb.wsgi`       a WSGI application as ASGI, without threads
:mod:`~ftweb.flyweb.replicated` requests that may change the state, and their responses
:mod:`~ftweb.flyweb.route`      one of them, which takes a turn when it uses the state
:mod:`~ftweb.flyweb.steps`      lets its tasks run only while the host is free
:mod:`~ftweb.flyweb.reader`     WebSockets and the lifespan, beside a database
:mod:`~ftweb.flyweb.diskless`   fails requests that write files, in an app without a database
:mod:`~ftweb.flyweb.prepare`    what an app's import and start-up do to its database
:mod:`~ftweb.flyweb.manage`     Django's commands, for ``ftweb database run``
:mod:`~ftweb.flyweb.recorded`   what the log stores of a request and its response
:mod:`~ftweb.flyweb.cookies`    ends the logins from a history that was given up
:mod:`~ftweb.flyweb.repeat`     runs a request again when its password has been hashed
:mod:`~ftweb.flyweb.timers`     ``threading.Timer`` without threads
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
from ftweb.flyweb.wsgi import WsgiApp

__all__ = ["App", "publish"]


def publish(name: str, app: App | WsgiApp, **options: Any) -> Server:
    """Serve an ASGI or WSGI application from the tab that hosts.

    The application's own variables live in that tab, and are lost when another tab takes over. To
    keep data, use replicated state: see :func:`ftweb.init_server` and :meth:`ftweb.Server.mount`.

    Args:
        name: the server's name on the network.
        app: any ASGI 3 or WSGI application.
        **options: passed to :func:`ftweb.init_server`.

    Returns:
        The server. Keep it in a variable at the top level of ``app.py``.
    """
    server = init_server(name, **options)
    server.mount(app)
    server.replicates_http = False
    return server
