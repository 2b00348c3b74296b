"""Collects copies of the tabs' replicas, and chooses one (:mod:`ftweb.rejoin.tab_copy`).

- A copy counts only from a device that was allowed to host. The device signs it, so an overheard
  voucher is of no use.
- The copy with the most work wins, and among equals a presenter's. But a page of an earlier lesson
  loses to any from the latest: its device may not be allowed to host any more.
"""

from __future__ import annotations

import asyncio
import secrets
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from ftweb.bridge.access.vouchers import Voucher
from ftweb.bridge.data import wording
from ftweb.bridge.data.survey import needs_of, survey
from ftweb.bridge.replica.chunks import Chunks
from ftweb.bridge.replica.inventory import in_words
from ftweb.errors import FrameError
from ftweb.limits import SESSION_SECONDS
from ftweb.protocol.proof import Verifier
from ftweb.protocol.tokens import fingerprint
from ftweb.rejoin.tab_copy import TabCopy, read_copy

GATHER_SECONDS: Final = 1.5
"""The first page tells the others at once, and one that was turned away tries again a second on."""


@dataclass(frozen=True, kw_only=True, slots=True)
class Offer:
    copy: TabCopy
    voucher: Voucher
    presenter: bool
    address: str

    def beats(self, other: Offer) -> bool:
        later = self.voucher.at - other.voucher.at
        if abs(later) > 1000 * SESSION_SECONDS:
            return later > 0
        return (self.copy.progress, self.presenter) > (other.copy.progress, other.presenter)

    def report(self, data_dir: Path) -> str:
        """Whose word was taken, and what this data directory lacks."""
        digits = f"{int(self.voucher.device_id[:12], 16) % 10**6:06}"
        who = "a presenter's device" if self.presenter else f"device {digits[:3]} {digits[3:]}"
        machine, chunks = self.copy.machine, Chunks(data_dir)
        text = (
            f"The class was taken over on the word of {who}, at {self.address}. Its last change was"
            f" on {wording.moment(machine.lineage.work.last.at)}."
        )
        lacking = survey(needs_of(machine.state, chunks), chunks).missing
        if archived := [one for one in lacking if one.item]:
            text += (
                f" Phones do not have the archive: {in_words(archived)}. The first laptop brings it"
                " if it returns."
            )
        if files := [one for one in lacking if not one.item]:
            text += f" Missing, unless a phone or that laptop brings a copy: {in_words(files)}."
        return text


class Collection:
    """Takes any copy, and lets no page join.

    Attributes:
        nonce: what a device signs together with its copy.
        heard: the vouchers of the devices that have answered, with a copy or without.
    """

    def __init__(self, presenter_token: str) -> None:
        self._token = presenter_token
        self._has_one = asyncio.Event()
        self.nonce = secrets.token_hex(16)
        self.best: Offer | None = None
        self.heard: dict[str, Voucher] = {}

    @property
    def is_open(self) -> bool:
        return True

    @property
    def keeps_waiting(self) -> bool:
        """Whether pages must not join yet."""
        return True

    def wants(self, offer: Offer) -> bool:
        return True

    def add(self, voucher: Voucher, text: str, *, proof: str, host: str, address: str) -> None:
        """Take a page's answer. ``text`` is empty if it has no replica.

        Raises:
            FrameError: the copy is not that device's, or malformed.
        """
        verifier = Verifier(guid=voucher.guid, presenter_token=self._token)
        source = verifier.hello(proof, "http", host, fingerprint(text, self.nonce))
        if source.device_id != voucher.device_id:
            raise FrameError("The voucher is another device's.", code="bad_proof")
        self.heard[source.device_id] = voucher
        if not (text and voucher.may_host):
            return
        copy = read_copy(text, voucher.guid, verifier)
        offer = Offer(copy=copy, voucher=voucher, presenter=source.presenter, address=address)
        if self.wants(offer) and (self.best is None or offer.beats(self.best)):
            self.best = offer
            self._has_one.set()

    async def choose(self) -> Offer:
        """Wait for a copy, and then a moment for better ones."""
        await self._has_one.wait()
        await asyncio.sleep(GATHER_SECONDS)
        assert self.best is not None
        return self.best
