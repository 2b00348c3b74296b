"""The events that a client session reports."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ftweb.errors import RequestError
from ftweb.protocol import frames


@dataclass(frozen=True, kw_only=True, slots=True)
class Welcomed:
    """The bridge let us in."""

    welcome: frames.Welcome


@dataclass(frozen=True, kw_only=True, slots=True)
class ReplyReceived:
    """The one result of a request."""

    serial: int
    payload: Any = None
    error: frames.Failure | None = None


@dataclass(frozen=True, kw_only=True, slots=True)
class Outcome:
    """A request whose final result, after a partition, differs from its provisional reply."""

    request: Any
    """The payload that was sent."""
    reply: Any = None
    """The final reply, unless ``error`` is set."""
    error: RequestError | None = None
    previous_reply: Any = None
    """The provisional reply, unless ``previous_error`` is set."""
    previous_error: RequestError | None = None


@dataclass(frozen=True, kw_only=True, slots=True)
class Received:
    """A message sent by a handler."""

    payload: Any


@dataclass(frozen=True, kw_only=True, slots=True)
class StateChanged:
    """The state copy has a new value."""

    value: Any


@dataclass(frozen=True, kw_only=True, slots=True)
class StatusChanged:
    """The bridge reported a change of host, quorum or head count."""

    status: frames.Status


@dataclass(frozen=True, kw_only=True, slots=True)
class Refused:
    """The bridge's reason for closing the connection."""

    code: str
    message: str


type Event = Welcomed | ReplyReceived | Outcome | Received | StateChanged | StatusChanged | Refused
