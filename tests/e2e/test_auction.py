"""The auction on a laptop and two phones. The host is killed during the countdown."""

import pytest
from playwright.async_api import expect

from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.classroom import PATIENCE, ROOT
from tests.e2e.scenes import scene

pytestmark = pytest.mark.release(part="apps")

SECONDS = 20
MS = (SECONDS + PATIENCE) * 1000


async def bid(page, amount):
    await page.get_by_label("Your bid").fill(str(amount))
    await page.get_by_role("button", name="Bid").click()


@scene(ROOT / "examples" / "auction", phones=2, fresh=True, spoils=True)
async def test_the_lot_is_sold_once_though_the_host_is_killed(classroom):
    teacher, (ada, bob) = classroom.presenter.page, (tab.page for tab in classroom.phone_tabs)
    await expect(teacher.get_by_text("Online:")).to_contain_text("Bidder", timeout=MS)
    await expect(classroom.presenter.get("join-qr").locator("svg")).to_be_visible()
    await check_page(teacher, "auction-offer", PROJECTOR)
    await teacher.get_by_label("Item").fill("<b>Vase</b>")
    await teacher.get_by_label("Seconds").fill(str(SECONDS))
    await teacher.get_by_role("button", name="Start the bidding").click()
    await bid(ada, 10)
    await expect(bob.get_by_text("10 from Bidder")).to_be_visible(timeout=MS)
    await bid(bob, 10)
    await expect(bob.get_by_role("alert")).to_contain_text("Bid more than 10", timeout=MS)
    await bid(bob, 25)
    await expect(teacher.get_by_text("25 from Bidder")).to_be_visible(timeout=MS)
    await check_page(teacher, "auction-lot", PROJECTOR)

    await classroom.kill_browser(await classroom.host_tab())
    await classroom.host_tab()
    await expect(ada.get_by_role("timer")).to_be_visible()
    await check_page(ada, "auction-bidding")
    for page, coins in ((ada, 100), (bob, 75)):
        sales = page.get_by_role("listitem")
        await expect(sales).to_contain_text(["<b>Vase</b>: 25 from Bidder"], timeout=MS)
        await expect(sales).to_have_count(1)
        await expect(page.get_by_text(f"your coins: {coins}")).to_be_visible()
    await check_page(bob, "auction-sold")
