"""A copy of the voting app whose limits have been raised."""

import subprocess

import pytest
from playwright.async_api import Error, expect

from tests.bridge.conftest import PATIENCE
from tests.bridge.laptops import teacher_at
from tests.e2e.shared_browser import ON_SHARED_LOOP, shared_chromium
from tests.e2e.test_voting_stage import open_hall
from tests.e2e.uploads import make_upload
from tests.examples.test_voting_rules import copy, generate, set_limit
from tests.versions.releases import ROOT

__all__ = ["copy", "shared_chromium"]

pytestmark = ON_SHARED_LOOP

READ_NOTHING = """async limits =>
    (await import("/ftweb/questions.js")).readQuestions([], [], { limits })"""


def build_pages(app):
    assert generate(app).returncode == 0
    (app.parent / "node_modules").symlink_to(ROOT / "node_modules")
    subprocess.run(["node", "build.mjs"], cwd=app / "web", check=True)


async def test_an_import_follows_the_apps_own_limits(copy, shared_chromium, tmp_path):
    set_limit(copy, "OPTIONS", 24)
    set_limit(copy, "LESSON_QUESTIONS", 52)
    build_pages(copy)
    options = "".join(f"- word {number}\n" for number in range(24))
    content = "".join(f"## Which of list {number}?\n\n{options}\n" for number in range(52))
    async with open_hall(shared_chromium, tmp_path, copy) as hall:
        page = await hall.open(presenter=True)
        await page.get_by_test_id("import").set_input_files(
            make_upload("long.md", content.encode())
        )
        await expect(page.get_by_test_id("select-poll")).to_have_count(52)
        async with teacher_at(hall.bridge) as teacher:
            state = await teacher.wait_for(lambda state: len(state["_questions"]) == 52, PATIENCE)
        assert {one["kind"] for one in state["_questions"].values()} == {"single"}
        for limits, error in ({"option": 3}, "no limit"), ({"options": "3"}, "must be a number"):
            with pytest.raises(Error, match=error):
                await page.evaluate(READ_NOTHING, limits)
