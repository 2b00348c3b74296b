"""A class goes on with a marked test that the last release has archived."""

from tests.bridge.conftest import PATIENCE
from tests.bridge.laptops import teacher_at
from tests.e2e.shared_browser import ON_SHARED_LOOP, shared_chromium
from tests.e2e.test_voting_stage import open_hall
from tests.versions.test_stored_work import store_test

__all__ = ["shared_chromium"]

pytestmark = ON_SHARED_LOOP


async def test_archived_answers_come_back_only_without_the_phones(shared_chromium, tmp_path):
    await store_test(tmp_path / "data", "archived")
    async with open_hall(shared_chromium, tmp_path) as hall, teacher_at(hall.bridge) as teacher:
        page = await hall.open(presenter=True)
        await page.get_by_test_id("today-class").fill("9a")
        await page.get_by_test_id("start-go-on").click()
        state = await teacher.wait_for(
            lambda state: state["lessons"]["l0"]["names"].get("earlier"), PATIENCE
        )
        assert state["_ftweb_hosting"] == "trusted"
