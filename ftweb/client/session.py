"""A client's side of the protocol, without I/O: frames in, frames and events out.

These rules make a request happen exactly once, whatever happens to sockets and hosts. Pages follow
the same ones (``tests/vectors/sessions.json``):

- A *client session* is a number from the log, and outlives sockets and hosts. The client asks for
  it when there is a host (``open_session``), and again until it comes.
- Every request has the next serial, which is never reused, not even in a later session. The
  request is kept until its reply arrives, and repeated unchanged. Replicas answer a serial that
  they know from their cache.
- Bridges do not queue requests, so the client keeps them while there is no host. When ``status``
  names a new (epoch, term, host), and on each new socket, it sends all of them again in order.
- A frame may be lost without any other sign, so a request that has waited for ``resend_after`` is
  sent again on the next tick.
- ``acknowledged`` is the serial below the lowest one kept: replicas may drop the replies up to it.
  A client is never further ahead than the number of replies that replicas keep
  (``pending_requests``), so they never forget an unanswered request.
- After ``session_expired`` nobody can tell whether a request of that session was run, so all that
  were sent fail with that code. Requests that were never sent go into the next session.
- If a bridge refuses the frames as malformed twice in a row, it would do so for ever and close the
  connection each time. So all requests that were sent fail with the bridge's code.
- If another server (another GUID) answers at the address, the old session, state and messages mean
  nothing there. Requests that were sent fail with ``session_expired``.
- A message is handled once: (index, position) only grows within an epoch. After a reconnect the
  client asks for the last index again, since the socket may have closed between two messages of
  it.
- A reply may change in a merge (``outcome``). The last ANSWERS_KEPT requests are
  kept with their replies, so that the script can be told what has changed.

Each connection has one session. Times are seconds of any steady clock.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Protocol

import msgspec

from ftweb.client.events import (
    Event,
    Outcome,
    Received,
    Refused,
    ReplyReceived,
    StateChanged,
    StatusChanged,
    Welcomed,
)
from ftweb.client.state import StateCopy
from ftweb.errors import RequestError
from ftweb.limits import ANSWERS_KEPT, LINK_SILENCE_SECONDS, PENDING_REQUESTS, PING_SECONDS
from ftweb.protocol import frames

FATAL_CODES = frozenset(
    {"bad_token", "class_ended", "door_locked", "device_removed", "version_mismatch"}
)
"""Errors that reconnecting cannot fix."""

MALFORMED_CODES = frozenset({"bad_frame", "bad_proof", "too_large", "too_deep"})
"""Errors caused by the frames that we sent."""

REFUSALS = 2
"""Refusals in a row after which sent requests fail. One may come from a bridge being replaced."""

MISSED_PINGS = 2
"""A bridge that stays silent for this many pings is considered gone."""


SEVERAL_PING_SECONDS = LINK_SILENCE_SECONDS / (MISSED_PINGS + 0.5)
"""The ping interval when another bridge is available. A silent bridge is then abandoned after 1.25
s, the same timeout as between bridges."""


class RequestSigner(Protocol):
    """A :class:`ftweb.protocol.proof.Prover`, or the simulator's stand-in."""

    def request(self, *, guid: str, session: int, serial: int, payload: Any) -> str: ...


@dataclass(kw_only=True, slots=True)
class _PendingRequest:
    payload: Any
    message: Any
    """What the script has sent. It is the payload, unless that is sealed."""
    sent_at: float | None = None
    """When it was last sent in the current session, on whatever socket; None: never."""


class ClientSession:
    """The sans-I/O half of a client connection.

    Feed it with :meth:`on_open`, :meth:`on_close`, :meth:`receive`, :meth:`request` and
    :meth:`tick`; after each, send what :meth:`frames_to_send` hands over and act on :meth:`events`.
    Both empty their queues.
    """

    def __init__(
        self,
        *,
        prover: RequestSigner,
        token: str,
        resend_after: float = PING_SECONDS,
    ) -> None:
        self.state = StateCopy()
        self.status: frames.Status | None = None
        self.welcome: frames.Welcome | None = None
        """The latest; ``None`` before the first."""
        self.connected = False
        """There is a socket, and its bridge has said welcome."""
        self.origin = ""
        """The origin of the latest socket. The reconnecting socket sets it."""

        self._prover = prover
        self._token = token
        self._resend_after = resend_after
        self._pending: dict[int, _PendingRequest] = {}
        self._last_serial = 0
        self._session: int | None = None
        self._expired_session = 0
        self._session_asked_at: float | None = None
        self._route: tuple[int, int, str] | None = None
        """(epoch, term, host) that this socket's requests go to; None while there is none."""
        self._last_message = (0, 0)
        self._epoch = 0
        self._last_outcome = 0
        self._answered: dict[int, tuple[Any, frames.Reply]] = {}
        self._resyncing = False
        self._refusals = 0
        self._heard_at = 0.0
        self._pinged: tuple[int, float] | None = None
        self._ping_count = 0
        self._rtt = 0.0
        self._out: list[frames.Frame] = []
        self._events: list[Event] = []

    # --- input ----------------------------------------------------------------------------

    def on_open(self, now: float, proof: str = "") -> None:
        """A socket is open: say hello, with this proof."""
        self.connected = False
        self._route = None
        self._resyncing = False
        self._pinged = None
        self._heard_at = now
        self._out = [
            frames.Hello(
                version=frames.PROTOCOL_VERSION,
                proof=proof,
                token=self._token,
                ticket=self.welcome.ticket if self.welcome else "",
                client="python",
                epoch=self._epoch,
                state_index=self.state.index if self.state.epoch == self._epoch else 0,
                message_index=max(0, self._last_message[0] - 1),
            )
        ]

    def on_close(self, refusal: frames.Failure | None = None) -> None:
        """The socket is gone. Requests are kept, unless bridges keep refusing them as malformed.

        Args:
            refusal: why the bridge closed it, if it said so.
        """
        self.connected = False
        self._route = None
        self._out = []
        if refusal is not None and refusal.code in MALFORMED_CODES:
            self._refusals += 1
            if self._refusals >= REFUSALS:
                self._refusals = 0
                self._fail_sent(refusal)

    def request(self, payload: Any, now: float, *, message: Any = None) -> int:
        """Take a request, already checked to be JSON and within bounds.

        Args:
            message: what is in the payload, if that is sealed.

        Returns:
            Its serial; exactly one :class:`ReplyReceived` will carry it.

        Raises:
            RequestError: ``too_many_pending``.
        """
        limit = self.welcome.limits.pending_requests if self.welcome else PENDING_REQUESTS
        if self._last_serial - self._acknowledged >= limit:
            raise RequestError(
                f"Too many requests are unanswered: a connection may be {limit} ahead of its "
                "oldest one without a reply. Wait for replies first.",
                code="too_many_pending",
            )
        self._last_serial += 1
        pending = _PendingRequest(payload=payload, message=payload if message is None else message)
        self._pending[self._last_serial] = pending
        if self._route is not None and self._session is not None:
            self._send(self._last_serial, pending, now)
        elif self._route is not None:
            self._ask_session(now)
        return self._last_serial

    def leave(self) -> None:
        """Tell the bridge that we are leaving on purpose."""
        if self.connected:
            self._out.append(frames.Bye())

    @property
    def elsewhere(self) -> list[frames.BridgeAddress]:
        """The other bridges of the latest status, those with fewest clients first."""
        if self.status is None or self.welcome is None:
            return []
        others = [each for each in self.status.bridges if each.node_id != self.welcome.bridge]
        return sorted(others, key=lambda each: each.clients)

    @property
    def ping_seconds(self) -> float:
        """How often to tick. The interval is shorter when another bridge is available."""
        told = self.welcome.limits.ping_seconds if self.welcome else PING_SECONDS
        return min(told, SEVERAL_PING_SECONDS) if self.elsewhere else told

    def tick(self, now: float) -> bool:
        """Ping, and resend overdue requests. Call this once per ping interval.

        Returns:
            Whether the connection is still alive; if not, close the socket and open another.
        """
        ping_seconds = self.ping_seconds
        if now - self._heard_at > ping_seconds * (MISSED_PINGS + 0.5):
            return False
        if not self.connected:
            return True
        self._ping_count += 1
        self._pinged = (self._ping_count, now)
        self._out.append(frames.Ping(n=self._ping_count, rtt=self._rtt))
        if self._route is not None:
            if self._session is None and self._session_asked_at is not None:
                if now - self._session_asked_at >= self._resend_after:
                    self._ask_session(now, again=True)
            elif self._session is not None:
                for serial, pending in self._pending.items():
                    if pending.sent_at is None or now - pending.sent_at >= self._resend_after:
                        self._send(serial, pending, now)
        return True

    def round_trip(self, pong: frames.Pong, now: float) -> float | None:
        """The milliseconds since the last ping, if this pong answers it."""
        if self._pinged is None or self._pinged[0] != pong.n:
            return None
        return (now - self._pinged[1]) * 1000.0

    def receive(self, frame: frames.Frame, now: float) -> None:
        """Take a frame from the bridge. Frames that are not for clients are ignored."""
        self._heard_at = now
        match frame:
            case frames.Live():
                pass  # for :mod:`ftweb.client.live`
            case frames.Reply():
                self._on_reply(frame, now)
            case frames.Change():
                self._enter(frame.epoch)
                self._report_state_change(self.state.change(frame))
            case frames.Status():
                self._on_status(frame, now)
            case frames.State():
                self._enter(frame.epoch)
                self._resyncing = False
                self._report_state_change(self.state.replace(frame))
            case frames.Outcome():
                self._on_outcome(frame, now)
            case frames.Message():
                if (frame.index, frame.position) > self._last_message:
                    self._last_message = (frame.index, frame.position)
                    self._events.append(Received(payload=frame.payload))
            case frames.Session():
                self._on_session(frame.session, now)
            case frames.Pong():
                if (rtt := self.round_trip(frame, now)) is not None:
                    self._rtt = rtt
            case frames.Ping():
                self._out.append(frames.Pong(n=frame.n))
            case frames.Welcome():
                if self.welcome is not None:
                    if self.welcome.guid != frame.guid:
                        self._start_over()
                    else:  # keep the first key, so that no later bridge can redirect sealed values
                        frame = msgspec.structs.replace(frame, sealing_key=self.welcome.sealing_key)
                self.welcome = frame
                self.connected = True
                self._events.append(Welcomed(welcome=frame))
            case frames.Error():
                if frame.fatal:
                    self._events.append(Refused(code=frame.code, message=frame.message))
            case _:
                pass

    # --- output ---------------------------------------------------------------------------

    def frames_to_send(self) -> list[frames.Frame]:
        """The frames to send now, in order."""
        out, self._out = self._out, []
        return out

    def events(self) -> list[Event]:
        """What has happened, in order."""
        events, self._events = self._events, []
        return events

    @property
    def pending(self) -> int:
        """The number of unanswered requests."""
        return len(self._pending)

    # --- inside ---------------------------------------------------------------------------

    @property
    def _acknowledged(self) -> int:
        return next(iter(self._pending), self._last_serial + 1) - 1

    def _send(self, serial: int, pending: _PendingRequest, now: float) -> None:
        assert self._session is not None
        assert self.welcome is not None
        pending.sent_at = now
        proof = self._prover.request(
            guid=self.welcome.guid,
            session=self._session,
            serial=serial,
            payload=_plain(pending.payload),
        )
        self._out.append(
            frames.Request(
                session=self._session,
                serial=serial,
                acknowledged=self._acknowledged,
                payload=pending.payload,
                proof=proof,
            )
        )

    def _send_all(self, now: float) -> None:
        for serial, pending in self._pending.items():
            self._send(serial, pending, now)

    def _ask_session(self, now: float, *, again: bool = False) -> None:
        if again or self._session_asked_at is None:
            self._session_asked_at = now
            self._out.append(frames.OpenSession())

    def _on_session(self, session: int, now: float) -> None:
        # A lower number may be newer: the expired session may come from another partition.
        if self._session is not None or session == self._expired_session:
            return
        self._session = session
        self._session_asked_at = None
        if self._route is not None:
            self._send_all(now)

    def _enter(self, epoch: int) -> None:
        """Switch to a frame's epoch. A joining client gets the state, then messages, then the
        status. Switching only at the status would forget which messages were just seen."""
        if epoch in (0, self._epoch):
            return  # 0 means that the bridge has just started and has no epoch yet
        # Another history: its log indexes say nothing about those seen before.
        self._epoch = epoch
        self._last_message = (0, 0)
        self._last_outcome = 0
        self._expired_session = 0

    def _on_status(self, status: frames.Status, now: float) -> None:
        self._enter(status.epoch)
        if status != self.status:
            self.status = status
            self._events.append(StatusChanged(status=status))
        route = None if status.host is None else (status.epoch, status.term, status.host)
        if route == self._route:
            return
        self._route = route
        if route is None:
            return
        if self._session is None:
            # Open the session early, so that the first request needs only one commit.
            self._ask_session(now, again=True)
        else:
            self._send_all(now)

    def _on_reply(self, reply: frames.Reply, now: float) -> None:
        self._refusals = 0
        pending = self._pending.pop(reply.serial, None)
        if pending is None:
            return
        self._events.append(
            ReplyReceived(serial=reply.serial, payload=reply.payload, error=reply.error)
        )
        self._answered[reply.serial] = (pending.message, reply)
        if len(self._answered) > ANSWERS_KEPT:
            del self._answered[next(iter(self._answered))]
        if reply.error is not None and reply.error.ftweb_code == "session_expired":
            self._expire(reply.error, now)

    def _on_outcome(self, outcome: frames.Outcome, now: float) -> None:
        """Report a request's new result. Outcomes may be resent, so drop duplicates."""
        if outcome.index <= self._last_outcome:
            return
        self._last_outcome = outcome.index
        reply = frames.Reply(
            serial=outcome.serial,
            payload=outcome.payload,
            error=outcome.error,
            provisional=outcome.provisional,
        )
        if outcome.serial in self._pending:
            self._on_reply(reply, now)  # the provisional reply never arrived
            return
        if (kept := self._answered.get(outcome.serial)) is None:
            return
        payload, before = kept
        self._answered[reply.serial] = payload, reply
        if (reply.payload, reply.error) != (before.payload, before.error):
            self._events.append(
                Outcome(
                    request=_plain(payload),
                    reply=outcome.payload,
                    error=_error(outcome.error),
                    previous_reply=before.payload,
                    previous_error=_error(before.error),
                )
            )

    def _expire(self, failure: frames.Failure, now: float) -> None:
        """Fail the requests of the expired session, and ask for a new one."""
        if self._session is not None:
            self._expired_session = self._session
        self._session = None
        self._fail_sent(failure)
        if self._route is not None:
            self._ask_session(now, again=True)

    def _start_over(self) -> None:
        """Forget the previous server, now that another one answers at its address."""
        message = "Another server answers here now; whether the request was handled is not known."
        self._fail_sent(frames.Failure(code="session_expired", message=message))
        self.state = StateCopy()
        self.status = None
        self._session = self._session_asked_at = None
        self._expired_session = 0
        self._last_message = (0, 0)
        self._last_outcome = self._epoch = 0
        self._answered.clear()
        # The new server may mistake the position in our hello for its own, and send nothing.
        self._resyncing = True
        self._out.append(frames.Resync())

    def _fail_sent(self, failure: frames.Failure) -> None:
        """Fail every request that was ever sent; keep the others."""
        for serial, pending in list(self._pending.items()):
            if pending.sent_at is not None:
                del self._pending[serial]
                self._events.append(ReplyReceived(serial=serial, error=failure))

    def _report_state_change(self, changed: bool | None) -> None:
        if changed:
            self._events.append(StateChanged(value=self.state.value))
        elif changed is None and not self._resyncing:
            self._resyncing = True
            self._out.append(frames.Resync())


def _plain(payload: Any) -> Any:
    """Decode a payload that was stored encoded."""
    return msgspec.json.decode(payload) if isinstance(payload, msgspec.Raw) else payload


def _error(failure: frames.Failure | None) -> RequestError | None:
    return None if failure is None else failure.as_error()
