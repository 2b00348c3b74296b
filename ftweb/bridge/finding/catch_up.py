"""Lets a bridge with old data take the newer lesson from the phones, as a rescue does.

The bridge's old history is firm, so the tabs would otherwise give theirs up for it. If a tab's copy
of its replica has work that the bridge lacks, the bridge saves that copy and starts again. It does
so in two cases:

- A backup has replaced lost data. Then the voucher of any earlier bridge will do, and a page that
  was at another bridge may join only after it has offered its copy.
- The bridge's last change is more than SETTLE_SECONDS old. Then the page's voucher must show that
  some bridge has started since.

The bridge stops collecting once it has made more than REMNANT_CHANGES changes of its own. It does
not collect once another bridge has linked, which is a better source than a tab, or with active
replication, which trusts no tab's results.
"""

from __future__ import annotations

import logging
import time
from typing import Final

import msgspec

from ftweb.app import Machine
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.data.restore import read_catch_up, set_catch_up
from ftweb.bridge.finding.collector import ReplicaCollector, ReplicaOffer
from ftweb.bridge.member import Member
from ftweb.epochs import Work, WorkMark
from ftweb.limits import REMNANT_CHANGES, SETTLE_SECONDS
from ftweb.protocol import frames
from ftweb.rejoin.genesis import apply_log
from ftweb.rejoin.references import prepare_footprints
from ftweb.rejoin.set_aside import Keeper
from ftweb.rejoin.tab_copy import TabCopy
from ftweb.rejoin.verdict import Stake, own_work, stake
from ftweb.replica.retained_log import requests_in
from ftweb.replica.storage import Durable

_log = logging.getLogger(__name__)

OFFER_SECONDS: Final = 10.0
"""How long a page has to offer its copy before it may join anyway. Pages of 1.1 never offer one."""


class CatchUp(ReplicaCollector):
    """Collects tabs' replicas for a running bridge, for as long as its own data may be behind."""

    def __init__(self, config: BridgeConfig, member: Member) -> None:
        super().__init__(config.identity.presenter_token)
        self._config = config
        self._member = member
        self._work_at_start = self._last_work()
        noted = read_catch_up(config.data_dir)
        self._is_restored = noted == 0
        self._after = 0 if self._is_restored else max(noted or 0, self._work_at_start.at)
        self._is_old = (
            self._is_restored or 0 < self._work_at_start.at / 1000 < time.time() - SETTLE_SECONDS
        )
        self._offer_deadlines: dict[str, float] = {}

    def _last_work(self) -> WorkMark:
        return (self._member.relay.life.summary().work or Work()).last

    @property
    def _has_gone_on(self) -> bool:
        """Whether the bridge has made too many changes since its start to give them up."""
        return self._last_work().count - self._work_at_start.count > REMNANT_CHANGES

    @property
    def is_collecting(self) -> bool:
        if not self._is_old or self._config.checks or self._member.relay.links.routes.ever:
            return False
        return self._member.relay.life.saves and not self._has_gone_on

    @property
    def is_blocking_joins(self) -> bool:
        return self.best is not None

    def can_use(self, offer: ReplicaOffer) -> bool:
        relay, config = self._member.relay, self._config
        start = offer.voucher.start
        if offer.voucher.guid != config.guid or start <= self._after or start == relay.info.start:
            return False
        if config.app_dir is not None and offer.copy.machine.version > config.version:
            _log.warning("Phones have a lesson of a newer version of the app. It is not taken.")
            return False
        mine, theirs = relay.life.summary(), offer.copy.summary
        if mine.epoch == theirs.epoch:
            return (theirs.term, theirs.index) > (mine.term, mine.index)
        is_small = own_work(mine, theirs).changes <= REMNANT_CHANGES
        return is_small and stake(theirs, mine) > Stake.NOTHING

    def must_wait(self, device_id: str, hello: frames.Hello) -> bool:
        """Return whether a client must be turned away for now, and try again later.

        All clients wait once a copy has been accepted, since the bridge is about to restart. After
        a restore, a page that may have a copy also waits until it has answered, for at most
        OFFER_SECONDS.
        """
        if self.is_blocking_joins or not (self._is_restored and self.is_collecting):
            return self.is_blocking_joins
        now, may_have_copy = time.monotonic(), hello.client == "page" and hello.epoch > 0
        due = self._offer_deadlines.setdefault(device_id, now + OFFER_SECONDS * may_have_copy)
        return may_have_copy and now < due and device_id not in self.vouchers

    def close(self) -> None:
        """Remove the restore's note if the bridge has gone on, so that a later start ignores it."""
        if self._has_gone_on:
            set_catch_up(self._config.data_dir, after=None)

    def save(self, storage: Durable, keeper: Keeper) -> None:
        """Replace the stopped bridge's replica with the best copy, if there is one.

        The bridge's own data is set aside or copied first, and its few own requests are queued to
        run again. May raise ``StorageError``.
        """
        if self.best is None or (own := storage.load()) is None:
            return
        copy, replays = self.best.copy, storage.load_backlog()
        work = own_work(TabCopy(own, apply_log(own, Machine())).summary, copy.summary)
        if work.changes:
            keeper.set_aside(work, replayed=True)
            requests = prepare_footprints(list(requests_in(own.entries)))
            replays += (msgspec.json.encode(one).decode() for one in requests)
        else:
            keeper.back_up_replica()
        storage.replace(copy.saved, replays)
        set_catch_up(self._config.data_dir, after=None)
        _log.warning("This laptop's data was behind. %s", self.best.report(self._config.data_dir))
