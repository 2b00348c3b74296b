"""Apps with a requirements.txt: FastAPI and Django in real tabs, including late joiners."""

from __future__ import annotations

import asyncio
import json

import pytest

from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.classroom import APPS, ROOT, Bridge, Classroom, Tab, classroom, two_laptops
from tests.lan.browsers import PHONE, Device

pytestmark = pytest.mark.asyncio


async def curl(made: Classroom, path: str, *options: str, at: Bridge | None = None) -> str:
    """Request a path of the app from another host."""
    bridge = at or made.bridge
    url = f"http://{bridge.host.address}:{bridge.port}{path}"
    command = ("curl", "-sS", "--retry", "5", url, *options)
    return await asyncio.to_thread(made.lan.host("visitor").run, *command)


async def newcomer(made: Classroom, bridge: Bridge) -> Tab:
    """Add a phone at this bridge, and wait until it can take over."""
    phone = Device(made.lan.host("newcomer"), "newcomer", PHONE)
    made.phones.append(phone)
    made.bridge = bridge
    tab = await made.open(phone)
    await tab.until("s.ready && s.successors.includes(s.nodeId)", 60)
    return tab


async def test_fastapi_outlives_its_host_and_runs_in_tabs_of_another_bridge() -> None:
    async with two_laptops(ROOT / "examples" / "fastapi", phones=1) as (made, second):
        await check_page(made.presenter.page, "suggestions-empty", PROJECTOR)
        posted = {"text": "Longer breaks", "id": 1, "votes": 0}
        said = await curl(made, "/suggestions", "--json", '{"text": "Longer breaks"}')
        assert json.loads(said) == posted

        await made.kill_browser(made.presenter)
        phone = await made.host_tab()
        assert json.loads(await curl(made, "/suggestions")) == [posted]

        late = await newcomer(made, second)
        await made.kill_browser(phone)
        assert await made.host_tab() is late
        assert json.loads(await curl(made, "/suggestions", at=second)) == [posted]
        await late.page.get_by_label("What could be better?").focus()
        await late.page.keyboard.type("المزيد من الأمثلة!\n")
        await late.page.locator("#suggestions span:dir(rtl)").wait_for()
        await check_page(late.page, "suggestions")
        assert made.problems() == []

        flood = await curl(made, "/suggestions?[1-499]", "--json", '{"text": "Spam"}', at=second)
        assert flood.endswith('"id":500,"votes":0}{"detail":"The box is full."}')


async def test_django_answers_from_a_tab() -> None:
    async with classroom(APPS / "django", phones=0) as made:
        assert "required" in await curl(made, "/sign", "-d", "name=")
        assert await curl(made, "/sign", "-d", "name=<Ada>") == ""
        assert await curl(made, "/") == "<p>&lt;Ada&gt;</p>"
        assert made.problems() == []
