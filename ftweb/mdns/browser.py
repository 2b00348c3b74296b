"""Finds servers that are published over mDNS.

- Both service types are browsed. Records are merged by GUID, and the highest (epoch, term) counts,
  since old records may remain after a takeover. Bridges ask for every record, since a forged one
  with a higher epoch would hide the real ones.
- Records are untrusted text: their length is limited, and control characters are removed.
"""

from __future__ import annotations

import asyncio
import contextlib
import unicodedata
from collections.abc import AsyncGenerator, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

from zeroconf import BadTypeInNameException, IPVersion, ServiceStateChange, Zeroconf
from zeroconf.asyncio import AsyncServiceBrowser, AsyncServiceInfo, AsyncZeroconf

from ftweb.mdns.address_watch import mdns_addresses
from ftweb.mdns.publisher import (
    DOT,
    LABEL_BYTES,
    NAMES_TRIED,
    TYPES,
    add_number,
    check_multicast,
    close,
    instance_label,
)

LOOK_SECONDS: Final = 3.0
"""How long to browse for a server."""

RESOLVE_MILLISECONDS: Final = 1500
"""How long to query for records that an announcement did not include."""


@dataclass(frozen=True, kw_only=True, slots=True)
class Found:
    """A server as it is currently advertised."""

    name: str
    guid: str
    host: str
    """Its ``.local`` name, without the last dot."""
    addresses: tuple[str, ...]
    port: int
    path: str
    epoch: int
    term: int
    node: str
    """Node id of its host; empty while there is none."""
    gone: bool = False
    """It said goodbye, or its announcements have expired."""


@dataclass(kw_only=True, slots=True)
class _Seen:
    found: Found
    services: set[tuple[str, str]] = field(default_factory=set)


async def browse(
    timeout: float | None, *, interfaces: Sequence[str] | None = None, each: bool = False
) -> AsyncGenerator[Found]:
    """Yield each server found, and again whenever something about it changes.

    Args:
        timeout: how many seconds to listen; None for ever.
        interfaces: addresses to listen on; None for those of the LAN.
        each: yield every record, even one with a lower (epoch, term).

    Raises:
        OSError: multicast does not work here at all.
    """
    queue: asyncio.Queue[tuple[str, str, ServiceStateChange]] = asyncio.Queue()

    def on_service_change(
        zeroconf: Zeroconf, service_type: str, name: str, state_change: ServiceStateChange
    ) -> None:
        queue.put_nowait((service_type, name, state_change))

    deadline = None if timeout is None else asyncio.get_running_loop().time() + timeout
    listen_on = list(await mdns_addresses(interfaces))
    check_multicast(listen_on)
    seen: dict[str, _Seen] = {}
    zeroconf = AsyncZeroconf(interfaces=listen_on, ip_version=IPVersion.V4Only)
    browser = AsyncServiceBrowser(zeroconf.zeroconf, list(TYPES), handlers=[on_service_change])
    try:
        while True:
            # The timeout must not span the yield, or it would cancel the consumer.
            async with asyncio.timeout_at(deadline):
                event = await queue.get()
            found = await _take(zeroconf, seen, *event, each=each)
            if found is not None:
                yield found
    except TimeoutError:
        return
    finally:
        await browser.async_cancel()
        await close(zeroconf)


async def find_by_name(name: str) -> Found | None:
    """Return a server that has this name, even if it was published as "name (2)"."""
    label = instance_label(name).replace(DOT, ".").casefold()
    names = {add_number(label, number) for number in range(1, NAMES_TRIED + 1)}
    with contextlib.suppress(OSError):  # no multicast here
        async with contextlib.aclosing(browse(LOOK_SECONDS, each=True)) as servers:
            async for found in servers:
                if found.name.casefold() in names and found.addresses and not found.gone:
                    return found
    return None


async def _take(
    zeroconf: AsyncZeroconf,
    seen: dict[str, _Seen],
    type_: str,
    name: str,
    change: ServiceStateChange,
    *,
    each: bool,
) -> Found | None:
    """Merge one event. Return the server to report, if any."""
    service = (type_, name)
    if change is ServiceStateChange.Removed:
        for holder in seen.values():
            if service in holder.services:
                holder.services.discard(service)
                if not holder.services and not holder.found.gone:
                    holder.found = replace(holder.found, gone=True)
                    return holder.found
        return None
    try:
        info = AsyncServiceInfo(type_, name)
    except BadTypeInNameException:
        return None  # anybody may publish anything
    if not info.load_from_cache(zeroconf.zeroconf):
        await info.async_request(zeroconf.zeroconf, RESOLVE_MILLISECONDS)
    found = _parse_service(info)
    if found is None:
        return None
    entry = seen.get(found.guid)
    if entry is None:
        seen[found.guid] = _Seen(found=found, services={service})
        return found
    entry.services.add(service)
    known = entry.found
    if known == found:
        return None
    if not each and not known.gone and (found.epoch, found.term) < (known.epoch, known.term):
        return None
    entry.found = found
    return found


def _parse_service(info: AsyncServiceInfo) -> Found | None:
    properties = info.decoded_properties
    guid = properties.get("guid")
    if not guid or len(guid) > LABEL_BYTES or info.port is None:
        return None
    return Found(
        name=_printable(info.get_name()).replace(DOT, "."),
        guid=_printable(guid),
        host=_printable((info.server or "").rstrip(".")),
        addresses=tuple(sorted(info.parsed_addresses(IPVersion.V4Only))),
        port=info.port,
        path=_printable(properties.get("path") or "/"),
        epoch=number_in(properties.get("epoch")),
        term=number_in(properties.get("term")),
        node=_printable(properties.get("node") or ""),
    )


def number_in(text: str | None) -> int:
    """Parse a number from a TXT record; 0 if it is invalid."""
    return int(text) if text and text.isascii() and text.isdigit() and len(text) < 16 else 0


def _printable(text: str) -> str:
    """Remove control characters, since this text ends up in a terminal."""
    return "".join(c for c in text if unicodedata.category(c)[0] != "C")
