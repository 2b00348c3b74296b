"""Which dated copies are taken and kept."""

import time

from ftweb.bridge.backups import copies
from ftweb.bridge.backups.copies import add_copy, drop_expired, find_newest_copy, list_dated_copies
from ftweb.bridge.replica.sqlite import SqliteStorage
from tests.bridge.conftest import Bridge, eventually


def take(data, monkeypatch, *days):
    strftime = time.strftime
    SqliteStorage(data / "database").close()
    for day in days:
        when = time.strptime(day, "%Y-%m-%d")
        with monkeypatch.context() as patch:
            patch.setattr(time, "strftime", lambda text, when=when: strftime(text, when))
            add_copy(data, database=data / "database", saves=1)
    return [path.name[:17] for path in list_dated_copies(data)]


def test_many_restarts_do_not_push_out_earlier_days(tmp_path, monkeypatch):
    weeks = [f"2026-11-{day:02}" for day in (2, 9, 16, 16, 23, 30)]
    assert take(tmp_path, monkeypatch, *weeks, *["2026-12-07"] * 6) == [
        *(f"0000{number}-2026-12-07" for number in (12, 11, 10)),
        *("000006-2026-11-30", "000005-2026-11-23", "000004-2026-11-16", "000002-2026-11-09"),
    ]


def test_a_copy_with_a_wrong_date_does_not_stay_the_newest(tmp_path, monkeypatch):
    assert take(tmp_path, monkeypatch, "2027-12-07", "2026-12-07")[0] == "000002-2026-12-07"


def left_on(day, data, monkeypatch):
    monkeypatch.setattr(
        time, "time", lambda: time.mktime(time.strptime(f"{day} 12", "%Y-%m-%d %H"))
    )
    drop_expired(data)
    return sorted(path.name[:6] for path in (data / "copies").iterdir())


def test_copies_expire_but_not_a_backup_that_somebody_put_there(tmp_path, monkeypatch):
    take(tmp_path, monkeypatch, "2026-11-02", "2026-11-03", "2026-11-30")
    for name in ("before-version-2-2026-11-02-080000-mine.zip", "backup-2026-01-01-0800.zip"):
        (tmp_path / "copies" / name).touch()
    assert len(left_on("2026-12-01", tmp_path, monkeypatch)) == 5
    assert left_on("2026-12-02", tmp_path, monkeypatch) == ["000002", "000003", "backup", "before"]


def test_a_wrong_clock_never_deletes_the_last_good_copy(tmp_path, monkeypatch):
    take(tmp_path, monkeypatch, "2026-11-02", "2026-11-03", "2026-11-04")
    assert len(left_on("1970-01-02", tmp_path, monkeypatch)) == 3
    take(tmp_path, monkeypatch, "1970-01-02")
    list_dated_copies(tmp_path)[0].write_bytes(b"PK")
    assert left_on("2036-01-01", tmp_path, monkeypatch) == ["000003"]


async def test_a_running_bridge_copies_what_has_changed(config, monkeypatch):
    monkeypatch.setattr(copies, "COPY_SECONDS", 0.05)
    bridge = Bridge(config)
    await bridge.start()
    try:
        _, first = await eventually(lambda: find_newest_copy(config.data_dir))
        await (await bridge.tab()).hosts()
        await eventually(lambda: find_newest_copy(config.data_dir)[1].saves > first.saves)
    finally:
        await bridge.stop()
