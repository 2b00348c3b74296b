"""What a phone must not carry from one laptop's history into another's. Few terms come to that."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from ftweb.bridge.backups.set_aside import read_set_aside_records
from ftweb.bridge.base.config import new_identity, save_identity
from ftweb.rejoin.recall import RequestRecovery
from ftweb.simulation.actors.page import SimulatedPage
from ftweb.simulation.term.school import School
from ftweb.simulation.term.surroundings import surroundings
from ftweb.simulation.term.timetable import Timetable
from ftweb.simulation.world.world import World


@pytest.fixture
def school() -> Iterator[School]:
    """Two laptops that have lost each other. The second has the quorum, and a phone."""
    world = World(1)
    with surroundings(world, 1) as root:
        timetable = Timetable(seed=1, continues=True, compact_entries=1_000, lessons=())
        school, identity = School(world, timetable, root), new_identity()
        for laptop in school.laptops[:2]:
            save_identity(laptop.folder, identity)
            school.switch_on(laptop)
        school.open(school.on[1], "phone")
        school.pause(3_000.0)
        school.split(school.on[0])
        do(school, school.presenter(), "question")
        yield school
        for laptop in school.laptops:
            laptop.disk.close()


def do(school: School, page: SimulatedPage, kind: str) -> None:
    page.ask({"do": kind, "name": f"{kind} at {page.bridge.name}"})
    assert school.world.run(school.world.now + 60_000.0, enough=lambda: not page.pending)


@pytest.mark.parametrize("fixed", [True, False])
def test_a_phone_does_not_finish_a_class_again_at_another_laptop(school, monkeypatch, fixed):
    if not fixed:
        monkeypatch.setattr(RequestRecovery, "_may_have_bridge", lambda self, epoch: False)
    first, second = school.on
    presenter = school.open(second, second.name)
    school.wait("hand-over", lambda: presenter.hosting)
    do(school, presenter, "question")
    monkeypatch.setattr(second._archivist, "_round", lambda: None)  # it stops before that
    do(school, presenter, "class")
    school.pause(500.0)
    school.switch_off(second)
    school.pause(10_000.0)
    assert ("question at laptop-A" in str(first.state()["class"])) == fixed, "its own class goes on"
    assert [case.kind for case in read_set_aside_records(first.folder).values()] == [
        "requests"
    ] * fixed


@pytest.mark.parametrize("fixed", [True, False])
def test_a_restarted_laptop_takes_nothing_from_a_rival_history(school, monkeypatch, fixed):
    if not fixed:
        monkeypatch.setattr(
            RequestRecovery, "_save_ignored", lambda self, epochs: setattr(self, "_ignored", epochs)
        )
    first, second = school.on
    do(school, school.presenter(), "class")
    do(school, presenter := school.open(second, second.name), "class")
    school.split(None)
    school.meet(decides=False)
    assert school.world.counts["a choice is left open"]
    do(school, presenter, "question")
    first.crash()
    school.switch_off(second)
    school.pause(20_000.0)
    assert ("question at laptop-B" not in str(first.state())) == fixed


def test_nor_does_a_laptop_that_was_restored_from_a_backup(school):
    first, second = school.on
    do(school, school.presenter(), "class")
    do(school, presenter := school.open(second, second.name), "class")
    school.split(None)
    school.meet(decides=False)
    do(school, presenter, "question")
    school.switch_off(first)
    first.move()
    school.switch_on(first)
    school.switch_off(second)
    school.pause(20_000.0)
    assert "question at laptop-B" not in str(first.state())
