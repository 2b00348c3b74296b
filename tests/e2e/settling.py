"""When a class has settled: its roles and its state change no more unless somebody acts."""

from collections.abc import Iterator, Mapping
from typing import Any

from ftweb.raft import Settings

LOOK = """async subnet => {
    const status = globalThis.ftweb?.status?.();
    if (!status?.hostId) return {};
    const { state } = await (await import("/ftweb/client.js")).connect();
    const isOwn = key => (key.startsWith("_") && key !== "_ftweb_alias") || key === "mine";
    const forAll = (key, value) => (isOwn(key) ? undefined : value);
    const seen = JSON.parse(JSON.stringify(state ?? null, forAll));
    return { ...status, seen, subnet: typeof RTCPeerConnection === "function" && subnet };
}"""
"""A page's status, the part of its state that everybody sees, and where it can open channels."""

type Reports = Mapping[str, Mapping[str, Any]]


def unsettled(pages: Reports, bridges: Reports) -> list[str]:
    """What is still to change, from each page's ``LOOK`` and each bridge's ``/healthz``.

    All pages must stand by, and at most one may be no member: two such have no channel.
    """
    if hostless := [f"{name} knows no host" for name, page in pages.items() if not page]:
        return hostless
    host = pages["laptop"]
    members = min(len(pages), Settings().max_tabs) + len(bridges)
    common = {"epoch": host["epoch"], "term": host["term"], "quorum": True}
    for_bridges = common | {"host": host["nodeId"], "spare": (min(members, 5) - 1) // 2}
    for_pages = common | {
        "state": "connected",
        "provisional": False,
        "ready": True,
        "pending": 0,
        "hostId": host["nodeId"],
        "participants": len(pages),
        "bridges": len(bridges),
        "members": members,
        "members that are gone": 0,
        "has the host's state": True,
    }
    nodes = {page["nodeId"] for page in pages.values()}
    subnets = [page["subnet"] for page in pages.values()]
    found = []
    for name, page in pages.items():
        facts = dict(page) | {
            "bridges": len(page["bridges"]),
            "members": len(page["successors"]),
            "members that are gone": len({*page["successors"]} - nodes - {*page["bridges"]}),
            "has the host's state": _is_same(page["seen"], host["seen"]),
        }
        peers = subnets.count(page["subnet"]) - 1 if page["subnet"] else 0
        own = {"hosting": page is host, "channels": peers}
        found += _differences(name, facts, for_pages | own)
    for name, health in bridges.items():
        found += _differences(f"the bridge on {name}", health, for_bridges)
    return found


def _is_same(seen: Any, hosts: Any) -> bool:
    """Whether a page has the host's state, but for what an alias shows only to presenters."""
    if not (isinstance(seen, dict) and isinstance(hosts, dict)):
        return seen == hosts
    own = {"_ftweb_alias", *hosts.get("_ftweb_alias", ())[:1]}
    names = seen.keys() - own
    return names == hosts.keys() - own and all(_is_same(seen[one], hosts[one]) for one in names)


def _differences(name: str, facts: Mapping[str, Any], wanted: Mapping[str, Any]) -> Iterator[str]:
    for key, value in wanted.items():
        if facts[key] != value:
            yield f"{name}: {key} is {facts[key]!r}, not {value!r}"
