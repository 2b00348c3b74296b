"""Many bridges on virtual time: what they cost, and that losses are still noticed."""

from __future__ import annotations

from collections import Counter
from itertools import pairwise

import pytest

from ftweb.limits import LINK_SILENCE_SECONDS, LINKED_BRIDGES, PAYLOAD_BYTES, ROUND_MS_PER_BRIDGE
from ftweb.protocol import codec, frames
from ftweb.relay.wire import Prepared
from ftweb.simulation.actors.cable import Plug
from ftweb.simulation.schedule.campus import Campus

BRIDGES = LINKED_BRIDGES + 2


def settled(bridges: int, clients: int = 0) -> Campus:
    campus = Campus(bridges=bridges, clients=clients)
    campus.link()
    campus.fill()
    return campus


def overhear(monkeypatch: pytest.MonkeyPatch) -> list[frames.Frame]:
    """The frames on all links from now on, without their envelopes."""
    heard: list[frames.Frame] = []
    write = Plug.write

    def note(plug: Plug, prepared: Prepared) -> None:
        frame = codec.decode(prepared.text)
        heard.append(codec.decode(bytes(frame.frame)) if type(frame) is frames.Routed else frame)
        write(plug, prepared)

    monkeypatch.setattr(Plug, "write", note)
    return heard


def test_every_vote_counts_once_though_the_host_is_killed() -> None:
    campus = Campus(bridges=BRIDGES, clients=100)
    report = campus.report()
    assert report["violation"] is None
    assert (report["votes_acknowledged"], report["host_changes"]) == (100, 1)
    for page in campus.pages:
        assert len(page.net.look("status")["bridges"]) == LINKED_BRIDGES


def test_reports_and_pings_grow_with_bridges_not_links(monkeypatch: pytest.MonkeyPatch) -> None:
    campus = settled(BRIDGES)
    heard = overhear(monkeypatch)
    campus.join(replica=False)
    campus.world.run(campus.world.now + 5_000)
    kinds = Counter(map(type, heard))
    assert kinds[frames.LinkState] == BRIDGES - 1
    assert 0 < kinds[frames.Ping] <= 5 * 8 * BRIDGES  # pinging every link would take 68 a second
    counts = {page.net.look("status")["participants"] for page in campus.pages}
    assert counts == {len(campus.pages)}


@pytest.mark.parametrize("bridges", [LINKED_BRIDGES + 1, BRIDGES])
@pytest.mark.parametrize("hosts", [False, True])
def test_all_notice_a_bridge_that_is_cut_off(bridges: int, hosts: bool) -> None:
    campus = settled(bridges)
    gone = campus.host().bridge if hosts else campus.bridges[-1]
    links = {link for bridge in campus.bridges for link in bridge.relay.links.direct}
    for cable in campus.cables:
        if gone in cable.ends:
            campus.cut_link(cable.way, up=True, down=True, lasts=4_000)
    campus.world.run(campus.world.now + 2_500 * LINK_SILENCE_SECONDS)
    for bridge in campus.bridges:
        assert bridge.relay.links.routes.size == (1 if bridge is gone else bridges - 1)
        assert links.issuperset(bridge.relay.links.direct), "no sound link was given up"
    campus.until("all have a host", lambda: all(b.relay.hosting.host for b in campus.bridges))


def test_bridges_in_a_chain_still_hear_of_one_another() -> None:
    campus = Campus(bridges=7, clients=20)
    campus.cables = [cable for cable in campus.cables if cable.ends in pairwise(campus.bridges)]
    assert campus.report()["violation"] is None
    assert {bridge.relay.links.routes.size for bridge in campus.bridges} == {7}


@pytest.mark.parametrize("padding, batches", [(0, [6]), (PAYLOAD_BYTES // 6, [2, 2, 2])])
def test_votes_of_one_bridge_travel_together(
    monkeypatch: pytest.MonkeyPatch, padding: int, batches: list[int]
) -> None:
    campus = settled(5)
    host = campus.host()
    page = next(page for page in campus.pages if page.bridge is not host.bridge)
    heard = overhear(monkeypatch)
    campus.network.weather.high = campus.network.weather.low  # they arrive in the same instant
    for number in range(6):
        page.ask({"do": "vote", "id": str(number), "padding": "🗳" * padding})
    campus.until("all are acknowledged", lambda: len(campus.history.acknowledged) == 6)
    assert [len(frame.requests) for frame in heard if type(frame) is frames.Forwards] == batches


def test_the_host_sends_entries_in_rounds(monkeypatch: pytest.MonkeyPatch) -> None:
    campus = settled(8)
    heard = overhear(monkeypatch)
    for number in range(100):
        campus.world.after(3 * number, campus.pages[0].ask, {"do": "vote", "id": str(number)})
    campus.until("all are acknowledged", lambda: len(campus.history.acknowledged) == 100)
    rafts = (frame for frame in heard if type(frame) is frames.Raft)
    batches = Counter(frame.to for frame in rafts if b'"entries":[{' in bytes(frame.body))
    assert max(batches.values()) <= 2 + 300 / (8 * ROUND_MS_PER_BRIDGE)
