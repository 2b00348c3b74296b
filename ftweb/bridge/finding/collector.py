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

from ftweb.app import Machine
from ftweb.app.api.describer import VersionedState
from ftweb.app.api.phrases import make_phrase
from ftweb.app.machine import archive
from ftweb.bridge.access.vouchers import Voucher
from ftweb.bridge.data.survey import list_required_files, survey_files
from ftweb.bridge.notices import contents, wording
from ftweb.bridge.replica.chunks import Chunks
from ftweb.bridge.replica.inventory import RequiredFile, describe_files
from ftweb.bridge.replica.migration import upgrade_replica
from ftweb.client.presenter_keys import TokenKeys
from ftweb.errors import FrameError
from ftweb.limits import SESSION_SECONDS
from ftweb.protocol.proof import Verifier
from ftweb.protocol.tokens import fingerprint
from ftweb.protocol.types import Source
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

    def describe_sender(self) -> str:
        """Name the device as its page does, and its address."""
        digits = f"{int(self.voucher.device_id[:12], 16) % 10**6:06}"
        who = "a presenter's device" if self.presenter else f"device {digits[:3]} {digits[3:]}"
        return f"{who}, at {self.address}"

    def report(self, data_dir: Path, app_dir: Path | None) -> str:
        """Tell the presenter whose copy was taken, and which files the data directory lacks.

        What the archive lacks is named in the words of the app in ``app_dir``, if it has any.
        """
        machine, chunks = self.copy.machine, Chunks(data_dir)
        text = (
            f"The class was taken over on the word of {self.describe_sender()}. Its last change was"
            f" on {wording.format_moment(machine.lineage.work.last.at)}."
        )
        lacking = survey_files(list_required_files(machine.state, chunks), chunks).missing
        if archived := _name_archived(machine, [one for one in lacking if one.item], app_dir):
            text += (
                f" Phones do not have the archive: {archived}. The first laptop brings it if it"
                " returns."
            )
        if files := [one for one in lacking if not one.item]:
            text += (
                f" Missing, unless a phone or that laptop brings a copy: {describe_files(files)}."
            )
        return text


def _name_archived(machine: Machine, lacking: list[RequiredFile], app_dir: Path | None) -> str:
    """Name the archive's missing values and their files."""
    values = {one.manifest.sha256 for one in lacking if one.is_value}
    if app_dir is None or not values or not isinstance(machine.state, dict):
        return describe_files(lacking)
    present = {
        key: item
        for key, item in archive.items(machine.state).items()
        if not (
            isinstance(file := item.get(archive.FILE), dict) and str(file.get("sha256")) in values
        )
    }
    states = [machine.state, machine.state | {archive.ARCHIVE: present}]
    versioned = [VersionedState(state, machine.version) for state in states]
    whole, rest = contents.list_contents(app_dir, versioned).contents
    if whole is None or rest is None:
        return describe_files(lacking)
    names = contents.list_differences(whole, [rest])
    if files := sum(not one.is_value for one in lacking):
        names.append(make_phrase(f"shared files of other items ({files:,})"))  # for a terminal
    return str(contents.join_items(names))


class ReplicaCollector:
    """Checks the copies that pages offer, and remembers the best.

    By itself it takes any valid copy, and lets no page join. Subclasses narrow both.

    Attributes:
        best: the best offer so far.
        vouchers: those of the devices that have answered, with a copy or without, by device id.
    """

    def __init__(self, presenter_token: str) -> None:
        self._token = presenter_token
        self._has_offer = asyncio.Event()
        self._nonce = secrets.token_hex(16)
        self.best: ReplicaOffer | None = None
        self.vouchers: dict[str, Voucher] = {}

    def find_nonce(self, address: str) -> str | None:
        """Return what pages at an address sign with their copies; None if they should send none."""
        return self._nonce

    async def make_room(self, voucher: Voucher) -> bool:
        """Try to make room for a page's copy. Return False if it has to be sent again later."""
        return True

    async def may_join(self, device_id: str) -> bool:
        """Return whether a page that has shown its voucher may join now."""
        return False

    def is_of_interest(self, voucher: Voucher) -> bool:
        """Return whether the copy of the page with this voucher is worth decoding."""
        return voucher.may_host

    def can_use(self, offer: ReplicaOffer) -> bool:
        """Return whether a valid offer is of use here."""
        return True

    def is_better(self, offer: ReplicaOffer, other: ReplicaOffer) -> bool:
        """Return whether an offer should replace the best so far."""
        return offer.beats(other)

    def on_unused(self, offer: ReplicaOffer) -> None:
        """Handle a valid offer that is of no use."""

    def on_answer(self, source: Source) -> None:
        """Handle a page's signed answer, whether or not it has a copy."""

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
        nonce = self.find_nonce(address) or self._nonce
        source = verifier.hello(proof, "http", host, fingerprint(text, nonce))
        if source.device_id != voucher.device_id:
            raise FrameError("The voucher is another device's.", code="bad_proof")
        self.vouchers[source.device_id] = voucher
        self.on_answer(source)
        if not (text and self.is_of_interest(voucher)):
            return
        copy = read_copy(text, voucher.guid, verifier, upgrade_replica, TokenKeys(self._token))
        offer = ReplicaOffer(
            copy=copy, voucher=voucher, presenter=source.presenter, address=address
        )
        if not self.can_use(offer):
            self.on_unused(offer)
        elif self.best is None or self.is_better(offer, self.best):
            self.best = offer
            self._has_offer.set()

    async def choose_best(self) -> ReplicaOffer:
        """Wait for a copy, then a moment for better ones, and return the best."""
        await self._has_offer.wait()
        await asyncio.sleep(GATHER_SECONDS)
        assert self.best is not None
        return self.best
