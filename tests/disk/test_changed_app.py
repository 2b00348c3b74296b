"""The first laptop comes back with a changed app, while the second has gone on with the old one."""

import dataclasses
import shutil

import httpx
import pytest

from ftweb.app import load_app
from ftweb.protocol import frames
from tests.bridge.conftest import Bridge, eventually
from tests.disk.sides import ACCOUNTS, select

SERVES_HTTP = True


async def sign_up(bridge, name):
    async with httpx.AsyncClient(verify=False, trust_env=False) as http:
        response = await http.post(f"http://127.0.0.1:{bridge.port}/signup/{name}")
    assert response.status_code == 200


@pytest.mark.parametrize("meanwhile", [[], ["ben"]])
async def test_both_take_the_migrated_data(config, tmp_path, meanwhile):
    changed = shutil.copytree(ACCOUNTS, tmp_path / "changed")
    with (changed / "app.py").open("a") as file:
        file.write('db.execute("CREATE TABLE IF NOT EXISTS star (note)")\n')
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
