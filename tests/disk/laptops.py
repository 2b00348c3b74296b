"""Two real bridges with the app in ``accounts``, each with a tab, and a cable between them."""

import asyncio
import dataclasses

import httpx

from ftweb.app import load_app
from ftweb.bridge.backups.set_aside import read_set_aside_records
from ftweb.bridge.group import links
from ftweb.errors import ConnectError
from tests.bridge.conftest import Bridge, eventually
from tests.disk.sides import ACCOUNTS, list_told_files

PATIENCE = 60


class Laptops:
    """Has the interface of :class:`tests.disk.sides.Sides`, but ftweb decides who gives way."""

    def __init__(self, config, monkeypatch):
        first = Bridge(dataclasses.replace(config, app_dir=ACCOUNTS, on_quorum_loss="continue"))
        self.bridges, self._tabs = [first], {}
        self.is_split = False
        self._sockets = []
        self._http = httpx.AsyncHTTPTransport(
            verify=False, limits=httpx.Limits(max_keepalive_connections=0)
        )
        dial = links.DialedLink.__aenter__

        async def dial_over_cable(link):
            if not self.is_split:
                await dial(link)
                self._sockets.append(link._socket)
            if self.is_split:
                self._cut()
                raise ConnectError("The cable is cut.")
            return link

        monkeypatch.setattr(links.DialedLink, "__aenter__", dial_over_cable)
        monkeypatch.setattr(links, "RETRY_MOST", 0.2)
        monkeypatch.setattr("ftweb.rejoin.life.LISTEN_SECONDS", 1.0)
        monkeypatch.setattr("ftweb.bridge.notices.service.LOOK_SECONDS", 0.02)

    async def start(self):
        await self._start(first := self.bridges[0])
        self.bridges.append(first.another("second"))
        await self._start(self.bridges[1])
        await self.settle()
        await eventually(
            lambda: all(len(t.replica.status.members) >= 4 for t in self._tabs.values())
        )

    async def _start(self, bridge):
        await bridge.start()
        bridge.config = dataclasses.replace(bridge.config, port=bridge.port)

    async def stop(self):
        for bridge in self.bridges:
            await bridge.stop()
        await self._http.aclose()

    def make_client(self, find_side):
        async def send(request):
            url = request.url.copy_with(port=self.bridges[find_side()].port)
            headers = {**request.headers, "host": url.netloc.decode()}
            sent = httpx.Request(request.method, url, headers=headers, content=request.content)
            answer = await self._http.handle_async_request(sent)
            await answer.aread()
            return httpx.Response(
                answer.status_code, headers=answer.headers, content=answer.content
            )

        return httpx.AsyncClient(transport=httpx.MockTransport(send), base_url="http://127.0.0.1")

    def _cut(self):
        while self._sockets:
            self._sockets.pop().transport.abort()

    async def split(self):
        self.is_split = True
        self._cut()
        await self.settle()

    async def merge(self, loser=None):
        self.is_split = False
        await self.settle()

    async def restart(self, number):
        await self.bridges[number].stop()
        self._tabs.pop(number)
        await self._start(self.bridges[number])
        await self.settle()

    async def settle(self):
        """Wait until each side has a host, or both have the same one and nothing to replay."""
        async with asyncio.timeout(PATIENCE):
            while not await self._is_settled():  # noqa: ASYNC110 - over HTTP
                await asyncio.sleep(0.05)

    async def _is_settled(self):
        healths = [await bridge.health() for bridge in self.bridges]
        for number, health in enumerate(healths):
            await self._renew_tab(number, health["epoch"])
        statuses = [self._tabs[number].replica.status for number in (0, 1)]
        hosts = [status for status in statuses if status.hosting and status.quorum]
        if not all(health["host"] for health in healths):
            return False
        if self.is_split:
            return len(hosts) == 2 and await self._both_answer()
        is_one = healths[0]["host"] == healths[1]["host"] and len(hosts) == 1
        return is_one and await self._both_answer() and not self._is_replaying()

    def _is_replaying(self):
        cases = [read_set_aside_records(bridge.config.data_dir) for bridge in self.bridges]
        return any(case.is_held for found in cases for case in found.values())

    async def _both_answer(self):
        """A write that changes nothing still needs a quorum, if it has a key."""
        for number in (0, 1):
            async with self.make_client(lambda number=number: number) as http:
                key = {"Idempotency-Key": str(asyncio.get_running_loop().time())}
                if (await http.post("/sql", headers=key)).status_code != 200:
                    return False
        return True

    async def _renew_tab(self, number, epoch):
        """A page starts a new node if its old one cannot go back to the bridge's epoch."""
        tab = self._tabs.get(number)
        if tab is None or tab.closed is not None or tab.replica.status.epoch > epoch > 0:
            if tab is not None:
                await tab.close()
            self._tabs[number] = await self.bridges[number].tab(load_app(ACCOUNTS, outlined=True))

    async def read_database(self):
        host = next(tab for tab in self._tabs.values() if tab.replica.status.hosting)
        return host.replica.machine.disk.read("site.db")

    def list_told_files(self):
        return [path for one in self.bridges for path in list_told_files(one.config.data_dir)]
