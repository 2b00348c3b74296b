"""A copied data directory links with its original."""

import contextlib
import dataclasses
import shutil

import pytest

from ftweb.bridge.base.config import load_bridge_id
from ftweb.bridge.group.join import Presenter, ask, join
from ftweb.bridge.replica.bootstrap import own_nodes
from ftweb.protocol import frames
from tests.bridge.conftest import Bridge, eventually


@contextlib.asynccontextmanager
async def running(config, **changes):
    bridge = Bridge(dataclasses.replace(config, **changes))
    await bridge.start()
    try:
        yield bridge
    finally:
        await bridge.stop()


@pytest.fixture
async def copied(config, tmp_path):
    """The copy's directory. The original has counted to 1 since."""
    async with running(config):
        pass
    shutil.copytree(config.data_dir, tmp_path / "copy")
    async with running(config) as bridge:
        tab = await bridge.tab()
        await tab.hosts()
        await tab.request({"add": 1})
    return tmp_path / "copy"


async def together(stays, others):
    watcher = await stays.join()
    await watcher.wait(frames.Status, lambda status: len(status.bridges) == 1 + len(others))
    pages = [watcher, *[await bridge.join() for bridge in others]]
    await eventually(lambda: all((page.state() or {}).get("count") == 1 for page in pages))


async def test_the_later_of_two_takes_a_new_id(config, copied, nats):
    async with (
        running(config, nats=nats) as first,
        running(first.config, data_dir=copied, links=(first.origin,)) as copy,
    ):
        await together(first, [copy])
    assert load_bridge_id(config.data_dir) == config.bridge_id != load_bridge_id(copied)
    assert not set(own_nodes(copied)) & set(own_nodes(config.data_dir))


async def test_also_if_it_is_the_one_that_is_dialled(config, copied):
    (copied / "start").write_text(str(2**42), encoding="ascii")
    async with (
        running(config, data_dir=copied) as copy,
        running(config, links=(copy.origin,)) as first,
    ):
        await together(first, [copy])
    assert load_bridge_id(config.data_dir) == config.bridge_id != load_bridge_id(copied)


async def test_twins_that_know_only_a_third_bridge(config, copied, monkeypatch):
    monkeypatch.setattr("ftweb.rejoin.life.ARRIVE_SECONDS", 1.0)
    async with running(config) as first, running(first.another("third").config) as third:
        await together(third, [first])
        async with running(config, data_dir=copied, links=(third.origin,)) as copy:
            await together(third, [first, copy])


async def test_a_copy_that_joins_by_address_has_its_id_before_it_starts(config, copied):
    async with running(config) as first:
        presenter = Presenter(origin=first.origin, token=config.identity.presenter_token)
        await join(presenter, await ask(presenter), copied)
    assert load_bridge_id(copied) != config.bridge_id
