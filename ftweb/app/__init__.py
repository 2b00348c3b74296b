"""The app layer: what app authors import, and what makes an app survive its host.

Theory of operation
===================

An app is a function from a request to a change, a reply and messages, over a JSON state. The host
runs it; all other replicas only apply the result (passive replication).

::

    Forward ──▶ Host ──▶ command ──▶ log ──▶ Machine.apply ──▶ effects ──▶ clients
                 │ handler on a draft          every replica: state, sessions, replies

============================  ==============================================================
module                        concept
============================  ==============================================================
:mod:`~ftweb.app.server`      ``init_server``, ``Server``: the app author's view
:mod:`~ftweb.app.messages`    who sends a message, and the function that answers its type
:mod:`~ftweb.app.hooks`       the functions that no client calls: jobs, presence, upgrades
:mod:`~ftweb.app.draft`       the state as a dict or list that records its changes
:mod:`~ftweb.app.recorder`    those changes as JSON Patch, and how to undo them
:mod:`~ftweb.app.patch`       hand-written patches, and patches from the log
:mod:`~ftweb.app.diff`        a small patch between two values
:mod:`~ftweb.app.cut`         the log's operation for removing many items
:mod:`~ftweb.app.payload`     which values can be sent
:mod:`~ftweb.app.view`        what each viewer sees of the state
:mod:`~ftweb.app.transaction` one request in progress
:mod:`~ftweb.app.commands`    log entries of the app layer
:mod:`~ftweb.app.sessions`    exactly once
:mod:`~ftweb.app.agenda`      what is scheduled, and who is present
:mod:`~ftweb.app.provenance`  verifying the senders of logged requests
:mod:`~ftweb.app.trust`       which devices may host
:mod:`~ftweb.app.archive`     values on their way out of the state
:mod:`~ftweb.app.lineage`     a history's ancestors, and its journal
:mod:`~ftweb.app.effects`     what an applied entry releases
:mod:`~ftweb.app.machine`     the replicated state machine
:mod:`~ftweb.app.calls`       calling an app's function, and what can go wrong
:mod:`~ftweb.app.arrivals`    who has come and gone, until it is logged
:mod:`~ftweb.app.executor`    running one handler or job
:mod:`~ftweb.app.host`        which of them the leader runs, and when
:mod:`~ftweb.app.results`     the commands for what they did
:mod:`~ftweb.app.rerun`       running handlers and jobs again, to check a log
:mod:`~ftweb.app.upgrade`     bringing a saved state to the app's version
:mod:`~ftweb.app.loader`      importing an app's directory
:mod:`~ftweb.app.folder`      that directory as the working directory
:mod:`~ftweb.app.threadless`  doing in place what libraries hand to a thread
============================  ==============================================================
"""

from __future__ import annotations

from ftweb.app import commands
from ftweb.app.effects import Changed, ChangedReply, Effect, Ran, Replied, Sent, SessionOpened
from ftweb.app.host import Host
from ftweb.app.loader import load_app
from ftweb.app.machine import Machine
from ftweb.app.messages import Source
from ftweb.app.server import Server, init_server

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
