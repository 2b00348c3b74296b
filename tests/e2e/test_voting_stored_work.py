"""A class goes on with a marked test that the last release has archived."""

import pytest

from tests.e2e.test_releases import launched, profile  # noqa: F401
from tests.e2e.test_voting_anonymity import VOTING, open_host
from tests.versions.lessons import SECONDS, running
from tests.versions.test_stored_work import store_test

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_archived_answers_come_back_only_without_the_phones(profile, tmp_path):  # noqa: F811
    await store_test(data := tmp_path / "data", "archived")
    async with running(VOTING, data) as bridge:
        async with bridge.teacher() as teacher:
            page = await open_host(profile, bridge, teacher)
            await page.get_by_test_id("today-class").fill("9a")
            await page.get_by_test_id("start-go-on").click()
            state = await teacher.wait_for(
                lambda state: state["lessons"]["l0"]["names"].get("earlier"), SECONDS
            )
            assert state["_ftweb_hosting"] == "trusted"
        await page.close()
