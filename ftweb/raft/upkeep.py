"""Pure functions that choose the next single change of the configuration.

The goals, in order (the package docstring gives the reasons):

1. *Members*: every bridge, and at most ``max_tabs`` tabs: the leader, then by rank, one per
   device first. Dead and shunned nodes are not members, nor are those that are not ready. Within
   a class of rank, isolated tabs come last, here and below: they cannot go on without the bridge.
2. *Voters* are members that are caught up: bridges, and the best tab of each device. Hidden
   phones only if there is nobody else. Always an odd number:

   - five, at most two on a device, if three devices or more can supply them; with several bridges
     one on each device first, since then no laptop is needed;
   - else three, one on each of three devices, or with two devices bridge, tab and the other;
   - else one, a bridge if there is one.

   So with three devices or more, the loss of any one leaves a majority. A site has its own rule
   for voters (:mod:`ftweb.raft.site`).
3. *Successors*: members that are caught up, by class of rank, then uptime, then round trip. Bridges
   are last.
4. The *first host* is the first bridge laptop or presenter's device to have a member tab. It is
   named once, and ranks first whenever it is present and visible.

Voters change one at a time, and only if a majority of the new configuration answers now. If their
number is even, a dead voter is removed at once, since the smaller group needs one acknowledgement
less. If it is odd, the smaller group would need as many from fewer nodes. So, unless the set is
full, the replacement comes first, and the dead one can still help if it returns. Other voters leave
once the set is full, and only while all that stay answer, since four voters survive one loss less
than five. Two voters survive no loss, so they never wait for a third to catch up. Learners and
successors change in the same entry.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from collections.abc import Set as AbstractSet

from ftweb.limits import SITE_VOTERS
from ftweb.raft import quorum, site
from ftweb.raft.presence import PRESENTER, REMOTE_HIDDEN, rank_class
from ftweb.raft.settings import Settings
from ftweb.raft.types import (
    Configuration,
    DeviceId,
    Milliseconds,
    NodeId,
    NodeKind,
    PeerInfo,
    Record,
)

type Rank = tuple[int, bool, bool, Milliseconds, Milliseconds, NodeId]


class Situation(Record, frozen=True, kw_only=True):
    """The input to upkeep."""

    configuration: Configuration
    leader: NodeId
    infos: Mapping[NodeId, PeerInfo]
    """The directory. Members missing from it keep their place until they count as dead."""
    dead: AbstractSet[NodeId]
    shunned: AbstractSet[NodeId]
    caught_up: AbstractSet[NodeId]
    """Members that would not hold a quorum up, the leader included."""
    alive: AbstractSet[NodeId]
    """Members that answer, the leader included."""
    settings: Settings
    site_machines: int = SITE_VOTERS
    """How many durable nodes make a site."""


def next_configuration(situation: Situation) -> Configuration | None:
    """The next change, or None if none is needed or possible yet."""
    old = situation.configuration
    members = _wanted_members(situation)
    voters = _next_voters(situation, members)
    keep = set(voters)
    learners = tuple(node for node in old.members if node in members and node not in keep)
    learners += tuple(node for node in members if node not in keep and node not in learners)
    new = Configuration(
        voters=voters,
        learners=learners,
        successors=_successors(situation, set(voters + learners)),
        first_host=old.first_host or _first_host(situation, members),
        site=site.is_site(old, voters, situation.infos, fewest=situation.site_machines),
    )
    same_members = set(new.voters) == set(old.voters) and set(new.learners) == set(old.learners)
    if same_members and (new.first_host, new.site) == (old.first_host, old.site):
        awaited = set(old.members) - situation.dead if old.site else set(old.members)
        if not awaited <= situation.infos.keys() or new.successors == old.successors:
            return None
    return new


def _wanted_members(situation: Situation) -> list[NodeId]:
    """The members to have, best first. Those missing from the directory but not dead stay."""
    old = situation.configuration
    barred = (situation.dead | situation.shunned) - {situation.leader}
    waiting = [node for node in old.members if node not in situation.infos and node not in barred]
    here = [
        info
        for node, info in situation.infos.items()
        if node not in barred and (info.ready or node == situation.leader)
    ]
    here.sort(key=_sticky_rank(old.members, old.first_host, situation.leader))
    bridges = [info.node_id for info in here if info.kind is NodeKind.BRIDGE]
    tabs = [info for info in here if info.kind is NodeKind.TAB]
    places = situation.settings.max_tabs - len(waiting)
    return [*_one_per_device_first(tabs, places), *waiting, *bridges]


def _one_per_device_first(tabs: Iterable[PeerInfo], places: int) -> list[NodeId]:
    """Takes tabs in order, one per device first, then further ones of the same devices."""
    first: list[NodeId] = []
    further: list[NodeId] = []
    devices: set[DeviceId] = set()
    for info in tabs:
        (further if info.device_id in devices else first).append(info.node_id)
        devices.add(info.device_id)
    return (first + further)[: max(places, 0)]


def _sticky_rank(
    incumbents: Sequence[NodeId], first_host: str, leader: NodeId | None = None
) -> Callable[[PeerInfo], tuple[bool, Rank]]:
    """A sort key: the leader first, then by class, isolation, incumbency, uptime and round trip."""

    def key(info: PeerInfo) -> tuple[bool, Rank]:
        node = info.node_id
        return node != leader, _rank(info, first_host, is_new=node not in incumbents)

    return key


def _rank(info: PeerInfo, first_host: str, *, is_new: bool = False) -> Rank:
    found = rank_class(info, first_host)
    return found, info.isolated, is_new, info.since, info.rtt, info.node_id


# --- voters -------------------------------------------------------------------------------


def _next_voters(situation: Situation, members: Sequence[NodeId]) -> tuple[NodeId, ...]:
    """The voters after adding or removing at most one."""
    voters = situation.configuration.voters
    dead = [node for node in voters if node in situation.dead and node != situation.leader]
    are_known = all(node in situation.infos or node in dead for node in voters)
    machines = _list_machines(situation, members)
    if situation.configuration.site or len(machines) >= situation.site_machines:
        most = situation.settings.max_voters
        chosen = site.choose_site_voters(
            situation.configuration, machines, situation.alive, most=most
        )
        leader = situation.infos.get(situation.leader)
        return chosen if are_known and not (leader and leader.wants_lead) else voters
    adds: list[NodeId] = []
    drops: list[NodeId] = []
    if are_known:
        wanted = wanted_voters(situation, members, situation.caught_up)
        adds = [node for node in wanted if node not in voters]
        # The leader joins last: were it lost with only two voters, the other would be stuck.
        adds.sort(key=lambda node: node == situation.leader)
        drops = [node for node in voters if node not in wanted and node not in dead]
        may_wait = drops and len(voters) != 2
        if may_wait and len(wanted) != len(wanted_voters(situation, members, frozenset(members))):
            drops = []  # somebody is still catching up: do not shrink yet
        drops.sort(key=lambda node: _removal_order(situation, node))
    room = len(voters) < situation.settings.max_voters
    fuller = [(*voters, node) for node in adds[:1] if room and node in situation.alive]
    without_dead = [_without(voters, node) for node in dead]
    smaller = [_without(voters, node) for node in drops]
    if (adds and room) or not all(node in situation.alive for node in voters if node not in drops):
        smaller = []
    even = len(voters) % 2 == 0
    choices = without_dead + fuller + smaller if even else fuller + without_dead + smaller
    for choice in choices:
        if choice and quorum.holds(choice, situation.alive):
            return choice
    return voters


def _list_machines(situation: Situation, members: Sequence[NodeId]) -> list[NodeId]:
    """Return the durable members that can vote now, the present voters first."""
    voters, infos = situation.configuration.voters, situation.infos
    durable = [node for node in members if node in infos and infos[node].durable]
    newcomers = [node for node in durable if node in situation.caught_up and node not in voters]
    return [*(node for node in durable if node in voters), *newcomers]


def _removal_order(situation: Situation, node: NodeId) -> tuple[bool, bool, bool]:
    """Sort key for removal: unresponsive nodes first, then hidden phones, and bridges last."""
    info = situation.infos[node]
    lasting = rank_class(info) != REMOTE_HIDDEN
    return node in situation.alive, lasting, info.kind is NodeKind.BRIDGE


def _without(voters: tuple[NodeId, ...], node: NodeId) -> tuple[NodeId, ...]:
    return tuple(voter for voter in voters if voter != node)


def wanted_voters(
    situation: Situation, members: Sequence[NodeId], caught_up: AbstractSet[NodeId]
) -> list[NodeId]:
    """The voters to have, among the members that are voters or ``caught_up``."""
    old = situation.configuration.voters
    can = [
        situation.infos[node]
        for node in members
        if node in situation.infos and (node in caught_up or node in old)
    ]
    can.sort(key=_sticky_rank(old, situation.configuration.first_host))
    lasting = [info for info in can if rank_class(info) != REMOTE_HIDDEN]
    can = lasting or can
    bridges = [info for info in can if info.kind is NodeKind.BRIDGE]
    best: dict[DeviceId, PeerInfo] = {}
    for info in can:
        if info.kind is NodeKind.TAB:
            best.setdefault(info.device_id, info)
    tabs = list(best.values())
    devices = {info.device_id for info in can}
    limit = situation.settings.max_voters
    mixed = [*bridges[:1], *tabs, *bridges[1:]]
    if len(devices) >= 3:
        for size in range(limit, 3, -2):
            chosen = _choose(_voter_order(bridges, tabs), size, (size - 1) // 2)
            if chosen:
                return chosen
        grounded = {info.device_id for info in bridges}
        by_device = [info for info in tabs if info.device_id in grounded]
        by_device += bridges
        by_device += [info for info in tabs if info.device_id not in grounded]
        return _choose(by_device, min(3, limit), 1)
    if len(devices) == 2 and limit >= 3:
        chosen = _choose(mixed, 3, 2)
        if chosen:
            return chosen
    return [info.node_id for info in mixed[:1]]


def _voter_order(bridges: list[PeerInfo], tabs: list[PeerInfo]) -> list[PeerInfo]:
    """The order in which bridges and tabs become the five voters.

    A single bridge comes first, since all traffic passes through it. With several, no laptop is
    essential, so none gets a second voter while other devices can supply one. The order is then the
    best tab, the bridges of other devices, the other tabs, then the rest.
    """
    if len(bridges) < 2 or not tabs:
        return [*bridges[:1], *tabs, *bridges[1:]]
    best = tabs[0]
    others = [info for info in bridges if info.device_id != best.device_id]
    apart = {info.device_id for info in others}
    single = [info for info in tabs[1:] if info.device_id not in apart]
    rest = [info for info in (*tabs[1:], *bridges) if info not in single and info not in others]
    return [best, *others, *single, *rest]


def _choose(infos: Iterable[PeerInfo], size: int, per_device: int) -> list[NodeId]:
    """The first ``size`` with at most ``per_device`` of each device; empty if there are fewer."""
    chosen: list[NodeId] = []
    taken: dict[DeviceId, int] = {}
    for info in infos:
        count = taken.get(info.device_id, 0)
        if count < per_device and len(chosen) < size:
            taken[info.device_id] = count + 1
            chosen.append(info.node_id)
    return chosen if len(chosen) == size else []


# --- successors ---------------------------------------------------------------------------


def _successors(situation: Situation, members: AbstractSet[NodeId]) -> tuple[NodeId, ...]:
    """Who campaigns first. A member that is being waited for keeps a place before the bridges."""
    old = situation.configuration.successors
    listed = [
        node
        for node in members
        if node in situation.caught_up or node in old or node in situation.configuration.voters
    ]

    def rank(node: NodeId) -> Rank:
        info = situation.infos.get(node)
        if info is None:
            return REMOTE_HIDDEN, True, True, 0.0, 0.0, node
        return _rank(info, situation.configuration.first_host)

    return tuple(sorted(listed, key=rank))


def _first_host(situation: Situation, members: Sequence[NodeId]) -> str:
    """The device of the best member tab on a bridge's laptop or a presenter's device, or empty."""
    here = (situation.infos[node] for node in members if node in situation.infos)
    return next((info.device_id for info in here if rank_class(info) <= PRESENTER), "")
