"""Publishing and browsing with the real zeroconf, on loopback. Each tests the other."""

from __future__ import annotations

import asyncio
import logging
import secrets
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

import pytest
from zeroconf import (  # type: ignore[attr-defined]  # exported, but not in its __all__
    DNSOutgoing,
    DNSPointer,
)
from zeroconf.asyncio import AsyncZeroconf

from ftweb.mdns.browser import Found, browse
from ftweb.mdns.publisher import FLYWEB, MULTICAST, Publisher, TxtRecord
from ftweb.mdns.rivals import _socket
from tests.bridge.conftest import PATIENCE, eventually

LOOPBACK = ("127.0.0.1",)
RECORD = TxtRecord(guid=secrets.token_hex(16), epoch=1, term=2, node="n" * 32)
OTHER = TxtRecord(guid=secrets.token_hex(16), epoch=1, term=1, node="")


class Browser:
    """Collects what :func:`browse` yields, and waits for what a test wants to see.

    It keeps only this module's servers: parallel tests publish others on the same loopback.
    """

    def __init__(self) -> None:
        self.heard: list[Found] = []
        self._news = asyncio.Event()

    async def listen(self) -> None:
        async for found in browse(None, interfaces=LOOPBACK):
            if found.guid in (RECORD.guid, OTHER.guid):
                self.heard.append(found)
                self._news.set()

    async def see(self, **fields: object) -> Found:
        async with asyncio.timeout(PATIENCE):
            while True:
                for found in self.heard:
                    if all(getattr(found, name) == value for name, value in fields.items()):
                        return found
                self._news.clear()
                await self._news.wait()


@asynccontextmanager
async def browsing() -> AsyncIterator[Browser]:
    browser = Browser()
    task = asyncio.create_task(browser.listen())
    try:
        yield browser
    finally:
        task.cancel()
        await asyncio.gather(task, return_exceptions=True)


def publisher(name: str, record: TxtRecord = RECORD, **rest: object) -> Publisher:
    return Publisher(name=name, port=8765, record=record, interfaces=LOOPBACK, **rest)  # type: ignore[arg-type]


async def published(one: Publisher) -> str:
    name = await eventually(lambda: one.published_as)
    assert name is not None
    return name


async def test_a_server_is_found_updated_and_gone() -> None:
    async with browsing() as browser:
        async with publisher("Classroom Vote ä") as mine:
            found = await browser.see(guid=RECORD.guid)
            assert found == Found(
                name="Classroom Vote ä",
                guid=RECORD.guid,
                host="classroom-vote-a.local",
                addresses=LOOPBACK,
                port=8765,
                path="/",
                epoch=1,
                term=2,
                node="n" * 32,
            )
            mine.update(epoch=1, term=3, node=None)
            await browser.see(term=3, node="")
            mine.update(epoch=1, term=4, node="m" * 32)
            mine.update(epoch=1, term=5, node="o" * 32)
            last = await browser.see(term=5, node="o" * 32)
            assert browser.heard[-1] == last
        await browser.see(gone=True)
    terms = [found.term for found in browser.heard]
    assert terms == sorted(terms), "an older announcement must not follow a newer one"


async def test_both_service_types_are_reported_as_one_server() -> None:
    async with browsing() as browser, publisher("both") as mine:
        await browser.see(guid=RECORD.guid)
        await published(mine)
        mine.update(epoch=1, term=9, node=None)
        await browser.see(term=9)
    assert len([found for found in browser.heard if not found.gone]) == 2


async def test_an_invalid_service_name_does_no_harm() -> None:
    """Anybody on the network can publish one, and bridges browse as long as they run."""
    packet = DNSOutgoing(0x8400)
    for name in ("a\x01b", "._sub", ""):
        packet.add_answer_at_time(DNSPointer(FLYWEB, 12, 1, 4500, f"{name}.{FLYWEB}"), 0)
    async with browsing() as browser, publisher("both") as mine:
        await published(mine)
        await browser.see(guid=RECORD.guid)
        with _socket(LOOPBACK[0]) as sender:
            sender.sendto(packet.packets()[0], (MULTICAST, 5353))
        mine.update(epoch=1, term=9, node=None)
        await browser.see(term=9)
        mine.update(epoch=1, term=10, node=None)
        await browser.see(term=10)


async def test_a_second_server_with_the_same_name_is_renamed(
    caplog: pytest.LogCaptureFixture,
) -> None:
    names: list[str] = []
    async with publisher("twice") as first:
        assert await published(first) == "twice"
        async with publisher("twice", OTHER, on_host_name=names.append) as second:
            with caplog.at_level(logging.WARNING):
                assert await published(second) == "twice (2)"
            assert names == ["twice-2.local."]
            async with browsing() as browser:
                assert (await browser.see(guid=RECORD.guid)).name == "twice"
                assert (await browser.see(guid=OTHER.guid)).name == "twice (2)"
    assert "is called 'twice'" in caplog.text


async def test_browsing_ends_in_time_and_does_not_cut_the_consumer_off() -> None:
    loop = asyncio.get_running_loop()
    late = asyncio.Event()
    finished = 0
    async with publisher("brief") as mine, asyncio.timeout(2 * PATIENCE):
        await published(mine)
        begun = loop.time()
        async for _ in browse(1.0, interfaces=LOOPBACK):
            loop.call_at(begun + 1.2, late.set)  # busy until after the timeout
            await late.wait()
            finished += 1
    assert finished >= 1


@pytest.mark.parametrize("turns", range(8))
async def test_a_browser_that_is_cancelled_as_it_starts_closes_its_sockets(turns, monkeypatch):
    made = asyncio.get_running_loop().create_future()

    def make(**options):
        made.set_result(AsyncZeroconf(**options))
        return made.result()

    monkeypatch.setattr("ftweb.mdns.browser.AsyncZeroconf", make)
    listening = asyncio.create_task(Browser().listen())
    zeroconf = (await made).zeroconf
    for _ in range(turns):
        await asyncio.sleep(0)
    listening.cancel()
    with pytest.raises(asyncio.CancelledError):
        await listening
    assert zeroconf.done
    assert all(reader.transport.is_closing() for reader in zeroconf.engine.readers)
