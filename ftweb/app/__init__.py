"""The app layer: what app authors import, and what makes an app survive its host.

Theory of operation
===================

An app is a function from a request to a change, a reply and messages, over a JSON state. The host
runs it; all other replicas only apply the result (passive replication).

::

    Forward ──▶ Host ──▶ command ──▶ log ──▶ Machine.apply ──▶ effects ──▶ clients
                 │ handler on a draft          every replica: state, sessions, replies

Each part imports only from those below it:

- :mod:`~ftweb.app.host`: running handlers and jobs
- :mod:`~ftweb.app.api`: the app author's view
- :mod:`~ftweb.app.machine`: the replicated state machine
- :mod:`~ftweb.app.commands`: log entries of the app layer
- :mod:`~ftweb.app.state`: the JSON state and its changes
- :mod:`~ftweb.app.disk`: the app's databases and folders
"""

from __future__ import annotations

# A process that only imports an app runs no request.
__lazy_modules__ = ["ftweb.app.host.host"]

from ftweb.app import commands
from ftweb.app.api.loader import load_app
from ftweb.app.api.messages import Source
from ftweb.app.api.server import Server, init_server
from ftweb.app.host.host import Host
from ftweb.app.machine.effects import (
    Changed,
    ChangedReply,
    Effect,
    Ran,
    Replied,
    Sent,
    SessionOpened,
)
from ftweb.app.machine.machine import Machine

__all__ = [
    "Changed",
    "ChangedReply",
    "Effect",
    "Host",
    "Machine",
    "Ran",
    "Replied",
    "Sent",
    "Server",
    "SessionOpened",
    "Source",
    "commands",
    "init_server",
    "load_app",
]
