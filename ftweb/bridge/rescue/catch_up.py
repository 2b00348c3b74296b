"""Lets a bridge with old data take the newer lesson from the phones, or at least save it.

The bridge's old history is firm, so the tabs would otherwise give theirs up for it. If a tab's copy
of its replica has work that the bridge lacks, the bridge *takes* that copy and starts again. It
does so in two cases:

- A backup has replaced lost data. Then the voucher of any earlier bridge will do.
- The bridge's last change is more than SETTLE_SECONDS old. Then the page's voucher must show that
  some bridge has started since.

A tab may lie, so it never makes the bridge give up more than REMNANT_CHANGES changes of its own. A
copy that is not taken is set aside instead (:mod:`.saver`), unless its work will be replayed. A
page that may have such a copy joins only after it has offered it.

The bridge does not collect if it has just been restarted amid its own class, which it rejoins. Nor
does it once another bridge has linked, which is a better source than a tab, or with active
replication, which trusts no tab's results, or in a site, which takes its data from a majority.

A page of another protocol version cannot join and hand in its requests. So it is asked for its copy
in those cases too, except in a site (:mod:`.outdated_pages`), and they are replayed from that.
"""

from __future__ import annotations

import logging
import time
from typing import Final

import msgspec

from ftweb.app import Machine
from ftweb.bridge.access.vouchers import Voucher
from ftweb.bridge.backups.restore import read_catch_up, set_catch_up
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.finding.collector import ReplicaCollector, ReplicaOffer
from ftweb.bridge.member import Member
from ftweb.bridge.rescue.histories import has_more_work, ignore_epochs, read_ignored_epochs
from ftweb.bridge.rescue.outdated_pages import OutdatedPages, replay_copy
from ftweb.bridge.rescue.saver import ClassSaver
from ftweb.epochs import Work, WorkMark, common_ancestor
from ftweb.limits import REMNANT_CHANGES, SETTLE_SECONDS
from ftweb.protocol import frames
from ftweb.rejoin.genesis import apply_log
from ftweb.rejoin.life import Listening
from ftweb.rejoin.references import prepare_footprints
from ftweb.rejoin.set_aside import Keeper
from ftweb.rejoin.survivor import Stake, own_work, stake
from ftweb.rejoin.tab_copy import TabCopy
from ftweb.relay.connection import Registry
from ftweb.replica.retained_log import requests_in
from ftweb.replica.storage import Durable

_log = logging.getLogger(__name__)

OFFER_SECONDS: Final = 10.0
"""How long a page has to offer its copy before it may join anyway."""


class CatchUp(ReplicaCollector):
    """Collects tabs' replicas for a running bridge, for as long as its own data may be behind."""

    def __init__(self, config: BridgeConfig, member: Member, registry: Registry) -> None:
        super().__init__(config.identity.presenter_token)
        self._config = config
        self._member = member
        self._registry = registry
        self._work_at_start = self._last_work()
        noted = read_catch_up(config.data_dir)
        self._is_restored = noted == 0
        self._after = 0 if self._is_restored else max(noted or 0, self._work_at_start.at)
        self._is_old = (
            self._is_restored or 0 < self._work_at_start.at / 1000 < time.time() - SETTLE_SECONDS
        )
        self._is_plain_restart = noted is None and not self._is_old
        is_amid_class = type(member.relay.life.phase) is Listening and noted is None
        self._may_lack_class = self._is_old or (self._work_at_start.at > 0 and not is_amid_class)
        self._offer_deadlines: dict[str, float] = {}
        self._outdated_pages = OutdatedPages()
        self.saver = ClassSaver(config.data_dir)

    def _last_work(self) -> WorkMark:
        return (self._member.relay.life.summary().work or Work()).last

    @property
    def _has_gone_on(self) -> bool:
        """Whether the bridge has made too many changes since its start to give them up."""
        return self._last_work().count - self._work_at_start.count > REMNANT_CHANGES

    @property
    def _is_collecting(self) -> bool:
        """Whether all pages should send their copies."""
        relay = self._member.relay
        if self._config.checks or relay.links.routes.ever or relay.life.is_site:
            return False
        return self._may_lack_class and relay.life.saves

    def find_nonce(self, address: str) -> str | None:
        own_nonce = self._outdated_pages.find_nonce(address)
        return own_nonce or (self._nonce if self._is_collecting else None)

    def on_answer(self, source: frames.Source) -> None:
        self._outdated_pages.record_answer(source.client_id)

    async def make_room(self, voucher: Voucher) -> bool:
        if not self.is_of_interest(voucher):
            return True
        if self.saver.is_full:
            await self.saver.save_queued()
        return not self.saver.is_full

    async def may_join(self, device_id: str) -> bool:
        if self.saver.is_waiting(device_id):
            await self.saver.save_queued()
        return self.best is None and not self.saver.is_waiting(device_id)

    def is_of_interest(self, voucher: Voucher) -> bool:
        is_earlier = voucher.start != self._member.relay.info.start
        is_wanted = self._is_collecting or _is_outdated(voucher)
        return voucher.may_host and voucher.guid == self._config.guid and is_earlier and is_wanted

    def can_use(self, offer: ReplicaOffer) -> bool:
        relay, config = self._member.relay, self._config
        if not (self._is_collecting and self._is_old):
            return False
        if self._has_gone_on or offer.voucher.start <= self._after:
            return False
        if offer.copy.saved.epoch in read_ignored_epochs(config.data_dir):
            return False
        if config.app_dir is not None and offer.copy.machine.version > config.version:
            _log.warning("Phones have a lesson of a newer version of the app. It is not taken.")
            return False
        mine, theirs = relay.life.summary(), offer.copy.summary
        if mine.epoch == theirs.epoch:
            return (theirs.term, theirs.index) > (mine.term, mine.index)
        is_small = own_work(mine, theirs).changes <= REMNANT_CHANGES
        return is_small and stake(theirs, mine) > Stake.NOTHING

    def on_unused(self, offer: ReplicaOffer) -> None:
        life = self._member.relay.life
        mine, theirs = life.summary(), offer.copy.summary
        if not has_more_work(theirs, mine):
            return
        will_be_replayed = (
            mine.epoch == theirs.epoch
            or self._will_be_recalled(offer.copy)
            or stake(theirs, mine) <= Stake.JOURNAL
        )
        if will_be_replayed and _is_outdated(offer.voucher):
            will_be_replayed = replay_copy(offer, life, self._registry)
        if not will_be_replayed:
            self.saver.add(offer, own_work(theirs, mine))

    def _will_be_recalled(self, copy: TabCopy) -> bool:
        """Return whether a copy only continues the log at which this bridge has just stopped.

        The log of a host that was the only voter does so. Its tab hands in the further requests
        when it joins (:mod:`ftweb.rejoin.recall`): from its log, or from its journal if the tabs
        have begun an epoch since. It does not hand in what it has archived.
        """
        mine, saved, lineage = self._member.relay.life.summary(), copy.saved, copy.machine.lineage
        fork = mine.fork_from(common_ancestor(mine, copy.summary))
        if fork is None or fork.work != self._work_at_start or not self._is_plain_restart:
            return False
        has_archived = lineage.work.finished.position > fork.work.position
        if has_archived or saved.epoch in read_ignored_epochs(self._config.data_dir):
            return False
        if saved.epoch == fork.epoch:
            return saved.snapshot is None or saved.snapshot.last_index <= fork.index
        return any(0 < request.at <= fork.work.at for request in lineage.journal[:1])

    def must_wait(self, source: frames.Source, address: str, hello: frames.Hello) -> bool:
        """Return whether a client must be turned away for now, and try again later.

        All clients wait once a copy has been accepted, since the bridge is about to restart, and a
        device waits while its copy is being saved. A page that comes from an unknown epoch, or from
        any after a restore, also waits until it has answered, for at most OFFER_SECONDS.
        """
        device_id, life = source.device_id, self._member.relay.life
        if self.best is not None or self.saver.is_waiting(device_id):
            return True
        was_in_class = hello.client == "page" and hello.epoch > 0
        if hello.version != frames.PROTOCOL_VERSION:
            is_asked = was_in_class and life.saves and not life.is_site
            return is_asked and self._outdated_pages.must_wait(source.client_id, address)
        if not self._is_collecting:
            return False
        is_unknown = self._is_restored or hello.epoch not in life.summary().path
        may_have_copy = was_in_class and is_unknown
        now = time.monotonic()
        due = self._offer_deadlines.setdefault(device_id, now + OFFER_SECONDS * may_have_copy)
        return may_have_copy and now < due and device_id not in self.vouchers

    def close(self) -> None:
        """Remove the restore's note if the bridge has gone on, so that a later start ignores it."""
        if self._has_gone_on:
            set_catch_up(self._config.data_dir, after=None)

    def save(self, storage: Durable, keeper: Keeper) -> None:
        """Replace the stopped bridge's replica with the best copy, if there is one.

        The bridge's own data is set aside or copied first. Its few own requests are queued to run
        again if the log has them all, as it does those since the start.

        Raises:
            StorageError: it cannot be saved.
        """
        if self.best is None or (own := storage.load()) is None:
            return
        copy, replays = self.best.copy, storage.load_backlog()
        mine = TabCopy(own, apply_log(own, Machine())).summary
        work = own_work(mine, copy.summary)
        if stake(mine, copy.summary) is Stake.NOTHING:
            keeper.back_up_replica()
        elif work.after < self._work_at_start.at:
            keeper.set_aside(work, replayed=False)
            ignore_epochs(self._config.data_dir, [mine], copy.summary)
        else:
            keeper.set_aside(work, replayed=True)
            requests = prepare_footprints(list(requests_in(own.entries)))
            replays += (msgspec.json.encode(one).decode() for one in requests)
        storage.replace(copy.saved, replays)
        set_catch_up(self._config.data_dir, after=None)
        report = self.best.report(self._config.data_dir, self._config.app_dir)
        _log.warning("This laptop's data was behind. %s", report)


def _is_outdated(voucher: Voucher) -> bool:
    return voucher.protocol_version != frames.PROTOCOL_VERSION
