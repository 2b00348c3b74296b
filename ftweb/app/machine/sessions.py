"""Client sessions: what makes a request take effect exactly once (Raft dissertation, section 6.3).

The table of sessions is part of the replicated state and of every snapshot. All replicas change it
in the same way, in log order.

- A session is opened by a log entry whose index becomes its number. A client (one page load) has at
  most one; opening again gives the same number. No number is used twice, so an old session cannot
  be mistaken for a new one.
- A reply is kept under (client, session, serial) until the client acknowledges it. A repeated
  request gets the kept reply, whichever host answers.
- Each session has a *floor*: replies up to it are gone. It rises as the client acknowledges
  replies, to at least ``serial - SESSION_REPLIES`` (a client may not be further ahead than that),
  and when the table holds too much. A serial at or below the floor is answered
  ``serial_acknowledged`` and never run. A request can acknowledge only earlier serials. No proof
  covers that number, so a lying host could otherwise get all later requests refused.
- So a serial is *new* if it is above the floor and has no reply. Serials may arrive in any order.
- A session ends when it has been silent for ``SESSION_SECONDS``, or is the least recently used of
  more than ``SESSIONS``. No replica looks at its own clock: leaders stamp the time on entries, and
  it is made monotonic. At most ``SESSION_GAP_SECONDS`` count between two entries, so a leader with
  a wrong clock cannot end every session.
- All kept replies together stay within ``SESSIONS_CHARS``. Beyond that the session that holds the
  most loses its oldest ones.
- A request in an expired or unknown session is answered ``session_expired``.
- While a group is in two parts, a client may be given a session in each. When the parts meet, the
  number from the other part is *adopted*: it becomes another number of the client's session, or the
  number of a new one. The host decides which, and the log entry says so. A number is adopted only
  once; it expires with its session.
- Replies given in the other part can raise the floor past serials that were never run here. These
  serials are the session's *holes*. A request replayed from the other part is new if its serial is
  in a hole, and fills it. Nothing else below the floor is ever run.
"""

from __future__ import annotations

import enum
import math
from dataclasses import dataclass, field
from typing import Annotated, Any, Final

import msgspec

from ftweb.app.state import payload
from ftweb.limits import (
    CLOCK_AHEAD_SECONDS,
    SESSION_GAP_SECONDS,
    SESSION_HOLES,
    SESSION_NUMBERS,
    SESSION_REPLIES,
    SESSION_SECONDS,
    SESSIONS,
    SESSIONS_ADOPTED,
    SESSIONS_CHARS,
)
from ftweb.protocol.frames import Failure
from ftweb.raft.types import Index, Json, Record

EXPIRED: Final = Failure(
    code="session_expired",
    message="This session was dropped after a long silence. Whether the request had run before "
    "is unknown; it was not run again. Reload the page.",
)
ACKNOWLEDGED: Final = Failure(
    code="serial_acknowledged",
    message="The reply to this request was given, and has been dropped since. It was not run "
    "again.",
)

_ANY_NUMBER: Final = 0
"""Stands for the numbers that :meth:`Sessions.blur` has dropped. No entry has this index."""


class RequestStatus(enum.Enum):
    """A request's status within its session."""

    NEW = "new"
    REPLIED = "replied"
    ACKNOWLEDGED = "acknowledged"
    EXPIRED = "expired"


class CachedReply(Record, frozen=True, kw_only=True):
    """A cached reply: ``error``, or else ``payload``."""

    payload: Json = None
    error: Failure | None = None


@dataclass(kw_only=True, slots=True)
class _Session:
    numbers: list[Index]
    """The first one is told to the client; the others were adopted, or told earlier."""
    used: int
    """The table's time when it was last used."""
    floor: int = 0
    holes: list[tuple[int, int]] = field(default_factory=list)
    """Ranges of serials up to the floor, both ends included, that were never run here."""
    replies: dict[int, CachedReply] = field(default_factory=dict)
    weights: dict[int, int] = field(default_factory=dict)
    """Of each reply. Weighing one means encoding it, so that is done only once."""
    weight: int = 0
    owner: object = None
    """Copies of a table share their sessions. Only the table with this token may change one."""
    saved: list[Json] | None = None
    """The session's form in a snapshot, cached until it changes."""

    def has_number(self, number: Index) -> bool:
        return number in self.numbers or _ANY_NUMBER in self.numbers


type _SavedSession = tuple[
    str,
    Annotated[list[Index], msgspec.Meta(min_length=1)],
    Index,
    Index,
    list[tuple[Index, Index]],
    list[tuple[Index, Json, Failure | None]],
]
"""A session in a snapshot: client id, numbers, used, floor, holes, replies."""


class Sessions:
    """The session table. Methods that change it must be called in log order.

    Args:
        most, seconds, chars: the limits; tests pass small ones.
    """

    def __init__(
        self,
        *,
        most: int = SESSIONS,
        seconds: float = SESSION_SECONDS,
        chars: int = SESSIONS_CHARS,
    ) -> None:
        self._most = most
        self._age = int(seconds * 1000)
        self._chars = chars
        self._sessions: dict[str, _Session] = {}
        """By client id, least recently used first."""
        self._adopted: dict[tuple[str, Index], None] = {}
        """Adopted (client id, number) pairs, oldest first."""
        self._weight = 0
        self._token = object()
        self.clock = 0
        """Milliseconds since 1970, as stamped by leaders; goes back only to correct it."""
        self.time = 0
        """Milliseconds that count towards expiry."""

    def __len__(self) -> int:
        return len(self._sessions)

    def __contains__(self, client_id: object) -> bool:
        return client_id in self._sessions

    # --- reading ------------------------------------------------------------------------------

    def number_of(self, client_id: str) -> Index | None:
        """The number of a client's session, if it has one."""
        session = self._sessions.get(client_id)
        return session.numbers[0] if session else None

    def list_clients(self, prefix: str) -> list[str]:
        """Return the ids that begin with ``prefix``, of clients that have a session."""
        return [client_id for client_id in self._sessions if client_id.startswith(prefix)]

    def knows(self, client_id: str, session: Index) -> bool:
        """Whether a client's session has this number."""
        found = self._sessions.get(client_id)
        return found is not None and found.has_number(session)

    def classify(
        self,
        client_id: str,
        session: Index,
        serial: int,
        *,
        at: int | None = None,
        adopt: bool = False,
        replay: bool = False,
    ) -> RequestStatus:
        """Classify a request without changing the table.

        Args:
            at: as if the clock had been advanced to it.
            adopt: as if the session's number had been adopted.
            replay: it comes from an epoch that has been given up.
        """
        found = self._sessions.get(client_id)
        if found is not None and at is not None and found.used + self._age < self._time_at(at):
            found = None
        if found is None or not found.has_number(session):
            if not adopt or (client_id, session) in self._adopted:
                return RequestStatus.EXPIRED
            if found is None:
                return RequestStatus.NEW
        if serial in found.replies:
            return RequestStatus.REPLIED
        if serial > found.floor or (replay and _find_hole(found, serial) is not None):
            return RequestStatus.NEW
        return RequestStatus.ACKNOWLEDGED

    def follows(self, client_id: str, serial: int, acknowledged: int) -> bool:
        """Whether all of the client's earlier requests have been answered."""
        found = self._sessions.get(client_id)
        floor, replies = (found.floor, found.replies) if found is not None else (0, {})
        return all(map(replies.__contains__, range(max(floor, acknowledged) + 1, serial)))

    def cached_reply(self, client_id: str, serial: int) -> CachedReply:
        """The reply to a request that :meth:`classify` says is ``REPLIED``."""
        return self._sessions[client_id].replies[serial]

    # --- in log order -------------------------------------------------------------------------

    def advance(self, at: int) -> None:
        """Move the clock to an entry's time stamp; end the sessions that were silent too long."""
        self.time = self._time_at(at)
        self.clock = max(self.clock, at)
        expired = []
        for client_id, session in self._sessions.items():
            if session.used + self._age >= self.time:
                break  # the others were used later
            expired.append(client_id)
        for client_id in expired:
            self._end_session(client_id)

    def correct_clock(self, at: int) -> bool:
        """Correct the clock if it is too far ahead of this time to be right. True if it was."""
        wrong = self.clock - at > 1000 * CLOCK_AHEAD_SECONDS
        if wrong:
            self.clock = max(at, self.time)
        return wrong

    def forget_replies(self, *, before: float = math.inf) -> None:
        """Drop the replies of sessions that were last used before this time: they may show what
        the app has deleted since. The sessions stay, so nothing can run twice."""
        for client_id, session in list(self._sessions.items()):
            if session.replies and self.time - session.used > self.clock - before:
                self._raise_floor(self._get_writable(client_id), max(session.replies))

    def blur(self, number: Index) -> None:
        """Forget the replies, and when each session was opened and used: that tells whose it is.

        All sessions get this number, and still accept their own. Their floors stay, and a client
        never uses a serial twice, so nothing can run twice.
        """
        self.forget_replies()
        self._sessions, self._adopted = dict(sorted(self._sessions.items())), {}
        for client_id in self._sessions:
            session = self._get_writable(client_id)
            session.numbers, session.used = [number, _ANY_NUMBER], self.time

    def open(self, client_id: str, index: Index) -> Index:
        """Open a session numbered ``index`` unless the client has one. Returns its number."""
        return self._touch_session(client_id, index).numbers[0]

    def renumber(self, client_id: str, index: Index) -> None:
        """Give the final number to a session that a host opened ahead of the log."""
        self._get_writable(client_id).numbers[0] = index

    def reissue(self, entries: range, number: Index) -> None:
        """Give a new first number to the unused sessions that these entries have opened.

        An epoch begins from entries that may be uncommitted. Another branch may have replaced them,
        and would take their numbers for expired ones of its own.
        """
        for client_id, one in list(self._sessions.items()):
            if one.numbers[0] in entries and not (one.floor or one.replies):
                self._get_writable(client_id).numbers.insert(0, number)

    def answer(
        self,
        *,
        client_id: str,
        session: Index,
        serial: int,
        acknowledged: int,
        at: int,
        cached: CachedReply,
        adopt: bool = False,
        replay: bool = False,
    ) -> CachedReply:
        """Record a logged request, and cache its reply if it is new.

        The host calls this before it appends and replicas when they apply, so their tables agree.

        Args:
            kept: the reply to use if the request is new.

        Returns:
            The answer for the sender.
        """
        status = self.classify(client_id, session, serial, at=at, adopt=adopt, replay=replay)
        self.advance(at)
        if status is RequestStatus.EXPIRED:
            return CachedReply(error=EXPIRED)
        found = self._touch_session(client_id, session)
        if adopt:
            self._adopted[client_id, session] = None
            if len(self._adopted) > SESSIONS_ADOPTED:
                del self._adopted[next(iter(self._adopted))]
        if not found.has_number(session):
            found.numbers.append(session)
            if len(found.numbers) > SESSION_NUMBERS:
                del found.numbers[1]
        answer = cached
        if status is RequestStatus.REPLIED:
            answer = found.replies[serial]
        elif status is RequestStatus.ACKNOWLEDGED:
            answer = CachedReply(error=ACKNOWLEDGED)
        self._raise_floor(found, min(acknowledged, serial - 1))
        if status is RequestStatus.NEW:
            self._cache_reply(found, serial, cached)
        return answer

    # --- snapshots ----------------------------------------------------------------------------

    def empty(self) -> Sessions:
        """A new table with the same limits."""
        return Sessions(most=self._most, seconds=self._age / 1000, chars=self._chars)

    def copy(self) -> Sessions:
        """Return an independent copy. A takeover waits for it, so it is copy-on-write."""
        other = self.empty()
        other.clock, other.time, other._weight = self.clock, self.time, self._weight
        other._adopted, other._sessions = self._adopted.copy(), self._sessions.copy()
        self._token = object()
        return other

    def to_json(self) -> dict[str, Json]:
        """The table as JSON, read-only. The order of sessions is part of it."""
        return {
            "clock": self.clock,
            "time": self.time,
            "adopted": [list(each) for each in self._adopted],
            "sessions": [
                session.saved or _serialize_session(client_id, session)
                for client_id, session in self._sessions.items()
            ],
        }

    def load(self, data: Any) -> None:
        """Load the output of :meth:`to_json`.

        Raises:
            Exception: the data is invalid. The type varies, and the caller wraps it.
        """
        sessions: dict[str, _Session] = {}
        saved = msgspec.convert(data["sessions"], list[_SavedSession])
        for client_id, numbers, used, floor, holes, replies in saved:
            cached = {
                serial: CachedReply(payload=value, error=error) for serial, value, error in replies
            }
            if cached and min(cached) <= floor:
                raise ValueError("a session keeps a reply that is acknowledged")
            weights = {serial: _weight(reply) for serial, reply in cached.items()}
            sessions[client_id] = _Session(
                numbers=numbers,
                used=used,
                floor=floor,
                holes=holes,
                replies=cached,
                weights=weights,
                weight=sum(weights.values()),
            )
        clock, time = msgspec.convert((data["clock"], data["time"]), tuple[Index, Index])
        if time > clock:
            raise ValueError("more time has passed than there was")
        adopted = msgspec.convert(data["adopted"], list[tuple[str, Index]])
        self._adopted = dict.fromkeys(adopted)
        self._sessions, self.clock, self.time = sessions, clock, time
        self._weight = sum(session.weight for session in sessions.values())

    # --- internals ----------------------------------------------------------------------------

    def _touch_session(self, client_id: str, number: Index) -> _Session:
        """Mark the client's session as used, creating it with this number if needed."""
        if client_id in self._sessions:
            found = self._get_writable(client_id)
            del self._sessions[client_id]
        else:
            found = _Session(numbers=[number], used=0, owner=self._token)
        found.used = self.time
        self._sessions[client_id] = found
        while len(self._sessions) > self._most:
            self._end_session(next(iter(self._sessions)))
        return found

    def _get_writable(self, client_id: str) -> _Session:
        """Return a session that may be changed. One that another table shares is copied first."""
        session = self._sessions[client_id]
        if session.owner is not self._token:
            session = self._sessions[client_id] = _Session(
                numbers=list(session.numbers),
                used=session.used,
                floor=session.floor,
                holes=list(session.holes),
                replies=dict(session.replies),
                weights=dict(session.weights),
                weight=session.weight,
                owner=self._token,
            )
        session.saved = None
        return session

    def _cache_reply(self, session: _Session, serial: int, cached: CachedReply) -> None:
        self._raise_floor(session, serial - SESSION_REPLIES)
        if serial <= session.floor:
            _fill_hole(session, serial)
            return  # the client already has an answer
        weight = session.weights[serial] = _weight(cached)
        session.replies[serial] = cached
        session.weight += weight
        self._weight += weight
        while self._weight > self._chars:
            self._drop_oldest_of_heaviest()

    def _time_at(self, at: int) -> int:
        if at <= self.clock or not self.clock:
            return self.time
        return self.time + min(at - self.clock, SESSION_GAP_SECONDS * 1000)

    def _end_session(self, client_id: str) -> None:
        self._weight -= self._sessions.pop(client_id).weight

    def _raise_floor(self, session: _Session, floor: int) -> None:
        """Drop the replies up to ``floor``. Serials without a reply become holes."""
        if floor <= session.floor:
            return
        if floor == session.floor + 1 and floor in session.replies:  # the common case
            session.floor = floor
            self._drop_reply(session, floor)
            return
        passed = sorted(serial for serial in session.replies if serial <= floor)
        first = session.floor + 1
        for serial in (*passed, floor + 1):
            if first < serial:
                _add_hole(session, first, serial - 1)
            first = serial + 1
        session.floor = floor
        for serial in passed:
            self._drop_reply(session, serial)

    def _drop_reply(self, session: _Session, serial: int) -> None:
        del session.replies[serial]
        weight = session.weights.pop(serial)
        session.weight -= weight
        self._weight -= weight

    def _drop_oldest_of_heaviest(self) -> None:
        heaviest = self._get_writable(
            max(self._sessions, key=lambda one: self._sessions[one].weight)
        )
        self._raise_floor(heaviest, min(heaviest.replies))


def _serialize_session(client_id: str, session: _Session) -> list[Json]:
    replies = [
        [serial, cached.payload, cached.error and _failure_json(cached.error)]
        for serial, cached in sorted(session.replies.items())
    ]
    holes = [list(hole) for hole in session.holes]
    session.saved = [client_id, list(session.numbers), session.used, session.floor, holes, replies]
    return session.saved


def _find_hole(session: _Session, serial: int) -> int | None:
    for place, (first, last) in enumerate(session.holes):
        if first <= serial <= last:
            return place
    return None


def _add_hole(session: _Session, first: int, last: int) -> None:
    """Add a hole above all existing ones."""
    if session.holes and session.holes[-1][1] == first - 1:
        first = session.holes.pop()[0]
    session.holes.append((first, last))
    if len(session.holes) > SESSION_HOLES:
        del session.holes[0]


def _fill_hole(session: _Session, serial: int) -> None:
    place = _find_hole(session, serial)
    if place is None:
        return
    first, last = session.holes[place]
    parts = [(first, serial - 1), (serial + 1, last)]
    session.holes[place : place + 1] = [part for part in parts if part[0] <= part[1]]


def _weight(cached: CachedReply) -> int:
    """The length of ``[payload, error]`` as JSON."""
    error = len("null") if cached.error is None else payload.weight(_failure_json(cached.error))
    return payload.weight(cached.payload) + error + len("[,]")


def _failure_json(failure: Failure) -> dict[str, Json]:
    fields: dict[str, Json] = {"code": failure.code, "message": failure.message}
    return {**fields, "refusal": True} if failure.refusal else fields
