"""Passes on the signals that open data channels between tabs, with their sender and address.

- An offer goes to the client of a node, and an answer goes to a client, here or at another bridge.
  Only a client's own bridge knows where it is, so answers go to all bridges. An offer without a
  receiver is refused, so that its sender need not wait; other such signals are dropped.
- The relay vouches for the sender. The descriptions contain fingerprints of the keys that encrypt
  the channel, so a channel is as trustworthy as the relay that passed them on.
- Browsers write ``<uuid>.local`` instead of an address, which only multicast resolves, and many
  networks block that. The relay sees the real address, and adds a copy of each such candidate with
  that address and the same port. The name stays too, since behind a router that rewrites addresses
  the relay sees a different one.
- A client that is far behind with reading gets no signals. Otherwise anybody could have it
  disconnected as a slow reader.
"""

from __future__ import annotations

from collections.abc import Sequence

import msgspec

from ftweb.limits import SIGNAL_ADDRESSES, SIGNAL_BACKLOG_BYTES, SIGNAL_CANDIDATES, SIGNAL_CHARS
from ftweb.protocol import codec, frames
from ftweb.relay.connection import Registry, RelayConnection
from ftweb.relay.links import Links

_PREFIX = "a=candidate:"
_ADDRESS = 4
"""The place of the address among the fields of a candidate (RFC 8839, section 5.1)."""


def route(
    signal: frames.Signal, sender: RelayConnection, registry: Registry, links: Links | None = None
) -> None:
    """Pass a client's signal on."""
    receiver = registry.with_node(signal.to) or registry.client(signal.to)
    node = sender.node
    filled = msgspec.structs.replace(
        signal,
        sdp=with_addresses(signal.sdp, sender.addresses),
        source=sender.source,
        node_id=None if node is None else node.node_id,
    )
    if receiver is not None and receiver is not sender:
        deliver(filled, registry)
    elif signal.kind != "offer":
        if receiver is None and links is not None:
            links.broadcast(filled)
    elif receiver is sender or links is None or not links.send(signal.to, codec.encode(filled)):
        sender.send(frames.Signal(to=sender.client_id, link=signal.link, kind="refuse"))


def deliver(signal: frames.Signal, registry: Registry) -> None:
    """Deliver a signal for whose sender this relay, or another bridge, vouches."""
    receiver = registry.with_node(signal.to) or registry.client(signal.to)
    if receiver is not None and receiver.wire.backlog <= SIGNAL_BACKLOG_BYTES:
        receiver.send(signal)


def with_addresses(sdp: str, addresses: Sequence[str]) -> str:
    """Add a copy of each hidden candidate for each real address, unless that is too long."""
    lines: list[str] = []
    hidden = 0
    for line in sdp.split("\r\n"):
        fields = line.split(" ")
        if (
            line.startswith(_PREFIX)
            and len(fields) > _ADDRESS
            and fields[2].lower() == "udp"
            and fields[_ADDRESS].endswith(".local")
            and hidden < SIGNAL_CANDIDATES
        ):
            hidden += 1
            for address in addresses[:SIGNAL_ADDRESSES]:
                lines.append(" ".join([*fields[:_ADDRESS], address, *fields[_ADDRESS + 1 :]]))
        lines.append(line)
    filled = "\r\n".join(lines)
    return filled if len(filled) <= SIGNAL_CHARS else sdp
