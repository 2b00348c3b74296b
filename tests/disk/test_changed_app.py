"""The first laptop comes back with a changed app, while the second has the old one."""

import dataclasses
import shutil

import httpx
import pytest

from ftweb.app import load_app
from ftweb.bridge.backups.backup import write_backup
from ftweb.bridge.backups.restore import restore
from ftweb.bridge.data.database import read_database
from ftweb.protocol import frames
from tests.bridge.conftest import Bridge, eventually
from tests.disk.sides import ACCOUNTS, select

SERVES_HTTP = True


async def sign_up(bridge, name):
    async with httpx.AsyncClient(verify=False, trust_env=False, timeout=20) as http:
        response = await http.post(f"http://127.0.0.1:{bridge.port}/signup/{name}")
    assert response.status_code == 200


@pytest.fixture
def changed(tmp_path):
    folder = shutil.copytree(ACCOUNTS, tmp_path / "changed")
    with (folder / "app.py").open("a") as file:
        file.write('db.execute("CREATE TABLE IF NOT EXISTS star (note)")\n')
    return folder


async def test_a_site_in_tabs_waits_for_the_first_laptop_and_its_migration(config, changed):
    first = Bridge(dataclasses.replace(config, app_dir=ACCOUNTS))
    await first.start()
    other = first.another("other")
    await other.start()
    try:
        tab = await other.tab(load_app(ACCOUNTS, outlined=True))
        await tab.hosts()
        await eventually(lambda: tab.replica.node.configuration.site)
        await sign_up(other, "ada")
        epoch = tab.replica.epoch
        await first.stop()
        await eventually(lambda: not tab.replica.status.quorum)
        await tab.kill()
        first = Bridge(dataclasses.replace(config, app_dir=changed, links=(other.origin,)))
        await first.start()
        tab = await first.tab(load_app(changed, outlined=True))
        await tab.hosts()
        await sign_up(other, "ben")
        database = tab.replica.machine.disk.read("site.db")
        assert select(database, "SELECT name FROM user") == [("ada",), ("ben",)]
        assert (select(database, "SELECT * FROM star"), tab.replica.epoch) == ([], epoch)
    finally:
        await other.stop()
        await first.stop()


@pytest.mark.parametrize("meanwhile", [[], ["ben"]])
async def test_both_take_the_migrated_data_of_an_app_that_continues(config, changed, meanwhile):
    config = dataclasses.replace(config, on_quorum_loss="continue")
    first = Bridge(dataclasses.replace(config, app_dir=ACCOUNTS))
    await first.start()
    other = first.another("other")
    await other.start()
    try:
        tab = await other.tab(load_app(ACCOUNTS, outlined=True))
        await tab.hosts()
        await eventually(lambda: len(tab.replica.status.voters) == 3)
        await sign_up(other, "ada")  # which commits these voters
        epoch = tab.replica.epoch
        await first.stop()
        for name in meanwhile:
            await sign_up(other, name)
        first = Bridge(dataclasses.replace(config, app_dir=changed, links=(other.origin,)))
        await first.start()
        await tab.wait(frames.Status, lambda status: status.epoch > epoch)
        await tab.kill()
        tab = await first.tab(load_app(changed, outlined=True))
        await tab.hosts()

        def read(query):
            return select(tab.replica.machine.disk.read("site.db"), query)

        await eventually(lambda: read("SELECT name FROM user") == [("ada",), *zip(meanwhile)])
        assert read("SELECT * FROM star") == []
    finally:
        await other.stop()
        await first.stop()


async def test_both_take_the_restored_data_of_an_app_that_continues(config, tmp_path):
    config = dataclasses.replace(config, app_dir=ACCOUNTS, on_quorum_loss="continue")
    first, backup = Bridge(config), tmp_path / "ada.zip"
    await first.start()
    other = first.another("other")
    await other.start()
    try:
        tab = await other.tab(load_app(ACCOUNTS, outlined=True))
        await tab.hosts()
        await eventually(lambda: len(tab.replica.status.voters) == 3)
        await sign_up(first, "ada")
        await first.stop()
        with read_database(config.data_dir) as found:
            write_backup(backup, config.data_dir, database=found.copy, saves=0, shared=True)
        await sign_up(other, "ben")
        restore(backup, config.data_dir)
        epoch = tab.replica.epoch
        first = Bridge(dataclasses.replace(config, links=(other.origin,)))
        await first.start()
        await tab.wait(frames.Status, lambda status: status.epoch > epoch)
        await tab.kill()
        tab = await other.tab(load_app(ACCOUNTS, outlined=True))
        await tab.hosts()
        await sign_up(first, "cy")
        database = tab.replica.machine.disk.read("site.db")
        assert select(database, "SELECT name FROM user") == [("ada",), ("cy",)]
        assert not tab.replica.node.configuration.site
    finally:
        await other.stop()
        await first.stop()
