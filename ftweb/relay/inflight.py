"""Tracks requests that a host is handling, and finds those that kill hosts.

A handler that never returns, or that crashes its tab, must not do so on one host after another. The
bridge sees hosts die, so it keeps count:

- A request is *in flight* from when it is forwarded until its reply is applied.
- If a tab's watchdog had to end a stuck worker, it names the request, unless the host was busy. The
  request is then *poisonous*: every later host is told to refuse it without running it.
- If a host dies without naming one, any request in flight there may have caused it. After
  HOST_DEATHS_PER_REQUEST deaths a request is a *suspect*.
- If a host dies with only one suspect, that one is poisonous. If there were several, most are
  innocent. So suspects then go to the host one at a time, and the next death finds the culprit.
  Turns belong to one (epoch, term), since a host drops requests that are meant for another. When
  the host changes, waiting requests are dropped and turns end. Clients that are still there repeat
  their requests for the new host. One that is repeated for the same host has waited long enough:
  the one before it may wait there for a request that was lost.
- Leaving properly (``bye``, or ``node_down`` for ``leaving``) does not count as a death. Nor does
  silence: a host whose network fails lives on.
"""

from __future__ import annotations

from collections import OrderedDict
from collections.abc import Callable
from dataclasses import dataclass, field

import msgspec

from ftweb.limits import HANDLER_SECONDS, HOST_DEATHS_PER_REQUEST, REQUESTS_TRACKED
from ftweb.protocol.frames import Failure, Forward

type Key = tuple[str, int, int]
"""Client id, session, serial."""

POISONOUS = Failure(
    code="handler_timeout",
    message=(
        f"The app's handler for this request did not finish within {HANDLER_SECONDS:g} s, or took"
        " its host down; nothing was changed and it will not be run again."
    ),
)


@dataclass(kw_only=True, slots=True)
class _Tracked:
    stop_watch: Callable[[], None]
    host: str | None = None
    """The host that has it, if any."""
    deaths: int = 0
    refusal: Failure | None = None
    """What hosts are to answer, if it is poisonous."""
    reign: tuple[int, int] = (0, 0)
    """The epoch and term for which it was forwarded."""
    held: Forward | None = None
    """A suspect that waits for its turn."""

    @property
    def suspect(self) -> bool:
        return self.deaths >= HOST_DEATHS_PER_REQUEST and self.refusal is None


@dataclass(kw_only=True, slots=True)
class InFlight:
    """The requests in flight, and the deaths of hosts counted against each. Knows nothing of
    sockets."""

    start_watch: Callable[[], Callable[[], None]] = lambda: lambda: None
    """Called for each new request. What it returns is called when the reply is applied."""
    _tracked: OrderedDict[Key, _Tracked] = field(default_factory=OrderedDict)
    _by_client: dict[str, set[Key]] = field(default_factory=dict)
    _suspects: dict[Key, None] = field(default_factory=dict)
    """In the order in which they became suspects."""
    _reign: tuple[int, int] = (0, 0)
    """The epoch and term of the latest request."""

    def __len__(self) -> int:
        return len(self._tracked)

    @property
    def unanswered(self) -> list[Key]:
        return list(self._tracked)

    def count_pending(self, client_id: str) -> int:
        """Count a client's unanswered requests."""
        return len(self._by_client.get(client_id, ()))

    def knows(self, key: Key) -> bool:
        """Whether a request was forwarded before and is unanswered."""
        return key in self._tracked

    def refusal(self, key: Key) -> Failure | None:
        """Return the error that hosts must answer with, if the request is poisonous."""
        tracked = self._tracked.get(key)
        return None if tracked is None else tracked.refusal

    def forward(self, key: Key, host: str, frame: Forward) -> Forward | None:
        """Record that a client has sent, or repeated, a request while ``host`` leads.

        Returns:
            What to send to the host; None for a suspect that has to wait.
        """
        reign = self._reign = (frame.epoch, frame.term)
        tracked = self._tracked.get(key)
        if tracked is None:
            tracked = self._tracked[key] = _Tracked(stop_watch=self.start_watch())
            self._by_client.setdefault(key[0], set()).add(key)
            if len(self._tracked) > REQUESTS_TRACKED:
                self._forget(next(iter(self._tracked)))
        if tracked.refusal is not None:
            tracked.host = host
            return msgspec.structs.replace(frame, refuse=tracked.refusal)
        others = [self._tracked[other] for other in self._suspects if other != key]
        taken = any((o.host, o.reign) == (host, reign) for o in others)
        if tracked.suspect and taken and tracked.held is None:
            tracked.held = frame
            return None
        tracked.host, tracked.reign = host, reign
        tracked.held = None
        return frame

    def on_replied(self, key: Key) -> Forward | None:
        """Forget a request whose reply was applied.

        Returns:
            A suspect whose turn it is now, to be sent to its host.
        """
        tracked = self._tracked.get(key)
        if tracked is None:
            return None
        tracked.stop_watch()
        host = tracked.host
        was_suspect = key in self._suspects
        self._forget(key)
        if not was_suspect:
            return None
        for other in self._suspects:
            waiting = self._tracked[other]
            frame = waiting.held
            if frame is not None and (frame.epoch, frame.term) == self._reign:
                waiting.held, waiting.host, waiting.reign = None, host, self._reign
                return frame
        return None

    def on_acknowledged(self, client_id: str, session: int, serial: int) -> None:
        """Forget a client's requests up to ``serial``, and those of its other sessions."""
        for key in list(self._by_client.get(client_id, ())):
            if key[1] != session or key[2] <= serial:
                self._forget(key)

    def stuck(self, key: Key, host: str) -> None:
        """Poison a request, because the watchdog of ``host`` had to end the worker that ran it."""
        tracked = self._tracked.get(key)
        if tracked is not None and tracked.host == host:
            self.poison(key, POISONOUS)

    def poison(self, key: Key, refusal: Failure) -> None:
        """Make hosts answer a request with this error, without running it."""
        tracked = self._tracked.get(key)
        if tracked is not None:
            tracked.refusal = refusal
            tracked.host = None
            self._suspects.pop(key, None)

    def on_host_died(self, host: str) -> None:
        """Count a death against the requests at a node whose socket ended unexpectedly."""
        suspects = []
        for key, tracked in self._tracked.items():
            if tracked.host == host:
                tracked.host = None
                tracked.deaths += 1
                if tracked.suspect:
                    suspects.append(key)
        if len(suspects) == 1:
            self.poison(suspects[0], POISONOUS)
        else:
            self._suspects.update(dict.fromkeys(suspects))
        for key in self._suspects:
            self._tracked[key].held = None  # its client repeats it for the next host

    def _forget(self, key: Key) -> None:
        del self._tracked[key]
        self._suspects.pop(key, None)
        keys = self._by_client[key[0]]
        keys.discard(key)
        if not keys:
            del self._by_client[key[0]]
