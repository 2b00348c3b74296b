"""Collects copies of the tabs' replicas (:mod:`ftweb.rejoin.tab_copy`), and chooses the best.

- A copy counts only if it comes from a device that was allowed to host. The device signs its copy,
  so a voucher that somebody has overheard is of no use.
- The copy with the most work wins, and among equals a presenter's. But a page of an earlier lesson
  loses to any page of the latest, since its device may not be allowed to host any more.
"""

from __future__ import annotations

import asyncio
import secrets
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from ftweb.bridge.access.vouchers import Voucher
from ftweb.bridge.data import wording
from ftweb.bridge.data.survey import list_required_files, survey_files
from ftweb.bridge.replica.chunks import Chunks
from ftweb.bridge.replica.inventory import describe_files
from ftweb.errors import FrameError
from ftweb.limits import SESSION_SECONDS
from ftweb.protocol.proof import Verifier
from ftweb.protocol.tokens import fingerprint
from ftweb.rejoin.tab_copy import TabCopy, read_copy

GATHER_SECONDS: Final = 1.5
"""How long to wait for better copies after the first.

The first page tells the others at once, and a page that was turned away tries again a second later.
"""


@dataclass(frozen=True, kw_only=True, slots=True)
class ReplicaOffer:
    """A copy of a tab's replica, and who has sent it."""

    copy: TabCopy
    voucher: Voucher
    presenter: bool
    """Whether the sender is a presenter's device."""
    address: str
    """The sender's IP address."""

    def beats(self, other: ReplicaOffer) -> bool:
        """Return whether this offer is better than another, by the rules of this module."""
        later = self.voucher.at - other.voucher.at
        if abs(later) > 1000 * SESSION_SECONDS:
            return later > 0
        return (self.copy.progress, self.presenter) > (other.copy.progress, other.presenter)

    def report(self, data_dir: Path) -> str:
        """Tell the presenter whose copy was taken, and which files the data directory lacks."""
        digits = f"{int(self.voucher.device_id[:12], 16) % 10**6:06}"
        who = "a presenter's device" if self.presenter else f"device {digits[:3]} {digits[3:]}"
        machine, chunks = self.copy.machine, Chunks(data_dir)
        text = (
            f"The class was taken over on the word of {who}, at {self.address}. Its last change was"
            f" on {wording.format_moment(machine.lineage.work.last.at)}."
        )
        lacking = survey_files(list_required_files(machine.state, chunks), chunks).missing
        if archived := [one for one in lacking if one.item]:
            text += (
                f" Phones do not have the archive: {describe_files(archived)}. The first laptop"
                " brings it if it returns."
            )
        if files := [one for one in lacking if not one.item]:
            text += (
                f" Missing, unless a phone or that laptop brings a copy: {describe_files(files)}."
            )
        return text


class ReplicaCollector:
    """Checks the copies that pages offer, and remembers the best.

    By itself it takes any valid copy, and lets no page join. Subclasses narrow both.

    Attributes:
        nonce: what a device signs together with its copy.
        best: the best offer so far.
        vouchers: those of the devices that have answered, with a copy or without, by device id.
    """

    def __init__(self, presenter_token: str) -> None:
        self._token = presenter_token
        self._has_offer = asyncio.Event()
        self.nonce = secrets.token_hex(16)
        self.best: ReplicaOffer | None = None
        self.vouchers: dict[str, Voucher] = {}

    @property
    def is_collecting(self) -> bool:
        """Whether pages should send their copies."""
        return True

    @property
    def is_blocking_joins(self) -> bool:
        """Whether pages must not join yet."""
        return True

    def can_use(self, offer: ReplicaOffer) -> bool:
        """Return whether a valid offer is of use here."""
        return True

    def add(self, voucher: Voucher, text: str, *, proof: str, host: str, address: str) -> None:
        """Verify a page's answer, and remember its copy if that is the best so far.

        Args:
            text: the copy; empty if the page has no replica.
            proof: the device's signature on the copy and the nonce.
            host: the request's Host header, which the proof covers too.
            address: the sender's IP address.

        Raises:
            FrameError: the copy is not that device's, or is malformed.
        """
        verifier = Verifier(guid=voucher.guid, presenter_token=self._token)
        source = verifier.hello(proof, "http", host, fingerprint(text, self.nonce))
        if source.device_id != voucher.device_id:
            raise FrameError("The voucher is another device's.", code="bad_proof")
        self.vouchers[source.device_id] = voucher
        if not (text and voucher.may_host):
            return
        copy = read_copy(text, voucher.guid, verifier)
        offer = ReplicaOffer(
            copy=copy, voucher=voucher, presenter=source.presenter, address=address
        )
        if self.can_use(offer) and (self.best is None or offer.beats(self.best)):
            self.best = offer
            self._has_offer.set()

    async def choose_best(self) -> ReplicaOffer:
        """Wait for a copy, then a moment for better ones, and return the best."""
        await self._has_offer.wait()
        await asyncio.sleep(GATHER_SECONDS)
        assert self.best is not None
        return self.best
