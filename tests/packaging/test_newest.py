"""New projects of today's Django, Flask and FastAPI run on ftweb with today's dependencies.

Nothing is pinned here, so these tests need the registry, and can fail without a change to ftweb.
"""

import asyncio
import json
import os
import sqlite3
import subprocess
import sys
from contextlib import closing

import pytest
from playwright.async_api import expect

from tests import web_projects
from tests.lan.diagnosis import chromium
from tests.versions.lessons import QUESTION, SECONDS, running
from tests.versions.releases import ROOT

INSTALL_SECONDS = 600

pytestmark = [pytest.mark.packaging, pytest.mark.browser, pytest.mark.release(part="newest")]

UNPINNED = {
    name: value
    for name, value in os.environ.items()
    if not name.startswith(("PYTHON", "PIP_CONSTRAINT", "UV_CONSTRAINT"))
}
"""The shell's variables, which may say how to reach the registry."""


def run(*command, cwd):
    """Run a command that must succeed, and return its output."""
    done = subprocess.run(
        command, cwd=cwd, env=UNPINNED, stdout=subprocess.PIPE, check=True, timeout=INSTALL_SECONDS
    )
    return done.stdout


@pytest.fixture(scope="module")
def scripts(tmp_path_factory):
    """The scripts folder of a new environment with the work tree's wheel and the frameworks."""
    folder = tmp_path_factory.mktemp("newest")
    run(sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", folder, cwd=ROOT)
    (wheel,) = folder.glob("ftweb-*.whl")
    run(sys.executable, "-m", "venv", "new", cwd=folder)
    wanted = (f"{wheel}[campus]", "uv", "django", "flask", "fastapi[standard]")
    run(folder / "new" / "bin" / "pip", "install", "-q", *wanted, cwd=folder)
    return folder / "new" / "bin"


@pytest.fixture(scope="module")
def versions(scripts, request):
    """What that environment has, by name. It is printed, since no file pins it."""
    listed = json.loads(run(scripts / "pip", "list", "--format", "json", cwd=scripts))
    found = {one["name"].lower(): one["version"] for one in listed}
    with request.config.pluginmanager.getplugin("capturemanager").global_and_fixture_disabled():
        print("\nInstalled:", ", ".join(map(" ".join, found.items())))
    return found


def write_project(framework, folder, scripts):
    """Write a project, and return the arguments that name it to ftweb."""
    if framework == "django":
        web_projects.start_django(folder, scripts / "python", UNPINNED)
        return ["."]
    arguments = ["blog:app", "--database", "blog.db"]
    if framework == "fastapi":
        web_projects.write_fastapi(folder)
        return arguments
    web_projects.write_flask(folder)
    init = ("--data", "../data", "-m", "flask", "--app", "blog", "init-db")
    run(scripts / "ftweb", "database", "run", "--app", *arguments, *init, cwd=folder)
    return arguments


@pytest.mark.parametrize("host", ["tab", "native"])
@pytest.mark.parametrize("framework", ["django", "flask", "fastapi"])
async def test_a_new_project_shows_a_page_and_saves_a_row(
    scripts, versions, tmp_path, framework, host
):
    project, data, ftweb = tmp_path / "project", tmp_path / "data", scripts / "ftweb"
    target, *flags = await asyncio.to_thread(write_project, framework, project, scripts)
    flags += ["--native"] * (host == "native")
    # This fetches the packages, which may take longer than a start is given.
    await asyncio.to_thread(run, ftweb, "check", target, *flags, cwd=project)
    async with (
        running(target, data, [ftweb], flags, cwd=project, env=UNPINNED) as bridge,
        chromium() as browser,
    ):
        if host == "tab":
            await (await browser.new_page()).goto(bridge.banner["presenter_url"])
        visitor = await browser.new_page()
        await visitor.goto(bridge.origin)
        heading = visitor.get_by_role("heading")
        await expect(heading).to_have_text(versions[framework], timeout=SECONDS * 1000)
        await visitor.get_by_role("textbox").fill(QUESTION)
        await visitor.get_by_role("button", name="Post").click()
        await expect(visitor.get_by_role("listitem")).to_have_text([QUESTION])
        async with bridge.browser() as http:
            assert bool((await http.get("/healthz")).json().get("native")) == (host == "native")
    export = (ftweb, "database", "export", "rows.db", "--data", data)
    await asyncio.to_thread(run, *export, cwd=tmp_path)
    with closing(sqlite3.connect(tmp_path / "rows.db")) as db:
        assert db.execute("SELECT text FROM post").fetchall() == [(QUESTION,)]
