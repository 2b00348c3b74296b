"""A tab guards a Django project's files and debug pages as a native host does."""

import asyncio
import shutil

import pytest

from ftweb.app.api.loader import KEPT, TABS
from tests.cli.checks.test_notes import WITH_DJANGO, new_project, project
from tests.cli.conftest import ftweb
from tests.cli.test_guarded_files import (
    ask,
    assert_all_get_their_own,
    list_leaks,
    list_requests,
    make_project,
    run_gunicorn,
)
from tests.cli.test_native import until
from tests.cli.test_strangers import add_club, assert_django_is_shut, get
from tests.lan.diagnosis import chromium

__all__ = ["ftweb", "new_project", "project"]

HERE = "--host", "127.0.0.1", "--port", "0", "--no-mdns", "--json"


@pytest.mark.release(part="http")
async def test_nobody_gets_more_from_a_tab_than_under_gunicorn(ftweb):
    project = make_project(ftweb.home / "club")
    started = ftweb.first_line(ftweb.start("run", project, *HERE, PYTHONWARNINGS=""))
    async with chromium() as browser:
        page = await browser.new_page()
        await page.goto(started["presenter_url"])
        await asyncio.to_thread(until, lambda: ask(started["port"], "/about")[0] == 200)
        with run_gunicorn(project) as usual:
            ports, requests = (usual, started["port"]), list_requests(seed=2, count=40)
            assert await asyncio.to_thread(list_leaks, *ports, requests) == []
        await asyncio.to_thread(assert_all_get_their_own, started["port"])


@pytest.mark.release(part="http")
async def test_a_stranger_gets_no_debug_page_and_no_upload_from_a_tab(ftweb, project):
    shutil.copytree(WITH_DJANGO / KEPT / TABS, project / KEPT / TABS, dirs_exist_ok=True)
    started = ftweb.first_line(ftweb.start("run", add_club(project), *HERE, PYTHONWARNINGS=""))
    port = started["port"]
    async with chromium() as browser:
        page = await browser.new_page()
        await page.goto(started["presenter_url"])
        await asyncio.to_thread(until, lambda: get(port, "/download/1")[0] == 403)
        await asyncio.to_thread(assert_django_is_shut, port)
        assert (await asyncio.to_thread(get, port, "/media/reports/alder.txt"))[0] == 404
