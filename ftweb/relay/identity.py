"""Builds what a relay tells clients about itself, the host and the other bridges."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final

from ftweb.app.machine.door import DoorState
from ftweb.limits import (
    DEVICE_CHARS,
    FRAME_BYTES,
    HANDLER_SECONDS,
    JSON_DEPTH,
    JSON_KEY_CHARS,
    LINK_DEVICES,
    LINKED_BRIDGES,
    PAYLOAD_BYTES,
    PENDING_REQUESTS,
    PING_SECONDS,
    STANDBYS,
)
from ftweb.protocol import frames
from ftweb.raft.types import Record
from ftweb.relay.connection import Registry, RelayConnection

LIMITS: Final = frames.Limits(
    frame_bytes=FRAME_BYTES,
    payload_bytes=PAYLOAD_BYTES,
    json_depth=JSON_DEPTH,
    json_key_chars=JSON_KEY_CHARS,
    pending_requests=PENDING_REQUESTS,
    ping_seconds=PING_SECONDS,
    handler_seconds=HANDLER_SECONDS,
)


@dataclass(frozen=True, kw_only=True, slots=True)
class RelayInfo:
    """What a relay reports about itself. Its node id comes from its replica."""

    bridge: str
    """The bridge id, which outlives restarts and epochs. Empty for a tab that relays because no
    bridge is left; that tab's node is behind one of the connections."""
    device_id: str
    name: str
    guid: str
    bundle: str
    """The hash of the bundle that tabs load."""
    whole_bundle: str = ""
    """The same for other bridges, which serve all pages."""
    has_app: bool = False
    """It made the bundle from the app's own files."""
    laptop: str = ""
    """The machine's name, for people."""
    time_zone: str = ""
    runtime_url: str
    join_url: str
    join_code: str = ""
    sealing_key: str = ""
    sealed: Sequence[str] = ()
    """The types of message that clients seal."""
    urls: tuple[str, ...] = ()
    """Origins at which pages reach it, best first."""
    names: tuple[str, ...] = ()
    """Origins with the names that it publishes."""
    start: int = 0
    """When it started, in milliseconds since 1970."""
    sets_clock: bool = False
    """It corrects a wrong shared clock after its start (:mod:`ftweb.relay.directory`)."""
    helpers: Sequence[frames.Helper] | None = None
    """Who was allowed to host at the start (:mod:`ftweb.relay.trust`); None means any device."""
    door: DoorState = field(default_factory=DoorState)
    """The door of the bridge that this one has joined (:mod:`ftweb.relay.door`)."""
    ack: str = "quorum"
    """Whether the app allows early replies (:mod:`ftweb.relay.early`)."""
    serves_http: bool = False
    """The app has routes. They read the host's replica, so no reply may be ahead of that."""
    runs_in_tabs: bool = True
    """False for an app that only native hosts can run. No page is invited then."""
    audits: bool = False
    """It checks results (:mod:`ftweb.audit`)."""
    continues: bool = False
    """The app goes on without a quorum."""
    standbys: int = STANDBYS
    """How many devices to invite (:mod:`ftweb.relay.invitations`). With 0, no standby is
    reported."""


class Hosting(Record, frozen=True, kw_only=True):
    """Who hosts, as this bridge sees it."""

    epoch: int
    term: int
    host: str | None
    quorum: bool


def welcome(
    info: RelayInfo,
    connection: RelayConnection,
    *,
    node_id: str,
    time: int,
    door: frames.Door | None,
    notices: Sequence[frames.Notice] = (),
    may_host: bool = False,
    topics: frames.Topics | None = None,
) -> frames.Welcome:
    """Build the answer to a client's hello. ``node_id`` is the relay's current node id."""
    return frames.Welcome(
        version=frames.PROTOCOL_VERSION,
        client_id=connection.client_id,
        device_id=connection.device_id,
        presenter=connection.presenter,
        bridge=node_id,
        name=info.name,
        guid=info.guid,
        bundle=info.bundle,
        runtime=info.runtime_url,
        join_url=info.join_url if connection.presenter else "",
        join_code=info.join_code if connection.presenter else "",
        sealing_key=info.sealing_key,
        local=connection.local,
        limits=LIMITS,
        time=time,
        ticket=connection.ticket,
        door=door,
        notices=list(notices) if connection.presenter else [],
        voucher=connection.vouchers[may_host],
        names=list(info.names),
        topics=topics or {},
        time_zone=info.time_zone,
        sealed=list(info.sealed),
    )


def participants(registry: Registry, others: Sequence[frames.LinkState]) -> int:
    """Count the devices that are online at this or any other bridge, each once."""
    if not others:
        return registry.participants
    devices = {device[:DEVICE_CHARS] for device in registry.devices}
    for state in others:
        devices.update(state.devices)
    full = (state for state in others if len(state.devices) == LINK_DEVICES)
    return len(devices) + sum(max(0, state.clients - LINK_DEVICES) for state in full)


def bridges(
    info: RelayInfo, node_id: str, registry: Registry, others: Sequence[frames.LinkState]
) -> list[frames.BridgeAddress]:
    """Choose the reachable bridges to list for clients, this one first.

    If there are more than LINKED_BRIDGES, it lists those whose ids follow its own in a ring. So
    every bridge is the fallback for the same number of others.
    """
    if len(others) >= LINKED_BRIDGES:
        ring = sorted(others, key=lambda state: (state.bridge < info.bridge, state.bridge))
        others = ring[: LINKED_BRIDGES - 1]
    own = frames.BridgeAddress(node_id=node_id, urls=list(info.urls), clients=len(registry))
    return [
        own,
        *(
            frames.BridgeAddress(node_id=state.node_id, urls=state.urls, clients=state.clients)
            for state in others
        ),
    ]
