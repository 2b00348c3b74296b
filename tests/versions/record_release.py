"""Records a release, for the tests of all later ones.

    CHECKOUT/.venv/bin/python tests/versions/record_release.py CHECKOUT tests/versions/NUMBER

CHECKOUT is the release after ``make setup``. ``NUMBER/release.zip`` gets, for each app, the data
directory and the state after a lesson that a real tab hosted. Its ``term`` has the voting app's
data, state and results after ``term.py``. The tokens in it are made for this.

The release also replaces the baseline. ``programs.zip`` gets the sources of its examples and the
Python code in its documentation, ``surface.txt`` its public surface, and ``pages.json`` what it
takes to build the examples' pages again (``record_pages.py``). ``removed.txt`` is emptied.
"""

import asyncio
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

import surface
import term
from lessons import SECONDS, give_lesson, running
from playwright.async_api import Browser, async_playwright, expect
from record_pages import record_pages

BASELINE = Path(__file__).absolute().with_name("baseline")


def copy_sources(checkout, work):
    archive = subprocess.check_output(["git", "archive", "HEAD", "examples"], cwd=checkout)
    subprocess.run(["tar", "x", "-C", work], input=archive, check=True)
    (work / "docs").mkdir()
    for page in (checkout / "README.md", *checkout.glob("docs/**/*.md")):
        blocks = re.findall(r"^```python\n(.*?)^```$", page.read_text("utf-8"), re.M | re.S)
        name = "-".join(page.relative_to(checkout).with_suffix("").parts).removeprefix("docs-")
        for number, code in enumerate(blocks):
            (work / "docs" / f"{name}-{number}.py").write_text(code, "utf-8")


async def record_term(browser: Browser, app: Path, folder: Path) -> None:
    expect.set_options(timeout=SECONDS * 1000)
    async with running(app, folder / "data") as bridge:
        page = await browser.new_page(**term.TEACHER_SETTINGS)
        await page.goto(bridge.banner["presenter_url"])
        await term.teach_class(browser, page)
        results = await term.read_results(page)
        async with bridge.teacher() as teacher:
            state = await teacher.wait_for(
                lambda state: all("file" in item for item in state["_archive"].values()), SECONDS
            )
        await page.close()
    (folder / "state.json").write_text(json.dumps(state))
    (folder / "results.json").write_text(json.dumps(results))


async def use_apps(checkout, work, apps):
    lines = surface.without_a_bridge(checkout)
    async with async_playwright() as playwright:
        browser = await playwright.chromium.launch(executable_path=shutil.which("chromium"))
        for app in apps:
            async with running(app, work / "data" / app.name) as bridge:
                page = await browser.new_page()
                await page.goto(bridge.banner["presenter_url"])
                state = await give_lesson(bridge)
                if app.name == "voting":
                    lines |= await surface.with_a_bridge(bridge, page, checkout)
                await page.close()
            (work / "data" / f"{app.name}.json").write_text(json.dumps(state))
        await record_term(browser, checkout / "examples" / "voting", work / "term")
    return surface.select_documented(lines, checkout)


def main(checkout, target):
    apps = sorted(path.parent for path in checkout.glob("examples/*/app.py"))
    target.mkdir(exist_ok=True)
    record_pages(checkout, BASELINE)
    os.chdir(checkout)  # "python -m ftweb" looks there first
    with TemporaryDirectory() as programs, TemporaryDirectory() as data:
        copy_sources(checkout, Path(programs))
        lines = asyncio.run(use_apps(checkout, Path(data), apps))
        shutil.make_archive(str(BASELINE / "programs"), "zip", programs)
        shutil.make_archive(str(target / "release"), "zip", data)
    (BASELINE / "surface.txt").write_text("".join(f"{line}\n" for line in sorted(lines)), "utf-8")
    (BASELINE / "removed.txt").write_text("")


if __name__ == "__main__":
    main(Path(sys.argv[1]).absolute(), Path(sys.argv[2]).absolute())
