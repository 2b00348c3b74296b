"""What phones have confirmed without the laptop counts, although its app has changed meanwhile."""

import pytest
from playwright.async_api import async_playwright

from tests.e2e.classroom import Classroom, until, with_mode
from tests.e2e.ledger import compare, report_of
from tests.e2e.scenes import LEDGER
from tests.lan.lock import only_class
from tests.lan.one_machine import make_lan

CHANGES = {
    "edited": '"ledger",  # another bundle',
    "upgraded": '"ledger", version=2,',
}

UPGRADE = """
if server.version == 2:
    server.upgrade(2)(lambda state: {**state, "is_new": True})
"""


@pytest.mark.parametrize("change", CHANGES)
@pytest.mark.parametrize("mode", ["continue", "wait"])
async def test_votes_of_phones_outlast_a_changed_app(tmp_path, mode, change):
    app = with_mode(LEDGER, mode, tmp_path)
    with only_class(), make_lan() as lan:
        async with async_playwright() as playwright, Classroom(lan, playwright, app) as room:
            await room.settled()
            room.bridge.kill()
            await room.kill_browser(room.presenter)
            for tab in room.phone_tabs:
                await tab.evaluate("votes.start(25)")
            for tab in room.phone_tabs:
                await tab.until("votes.acknowledged.length >= 10")
            reports = [await report_of(tab) for tab in room.phone_tabs]
            source = (app / "app.py").read_text().replace('"ledger",', CHANGES[change])
            (app / "app.py").write_text(source + UPGRADE)
            await room.bridge.start()
            reader = room.phone_tabs[0]
            for tab in room.phone_tabs:
                await tab.until("s.bridge !== null && s.quorum")

            async def read_outcome():
                await reader.send({"type": "ballot", "choice": "A"})
                return compare(reports, await reader.evaluate("connection.state"))

            async def has_all():
                return not (await read_outcome()).lost

            await until(has_all)
            outcome = await read_outcome()
            assert (outcome.doubled, outcome.invented) == ([], [])
            assert await reader.evaluate("'is_new' in connection.state") == (change == "upgraded")
