"""A page of another protocol version is refused, but only once the bridge has its requests."""

import contextlib
import dataclasses
import json
import shutil

import msgspec
import pytest
from websockets.asyncio.client import connect
from websockets.exceptions import ConnectionClosed

import ftweb
from ftweb.bridge.access.vouchers import Vouchers
from ftweb.bridge.rescue import outdated_pages
from ftweb.protocol import codec, frames
from ftweb.raft.snapshot import checksum
from ftweb.rejoin.tab_copy import write_copy
from tests.bridge.conftest import eventually
from tests.bridge.finding.phones import ask, offer
from tests.bridge.rescue.test_rescue import count_at, counts_set_aside, lesson, quickly, running

__all__ = ["quickly"]

GOING_AWAY, MISMATCH = 1001, 4409


async def say_old_hello(bridge, tab, **fields):
    """Return the frames with which the bridge answers, and its close code."""
    fields = {"client": "page", "epoch": tab.replica.epoch} | fields
    async with connect(bridge.socket_url, proxy=None) as socket:
        nonce = codec.decode(await socket.recv()).nonce
        proof = tab.prover.hello("socket", f"127.0.0.1:{bridge.port}", nonce)
        hello = bridge.hello(version=frames.PROTOCOL_VERSION - 1, proof=proof, **fields)
        await socket.send(codec.encode(hello))
        answers = []
        with contextlib.suppress(ConnectionClosed):
            while True:
                answers.append(codec.decode(await socket.recv()))
        return answers, socket.close_code


def make_old_voucher(config, tab):
    vouchers = Vouchers(config.identity.presenter_token)
    voucher = vouchers.open(tab.of(frames.Welcome)[-1].voucher)
    return vouchers.seal(msgspec.structs.replace(voucher, protocol_version=0))


@pytest.fixture
async def tab_ahead(config, tmp_path):
    """Its count is 321. The directory ``behind`` is of the same run, and has 1."""
    async with running(config, config.data_dir) as bridge:
        tab = await lesson(bridge, 1)
        shutil.copytree(config.data_dir, tmp_path / "behind")
        await tab.request({"add": 20})
        await tab.request({"add": 300})
    return tab


async def test_its_requests_count_once(config, tab_ahead, tmp_path, monkeypatch):
    voucher = make_old_voucher(config, tab_ahead)
    async with running(config, tmp_path / "behind") as bridge:
        tab = await lesson(bridge)
        for _ in range(2):
            with monkeypatch.context() as later:
                later.setattr(outdated_pages, "REMEMBERED_SECONDS", 0)
                assert await say_old_hello(bridge, tab_ahead) == ([], GOING_AWAY)
            assert await offer(tab_ahead, bridge.origin, voucher=voucher) == 204
            (error,), close_code = await say_old_hello(bridge, tab_ahead)
            assert (error.code, close_code) == ("version_mismatch", MISMATCH)
            assert f"install ftweb {ftweb.__version__}" in error.message
            await eventually(lambda: tab.replica.machine.state["count"] >= 321)
        assert (await tab.request({"add": 0})).payload == {"count": 321}
    assert counts_set_aside(tmp_path / "behind") == []


async def test_a_copy_whose_log_was_compacted_is_set_aside_whole(config, tab_ahead, tmp_path):
    tab_ahead.replica._compact_entries = 1
    tab_ahead.replica._consider_compacting()
    saved = tab_ahead.replica._storage.load()
    content = json.loads(saved.snapshot.data) | {"version": 3}  # as 1.4 wrote it
    del content["archives"]
    data = json.dumps(content)
    snapshot = msgspec.structs.replace(saved.snapshot, data=data, checksum=checksum(data))
    copy = write_copy(dataclasses.replace(saved, snapshot=snapshot))
    async with running(config, tmp_path / "behind") as bridge:
        await say_old_hello(bridge, tab_ahead)
        voucher = make_old_voucher(config, tab_ahead)
        assert await offer(tab_ahead, bridge.origin, copy=copy, voucher=voucher) == 204
        assert counts_set_aside(tmp_path / "behind") == [321]
        assert await count_at(bridge) == 1


async def test_a_page_that_offers_nothing_is_refused_in_the_end(config, tab_ahead, monkeypatch):
    async with running(config, config.data_dir) as bridge:
        assert (await say_old_hello(bridge, tab_ahead))[1] == GOING_AWAY
        monkeypatch.setattr(outdated_pages, "OFFER_SECONDS", 0)
        assert (await say_old_hello(bridge, tab_ahead))[1] == MISMATCH


@pytest.mark.parametrize("fields", [{"client": "python"}, {"epoch": 0}, {"token": "x" * 22}])
async def test_a_client_without_a_replica_is_refused_at_once(hosted, fields):
    bridge, tab = hosted
    (error,), close_code = await say_old_hello(bridge, tab, **fields)
    assert (error.code, close_code) == ("version_mismatch", MISMATCH)
    assert (await ask(tab, bridge.origin)).collects == ""
