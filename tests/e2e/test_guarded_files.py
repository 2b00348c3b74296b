"""A tab guards a Django project's files as a native host does, although its file system differs."""

import asyncio

import pytest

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
from tests.lan.diagnosis import chromium

__all__ = ["ftweb"]


@pytest.mark.release(part="http")
async def test_nobody_gets_more_from_a_tab_than_under_gunicorn(ftweb):
    project = make_project(ftweb.home / "club")
    here = "--host", "127.0.0.1", "--port", "0", "--no-mdns", "--json"
    started = ftweb.first_line(ftweb.start("run", project, *here, PYTHONWARNINGS=""))
    async with chromium() as browser:
        page = await browser.new_page()
        await page.goto(started["presenter_url"])
        await asyncio.to_thread(until, lambda: ask(started["port"], "/about")[0] == 200)
        with run_gunicorn(project) as usual:
            ports, requests = (usual, started["port"]), list_requests(seed=2, count=40)
            assert await asyncio.to_thread(list_leaks, *ports, requests) == []
        await asyncio.to_thread(assert_all_get_their_own, started["port"])
