"""Publishes a server over mDNS.

- A server is published twice, as ``_flyweb._tcp`` and as ``_http._tcp``, under its name, with a
  host name of its own (``<name>.local``). TXT has ``path``, ``guid``, ``epoch``, ``term`` and
  ``node`` (the host's id, empty while there is none).
- A change of host is announced at once. Earlier announcements are cancelled, so that none is
  repeated after it.
- If another responder has the name, this server becomes "name (2)". But a bridge that takes over
  from another bridge of the same server claims the name at once.
- It also answers for a few *aliases*, by which pages find it at a new address. They are never
  announced, or a phone would cache the old address for two minutes. Pages take them in turn, since
  Chromium keeps any answer for a minute.
- mDNS is a hint, never a lock: nothing depends on it. If multicast does not work, there is one
  warning, and people use the address or the QR code.
- The interfaces are checked every few seconds, so a laptop that joins another network is published
  there.
"""

from __future__ import annotations

import asyncio
import contextlib
import hashlib
import logging
import re
import socket
import unicodedata
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

from zeroconf import (
    EventLoopBlocked,
    IPVersion,
    NonUniqueNameException,
    NotRunningException,
)
from zeroconf.asyncio import AsyncServiceInfo, AsyncZeroconf

from ftweb.mdns.address_watch import mdns_addresses

_log = logging.getLogger(__name__)

FLYWEB: Final = "_flyweb._tcp.local."
HTTP: Final = "_http._tcp.local."
TYPES: Final = (FLYWEB, HTTP)

ALIAS: Final = "_ftweb-alias._tcp.local."
ALIASES: Final = 4
ALIAS_SECONDS: Final = 4
"""How long their address may be cached."""

HOST_SECONDS: Final = 120
"""The same for the server's name (RFC 6762, section 10)."""

MOVING_HOST_SECONDS: Final = 10
"""The same where visitors depend on the name. One may miss the announcement that it has moved."""

MULTICAST: Final = "224.0.0.251"

NAMES_TRIED = 9
"""How many numbered names are tried before giving up: more servers of one name are a mistake."""

DOT: Final = "\N{ONE DOT LEADER}"
"""Stands for a dot in an instance name. DNS-SD allows dots there (RFC 6763, section 4.3), but
zeroconf ends a label at each."""

LABEL_BYTES = 63
"""Longest DNS label."""

WATCH_SECONDS = 5.0
"""How often the interfaces are checked."""


@dataclass(frozen=True, kw_only=True, slots=True)
class TxtRecord:
    """The content of the TXT record."""

    guid: str
    epoch: int
    term: int
    node: str
    path: str = "/"

    def properties(self) -> dict[str | bytes, str | bytes | None]:
        """The record in zeroconf's format."""
        return {
            "path": self.path,
            "guid": self.guid,
            "epoch": str(self.epoch),
            "term": str(self.term),
            "node": self.node,
        }


class Publisher:
    """Keeps one server published while it runs.

    Use as ``async with Publisher(...) as publisher``: leaving sends the goodbye.

    Args:
        name: the server's name.
        port: where it listens.
        record: the first TXT.
        interfaces: addresses to publish on; None for those of the LAN.
        ours: this server already owns the name, so skip probing for conflicts.
        aliases: from :func:`aliases_of`.
        host_seconds: how long the name's address may be cached.
        on_host_name: called with the ``.local`` name that was registered.
    """

    def __init__(
        self,
        *,
        name: str,
        port: int,
        record: TxtRecord,
        interfaces: Sequence[str] | None = None,
        ours: bool = False,
        aliases: Sequence[str] = (),
        host_seconds: int = HOST_SECONDS,
        on_host_name: Callable[[str], None] | None = None,
    ) -> None:
        self._ours = ours
        self._aliases = aliases
        self._host_seconds = host_seconds
        self._name = instance_label(name)
        self._port = port
        self._record = record
        self._fixed = interfaces
        self._on_host_name = on_host_name
        self._zeroconf: AsyncZeroconf | None = None
        self._number = 1
        self._broadcasts: list[asyncio.Future[Any]] = []
        self._addresses: tuple[str, ...] = ()
        self._changed = asyncio.Event()
        self._task: asyncio.Task[None] | None = None
        self._warned = False
        self.published_as: str | None = None
        """The instance name taken; None while nothing is published."""

    async def __aenter__(self) -> Publisher:
        self._task = asyncio.create_task(self._run(), name="mdns")
        return self

    async def __aexit__(self, *exc: object) -> None:
        if self._task is not None:
            self._task.cancel()
            with contextlib.suppress(asyncio.CancelledError):
                await self._task
        await self._withdraw()

    def update(self, *, epoch: int, term: int, node: str | None) -> None:
        """Announce a change of host, in the background."""
        record = replace(self._record, epoch=epoch, term=term, node=node or "")
        if record != self._record:
            self._record = record
            self._changed.set()

    def announce(self) -> None:
        """Announce again, after another bridge's goodbye has removed the records from caches."""
        self._changed.set()

    # --- the background task ------------------------------------------------------------------

    async def _run(self) -> None:
        while True:
            try:
                await self._publish()
                await self._announce_changes()
                pause = 0.0
            except (OSError, NotRunningException, EventLoopBlocked) as error:
                pause = WATCH_SECONDS
                if not self._warned:
                    self._warned = True
                    _log.warning(
                        "This server cannot be found by name on this network (mDNS: %s). The"
                        " address and the QR code still work.",
                        error,
                    )
            await self._withdraw()
            await asyncio.sleep(pause)

    async def _publish(self) -> None:
        self._addresses = await mdns_addresses(self._fixed)
        check_multicast(self._addresses)
        self._zeroconf = AsyncZeroconf(
            interfaces=list(self._addresses), ip_version=IPVersion.V4Only
        )
        for alias in self._aliases:
            self._zeroconf.zeroconf.registry.async_add(self._alias_info(alias))
        for number in range(1, NAMES_TRIED + 1):
            try:
                await self._register(self._zeroconf, number)
            except NonUniqueNameException:
                continue
            self.published_as = add_number(self._name, number)
            if number > 1:
                _log.warning(
                    "Another server on this network is called %r; this one is published as %r.",
                    self._name,
                    self.published_as,
                )
            return
        _log.warning(
            "%d servers on this network are called %r; this one is not published by name.",
            NAMES_TRIED,
            self._name,
        )

    async def _register(self, zeroconf: AsyncZeroconf, number: int) -> None:
        infos = [self._info(type_, number) for type_ in TYPES]
        taken: list[AsyncServiceInfo] = []
        try:
            for info in infos:
                self._broadcasts.append(
                    asyncio.ensure_future(
                        await zeroconf.async_register_service(
                            info, cooperating_responders=self._ours
                        )
                    )
                )
                taken.append(info)
        except NonUniqueNameException:
            for info in taken:
                await (await zeroconf.async_unregister_service(info))
            raise
        self._number = number
        if self._on_host_name is not None:
            self._on_host_name(host_name(self._name, number))

    def _info(self, type_: str, number: int) -> AsyncServiceInfo:
        return AsyncServiceInfo(
            type_,
            f"{add_number(self._name, number)}.{type_}",
            port=self._port,
            properties=self._record.properties(),
            server=host_name(self._name, number),
            parsed_addresses=list(self._addresses),
            host_ttl=self._host_seconds,
        )

    def _alias_info(self, alias: str) -> AsyncServiceInfo:
        """Zeroconf answers only for the host names of services."""
        return AsyncServiceInfo(
            ALIAS,
            f"{alias.partition('.')[0]}.{ALIAS}",
            port=self._port,
            server=f"{alias}.",
            parsed_addresses=list(self._addresses),
            host_ttl=ALIAS_SECONDS,
        )

    async def _announce_changes(self) -> None:
        """Announce changes until the machine's addresses change."""
        zeroconf = self._zeroconf
        while True:
            try:
                async with asyncio.timeout(WATCH_SECONDS):
                    await self._changed.wait()
            except TimeoutError:
                if await mdns_addresses(self._fixed) == self._addresses:
                    continue
                _log.info("The addresses of this machine changed; restarting mDNS.")
                return
            self._changed.clear()
            if zeroconf is None or self.published_as is None:
                continue
            self._cancel_broadcasts()
            for type_ in TYPES:
                info = self._info(type_, self._number)
                self._broadcasts.append(
                    asyncio.ensure_future(await zeroconf.async_update_service(info))
                )

    def _cancel_broadcasts(self) -> None:
        broadcasts, self._broadcasts = self._broadcasts, []
        for broadcast in broadcasts:
            broadcast.cancel()

    async def _withdraw(self) -> None:
        zeroconf, self._zeroconf = self._zeroconf, None
        self._cancel_broadcasts()
        self.published_as = None
        if zeroconf is not None:
            with contextlib.suppress(OSError, RuntimeError):
                await close(zeroconf)  # sends the goodbyes


async def close(zeroconf: AsyncZeroconf) -> None:
    """Close in a task of its own. In a cancelled one, zeroconf may leave its sockets open."""
    await asyncio.shield(zeroconf.async_close())


def check_multicast(addresses: Sequence[str]) -> None:
    """Check that the interfaces with these addresses support multicast.

    Raises:
        OSError: one does not; zeroconf would raise too, but leave sockets open.
    """
    for address in addresses:
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
            membership = socket.inet_aton(MULTICAST) + socket.inet_aton(address)
            probe.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, membership)


# --- names ------------------------------------------------------------------------------------


def instance_label(name: str) -> str:
    """A server's name as a DNS-SD instance: any text, without control characters, 63 bytes."""
    cleaned = "".join(c for c in name if unicodedata.category(c)[0] != "C").strip() or "ftweb"
    return _cut(cleaned.replace(".", DOT), LABEL_BYTES - len(" (9)"))


def add_number(name: str, number: int) -> str:
    """The name to try after ``number - 1`` others."""
    return name if number == 1 else f"{name} ({number})"


def host_name(name: str, number: int = 1) -> str:
    """The ``.local`` host name of a server: letters, digits and hyphens. Letters of other scripts
    become a short hash, so that different names get different hosts."""
    letters = unicodedata.normalize("NFKD", name)
    plain = letters.encode("ascii", "ignore").decode().lower()
    label = re.sub(r"[^a-z0-9]+", "-", plain).strip("-")[: LABEL_BYTES - 2].strip("-") or "ftweb"
    others = (c for c in letters if unicodedata.category(c) in ("Lu", "Ll", "Lo", "So"))
    if any("LATIN" not in unicodedata.name(c, "") for c in others):
        digest = hashlib.sha256(letters.encode(errors="replace")).hexdigest()[:6]
        label = f"{label[: LABEL_BYTES - 9].strip('-')}-{digest}"
    return f"{label}.local." if number == 1 else f"{label}-{number}.local."


def aliases_of(key: str) -> list[str]:
    """Host names that no other class has, and that any laptop with the presenter's link knows."""
    return [f"ftweb-{key}-{number}.local" for number in range(ALIASES)]


def _cut(text: str, size: int) -> str:
    return text.encode()[:size].decode(errors="ignore")
