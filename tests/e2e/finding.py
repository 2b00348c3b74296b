"""Scenes in which the class has to find a laptop. A benchmark times them.

Each takes a class that runs the ledger app, whose pages vote throughout, and returns milliseconds.
"""

import asyncio
import contextlib

from tests.e2e.classroom import Bridge, Classroom, Tab, until
from tests.e2e.ledger import voting
from tests.e2e.returning import phones_go_on, time_to_one_class
from tests.e2e.sleeping import now
from tests.lan.avahi import Avahi
from tests.lan.browsers import LAPTOP, PHONE, Device
from tests.lan.lan import NETWORK, Host


class Rescuer(Bridge):
    """``ftweb rescue`` on an empty laptop."""

    def __init__(self, host: Host, lost: Bridge, link: str) -> None:
        super().__init__(host, lost.app, port=lost.port)
        self.link = link

    def command(self):
        return ["rescue", self.app, self.link, "--no-browser"]


async def prepare_at_home(made: Classroom, home: Bridge, *, questions: int) -> None:
    """Save questions one by one, in a browser on a laptop that no other device can reach."""
    browser = Device(home.host, "home", LAPTOP)
    home.options = ("--host", "127.0.0.1", "--no-mdns")
    home.host.unplug()
    try:
        await asyncio.gather(home.start(), browser.start(made.playwright))
        tab = Tab(browser, await browser.open(home.presenter_url))
        await tab.until("s.ready && s.hostId", 60)
        await tab.evaluate(
            "import('/ftweb/client.js').then(async m => { connection = await m.connect() })"
        )
        for number in range(questions):
            question = {"kind": "single", "question": f"At home {number}?", "options": ["a", "b"]}
            assert "poll_id" in await tab.send({"type": "create_poll", "open": False, **question})
    finally:
        await browser.stop()
        home.kill()
        home.host.plug()


@contextlib.asynccontextmanager
async def one_phone_resolves_names(made: Classroom):
    phone = made.phones[-1]
    with contextlib.closing(Avahi(phone.host)) as avahi:
        await made.close_tab(made.tabs[phone.name])
        await phone.stop()
        phone.wrapper = avahi.wrapper()
        try:
            await made.restore()
            await made.settled()
            yield avahi
        finally:
            phone.wrapper = ()


async def type_address(tab: Tab, address: str) -> None:
    if not await tab.get("bridge-address").is_visible():
        await tab.get("new-address").click()
    await tab.get("bridge-address").fill(address)
    await tab.get("find-bridge").click()


async def new_address(made: Classroom, avahi: Avahi) -> float:
    """From the moment when the laptop, which knows its new address, is back on the network."""
    laptop, tabs = made.bridge.host, list(made.tabs.values())
    assert await asyncio.to_thread(avahi.resolve, "ledger.local") == laptop.address
    moves = made.bridge.log.read_text().count("restarting mDNS")

    async def has_noticed() -> bool:
        return made.bridge.log.read_text().count("restarting mDNS") > moves

    async with voting(made, tabs, interval=500) as outcome:
        laptop.unplug()
        laptop.change_address(f"{NETWORK}.{int(laptop.address.rpartition('.')[2]) ^ 128}")
        await phones_go_on(made)
        await until(has_noticed)
        laptop.plug()
        waited = await time_to_one_class(tabs)
    outcome.assert_exactly_once()
    return waited


async def new_port(made: Classroom) -> float:
    """From the moment when a phone that does not host is given what the presenter's page shows."""
    bridge, tabs = made.bridge, made.phone_tabs
    async with voting(made, tabs, interval=500) as outcome:
        bridge.kill()
        await made.close_tab(made.presenter)
        bridge.port += 1000
        await bridge.start()
        await made.open(made.laptop)
        await phones_go_on(made)
        told = await made.presenter.until("s.notices.find(({kind}) => kind === 'address')?.text")
        host = await made.host_tab(besides=[made.presenter])
        guest, typed = next(tab for tab in tabs if tab is not host), now()
        await guest.evaluate("address => connection.findBridge(address)", told.split()[-1])
        waited = now() - typed + await time_to_one_class(tabs)
    outcome.assert_exactly_once()
    return waited


async def rescue(made: Classroom) -> float:
    """From the command until a newcomer has voted. One phone has to resolve names."""
    lost, newcomer = made.bridge, Device(made.lan.host("newcomer"), "newcomer", PHONE)
    link = await made.presenter.evaluate("connection.presenterUrl")
    await newcomer.start(made.playwright)
    try:
        async with voting(made, made.phone_tabs, interval=500) as outcome:
            lost.kill()
            await made.kill_browser(made.presenter)
            await phones_go_on(made)
            made.bridge, started = Rescuer(made.lan.host("laptop2"), lost, link), now()
            await made.bridge.start()
            tab = Tab(newcomer, await newcomer.open(made.bridge.join_url))
            await tab.until("globalThis.connection !== undefined")
            assert await tab.send({"type": "ballot", "choice": "A"}) == {"accepted": True}
            waited = now() - started
            await time_to_one_class(made.phone_tabs)
    finally:
        await newcomer.stop()
    outcome.assert_exactly_once()
    return waited
