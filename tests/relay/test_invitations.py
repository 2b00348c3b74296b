"""Who is invited to stand by, on virtual time."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from types import SimpleNamespace
from typing import Any, cast

import pytest

from ftweb.limits import BOOT_SECONDS
from ftweb.protocol import frames
from ftweb.relay.connection import LocalNode, Registry, RelayConnection
from ftweb.relay.invitations import HEAD_START_SECONDS, SLOW_MS, Invitations
from ftweb.relay.trust import Trust
from ftweb.relay.wire import Wire
from ftweb.simulation.world.world import Process, World
from tests.relay.test_directory import Paper


class Hall:
    """Pages at one bridge."""

    def __init__(self, places: int, helpers: list[frames.Helper] | None = None) -> None:
        self.world = World(0)
        self.registry = Registry()
        self.elsewhere: list[Any] = []
        self.routes = SimpleNamespace(partners=[])
        without_log = SimpleNamespace(node=SimpleNamespace(last_index=0))
        self.invitations = Invitations(
            places=places,
            registry=self.registry,
            trust=Trust(helpers, cast(Any, without_log)),
            loop=cast(asyncio.AbstractEventLoop, Process(self.world, "bridge", lambda: None)),
            reach=SimpleNamespace(routes=self.routes, elsewhere=lambda: self.elsewhere),
        )
        self._pages = 0

    def join(self, said: dict[str, bool] | None = None, **fields: Any) -> RelayConnection:
        self._pages += 1
        names = dict.fromkeys(("client_id", "device_id", "address"), str(self._pages))
        usual: dict[str, Any] = {"presenter": False, "local": False, "last_heard": float("inf")}
        page = RelayConnection(wire=cast(Wire, Paper()), **(usual | names | fields))
        self.registry.add(page)
        self.invitations.volunteer(page, frames.Volunteer(**{"visible": True, **(said or {})}))
        return page

    def fill(self, count: int, **fields: Any) -> list[RelayConnection]:
        return [self.join(**fields) for _ in range(count)]

    def leave(self, page: RelayConnection) -> None:
        self.invitations.leave(page)
        self.registry.remove(page)

    def invited(self, seconds: float = 1.0) -> list[RelayConnection]:
        """Let time pass, and return the invited pages."""
        self.world.run(self.world.now + seconds * 1000)
        return [page for page in self.registry if frames.Invite() in cast(Paper, page.wire).frames]

    def boot(self) -> list[RelayConnection]:
        """Start the nodes of invited pages until no new page is invited."""
        while loading := [page for page in self.invited() if page.node is None]:
            for page in loading:
                page.count_node_start(0)
                node = LocalNode(node_id=page.client_id, visible=True, since=0.0)
                self.registry.add_node(page, node)
        return self.invited()


def test_a_dozen_of_four_hundred_are_invited_and_one_that_leaves_is_replaced() -> None:
    hall = Hall(12)
    pages = hall.fill(400)
    assert hall.boot() == pages[:12] == hall.invited(2 * BOOT_SECONDS)
    hall.leave(pages[0])
    assert hall.boot() == pages[1:13]


def test_in_a_small_class_all_are_invited_and_then_no_timer_runs() -> None:
    hall = Hall(12)
    pages = [*hall.fill(11, address="router"), hall.join({"visible": False})]
    assert hall.invited(0) == pages
    events = hall.world.events
    hall.invited(60)
    assert hall.world.events == events


def test_tabs_of_one_device_share_a_place() -> None:
    hall = Hall(2)
    tabs = hall.fill(3, device_id="ada", address="ada")
    bob, _ = hall.fill(2)
    assert hall.boot() == [*tabs, bob]


def test_presenters_and_the_laptop_need_no_free_place() -> None:
    hall = Hall(1)
    first, _ = hall.fill(2)
    hall.boot()
    late = [hall.join(presenter=True), *hall.fill(2, local=True)]
    assert hall.invited() == [first, *late]


def test_the_first_host_has_a_head_start_but_is_not_waited_for() -> None:
    hall = Hall(3)
    phone, laptop = hall.join(), hall.join(local=True)
    assert hall.invited(HEAD_START_SECONDS - 0.1) == [laptop]
    assert hall.invited(0.2) == [phone, laptop]


def test_the_best_come_first() -> None:
    hall = Hall(1)
    hidden = hall.join({"visible": False})
    slow, plain, cached = hall.join(rtt=2 * SLOW_MS), hall.join(), hall.join({"cached": True})
    for page in (cached, plain, slow, hidden):
        assert hall.invited() == [page]
        hall.leave(page)


@pytest.mark.parametrize("said", [{"cached": True}, {"invited": True}])
def test_one_address_cannot_take_the_places_of_others(said: dict[str, bool]) -> None:
    hall = Hall(4)
    hall.fill(50, said=said, address="prankster")
    hall.boot()
    honest = hall.fill(10)
    assert [page for page in hall.boot() if page in honest] == honest[:3]


def test_pages_that_never_come_up_are_replaced_a_few_at_a_time() -> None:
    hall = Hall(4)
    pages = hall.fill(20)
    assert hall.invited(BOOT_SECONDS - 1) == pages[:4]
    for page in pages[:4]:  # volunteering again gains no time
        hall.invitations.volunteer(page, frames.Volunteer(visible=True, invited=True))
    assert hall.invited(BOOT_SECONDS) == pages[:6]
    assert hall.invited(BOOT_SECONDS) == pages[:8]


@pytest.mark.parametrize(
    "weaken",
    [
        lambda page: setattr(page.node, "visible", False),
        lambda page: setattr(page, "rtt", 2 * SLOW_MS),
        lambda page: setattr(page, "last_heard", -60),
    ],
    ids=["hidden", "slow", "silent"],
)
def test_a_doubtful_device_is_replaced_before_it_goes(
    weaken: Callable[[RelayConnection], None],
) -> None:
    hall = Hall(4)
    pages = hall.fill(20)
    weaken(hall.boot()[0])
    assert hall.boot() == pages[:5]
    for _ in range(5):
        for page in hall.boot():
            weaken(page)
    assert hall.boot() == pages[:8], "at most twice the places"


def test_a_group_that_shrinks_gets_more_than_it_has_lost() -> None:
    hall = Hall(6)
    pages = hall.fill(20)
    for page in hall.boot()[:4]:
        hall.leave(page)
    assert hall.boot() == pages[4:12]


def test_an_invitation_from_before_a_restart_keeps_its_place() -> None:
    hall = Hall(3)
    hall.fill(2, said={"invited": True})
    pages = hall.fill(5)
    assert hall.invited() == pages[:1]


def test_bridges_share_the_places() -> None:
    hall = Hall(6)
    pages = hall.fill(10)
    for devices, here in ((6, 3), (2, 4), (0, 6)):
        hall.routes.partners = ["another"]
        hall.elsewhere = [SimpleNamespace(kind="tab", device_id=n) for n in range(devices)]
        assert hall.boot() == pages[:here]


def test_with_trusted_hosting_only_admitted_devices_are_invited() -> None:
    hall = Hall(1, [frames.Helper(device_id="ada", number=1, trusted=True)])
    hall.join()
    hall.join(local=True)
    allowed = [hall.join(presenter=True), hall.join(device_id="ada")]
    assert hall.boot() == allowed
