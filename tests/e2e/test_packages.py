"""Apps with a requirements.txt: FastAPI and Django in real tabs, including late joiners."""

from __future__ import annotations

import asyncio
import json

import pytest

from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.classroom import APPS, ROOT, Bridge, Classroom, Tab
from tests.e2e.scenes import scene
from tests.lan.browsers import PHONE, Device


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
    await phone.start(made.playwright)
    made.tabs[phone.name] = tab = Tab(phone, await phone.open(bridge.join_url))
    await tab.until("s.ready && s.successors.includes(s.nodeId)", 60)
    return tab


@scene(ROOT / "examples" / "fastapi", phones=1, laptops=2, fresh=True, spoils=True)
@pytest.mark.release(part="http")
async def test_fastapi_outlives_its_host_and_runs_in_tabs_of_another_bridge(
    classroom: Classroom,
) -> None:
    (second,) = classroom.further
    await check_page(classroom.presenter.page, "suggestions-empty", PROJECTOR)
    posted = {"text": "Longer breaks", "id": 1, "votes": 0}
    said = await curl(classroom, "/suggestions", "--json", '{"text": "Longer breaks"}')
    assert json.loads(said) == posted

    await classroom.kill_browser(classroom.presenter)
    phone = await classroom.host_tab()
    assert json.loads(await curl(classroom, "/suggestions")) == [posted]

    late = await newcomer(classroom, second)
    await classroom.kill_browser(phone)
    assert await classroom.host_tab() is late
    assert json.loads(await curl(classroom, "/suggestions", at=second)) == [posted]
    await late.page.get_by_label("What could be better?").focus()
    await late.page.keyboard.type("المزيد من الأمثلة!\n")
    await late.page.locator("#suggestions span:dir(rtl)").wait_for()
    await check_page(late.page, "suggestions")
    assert classroom.problems() == []

    flood = await curl(classroom, "/suggestions?[1-499]", "--json", '{"text": "Spam"}', at=second)
    assert flood.endswith('"id":500,"votes":0}{"detail":"The box is full."}')


@scene(APPS / "django", phones=0, fresh=True)
async def test_django_answers_from_a_tab(classroom: Classroom) -> None:
    assert "required" in await curl(classroom, "/sign", "-d", "name=")
    assert await curl(classroom, "/sign", "-d", "name=<Ada>") == ""
    assert await curl(classroom, "/") == "<p>&lt;Ada&gt;</p>"
