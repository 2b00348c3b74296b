"""A copy of the voting app whose limits have been raised."""

import subprocess

import pytest
from playwright.async_api import Error

from tests.e2e.test_releases import import_file, launched, profile, visit  # noqa: F401 - fixtures
from tests.examples.test_voting_rules import copy, generate, set_limit  # noqa: F401 - a fixture
from tests.versions.lessons import running
from tests.versions.releases import ROOT

pytestmark = pytest.mark.asyncio(loop_scope="module")

READ_NOTHING = """async limits =>
    (await import("/ftweb/questions.js")).readQuestions([], [], { limits })"""


def build_pages(app):
    assert generate(app).returncode == 0
    (app.parent / "node_modules").symlink_to(ROOT / "node_modules")
    subprocess.run(["node", "build.mjs"], cwd=app / "web", check=True)


async def test_an_import_follows_the_apps_own_limits(copy, profile, tmp_path):  # noqa: F811
    set_limit(copy, "OPTIONS", 24)
    set_limit(copy, "LESSON_QUESTIONS", 52)
    build_pages(copy)
    options = "".join(f"- word {number}\n" for number in range(24))
    content = "".join(f"## Which of list {number}?\n\n{options}\n" for number in range(52))
    async with running(copy, tmp_path / "data") as bridge:
        page = await visit(profile, bridge.banner["presenter_url"])
        imported = await import_file(bridge, page, "long.md", content.encode(), 52)
        assert {kind for kind, _ in imported} == {"single"}
        for limits, error in ({"option": 3}, "no limit"), ({"options": "3"}, "must be a number"):
            with pytest.raises(Error, match=error):
                await page.evaluate(READ_NOTHING, limits)
        await page.close()
