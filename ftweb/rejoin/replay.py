"""Runs the requests of an epoch that was given up again, in the present one.

1. They go to the host in order, REPLAY_WINDOW at a time, with their clients' ids and serials.
2. A request is done when the bridge's replica has its result and, if the result has changed, the
   client's new answer has been released.
3. Only requests with a valid proof are replayed (:mod:`ftweb.app.provenance`).
4. The backlog is saved, so a replay survives restarts and further merges.
"""

from __future__ import annotations

import logging
from collections.abc import Sequence
from itertools import islice, takewhile

import msgspec

from ftweb.app import ChangedReply, Effect, payload
from ftweb.app.lineage import Replayable
from ftweb.app.provenance import ProofVerifier, verified_sender
from ftweb.errors import LimitError, StorageError
from ftweb.limits import COMMAND_BYTES, PENDING_CHARS, REPLAY_SECONDS, REPLAY_WINDOW
from ftweb.protocol import codec, frames
from ftweb.rejoin.backlog import Backlog
from ftweb.rejoin.recall import RecallSource
from ftweb.replica.replica import Replica
from ftweb.replica.storage import Durable

_log = logging.getLogger(__name__)

type _Key = tuple[str, int]
"""Client id and serial."""


class Replay:
    """One bridge's backlog, and how far it has come with it."""

    def __init__(self, durable: Durable, replica: Replica, verifier: ProofVerifier) -> None:
        self._durable = durable
        self._replica = replica
        self._verifier = verifier
        self.backlog = Backlog(durable.replays())
        self._sent: dict[_Key, tuple[str, float]] = {}
        """To which host each request went, and when."""
        self._released: set[_Key] = set()
        """Requests whose outcome has been released."""

    def start_over(self) -> None:
        """Forget what was sent and released: it happened in another epoch."""
        self._sent.clear()
        self._released.clear()

    def reload(self) -> None:
        """Drop what was added to the backlog but never saved."""
        self.backlog = Backlog(self._durable.replays())

    def as_json(self) -> list[str]:
        """The backlog, for saving."""
        return _as_json(list(self.backlog))

    def has_forgery(self, items: Sequence[Replayable]) -> bool:
        """Whether any of these requests lacks its sender's proof."""
        return any(verified_sender(item, self._verifier) is None for item in items)

    def applied(self, effects: Sequence[Effect]) -> None:
        """Note the outcomes that an entry has released."""
        for effect in effects:
            if isinstance(effect, ChangedReply):
                self._released.add((effect.client_id, effect.serial))

    def add_recalled(
        self, connection: RecallSource, items: Sequence[Replayable], *, caught_up: bool
    ) -> bool:
        """Queue requests that a tab recalls from an earlier epoch.

        A tab can invent clients, so each unknown client counts against its address's allowance of
        new sessions. So does each forged request, since verifying it takes time.

        Args:
            caught_up: the replica can tell which requests have run already.

        Returns:
            Whether they were saved. If not, they must be recalled again.
        """
        backlog = self.backlog
        new = [
            item
            for item in items
            if item not in backlog and not (caught_up and self._is_settled(item))
        ]
        if not new:
            return True
        if backlog.weight + sum(item.weight for item in new) > PENDING_CHARS:
            _log.error("The replay backlog is full; the latest recalled requests were dropped.")
            return False
        if not connection.may_open(0):
            _log.warning("One address reports too many new clients: their requests are not run.")
            return False
        proven = [item for item in new if self._frame(item) is not None]
        sessions = self._replica.machine.sessions
        clients = {item.client_id for item in proven}
        unknown = [one for one in clients if not (one in sessions or backlog.has_some_of(one))]
        connection.may_open(len(unknown) + len(new) - len(proven))
        if not proven:
            return True
        try:  # with the old replica too, in case the bridge returns to it
            self._durable.remember(_as_json(proven))
        except StorageError as error:
            _log.error("%s", error.message)
            return False
        _log.info("Replaying %d requests that tabs remember.", len(proven))
        backlog.add(proven)
        return True

    def advance(self, host: str | None, now: float) -> list[frames.Forward]:
        """Remove the requests that are done, and return those to send to the host now.

        Frames can be lost or reordered, so each names the request that must run before it.
        """
        done = sum(1 for _ in takewhile(self._is_done, self.backlog))
        if done and (done >= REPLAY_WINDOW or done == len(self.backlog)):
            self._finish(done)
            done = 0
        due: list[frames.Forward] = []
        chain: list[frames.RequestId] = []
        for item in islice(self.backlog, done, done + REPLAY_WINDOW):
            this = frames.RequestId(
                client_id=item.client_id, session=item.session, serial=item.serial
            )
            if host is None or this in chain or self._is_done(item):
                continue
            key = item.client_id, item.serial
            before, at = self._sent.get(key, ("", 0.0))
            if (before != host or now - at >= REPLAY_SECONDS) and (forward := self._frame(item)):
                self._sent[key] = host, now
                due.append(msgspec.structs.replace(forward, after=chain[-1] if chain else None))
            if self._replica.machine.settled(item.client_id, item.session, item.serial) is None:
                chain.append(this)
        return due

    def _finish(self, done: int) -> None:
        try:
            self._durable.replayed(done)
        except StorageError as error:
            _log.error("%s", error.message)
            return
        for item in self.backlog.remove(done):
            self._sent.pop((item.client_id, item.serial), None)
        if not self.backlog:
            self.start_over()

    def _is_done(self, item: Replayable) -> bool:
        return self._is_settled(item) or self._frame(item) is None

    def _is_settled(self, item: Replayable) -> bool:
        """Whether the request has a result here, and its client has been told."""
        kept = self._replica.machine.settled(item.client_id, item.session, item.serial)
        if kept is None:
            return False
        if kept.error is not None and kept.error.ftweb_code == "serial_acknowledged":
            return True  # its client has an answer from this epoch
        same = (kept.payload, kept.error) == (item.reply, item.error)
        return same or (item.client_id, item.serial) in self._released

    def _frame(self, item: Replayable) -> frames.Forward | None:
        """Build the frame that replays a request, without epoch and term. Returns None if the
        request is forged, invalid or too large, since it may come from a hostile host."""
        source = verified_sender(item, self._verifier)
        if source is None:
            return None
        forward = frames.Forward(
            epoch=0,
            term=0,
            source=source,
            session=item.session,
            serial=item.serial,
            payload=item.request,
            proof=item.proof,
            refuse=item.error,
            replay=frames.EarlierReply(payload=item.reply, error=item.error),
        )
        try:
            payload.check(item.request)
        except (LimitError, ValueError):
            return None
        return forward if len(codec.encode(forward)) <= COMMAND_BYTES else None


def _as_json(items: Sequence[Replayable]) -> list[str]:
    return [msgspec.json.encode(item).decode() for item in items]
