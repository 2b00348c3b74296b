"""A row that an app has deleted leaves the laptop, although such an app archives nothing."""

import pytest

from ftweb.bridge.backups import copies
from ftweb.bridge.backups.restore import restore
from ftweb.bridge.data.database import read_database
from tests.bridge.conftest import eventually
from tests.bridge.data.test_classes import days_pass, traces
from tests.disk.conftest import Room, add

__all__ = ["days_pass"]

SERVES_HTTP = True


def has_row(data_dir) -> bool:
    with read_database(data_dir) as database:
        return b"Lovelace" in bytes(database.machine.disk.read("notes.db"))


@pytest.mark.parametrize("wipes", ["ON", "OFF"])
async def test_a_row_is_gone_after_a_month_if_sqlite_wipes_it(
    room: Room, days_pass, monkeypatch, tmp_path, wipes
) -> None:
    monkeypatch.setattr(copies, "COPY_SECONDS", 0.05)
    data, app = room.bridge.config.data_dir, room.bridge.config.app_dir / "app.py"
    pragma = f"PRAGMA secure_delete={wipes}"
    await room.do(pragma, add("Lovelace" * 9), add("Hopper"), "commit")
    await room.bridge.stop()
    app.write_text(f"{app.read_text()}\n# Each new version adds a row to its table of starts.\n")
    await room.bridge.start()
    room.tabs.clear()
    await room.add_tab()
    (before,) = (data / "copies").glob("before-version-*.zip")
    restore(before, tmp_path / "before")
    assert has_row(tmp_path / "before")
    await room.do(pragma, "DELETE FROM notes WHERE id = 1", "commit")
    await room.bridge.stop()
    days_pass(31)
    await room.bridge.start()
    await eventually(lambda: len(list((data / "copies").iterdir())) == 1)
    assert not before.exists()
    (copy,) = copies.list_dated_copies(data)
    restore(copy, tmp_path / "restored")
    assert has_row(tmp_path / "restored") == (wipes == "OFF")
    assert traces(data, b"Lovelace") == []
