"""Data channels on a network that blocks multicast.

Browsers hide their addresses behind ``<uuid>.local`` names, which only mDNS resolves. The bridge
fills in the real address, so channels still open.
"""

from __future__ import annotations

from typing import Any

from tests.e2e.classroom import Classroom
from tests.e2e.ledger import voting
from tests.e2e.scenes import LEDGER, scene
from tests.lan.lan import Lan


def without_multicast() -> Lan:
    lan = Lan()
    for name in ("laptop", "phone1", "phone2", "phone3"):
        lan.host(name).block_multicast()  # before any page can have asked for a name
    return lan


pytestmark = scene(LEDGER, lan=without_multicast, spoils=True)


DESCRIBE = """async remote => {
    const mine = (globalThis.byHand ??= new RTCPeerConnection());
    if (remote === null) mine.createDataChannel("by hand");
    else await mine.setRemoteDescription(remote);
    await mine.setLocalDescription();
    while (mine.iceGatheringState !== "complete")
        await new Promise(done =>
            mine.addEventListener("icegatheringstatechange", done, { once: true }));
    return mine.localDescription.toJSON();
}"""
"""Creates the test's own peer connection, and returns its description with all candidates."""

FILL_IN = """async ([address, description]) => {
    for (const line of description.sdp.split("\\r\\n").filter(l => l.startsWith("a=candidate:"))) {
        const candidate = line.slice(2).replace(/[^ ]+\\.local/, address);
        await byHand.addIceCandidate({ candidate, sdpMLineIndex: 0 });
    }
}"""
"""What the bridge does for its pages."""


def _candidates(description: dict[str, Any]) -> list[str]:
    """The addresses that a description offers."""
    lines = description["sdp"].splitlines()
    return [line.split(" ")[4] for line in lines if line.startswith("a=candidate:")]


async def test_channels_open_where_no_name_can_be_resolved_and_carry_votes_without_a_bridge(
    classroom: Classroom,
) -> None:
    """As a control, a hand-made connection that uses the offered names must stay closed."""
    one, other, _ = classroom.phone_tabs
    offer = await one.evaluate(DESCRIBE, None)
    answer = await other.evaluate(DESCRIBE, offer)
    for description in (offer, answer):
        assert _candidates(description)
        assert all(name.endswith(".local") for name in _candidates(description))
    await one.evaluate("answer => byHand.setRemoteDescription(answer)", answer)

    async with voting(classroom, classroom.phone_tabs, interval=100, reader=one) as outcome:
        for tab in classroom.phone_tabs:
            await tab.until("votes.acknowledged.length >= 10")
        classroom.bridge.kill()
        gone = await classroom.kill_browser(classroom.presenter)
        for tab in classroom.phone_tabs:
            await tab.until("s.state === 'no-bridge' && s.quorum && s.participants === 3")
            await tab.until("votes.acknowledged.some(([, sent]) => sent > x)", argument=gone + 2000)
    outcome.assert_exactly_once()

    assert await one.evaluate("byHand.iceConnectionState") in ("new", "checking")
    # It opens once it has a real address.
    await one.evaluate(FILL_IN, [other.holder.host.address, answer])
    await one.until("byHand.iceConnectionState === 'connected'")
