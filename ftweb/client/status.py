"""The status of a connection, for scripts."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from ftweb.client.session import ClientSession
from ftweb.protocol.frames import Notice

type State = Literal["connected", "provisional", "taking-over", "offline", "no-quorum"]


@dataclass(frozen=True, kw_only=True, slots=True)
class ConnectionStatus:
    """The status of the connection and the host, like ``ftweb.status()`` in a page."""

    state: State
    """``offline``: no bridge reached; ``no-quorum``: too few replicas are there to acknowledge
    anything; ``taking-over``: there is no host right now; ``provisional``: part of the group is
    unreachable, so replies may still change."""
    client_id: str
    bridge: str
    """Origin of the bridge that we are, or were last, connected to."""
    epoch: int = 0
    term: int = 0
    host_id: str | None = None
    successors: tuple[str, ...] = ()
    quorum: bool = False
    provisional: bool = False
    participants: int = 0
    standbys: int = 0
    """Tabs that could take over from the host."""
    pending: int = 0
    """The number of our unanswered requests."""
    locked: bool = False
    """The presenter keeps newcomers out."""
    notices: tuple[Notice, ...] = ()
    """What a presenter must know or decide; see ``Connection.answer_notice``."""


def status_of(session: ClientSession) -> ConnectionStatus:
    welcome, status = session.welcome, session.status
    state: State = "connected"
    if not session.connected:
        state = "offline"
    elif status is None:
        state = "taking-over"  # welcomed, but not told yet who hosts
    elif not status.quorum:
        state = "no-quorum"
    elif status.host is None:
        state = "taking-over"
    elif status.provisional and not status.misses_nobody:
        state = "provisional"
    return ConnectionStatus(
        state=state,
        client_id=welcome.client_id if welcome else "",
        bridge=session.origin if welcome else "",
        epoch=status.epoch if status else 0,
        term=status.term if status else 0,
        host_id=status.host if status else None,
        successors=tuple(status.successors) if status else (),
        quorum=status.quorum if status else False,
        provisional=status.provisional if status else False,
        participants=status.participants if status else 0,
        standbys=status.standbys if status else 0,
        pending=session.pending,
        locked=bool(welcome and welcome.door and welcome.door.locked),
        notices=tuple(welcome.notices) if welcome else (),
    )
