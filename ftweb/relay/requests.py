"""Passes requests from clients to the host.

1. A request goes to the host that the relay's replica knows, with its sender's proof. A bridge
   checks that; a tab cannot, and passes it on. A crowd's go in rounds (:mod:`ftweb.relay.rounds`).
   Without a host the request is dropped, and clients repeat whatever gets no answer.
2. If the replica already has the reply, it is sent at once.
3. While a client's requests from another epoch are replayed (:mod:`ftweb.rejoin.replay`), its
   newer ones wait.
4. :mod:`ftweb.relay.inflight` finds requests that kill hosts. This includes replayed ones, since a
   request may hang on another epoch's state.
5. An invalid payload (:mod:`ftweb.app.state.payload`) is refused here. A host could neither run it
   nor log it.
6. A client without a session gets one only if its address may open another
   (:mod:`ftweb.relay.connection`). It is counted once, however often it asks or comes back. If it
   may not, it is told so, and stays connected.
"""

from __future__ import annotations

import msgspec

from ftweb.app import Replied
from ftweb.app.state import payload
from ftweb.errors import LimitError
from ftweb.limits import HELD_CHARS, PENDING_REQUESTS, SESSIONS
from ftweb.protocol import codec, frames
from ftweb.protocol.sealed import get_size_limit
from ftweb.relay.connection import RelayConnection
from ftweb.relay.inflight import InFlight, Key
from ftweb.relay.reach import Reach
from ftweb.relay.rounds import Rounds
from ftweb.relay.stream import Stream
from ftweb.replica.replica import Replica

type _Held = tuple[RelayConnection, frames.Request, str]


class HeldRequests:
    """Requests that wait for a replay to end, an epoch to become firm, or nodes to leave."""

    def __init__(self) -> None:
        self._held: dict[str, dict[int, _Held]] = {}
        """By client id and serial."""
        self._chars = 0

    def __bool__(self) -> bool:
        return bool(self._held)

    def add(self, connection: RelayConnection, request: frames.Request, text: str) -> None:
        """Queue a request. Over the limit, drop it: its client repeats it."""
        held = self._held.setdefault(connection.client_id, {})
        before = held.get(request.serial)
        chars = self._chars + len(text) - (0 if before is None else len(before[2]))
        if chars <= HELD_CHARS and (before is not None or len(held) < PENDING_REQUESTS):
            held[request.serial] = connection, request, text
            self._chars = chars

    def take(self) -> list[_Held]:
        """Remove and return all requests, each client's in order."""
        held, self._held, self._chars = self._held, {}, 0
        return [one for requests in held.values() for _, one in sorted(requests.items())]


class Requests:
    """Forwards requests to the host, or answers them from the replica."""

    def __init__(self, *, stream: Stream, replica: Replica, reach: Reach, rounds: Rounds) -> None:
        self._rounds = rounds
        self._stream = stream
        self._replica = replica
        self._reach = reach
        self._counted: dict[str, None] = {}
        """Clients whose session was counted against their address, oldest first."""
        self.inflight = InFlight()

    def open_session(self, connection: RelayConnection) -> None:
        """Handle a client's request for a session."""
        opened = self._replica.machine.session_of(connection.client_id)
        if opened is not None:
            self._stream.session(opened.client_id, opened.session)
            return
        host = self._reach.host()
        if host is not None and self._may_open(connection):
            self._send(host, self._frame(connection))

    def _may_open(self, connection: RelayConnection) -> bool:
        if not (admitted := self.admits(connection)):
            message = "Too many new pages come from this address. This one has to wait."
            connection.send(frames.Error(code="too_many_pages", message=message, fatal=False))
        return admitted

    def admits(self, connection: RelayConnection) -> bool:
        """Count a new client against its address; False if that has brought too many."""
        client_id = connection.client_id
        if client_id in self._counted:
            return True
        if not connection.may_open(1):
            return False
        self._counted[client_id] = None
        if len(self._counted) > SESSIONS:
            del self._counted[next(iter(self._counted))]
        return True

    def is_valid(self, connection: RelayConnection, request: frames.Request) -> bool:
        """Check a request's payload, and refuse it if no host could run it."""
        try:
            payload.check(
                request.payload, what="The request", limit=get_size_limit(request.payload)
            )
        except (LimitError, ValueError) as error:
            code = error.code if isinstance(error, LimitError) else "bad_reply"
            failure = frames.Failure(code=code, message=str(error))
            connection.send(frames.Reply(serial=request.serial, error=failure))
            return False
        return True

    def forward(self, connection: RelayConnection, request: frames.Request) -> None:
        """Pass on a request that a client has sent or repeated, unless its reply is known."""
        key: Key = (connection.client_id, request.session, request.serial)
        replied = self._replica.machine.reply_for(*key)
        if replied is not None:
            self.inflight.on_replied(key)
            self._stream.release_reply(replied)
            return
        host = self._reach.host()
        if host is None:
            return
        known = connection.client_id in self._replica.machine.sessions
        if not (known or self._may_open(connection)):
            return  # a session from another epoch counts as a new one here
        if self.inflight.count_pending(connection.client_id) >= PENDING_REQUESTS:
            # Replies that came in a snapshot were not seen here one by one.
            self.inflight.on_acknowledged(key[0], request.session, request.acknowledged)
        if (
            not self.inflight.knows(key)
            and self.inflight.count_pending(connection.client_id) >= PENDING_REQUESTS
        ):
            connection.send(
                frames.Error(
                    code="too_many_pending",
                    message=f"At most {PENDING_REQUESTS} requests may be unanswered; request"
                    f" {request.serial} was not passed on.",
                    fatal=False,
                )
            )
            return
        released = self.inflight.forward(key, host, self._frame(connection, request))
        if released is not None:
            self._send(host, released)

    def replay(self, forward: frames.Forward) -> None:
        """Send a request from another epoch to the current host, if there is one."""
        host = self._reach.host()
        if host is None:
            return
        status = self._replica.status
        present = msgspec.structs.replace(forward, epoch=status.epoch, term=status.term)
        key: Key = (forward.source.client_id, forward.session, forward.serial)
        released = self.inflight.forward(key, host, present)
        if released is not None:
            self._send(host, released)

    def on_replied(self, replied: Replied) -> None:
        """Stop tracking a request whose reply was applied."""
        released = self.inflight.on_replied((replied.client_id, replied.session, replied.serial))
        if released is not None and (host := self._reach.host()) is not None:
            self._send(host, released)

    def answered_in_snapshot(self) -> list[Replied]:
        """Return the replies that came in a snapshot. Their clients would take seconds to retry."""
        replies = (self._replica.machine.reply_for(*key) for key in self.inflight.unanswered)
        return [replied for replied in replies if replied is not None]

    def _send(self, host: str, forward: frames.Forward) -> None:
        self._rounds.send(host, codec.encode(forward), is_alone=len(self.inflight) <= 1)

    def _frame(
        self, connection: RelayConnection, request: frames.Request | None = None
    ) -> frames.Forward:
        status = self._replica.status
        source = connection.source
        if request is None:
            return frames.Forward(epoch=status.epoch, term=status.term, source=source)
        return frames.Forward(
            epoch=status.epoch,
            term=status.term,
            source=source,
            session=request.session,
            serial=request.serial,
            acknowledged=request.acknowledged,
            payload=request.payload,
            proof=request.proof,
        )
