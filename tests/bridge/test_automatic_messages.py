"""What a page sends by itself is no work when two laptops meet. The bridges are real."""

import pytest

from ftweb.bridge.backups.set_aside import read_set_aside_records
from tests.bridge.conftest import PATIENCE
from tests.bridge.laptops import WEEK, files_of, hosting
from tests.bridge.test_bridges import on_phones
from tests.bridge.test_returning import laptops, meet, saved

__all__ = ["laptops", "on_phones"]


async def open_repaired_laptop(bridge, prefix):
    """Sends what the page would: the class's list, and the end of the idle class."""
    await bridge.start()
    async with hosting(bridge) as teacher:
        run, changes = teacher.state["run"]["id"], {"s1": {"name": "Ada"}}
        await teacher.send({"type": f"{prefix}put_students", "run": run, "changes": changes})
        await teacher.send({"type": f"{prefix}end_idle_run"})
        await teacher.wait_for(files_of, PATIENCE)
    await bridge.stop()


async def test_merely_opening_a_repaired_laptop_makes_no_conflict(laptops):
    await laptops.share_a_lesson()
    laptops.wait(WEEK)
    taught = await laptops.teach_alone(laptops.first)
    laptops.wait(WEEK)
    await open_repaired_laptop(laptops.second, "automatic:")
    assert (await meet(laptops))["_archive"] == taught["_archive"]
    for bridge in (laptops.first, laptops.second):
        assert not read_set_aside_records(bridge.config.data_dir)


@pytest.mark.parametrize("prefix, changes", [("automatic:", 0), ("", 2)])
async def test_only_what_a_person_sends_moves_the_count_and_the_date(laptops, prefix, changes):
    await laptops.share_a_lesson()
    before = saved(laptops.first.config.data_dir).lineage.work.last
    laptops.wait(WEEK)
    await open_repaired_laptop(laptops.first, prefix)
    work = saved(laptops.first.config.data_dir).lineage.work
    assert work.last.count - before.count == changes
    assert (work.last.at > before.at) == bool(changes)
    assert (work.archived_at > before.at) != bool(changes)
