"""Faults of leaders: changes of the voters, short reigns, leaders that hear nobody.

Raft's subtle rules concern what one leader leaves to the next. Random faults rarely test these
rules, so two of the faults here are sequences (see
:func:`ftweb.simulation.schedule.plan.short_reigns`).
"""

from __future__ import annotations

from ftweb.protocol import frames
from ftweb.raft import Configuration, Role, quorum
from ftweb.simulation.actors.node import SimulatedNode
from ftweb.simulation.schedule.plan import Fault, pick
from ftweb.simulation.schedule.room import SimulatedRoom


def voters_change(room: SimulatedRoom, fault: Fault, *, of: SimulatedNode | None = None) -> bool:
    """Make every node that thinks it leads, or only ``of``, add or remove one voter."""
    changed = False
    for node in room.nodes() if of is None else [of]:
        core = node.replica.node
        if core.role is Role.LEADER and not node.process.frozen:
            new = _add_or_remove_voter(room, node, fault)
            if new is not None and core.change_configuration(new, node.process.monotonic()):
                node.need_turn()
                changed = True
    return changed


def _add_or_remove_voter(
    room: SimulatedRoom, leader: SimulatedNode, fault: Fault
) -> Configuration | None:
    """Add or remove a voter. As in upkeep, a new voter must already know that it is a member. Nodes
    ignore unknown candidates, so the group could otherwise wait for ever."""
    old = leader.replica.node.configuration
    alive = {node.replica.node_id for node in room.nodes()}
    able = {
        node.replica.node_id
        for node in room.nodes()
        if node.replica.epoch == leader.replica.epoch
        and node.replica.node.role is not Role.OBSERVER
    }
    others = sorted(able.difference(old.voters))
    if others and (len(old.voters) == 1 or fault.y < 0.5):
        voters = (*old.voters, pick(others, fault.x) or others[0])
    elif len(old.voters) > 1:
        gone = pick(old.voters, fault.x)
        voters = tuple(voter for voter in old.voters if voter != gone)
    else:
        return None
    if room.plan.careful and not quorum.holds(voters, alive):
        return None
    learners = tuple(node for node in old.members if node not in voters)
    successors = (*old.successors, *(node for node in voters if node not in old.successors))
    return Configuration(
        voters=voters, learners=learners, successors=successors, first_host=old.first_host
    )


def deaf_leader(room: SimulatedRoom, fault: Fault) -> bool:
    """Drop consensus messages to the leader, but not those from it."""
    leader = room.leader()
    if leader is None:
        return False
    return room.sever(
        {(name, leader.id) for name in room.names() if name != leader.id}, fault.lasts
    )


def short_reigns(room: SimulatedRoom, fault: Fault) -> bool:
    """Mute each leader after a few messages, and tell the others that it is gone. In the hasty
    variant (45 % of cases) it sends fewer, and nearly always changes the voters."""
    if room.world.mute is not None:
        return False
    hasty = fault.x >= 0.55
    left: dict[tuple[str, int, int], int] = {}

    def mute(node: SimulatedNode) -> bool:
        core = node.replica.node
        if core.role is not Role.LEADER:
            return False
        reign = node.id, node.replica.epoch, core.term
        if reign not in left:
            draw = room.world.random.random
            left[reign] = int(draw() ** (2 if hasty else 1) * 12)
            room.world.after(5.0 + 40.0 * draw(), _tell_lost, room, node.id)
            if draw() < (0.9 if hasty else 0.6):  # before anything in its term is committed
                change = Fault(at=0.0, kind="voters change", x=draw(), y=draw())
                room.world.after(3.0 * draw(), voters_change, room, change)
        left[reign] -= 1
        if left[reign] == -1:
            room.world.counts["reign cut short"] += 1
            room.world.say(f"{node.id} leads in term {core.term}, and is silent from now on")
        return left[reign] < 0

    def end() -> None:
        room.world.mute = None

    room.world.mute = mute
    room.world.after(fault.lasts, end)
    return True


def rival_changes(room: SimulatedRoom, fault: Fault) -> bool:
    """Two leaders change the voters, each heard by few; then the first one leads again. This tests
    Ongaro's fix for single-server changes (raft-dev, 10 July 2015): with four voters, 1 adds 5, 2
    removes 1, and then {2, 3} and {1, 4, 5} are disjoint majorities."""
    first = room.leader()
    if first is None or room.world.mute is not None:
        return False
    if len(first.replica.node.configuration.voters) % 2:
        voters_change(room, Fault(at=0.0, kind="voters change", x=fault.x, y=0.9))
    for after in range(1, 60):  # as soon as there are four, before upkeep makes them five again
        room.world.after(float(after), _rivals, room, first, fault)
    return True


def _rivals(room: SimulatedRoom, first: SimulatedNode, fault: Fault) -> None:
    old = first.replica.node.configuration.voters
    if room.world.mute is not None or len(old) % 2 or first is not room.leader():
        return
    if first.replica.node_id not in old:
        return
    if not voters_change(room, Fault(at=0.0, kind="voters change", x=fault.x, y=0.0), of=first):
        return
    second: SimulatedNode | None = None

    def mute(node: SimulatedNode) -> bool:
        nonlocal second
        if node is first:
            return True
        if second is None and node.replica.node.role is Role.LEADER and node.id in old:
            second = node
            third = pick([voter for voter in old if voter not in (first.id, node.id)], fault.y)
            there = {node.id, third or node.id}
            here = [name for name in room.names() if name not in there]
            pairs = {(a, b) for a in here for b in there} | {(b, a) for a in here for b in there}
            room.sever(pairs, fault.lasts)
            room.world.after(0.0, change)
        return False

    def change() -> None:
        assert second is not None
        x = (old.index(first.replica.node_id) + 0.5) / len(old)
        voters_change(room, Fault(at=0.0, kind="voters change", x=x, y=0.9), of=second)

    def swap() -> None:
        room.world.mute = None
        if second is not None:
            room.world.say(f"{first.id} is heard again, {second.id} by few")
            _tell_lost(room, second.id)

    room.world.mute = mute
    room.world.after(5.0, _tell_lost, room, first.id)
    room.world.after(250.0, swap)


def _tell_lost(room: SimulatedRoom, about: str) -> None:
    for node in room.nodes():
        if node.id != about:
            node.process.do(node.replica.receive, frames.Lost(node_id=about))
