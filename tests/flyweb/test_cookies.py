"""Companions leave a browser's room for cookies to the app."""

import httpx
import pytest
from starlette.requests import Request
from starlette.responses import JSONResponse

from ftweb.app.machine.ancestry import Ancestry
from ftweb.flyweb.cookies import add_companions, hide_foreign_cookies
from ftweb.protocol.stamps import Stamp

CHROMIUM_COOKIES = 180
"""With more for one host, Chromium drops those that were not used for longest."""

COOKIE_BYTES = 4096


class Browser:
    """Visits an app that sets the cookies which a request names."""

    def __init__(self):
        self.ancestry = Ancestry()
        self.http = httpx.AsyncClient(transport=httpx.ASGITransport(self._serve))

    async def _serve(self, scope, receive, send):
        request = Request(shown := hide_foreign_cookies(scope, self.ancestry))
        response = JSONResponse(sorted(request.cookies))
        for name in request.query_params.getlist("set"):
            response.set_cookie(name, "1")
        for name in request.query_params.getlist("delete"):
            response.delete_cookie(name)
        await response(shown, receive, add_companions(scope, send, lambda: self.ancestry))

    async def visit(self, **query):
        """Return the names of the cookies that the app has seen."""
        return (await self.http.get("http://shop.test/", params=query)).json()

    def write(self, write_id):
        self.ancestry.add_stamp(Stamp(id=write_id))


def name_cookies(count, prefix="c"):
    return [f"{prefix}{number:03}" for number in range(count)]


@pytest.mark.parametrize("at_once", [1, 10, 170])
async def test_an_app_can_have_nearly_all_of_a_browsers_cookies(at_once):
    browser, names = Browser(), name_cookies(170)
    for start in range(0, len(names), at_once):
        browser.write(f"0194a3b2c1d-5f.{start}")
        await browser.visit(set=names[start : start + at_once])
    assert await browser.visit() == names
    assert len(browser.http.cookies) <= CHROMIUM_COOKIES
    browser.ancestry = Ancestry()
    assert await browser.visit() == []


async def test_setting_a_cookie_brings_back_no_other_of_a_lost_history():
    browser, old, lost = Browser(), name_cookies(20), name_cookies(20, "lost")
    await browser.visit(set=old[:4])
    browser.write("a.1")
    await browser.visit(set=lost)
    browser.ancestry = Ancestry()
    browser.write("b.1")
    await browser.visit(set=[*old[4:], lost[0], lost[-1]])
    assert await browser.visit() == [*old, lost[0], lost[-1]]
    browser.write("a.1")
    assert await browser.visit() == [*old, *lost]


async def test_cookies_that_come_and_go_do_not_push_a_login_out():
    browser = Browser()
    browser.write("a.1")
    await browser.visit(set=[*name_cookies(20), "session"])
    for number in range(30):
        await browser.visit(set=(passing := name_cookies(20, f"{number}-")))
        for name in passing:
            browser.http.cookies.delete(name)  # it has expired
    assert max(len(one.name + one.value) for one in browser.http.cookies.jar) <= COOKIE_BYTES
    browser.ancestry = Ancestry()
    assert await browser.visit() == []


@pytest.mark.parametrize("damaged", ["x", ":", "x:y|", "0.0:abc", "\xe4:\xe4"])
async def test_a_damaged_shared_companion_costs_no_request(damaged):
    cookies = {b"cookie": f"a=1; ftweb-history.*={damaged}".encode()}
    query = {"set": name_cookies(20)}
    answer = await Browser().http.get("http://shop.test/", params=query, headers=cookies)
    assert answer.json() == ["a"]
