"""Gets a running class onto a laptop that needs only the app and the presenter's link.

For ``ftweb rescue``, the laptop listens and announces itself like a bridge. But it only proves its
address and collects what pages send: their vouchers hold the keys, and a member sends its replica.
Both are saved in a data directory (:mod:`.takeover`), from which a bridge then starts as usual.
No page can join until then, so none gives up its replica for data that the laptop has.
"""

from __future__ import annotations

import asyncio
import contextlib
import logging
import math
from collections.abc import AsyncIterator, Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from starlette.applications import Starlette

from ftweb.bridge.access.security import AllowedHosts, SecurityMiddleware
from ftweb.bridge.access.vouchers import Voucher
from ftweb.bridge.base.config import Identity
from ftweb.bridge.finding.collector import ReplicaCollector, ReplicaOffer
from ftweb.bridge.finding.endpoint import FindEndpoint
from ftweb.bridge.group.join import save_bridges
from ftweb.bridge.rescue.histories import has_more_work
from ftweb.bridge.rescue.takeover import take_over
from ftweb.bridge.sockets.http_server import run_http_server
from ftweb.bridge.sockets.listener import listen
from ftweb.errors import AppLoadError, ConnectError
from ftweb.mdns.addresses import is_loopback
from ftweb.mdns.publisher import Publisher, TxtRecord, aliases_of, host_name
from ftweb.protocol.whereabouts import AddressProver
from ftweb.rejoin.tab_copy import TabCopy

_log = logging.getLogger(__name__)

DOUBT_SECONDS: Final = 5.0
"""How long the right class has to answer after a wrong one did, which may just be next door."""

LOOK_SECONDS: Final = 0.1


@dataclass(frozen=True, kw_only=True, slots=True)
class Search:
    """Which class to look for, and where to listen for it."""

    presenter_token: str = field(repr=False)
    name: str
    bundle: str
    """The hash of the app's bundle for tabs."""
    host: str
    port: int
    mdns: bool


class Rescue(ReplicaCollector):
    """Collects tabs' replicas while no bridge runs. It takes only those of its own app.

    Args:
        histories: the laptop's own replicas of that server, by their directories.
        other_tokens: the presenter tokens of its other servers, whose pages may still be open.
    """

    def __init__(
        self,
        search: Search,
        histories: Mapping[Path, TabCopy] | None = None,
        other_tokens: Iterable[str] = (),
    ) -> None:
        super().__init__(search.presenter_token)
        self._search = search
        self._histories = histories or {}
        self._aliases = aliases_of(AddressProver(search.presenter_token).key)
        self._hosts = AllowedHosts(
            port=0, names=[*self._aliases, host_name(search.name).rstrip(".")]
        )
        self._endpoint = FindEndpoint(search.presenter_token, self._hosts, search.host, self)
        self._endpoint.neighbours = {AddressProver(token).key for token in other_tokens}

    def can_use(self, offer: ReplicaOffer) -> bool:
        is_here = is_loopback(offer.address) or self._hosts.owns_ip(offer.address)
        if offer.presenter and is_here and not self._has_news(offer):
            return False  # the page on which this laptop's own work was done
        return self._search.bundle.startswith(offer.voucher.bundle)

    def is_better(self, offer: ReplicaOffer, other: ReplicaOffer) -> bool:
        has_news = self._has_news(offer)
        return offer.beats(other) if has_news == self._has_news(other) else has_news

    def _has_news(self, offer: ReplicaOffer) -> bool:
        """Return whether a copy has a change that each of the laptop's own replicas lacks."""
        summary = offer.copy.summary
        return all(has_more_work(summary, own.summary) for own in self._histories.values())

    @contextlib.asynccontextmanager
    async def listen_for_pages(self) -> AsyncIterator[int]:
        """Listen for pages and announce this laptop during the block. Yield the port."""
        search, hosts = self._search, self._hosts
        async with contextlib.AsyncExitStack() as stack:
            listener = stack.enter_context(listen(search.host, search.port))
            hosts.port = listener.getsockname()[1]
            app = SecurityMiddleware(Starlette(routes=self._endpoint.routes()), hosts)
            await stack.enter_async_context(run_http_server(app, listener))
            if search.mdns:
                record = TxtRecord(guid="", epoch=0, term=0, node="")
                await stack.enter_async_context(
                    Publisher(
                        name=search.name, port=hosts.port, record=record, aliases=self._aliases
                    )
                )
            stack.callback(asyncio.create_task(hosts.follow_addresses()).cancel)
            yield hosts.port

    async def wait(self) -> ReplicaOffer:
        """Wait until the class has found this laptop, and return the best copy.

        Raises:
            ConnectError: ``bad_token``: only another presenter's class has found it.
            AppLoadError: ``wrong_app``: the class runs another app, or another version of it.
        """
        clock = asyncio.get_running_loop().time
        due, known = math.inf, (False, False)
        while self.best is None:
            before, known = known, (self._endpoint.other_class_asked, bool(self.vouchers))
            if known != before:
                due = clock() + DOUBT_SECONDS
            if clock() >= due:
                due = math.inf
                self._explain_missing_copy()
            await asyncio.sleep(LOOK_SECONDS)
        return await self.choose_best()

    def _find_latest_voucher(self) -> Voucher:
        """Return the newest voucher. An older one may have a join token that was replaced."""
        return max(self.vouchers.values(), key=lambda voucher: voucher.at)

    def _explain_missing_copy(self) -> None:
        """Say why no copy has come: raise an error, or warn if one may still come."""
        if not self.vouchers:
            raise ConnectError(
                "The phones that found this laptop belong to another presenter's link.",
                code="bad_token",
            )
        latest = self._find_latest_voucher()
        if not self._search.bundle.startswith(latest.bundle):
            raise AppLoadError(
                f"The class {latest.name!r} runs another app, or another version of this one.",
                code="wrong_app",
            )
        _log.warning("Phones are here, but none of them has the lesson. Wake the other phones.")

    def save(self, offer: ReplicaOffer, data_dir: Path) -> list[Path]:
        """Save the keys and the copy. Return the folders in which own work was set aside.

        Raises:
            StorageError: the directory is in use, or cannot be written.
        """
        voucher = self._find_latest_voucher()
        keys = Identity(
            guid=offer.voucher.guid,
            join_token=voucher.join_token,
            presenter_token=self._search.presenter_token,
        )
        folders = take_over(offer.copy, keys, data_dir, self._histories)
        save_bridges(data_dir, (voucher.bridge,))
        return folders
