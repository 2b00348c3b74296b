"""Records a release, for the tests of all later ones.

    CHECKOUT/.venv/bin/python tests/versions/record_release.py CHECKOUT tests/versions/NUMBER

CHECKOUT is the release after ``make setup``. ``surface.txt`` gets its public surface.
``release.zip`` gets its examples, the Python code in its documentation, and for each app the data
directory and the state after a lesson that a real tab hosted. The tokens in it are made for this.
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
from lessons import give_lesson, running
from playwright.async_api import async_playwright


def copy_sources(checkout, work):
    archive = subprocess.check_output(["git", "archive", "HEAD", "examples"], cwd=checkout)
    subprocess.run(["tar", "x", "-C", work], input=archive, check=True)
    (work / "docs").mkdir()
    for page in (checkout / "README.md", *checkout.glob("docs/*.md")):
        blocks = re.findall(r"^```python\n(.*?)^```$", page.read_text("utf-8"), re.M | re.S)
        for number, code in enumerate(blocks):
            (work / "docs" / f"{page.stem}-{number}.py").write_text(code, "utf-8")


async def use_apps(checkout, work, apps):
    lines = surface.without_a_bridge()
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
    return lines


def main(checkout, target):
    apps = sorted(path.parent for path in checkout.glob("examples/*/app.py"))
    target.mkdir(exist_ok=True)
    os.chdir(checkout)  # "python -m ftweb" looks there first
    with TemporaryDirectory() as folder:
        copy_sources(checkout, Path(folder))
        lines = asyncio.run(use_apps(checkout, Path(folder), apps))
        shutil.make_archive(str(target / "release"), "zip", folder)
    (target / "surface.txt").write_text("".join(f"{line}\n" for line in sorted(lines)), "utf-8")


if __name__ == "__main__":
    main(Path(sys.argv[1]).absolute(), Path(sys.argv[2]).absolute())
