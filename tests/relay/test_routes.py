"""Shortest paths, two-way checks, claims of nodes."""

from __future__ import annotations

import random
from collections.abc import Mapping

import msgspec

from ftweb.limits import GROUP_BRIDGES
from ftweb.protocol import codec, frames
from ftweb.relay.routes import HOP_COST, RoutingTable


def node(node_id: str, since: float = 5.0) -> frames.NodeInfo:
    return frames.NodeInfo(
        node_id=node_id,
        device_id=f"device-{node_id}",
        kind="tab",
        local=False,
        visible=True,
        since=since,
        rtt=2.0,
    )


def state(
    bridge: str,
    neighbours: Mapping[str, float],
    *nodes: str,
    seq: int = 1,
    start: int = 1,
    now: float = 0.0,
) -> frames.LinkState:
    return frames.LinkState(
        bridge=bridge,
        start=start,
        seq=seq,
        node_id=f"node-{bridge}",
        epoch=1,
        now=now,
        neighbours=[frames.Neighbour(bridge=b, rtt=rtt) for b, rtt in neighbours.items()],
        nodes=[node(each) for each in nodes],
        urls=[],
    )


def test_the_cheaper_path_is_taken() -> None:
    routes = RoutingTable("a")
    routes.links({"b": 100.0, "c": 1.0})
    assert routes.update(state("b", {"a": 100.0, "c": 1.0}, "tab"), 0.0)
    assert routes.next_hop("b") == "b"
    assert routes.update(state("c", {"a": 1.0, "b": 1.0}), 0.0)
    assert routes.next_hop("b") == routes.next_hop("tab") == "c", "by way of c it is nearer"
    remote = routes.node("tab")
    assert remote is not None
    assert remote.bridge == "b"
    assert remote.info.rtt == 2.0 + 2 * (1.0 + HOP_COST)
    assert [each.bridge for each in routes.bridges] == ["c", "b"]
    routes.links({"b": 100.0})
    assert routes.next_hop("tab") == "b"
    routes.links({})
    assert routes.next_hop("tab") is None
    assert routes.node("tab") is None
    assert len(routes.ever) == 2, "what they told is kept"


def test_a_link_counts_only_if_both_ends_report_it() -> None:
    routes = RoutingTable("a")
    routes.links({"b": 1.0})
    routes.update(state("b", {"a": 1.0, "c": 1.0}), 0.0)
    routes.update(state("c", {}, "tab"), 0.0)
    assert routes.node("tab") is None
    routes.update(state("c", {"b": 1.0}, "tab", seq=2), 0.0)
    assert routes.next_hop("tab") == "b"


def test_stale_link_states_and_our_own_are_ignored() -> None:
    routes = RoutingTable("a")
    routes.links({"b": 1.0})
    assert routes.update(state("b", {"a": 1.0}, "new", seq=5, start=2), 0.0)
    assert not routes.update(state("b", {"a": 1.0}, "old", seq=4, start=2), 0.0)
    assert not routes.update(state("b", {"a": 1.0}, "old", seq=9, start=1), 0.0), "an earlier start"
    assert not routes.update(state("a", {"b": 1.0}, "old", seq=9), 0.0)
    assert set(routes.nodes) == {"new"}
    assert routes.update(state("b", {"a": 1.0}, "newer", seq=1, start=3), 0.0)
    assert set(routes.nodes) == {"newer"}


def test_a_node_belongs_to_the_latest_to_claim_it() -> None:
    routes = RoutingTable("a")
    routes.links({"b": 1.0, "c": 1.0})
    routes.update(state("b", {"a": 1.0}, "tab"), 0.0)
    routes.update(state("c", {"a": 1.0}, "tab"), 0.0)
    assert routes.next_hop("tab") == "c"
    routes.update(state("b", {"a": 1.0}, "tab", "another", seq=2), 0.0)
    assert routes.next_hop("tab") == "c", "b has not missed it yet: that is no new claim"
    routes.update(state("c", {"a": 1.0}, seq=2), 0.0)
    assert routes.next_hop("tab") == "b"
    routes.claimed_here("tab")
    assert routes.node("tab") is None, "it is ours now"
    routes.update(state("b", {"a": 1.0}, "tab", "third", seq=3), 0.0)
    assert routes.node("tab") is None, "b has still not missed it"
    routes.update(state("b", {"a": 1.0}, seq=4), 0.0)
    routes.update(state("b", {"a": 1.0}, "tab", seq=5), 0.0)
    assert routes.next_hop("tab") == "b", "and back again"
    routes.claimed_here("tab")
    routes.released_here("tab")
    assert routes.next_hop("tab") == "b"


def test_times_are_converted_to_our_clock_and_stay_stable() -> None:
    routes = RoutingTable("a")
    routes.links({"b": 1.0})
    routes.update(state("b", {"a": 1.0}, "tab", now=1_000.0), 9_000.0)
    first = routes.nodes["tab"].info.since
    assert first == 8_005.0
    routes.update(state("b", {"a": 1.0}, "tab", "x", now=2_000.0, seq=2), 10_123.0)
    assert routes.nodes["tab"].info.since == first, "or it would look like a new connection"
    routes.update(state("b", {"a": 1.0}, "tab", now=0.0, start=2), 20_000.0)
    assert routes.nodes["tab"].info.since == 20_005.0


def test_bridges_are_limited_but_unreachable_ones_make_room() -> None:
    routes = RoutingTable("a")
    for number in range(GROUP_BRIDGES):
        assert routes.update(state(f"b{number}", {"a": 1.0}), 0.0)
    routes.links({f"b{number}": 1.0 for number in range(GROUP_BRIDGES)})
    assert not routes.update(state("one too many", {}), 0.0)
    routes.links({"b0": 1.0})
    assert routes.update(state("one too many", {}), 0.0)
    assert len(routes.ever) == GROUP_BRIDGES


def test_paths_agree_with_a_naive_search() -> None:
    """On random graphs, costs match Bellman-Ford and unreachable nodes are left out."""
    chance = random.Random(4)
    for _ in range(60):
        names = [f"b{number}" for number in range(chance.randrange(2, 7))]
        cost: dict[tuple[str, str], float] = {}
        for one in names:
            for other in names:
                if one < other and chance.random() < 0.5:
                    cost[one, other] = cost[other, one] = float(chance.randrange(1, 20))
        routes = RoutingTable("b0")
        routes.links({other: cost["b0", other] for other in names if ("b0", other) in cost})
        for name in chance.sample(names, len(names)):
            there = {other: cost[name, other] for other in names if (name, other) in cost}
            routes.update(state(name, there, f"tab-{name}"), 0.0)
        best = {"b0": 0.0}
        for _ in names:
            for (one, other), price in cost.items():
                if one in best:
                    further = best[one] + price + HOP_COST
                    best[other] = min(best.get(other, further), further)
        found = {
            each.bridge: routes.nodes[f"tab-{each.bridge}"].info.rtt for each in routes.bridges
        }
        assert found == {name: total + 2.0 for name, total in best.items() if name != "b0"}


def test_the_largest_reported_round_trip_still_fits_in_a_directory() -> None:
    routes = RoutingTable("a")
    routes.links({"b": 1.0})
    said = msgspec.structs.replace(node("phone"), rtt=frames.DURATION_MOST)
    routes.update(msgspec.structs.replace(state("b", {"a": 1.0}), nodes=[said]), 0.0)
    directory = frames.Directory(nodes=routes.known_in(1), epoch=1)
    assert codec.decode(codec.encode(directory)) == directory


def test_a_history_from_before_a_partition_is_not_taken_for_news() -> None:
    def report(bridge: str, neighbours: Mapping[str, float]) -> frames.LinkState:
        history = frames.Summary(bridge=bridge, epoch=1, quorum=True)
        return msgspec.structs.replace(state(bridge, neighbours), history=history)

    routes, near, far = (
        RoutingTable("a"),
        report("b", {"a": 1.0, "c": 1.0}),
        report("c", {"b": 1.0}),
    )
    routes.links({"b": 1.0})
    assert routes.update(near, 0.0)
    assert routes.update(far, 0.0)
    routes.links({})
    routes.links({"b": 1.0})
    assert [each.history for each in routes.bridges] == [None, None]
    assert routes.update(far, 0.0), "b has never lost c, and passes its report on again"
    assert not routes.update(far, 0.0)
    assert [each.history for each in routes.bridges] == [None, far.history]
