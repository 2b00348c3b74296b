"""Runs the requests of an epoch that was given up again, in the present one.

1. They go to the host in order, REPLAY_WINDOW at a time, with their clients' ids and serials.
2. A request is done when the bridge's replica has its result and, if the result has changed, the
   client's new answer has been released.
3. Only requests with a valid proof are replayed (:mod:`ftweb.app.host.provenance`).
4. The backlog is saved, so a replay survives restarts and further merges.
5. No request is dropped silently. One whose answer has changed, that came too late, or that cannot
   be replayed is set aside before it leaves the backlog (:mod:`ftweb.rejoin.set_aside`). Forgeries,
   refused requests, automatic messages and those that both branches ran are not.
6. A bridge that lacks an HTTP request (:mod:`ftweb.rejoin.withheld`) gives the other bridges time
   to replay it, which keeps the order.
7. The host decides whether an HTTP request may touch a database (:mod:`ftweb.app.host.stamping`).
   It is sent the bytes that the request wrote, too. Long ones go ahead of it, piece by piece.
"""

from __future__ import annotations

import logging
import math
from collections.abc import Sequence
from itertools import islice, takewhile
from typing import Final

import msgspec

from ftweb.app import ChangedReply, Effect
from ftweb.app.host.provenance import HTTP_DEVICE, HTTP_TOO_LARGE, ProofVerifier, verified_sender
from ftweb.app.host.stamping import SET_ASIDE, UPLOAD_CLIENT, digest_writes
from ftweb.app.machine.lineage import Replayable, is_automatic
from ftweb.app.machine.sessions import EXPIRED, CachedReply
from ftweb.app.state import payload
from ftweb.errors import LimitError, StorageError
from ftweb.limits import (
    COMMAND_BYTES,
    PENDING_CHARS,
    REPLAY_SECONDS,
    REPLAY_WINDOW,
    SESSION_HOLES,
    SETTLE_SECONDS,
)
from ftweb.protocol import codec, frames
from ftweb.protocol.sealed import get_size_limit
from ftweb.rejoin import withheld
from ftweb.rejoin.backlog import Backlog
from ftweb.rejoin.recall import RecallSource
from ftweb.rejoin.references import prepare_footprints
from ftweb.rejoin.set_aside import Reason, RequestKeeper
from ftweb.replica.replica import Replica
from ftweb.replica.storage import SavedBacklog

_log = logging.getLogger(__name__)

TOO_LATE_SECONDS: Final = 12 * 3600
"""A request is not replayed if the surviving branch has work that is this much newer: an old "next
question" must not hit today's class. The limit is generous, so that a clock that is off by a few
hours does not make requests late."""

OTHERS_SECONDS: Final = 5.0
"""How long to wait for another bridge to replay a request that this one lacks."""

type _Key = tuple[str, int]
"""Client id and serial."""


class Replay:
    """Sends one bridge's backlog to the host, and tracks which requests are done.

    Attributes:
        http_journal: the HTTP requests that only this bridge has.
    """

    def __init__(
        self,
        durable: SavedBacklog,
        replica: Replica,
        verifier: ProofVerifier,
        keeper: RequestKeeper,
    ) -> None:
        self._keeper = keeper
        self._durable = durable
        self._replica = replica
        self._verifier = verifier
        self.backlog = Backlog(durable.load_backlog())
        self.http_journal: withheld.Journal = {}
        self._sent: dict[_Key, tuple[str, float]] = {}
        """To which host each request went, and when."""
        self._released: set[_Key] = set()
        """Requests whose outcome has been released."""
        self._rerun = set(map(_key, self.backlog))
        """The requests that this bridge has sent for replay, or may have before it restarted."""
        self._shared: set[_Key] = set()
        """The requests from before the split, which both branches ran. Once a session has expired,
        the replica cannot show that."""
        self._awaited: tuple[_Key, float] | None = None
        """The request that another bridge may have, and until when to wait for it."""
        self._missed: dict[str, int] = {}
        """By client id, the first serial that no other bridge has replayed in time."""
        self._save_at = -math.inf
        """After a storage error, the time at which to try again."""

    def start_over(self) -> None:
        """Forget what was sent and released: it happened in another epoch."""
        self._sent.clear()
        self._released.clear()
        self._missed.clear()
        self._awaited = None

    def add_own(self, items: Sequence[Replayable], *, shared_until: int) -> None:
        """Queue this bridge's own journal, without saving it yet.

        ``shared_until`` is the time of the last work that both branches have.
        """
        self._shared = {_key(item) for item in items if 0 < item.at <= shared_until}
        self.backlog.add(prepare_footprints(items))

    def reload(self) -> None:
        """Drop what was added to the backlog but never saved."""
        self.backlog = Backlog(self._durable.load_backlog())

    def as_json(self) -> list[str]:
        """Encode the backlog for saving."""
        return _as_json(list(self.backlog))

    def has_forgery(self, items: Sequence[Replayable]) -> bool:
        """Whether any of these requests lacks its sender's proof."""
        return any(verified_sender(item, self._verifier) is None for item in items)

    def on_applied(self, effects: Sequence[Effect]) -> None:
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
            if not (item in backlog or withheld.is_needless(item))
            and not (caught_up and self._is_settled(item))
        ]
        if not new:
            return True
        if backlog.weight + sum(item.weight for item in new) > PENDING_CHARS:
            _log.error("The replay backlog is full; the latest recalled requests were dropped.")
            return False
        if not connection.may_open(0):
            _log.warning("One address reports too many new clients: their requests are not run.")
            return False
        proven = [item for item in new if withheld.is_withheld(item) or self._build_frame(item)]
        sessions = self._replica.machine.sessions
        clients = {item.client_id for item in proven}
        unknown = [one for one in clients if not (one in sessions or backlog.has_client(one))]
        connection.may_open(len(unknown) + len(new) - len(proven))
        if not proven:
            return True
        try:  # with the old replica too, in case the bridge returns to it
            self._durable.append_backlog(_as_json(proven))
        except StorageError as error:
            _log.error("%s", error.message)
            return False
        _log.info("Replaying requests that tabs remember: %d.", len(proven))
        backlog.add(proven)
        return True

    def advance(self, host: str | None, now: float) -> list[frames.Forward]:
        """Remove the requests that are done, and return those to send to the host now.

        Frames can be lost or reordered, so each names the request that must run before it.
        """
        if not self._replica.node.is_current:
            return []  # it cannot tell what has run here, or what is late
        done = sum(1 for _ in takewhile(self._is_done, self.backlog))
        if done and (done >= REPLAY_WINDOW or done == len(self.backlog)):
            self._remove_done(done, now)
            done = 0
        due: list[frames.Forward] = []
        chain: list[frames.RequestId] = []
        for item in islice(self.backlog, done, done + REPLAY_WINDOW):
            if host is None or item.id in chain or self._is_done(item):
                continue
            if self._lacks_content(item):
                if not chain:
                    self._await_others(item, now)
                break
            key = _key(item)
            if len(pieces := withheld.list_pieces(item, self.http_journal)) > 1:
                if chain:
                    break  # whether the pieces fit shows only when the earlier requests have run
                if (piece := self._next_piece(item, pieces)) is not None:
                    due += (
                        [piece] if self._take_turn_to_send(_key_of_piece(piece), host, now) else []
                    )
                    break
            if forward := self._take_turn_to_send(key, host, now) and self._build_frame(item):
                due.append(msgspec.structs.replace(forward, after=chain[-1] if chain else None))
            if self._find_result(item) is None:
                self._rerun.add(key)
                chain.append(item.id)
        return due

    def _take_turn_to_send(self, key: _Key, host: str, now: float) -> bool:
        """Return whether to send a frame now, for the first time or again. If so, record that."""
        before, at = self._sent.get(key, ("", 0.0))
        if is_due := before != host or now - at >= REPLAY_SECONDS:
            self._sent[key] = host, now
        return is_due

    def _next_piece(self, item: Replayable, pieces: list[str]) -> frames.Forward | None:
        """Return the first piece of a request's long writes that the host lacks, if it can use it.

        Each piece is a request of its own, whose result shows that it has arrived. The last piece
        travels with ``item`` itself.
        """
        assert item.stamp is not None
        assert item.stamp.footprint is not None
        machine, digest = self._replica.machine, item.stamp.footprint.digest
        client_id, session = UPLOAD_CLIENT + digest, payload.SAFE_INTEGER  # foreign in any epoch
        serials = range(1, len(pieces))
        serial = next(
            (n for n in serials if machine.cached_reply(client_id, session, n) is None), None
        )
        if serial is None or self._find_result(item) is not None:
            return None
        if serial == 1 and digest_writes(machine.disk, "".join(pieces)) != digest:
            return None
        return frames.Forward(
            epoch=0,
            term=0,
            source=frames.Source(client_id=client_id, device_id=HTTP_DEVICE),
            session=session,
            serial=serial,
            replay=frames.EarlierReply(writes=pieces[serial - 1]),
        )

    def _await_others(self, item: Replayable, now: float) -> None:
        """Give the other bridges OTHERS_SECONDS to replay a request that this one lacks."""
        if self._awaited is None or self._awaited[0] != _key(item):
            self._awaited = _key(item), now + OTHERS_SECONDS
        if now >= self._awaited[1]:  # for all at once, since a phone can invent any number
            for one in self.backlog:
                if self._lacks_content(one) and self._find_result(one) is None:
                    self._missed.setdefault(one.client_id, one.serial)

    def _remove_done(self, done: int, now: float) -> None:
        """Remove the first ``done`` requests, after setting aside those that need it."""
        if now < self._save_at:
            return
        set_aside: dict[Reason, list[Replayable]] = {}
        for item in islice(self.backlog, done):
            if (reason := self._find_reason_to_set_aside(item)) is not None:
                redacted = withheld.without_credentials(item, self.http_journal)
                set_aside.setdefault(reason, []).append(redacted)
        try:
            for reason, items in set_aside.items():
                self._keeper.set_aside_requests(reason, items)
            self._durable.trim_backlog(done)
        except StorageError as error:
            _log.error("%s", error.message)
            self._save_at = now + REPLAY_SECONDS
            return
        for item in self.backlog.remove(done):
            self._sent.pop(_key(item), None)
            self._rerun.discard(_key(item))
        if not self.backlog:
            self.start_over()
            self._keeper.release_database()

    def _find_reason_to_set_aside(self, item: Replayable) -> Reason | None:
        """Return why a request that is done must be set aside, or None if it need not be."""
        if item.error is not None or withheld.is_needless(item) or is_automatic(item.request):
            return None
        key, result = _key(item), self._find_result(item)
        reason: Reason | None
        if result is None:
            reason = "late" if self._is_late(item) else "incomplete"
        elif self._is_set_aside(item, result):
            reason = "doubt"
        elif result.payload == HTTP_TOO_LARGE and withheld.is_withheld(item):
            reason = "incomplete"
        elif result.error == EXPIRED:
            reason = None if key in self._shared else "late"
        else:
            reason = "changed" if key in self._rerun and key in self._released else None
        return None if reason and item.proof and self.has_forgery([item]) else reason

    def _is_set_aside(self, item: Replayable, result: CachedReply) -> bool:
        """Whether the host declined to run a request because it might hit other database rows."""
        code = None if result.error is None else result.error.ftweb_code
        if code == "serial_acknowledged" and withheld.is_withheld(item):
            # The reply is gone, but the database knows what it contains.
            write_id = item.stamp.id if item.stamp else None
            return write_id is not None and not self._replica.machine.ancestry.has_merged(write_id)
        return code == SET_ASIDE

    def _is_done(self, item: Replayable) -> bool:
        """Whether a request may leave the backlog: it has been replayed, or never will be."""
        if self._is_settled(item) or self._is_late(item):
            return True
        if self._lacks_content(item):
            alone = len(self._replica.machine.lineage.bridges) < 2
            return alone or item.client_id in self._missed or self._find_result(item) is not None
        # Further on, the session would forget that the missed request has yet to run.
        too_far = item.serial > self._missed.get(item.client_id, math.inf) + 2 * SESSION_HOLES
        return too_far or self._build_frame(item) is None

    def _is_late(self, item: Replayable) -> bool:
        """Whether a request is too old to be replayed.

        One that is on its way to the host is never late: it may run whatever is decided here.
        """
        now, work = self._replica.clock.wall(), self._replica.machine.lineage.work
        is_old = 0 < item.at < min(now, work.last.at) - 1000 * TOO_LATE_SECONDS
        if item.stored:
            # It may belong to the archived value, and the log would show it to later standbys.
            is_old |= 0 < item.at < min(now, max(work.finished.at, work.archived_at))
        if item.settles:
            is_old |= item.archives or 0 < item.at < now - 1000 * SETTLE_SECONDS
        if not is_old or _key(item) in self._sent:
            return False
        return (result := self._find_result(item)) is None or result.error == EXPIRED

    def _lacks_content(self, item: Replayable) -> bool:
        """Whether this bridge lacks an HTTP request's content, which another bridge may have."""
        known = (item.client_id, item.session, item.serial) in self.http_journal
        return withheld.is_withheld(item) and not known

    def _find_result(self, item: Replayable) -> CachedReply | None:
        return self._replica.machine.cached_reply(item.client_id, item.session, item.serial)

    def _is_settled(self, item: Replayable) -> bool:
        """Whether the request has a result in this epoch, and its client has been told."""
        result = self._find_result(item)
        if result is None:
            return False
        if result.error is not None and result.error.ftweb_code == "serial_acknowledged":
            return True  # its client has an answer from this epoch
        same = (result.payload, result.error) == (item.reply, item.error)
        return same or _key(item) in self._released

    def _build_frame(self, queued: Replayable) -> frames.Forward | None:
        """Build the frame that replays a request, without epoch and term.

        Returns None if the request is missing, forged, invalid or too large. All that is checked
        because it may come from a hostile host.
        """
        item = withheld.fill_in_request(queued, self.http_journal)
        if item is None or (source := verified_sender(item, self._verifier)) is None:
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
            replay=frames.EarlierReply(
                payload=item.reply,
                error=item.error,
                at=item.at,
                stamp=item.stamp,
                writes="".join(withheld.list_pieces(queued, self.http_journal)[-1:]),
            ),
        )
        try:
            payload.check(item.request, limit=get_size_limit(item.request))
        except LimitError, ValueError:
            return None
        return forward if len(codec.encode(forward)) <= COMMAND_BYTES else None


def _key(item: Replayable) -> _Key:
    return item.client_id, item.serial


def _key_of_piece(piece: frames.Forward) -> _Key:
    return piece.source.client_id, piece.serial


def _as_json(items: Sequence[Replayable]) -> list[str]:
    return [msgspec.json.encode(item).decode() for item in items]
