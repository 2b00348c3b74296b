"""What an app has deleted leaves the data directory, also if the app has no archive."""

import dataclasses
import shutil

import pytest

from ftweb.bridge.backups import copies
from ftweb.bridge.backups.copies import list_dated_copies
from ftweb.bridge.base.bundle import make_bundle
from ftweb.bridge.group.join import Presenter, ask, join, load_joined
from tests.bridge.conftest import eventually
from tests.bridge.data.test_classes import days_pass, running, traces
from tests.bridge.maintenance.test_upgrade import lesson, version_of
from tests.cli.data.test_backup import command
from tests.cli.data.test_database import make

__all__ = ["command", "days_pass"]

NOTES = """
import ftweb
server = ftweb.init_server("tests")
server.database("notes.db")
server.on("get")(lambda: None)
"""


@pytest.fixture(autouse=True)
def _quick(monkeypatch):
    monkeypatch.setattr(copies, "COPY_SECONDS", 0.05)


def upgrade_copies(data):
    return sorted(path.name[:16] for path in (data / "copies").glob("before-version-*.zip"))


async def start_and_stop(config):
    async with running(config):
        pass


async def test_the_copy_from_before_an_import_lasts_a_month(config, command, tmp_path, days_pass):
    data = config.data_dir
    (config.app_dir / "app.py").write_text(NOTES)
    for name in ("Lovelace", "Hopper"):
        file = make(tmp_path / f"{name}.db", name)
        where = ("--app", config.app_dir, "--data", data)
        status, said = command("database", "import", file, *where, "--force")
        assert status == 0, said
    (copy,) = (data / "copies").glob("before-version-*.zip")
    days_pass(28)
    await start_and_stop(config)
    assert copy.exists()
    days_pass(2)
    await start_and_stop(config)
    assert list_dated_copies(data)
    assert not list((data / "copies").glob("before-*"))


async def test_the_copy_from_before_an_upgrade_leaves_a_running_bridge(config, days_pass, caplog):
    await lesson(version_of(config, 1), "grow")
    async with running(version_of(config, 2).config):
        assert upgrade_copies(config.data_dir) == ["before-version-2"]
        days_pass(30)
        await eventually(lambda: not upgrade_copies(config.data_dir))
    assert list_dated_copies(config.data_dir)
    assert "will be deleted" not in caplog.text


async def test_a_copy_that_an_earlier_release_kept_is_announced_first(config, days_pass, caplog):
    await start_and_stop(config)
    copy = config.data_dir / "copies" / "before-version-2-2020-01-01-080000.zip"
    shutil.copy(list_dated_copies(config.data_dir)[0], copy)
    for days in (0, 28):
        days_pass(days)
        await start_and_stop(config)
        assert copy.exists()
    assert caplog.text.count(f"{copy} may hold deleted data") == 1
    days_pass(2)
    await start_and_stop(config)
    assert not copy.exists()


@pytest.mark.parametrize(
    "damaged, stays", [(False, "before-version-3"), (True, "before-version-2")]
)
async def test_without_dated_copies_the_newest_good_one_stays(config, days_pass, damaged, stays):
    """As under ``ftweb dev``."""
    config = dataclasses.replace(config, copies=False)
    for version in (1, 2, 3):
        steps = "".join(f"server.upgrade({to})(lambda _: None)\n" for to in range(2, version + 1))
        await start_and_stop(version_of(config, version, steps).config)
        days_pass(1)
    if damaged:
        next((config.data_dir / "copies").glob("before-version-3-*.zip")).write_bytes(b"PK")
    days_pass(40)
    await start_and_stop(dataclasses.replace(config, version=3))
    assert upgrade_copies(config.data_dir) == [stays]


async def test_copies_expire_even_if_no_new_one_can_be_taken(config, days_pass, monkeypatch):
    def fail(*_, **__):
        raise OSError(28, "No space left on device")

    for _ in range(2):
        await start_and_stop(config)
    newest, *older = list_dated_copies(config.data_dir)
    assert older
    monkeypatch.setattr(copies, "write_backup", fail)
    days_pass(30)
    await start_and_stop(config)
    assert list_dated_copies(config.data_dir) == [newest]


async def test_a_second_laptop_drops_earlier_versions_of_the_app(config, tmp_path, days_pass):
    second = config.data_dir.with_name("data-second")
    for text in ("Lovelace", "Hopper"):
        (config.app_dir / "names.py").write_text(f"NAME = {text!r}")
        async with running(config) as first:
            presenter = Presenter(origin=first.origin, token=config.identity.presenter_token)
            await join(presenter, await ask(presenter), second)
            joined = first.another("second").config
    for days, count in ((29, 2), (2, 1)):
        days_pass(days)
        await start_and_stop(dataclasses.replace(joined, links=()))
        assert len(list(second.glob("app-*.zip"))) == count
    assert load_joined(second)[1].sha256 == make_bundle(config.app_dir).sha256


async def test_a_start_deletes_what_a_crash_has_left_half_written(config):
    await start_and_stop(config)
    names = (
        ".identity.json.0badf00d",
        f"files/manifests/.{'ab' * 32}.json.0badf00d",
        "audit/.00000001.json.0badf00d",
        "set-aside/monday/.identity.json.0badf00d",
        ".restoring.abc/replica.sqlite3",
    )
    for path in (config.data_dir / name for name in names):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("Lovelace")
    async with running(config):
        await eventually(lambda: not traces(config.data_dir, b"Lovelace"))
