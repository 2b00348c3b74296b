"""One term in one browser, in which the teacher presses every button of her page.

The steps are in ``term/``, a chapter to a file, and each is a test of its own. Choose some with
``-k marking`` or ``-k delete_for_good``: a step first takes those before it in its chapter.
The part "apps" of a release repeats the term, and has axe check more of its states.
"""

import importlib

import pytest
import pytest_asyncio

from tests.e2e.term.buttons import ButtonLog
from tests.e2e.term.school import open_school
from tests.e2e.term.steps import Progress
from tests.lan.diagnosis import chromium

NAMES = (
    *("editing", "importing", "reviewing", "sampling", "slides", "presenting", "pacing"),
    *("lists", "arrivals", "rounds", "sittings", "marking", "catching_up", "recovering"),
)
MODULES = [f"tests.e2e.term.{name}" for name in NAMES]
pytest.register_assert_rewrite("tests.e2e.term.tally", *MODULES)
STEPS = [step for name in MODULES for step in importlib.import_module(name).chapter.steps]

pytestmark = pytest.mark.asyncio(loop_scope="module")


@pytest_asyncio.fixture(
    scope="module",
    loop_scope="module",
    params=["quick", pytest.param("axe", marks=pytest.mark.release(part="apps"))],
)
async def progress(request, tmp_path_factory):
    folder, has_axe = tmp_path_factory.mktemp("term"), request.param == "axe"
    async with (
        chromium() as browser,
        open_school(browser, folder, has_axe=has_axe, buttons=ButtonLog()) as school,
    ):
        yield Progress(school)


@pytest.mark.parametrize("step", STEPS, ids=str)
async def test_step(progress, step):
    await progress.require(step.earlier)
    await progress.take(step)


async def test_every_button_was_pressed(progress):
    await progress.require(STEPS)
    unpressed = progress.school.buttons.list_unpressed()
    assert not unpressed, "Press these in a step in tests/e2e/term:\n" + "\n".join(unpressed)
