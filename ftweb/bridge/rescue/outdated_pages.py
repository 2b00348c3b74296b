"""Gets the requests that only a page with another protocol version has, before it is refused.

A page that was open while ftweb was upgraded may have confirmed requests without a bridge.
``version_mismatch`` ends its node. Its browser has kept those requests, but hands them in only
after a reload, and only at the same address. So the page is first turned away without a reason. It
then looks for its bridge (:mod:`ftweb.bridge.finding.endpoint`), and is asked for a copy of its
replica. The requests in that are replayed as if the browser had handed them in.
"""

from __future__ import annotations

import asyncio
import secrets
from dataclasses import dataclass
from typing import Final

from ftweb.app.machine.lineage import Replayable
from ftweb.bridge.finding.collector import ReplicaOffer
from ftweb.epochs import Summary
from ftweb.limits import CONNECTIONS
from ftweb.protocol import frames
from ftweb.rejoin.life import EpochLife
from ftweb.rejoin.tab_copy import TabCopy
from ftweb.relay.connection import Registry
from ftweb.replica.retained_log import in_pieces, requests_in

OFFER_SECONDS: Final = 20.0
"""How long a page has to offer its copy. It may pause for ten seconds between two searches."""

REMEMBERED_SECONDS: Final = 2 * OFFER_SECONDS
"""A page that comes back later than this is asked anew."""


@dataclass(kw_only=True, slots=True)
class _CopyRequest:
    address: str
    asked_at: float
    nonce: str
    """New for each page, since a page sends no second copy for a nonce that it has answered."""
    is_answered: bool = False

    @property
    def age_seconds(self) -> float:
        return asyncio.get_running_loop().time() - self.asked_at

    @property
    def is_open(self) -> bool:
        return not self.is_answered and self.age_seconds < OFFER_SECONDS


class OutdatedPages:
    """Remembers which outdated pages have been asked for their copies, and which have answered."""

    def __init__(self) -> None:
        self._requests: dict[str, _CopyRequest] = {}
        """By client id, the oldest first."""

    def must_wait(self, client_id: str, address: str) -> bool:
        """Ask a page for its copy, and return whether its answer is still awaited."""
        self._requests = {
            client: request
            for client, request in self._requests.items()
            if request.age_seconds < REMEMBERED_SECONDS
        }
        if client_id not in self._requests:
            if len(self._requests) >= CONNECTIONS:
                return False
            now, nonce = asyncio.get_running_loop().time(), secrets.token_hex(16)
            self._requests[client_id] = _CopyRequest(address=address, asked_at=now, nonce=nonce)
        return self._requests[client_id].is_open

    def find_nonce(self, address: str) -> str | None:
        """Return the nonce with which pages at an address sign their copies, if one is awaited."""
        for request in reversed(self._requests.values()):
            if request.address == address and request.is_open:
                return request.nonce
        return None

    def record_answer(self, client_id: str) -> None:
        """Stop waiting for a page, which has sent its copy or has none."""
        if client_id in self._requests:
            self._requests[client_id].is_answered = True


@dataclass(slots=True)
class _CopySender:
    """Stands for the page's connection (:class:`ftweb.rejoin.recall.RecallSource`)."""

    registry: Registry
    address: str
    receipts: int = 0

    def send(self, frame: frames.Frame) -> None:
        self.receipts += 1

    def may_open(self, sessions: int) -> bool:
        now = asyncio.get_running_loop().time()
        return self.registry.sessions.take(self.address, now, cost=sessions)


def replay_copy(offer: ReplicaOffer, life: EpochLife, registry: Registry) -> bool:
    """Queue the requests of a copy that the bridge lacks. Return whether all are on its disk."""
    requests = _list_later_requests(offer.copy, life.summary())
    if requests is None:
        return False
    end, sender = offer.copy.summary, _CopySender(registry, offer.address)
    left = frames.FinalPosition(node="copy", epoch=end.epoch, term=end.term, index=end.index)
    for number, piece in enumerate(in_pieces(end.epoch, requests, whole=True), 1):
        life.on_kept(sender, frames.Kept(receipt=str(number), left=left, items=piece.items))
        if sender.receipts < number:
            return False
    return True


def _list_later_requests(copy: TabCopy, own: Summary) -> list[Replayable] | None:
    """Return a copy's requests since it parted from ``own``; None if a snapshot hides some."""
    saved = copy.saved
    if saved.epoch not in own.path:
        return list(copy.machine.lineage.journal)
    shared = own.fork_from(saved.epoch) or own
    snapshot = saved.snapshot
    if snapshot and (snapshot.last_term > shared.term or snapshot.last_index > shared.index):
        return None
    later = (one for one in saved.entries if one.term > shared.term or one.index > shared.index)
    return list(requests_in(later))
