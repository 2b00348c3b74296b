"""Each packet arrives once from every server."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest
from nacl.secret import SecretBox

from ftweb.bridge.nats.endpoint import RECENT_PACKETS, Endpoint


def make_packets(count: int) -> list[bytes]:
    packets: list[bytes] = []
    sender: Any = Endpoint([], "token")
    sender._clients = [SimpleNamespace(publish=lambda _, packet: packets.append(bytes(packet)))]
    for _ in range(count):
        sender.announce()
    return packets


async def test_a_copy_of_a_recent_packet_is_not_decrypted(monkeypatch: pytest.MonkeyPatch) -> None:
    decrypted, decrypt = [], SecretBox.decrypt
    monkeypatch.setattr(
        SecretBox, "decrypt", lambda box, packet: decrypted.append(packet) or decrypt(box, packet)
    )
    receiver, packets = Endpoint([], "token"), make_packets(RECENT_PACKETS + 1)
    for packet in [*packets, *reversed(packets)]:
        receiver.on_message(packet)
    assert decrypted == [*packets, packets[0]]
    assert receiver.events.qsize() == len(packets)


async def test_a_damaged_copy_does_not_keep_the_packet_out() -> None:
    receiver, (packet,) = Endpoint([], "token"), make_packets(1)
    receiver.on_message(packet[:-1])
    assert receiver.events.empty()
    receiver.on_message(packet)
    assert receiver.events.qsize() == 1
