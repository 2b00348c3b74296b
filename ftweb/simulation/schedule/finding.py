"""Faults after which the class has to find a laptop. No acknowledged request is excused."""

from __future__ import annotations

from typing import Final

from ftweb.simulation.actors.page import SimulatedPage
from ftweb.simulation.schedule.plan import Fault, pick
from ftweb.simulation.schedule.room import SimulatedRoom
from ftweb.simulation.schedule.rough import LOOK, what_splits

FOUND: Final = 5_000.0
"""Milliseconds from the name resolving, or the address being typed, until there is one class."""

RESCUED: Final = 15_000.0
GATHER: Final = 1_500.0


def _phones(room: SimulatedRoom) -> list[SimulatedPage]:
    return [page for page in room.pages if not page.local]


def _show_the_way(room: SimulatedRoom, fault: Fault) -> None:
    """One phone resolves the name, or its owner types the address."""
    page = pick([one for one in _phones(room) if not one.process.frozen], fault.x)
    if page is not None and room.world.random.random() < 0.5:
        page.resolves_names = True
    elif page is not None:
        page.type_address(room.bridge.address)


def _expect_one_class(room: SimulatedRoom, after: float, within: float) -> None:
    def what_is_wrong() -> str:
        if not room.bridge.running:
            return "no bridge runs"
        lost = [page for page in room.pages if room.bridge.registry.client(page.client_id) is None]
        if lost:
            return f"{lost[0].client_id} has not found the bridge"
        return what_splits(room, "connected", "provisional")

    room.expect(after, within, "one class", what_is_wrong)


def _switch_off(room: SimulatedRoom) -> None:
    room.bridge.crash()
    for page in list(room.pages):
        if page.local:
            page.vanish()


def laptop_moves(room: SimulatedRoom, fault: Fault) -> bool:
    """It goes on at another address, wakes there, or starts again on another port."""
    bridge, world = room.bridge, room.world
    if fault.y < 0.3:
        bridge.crash()
        world.after(fault.lasts * world.random.random(), room.restart_bridge)
    bridge.move()
    if fault.y > 0.7:
        for process in (bridge.process, *(page.process for page in room.pages if page.local)):
            process.freeze()
            world.after(fault.lasts, process.thaw)
    room.divide({page for page in room.pages if page.local})
    world.after(fault.lasts, room.unite)
    world.after(fault.lasts, _show_the_way, room, fault)
    _expect_one_class(room, fault.lasts, FOUND)
    return True


def laptop_is_replaced(room: SimulatedRoom, fault: Fault) -> bool:
    """``ftweb rescue`` runs on an empty laptop. Perhaps only one member is awake by then."""
    bridge, world = room.bridge, room.world

    def listen() -> None:
        members = [one for one in _phones(room) if one.node and one.node.replica.node.last_index]
        if fault.y < 0.3:
            awake = pick(members, fault.x)
            for page in _phones(room):
                if page is not awake:
                    page.lock(hidden=True, frozen=False, stops=True)
                    world.after(
                        (RESCUED - FOUND) * world.random.random() ** (3 * fault.y), wake, page
                    )
        bridge.collected = []
        _show_the_way(room, fault)
        look()

    def wake(page: SimulatedPage) -> None:
        page.resolves_names = True  # its channels may have ended meanwhile
        page.wake()

    def look() -> None:
        world.after(*((GATHER, take) if bridge.collected else (LOOK, look)))

    def take() -> None:
        bridge.replace_laptop(max(bridge.collected or (), key=lambda copy: copy.progress).saved)

    if world.random.random() < 0.5:
        _switch_off(room)  # the sockets close
    bridge.move()
    _switch_off(room)
    world.after(fault.lasts, listen)
    _expect_one_class(room, fault.lasts, RESCUED)
    return True


def all_tabs_close(room: SimulatedRoom, fault: Fault) -> bool:
    """The phones go on alone, and are closed. They are opened again when the laptop is back."""
    world = room.world

    def close() -> None:
        room.lan.in_memory.clear()
        for page in _phones(room):
            (page.leave if world.random.random() < fault.x else page.crash)()
            world.after(1_000.0 + 8_000.0 * fault.y * world.random.random(), reopen, page)
        world.after(500.0, room.restart_bridge)

    def reopen(page: SimulatedPage) -> None:
        room.join(device=page.device, replica=page.has_replica)

    def describe_held_requests() -> str:
        holders = [page.device for page in room.pages if room.lan.stores.get(page.device)]
        return f"{holders} keep requests" if holders else ""

    _switch_off(room)
    world.after(fault.lasts, close)
    _expect_one_class(room, fault.lasts + 9_100.0, FOUND)
    room.expect(fault.lasts + 9_100.0, FOUND, "handed in", describe_held_requests)
    return True
