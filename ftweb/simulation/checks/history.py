"""The requests of the clients and their answers, by which the replicas are judged."""

from __future__ import annotations

import math
from collections import Counter
from dataclasses import dataclass, field
from typing import Any, Final

from ftweb.protocol.frames import Failure

LIAR: Final = "liar"
"""The client and device id of :mod:`ftweb.simulation.actors.liar`. Its requests are not checked."""

UNKNOWN_CODES = frozenset({"session_expired", "bad_frame", "too_large", "too_deep"})
"""Answers after which nobody knows whether the request was run: the session is gone, or the bridge
rejected the client's frames as malformed. Every other error says that nothing was changed."""


@dataclass(kw_only=True, slots=True, eq=False)
class Request:
    """One request of one client.

    Attributes:
        device: who asked; two pages of one device are one person.
        asked_at, answered_at: virtual milliseconds; ``answered_at`` is infinite without an answer.
        reply: the answer, if ``error`` is None and there is one.
        provisional: the answer was marked as one that may change.
        watched_until: when it was first answered, or its page was locked or ended.
    """

    client: str
    device: str
    serial: int
    payload: Any
    asked_at: float
    answered_at: float = math.inf
    reply: Any = None
    error: Failure | None = None
    provisional: bool = False
    watched_until: float = math.inf

    @property
    def answered(self) -> bool:
        """Whether a reply or an error has arrived."""
        return self.answered_at < math.inf

    @property
    def acknowledged(self) -> bool:
        """Whether it succeeded. Its effects must then never be lost."""
        return self.answered and self.error is None

    @property
    def refused(self) -> bool:
        """Whether it failed with an error that guarantees that nothing changed."""
        return self.error is not None and self.error.ftweb_code not in UNKNOWN_CODES


@dataclass(kw_only=True, slots=True)
class History:
    """All requests of a schedule, in the order sent."""

    requests: list[Request] = field(default_factory=list)
    by_serial: dict[tuple[str, int], Request] = field(default_factory=dict)
    messages: dict[str, Counter[bytes]] = field(default_factory=dict)
    """How often each client received each message, keyed by the message's JSON."""

    def ask(self, request: Request) -> None:
        """Record a new request."""
        self.requests.append(request)
        self.by_serial[request.client, request.serial] = request

    @property
    def acknowledged(self) -> list[Request]:
        """The requests whose clients received a successful reply."""
        return [request for request in self.requests if request.acknowledged]
