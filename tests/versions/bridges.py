"""Runs a bridge in this process on saved data, and reads that as a presenter's page does.

``record_set_aside.py`` does both with a release, and tests with the work tree.
"""

import contextlib

import ftweb
from ftweb.bridge import BridgeConfig
from tests.bridge.backups.backups import BackupReader
from tests.bridge.conftest import PATIENCE, QUICK, Bridge
from tests.versions.lessons import TEACHER


def make_config(app_dir, server, data_dir, **options):
    return BridgeConfig.create(
        name="tests",
        app_dir=app_dir,
        data_dir=data_dir,
        initial_state=server.initial_state,
        version=server.version,
        host="127.0.0.1",
        port=0,
        mdns=False,
        settings=QUICK,
        **options,
    )


@contextlib.asynccontextmanager
async def run_bridge(config):
    """Yield a running bridge, and a presenter's connection that has the state."""
    bridge, token = Bridge(config), config.identity.presenter_token
    await bridge.start()
    try:
        async with ftweb.connect(
            bridge.origin, presenter_token=token, device_key=TEACHER
        ) as teacher:
            await teacher.wait_for(lambda state: True, PATIENCE)
            yield bridge, teacher
    finally:
        await bridge.stop()


async def read_earlier_data(bridge):
    """Return the content of each folder that was set aside or replaced, by its path."""
    found = {}
    async with BackupReader(bridge) as reader:
        for one in await reader.ask("list"):
            found[one["id"]] = content = {"has_notice": "notice" in one}
            if one["kind"] == "requests":
                content["requests"] = await reader.ask("requests", id=one["id"])
                continue
            data = await reader.open_set_aside(one["id"])
            content["state"] = data.state
            content["classes"] = [await data.read_archived(key) for key in data.state["_archive"]]
            await data.close()
    return found
