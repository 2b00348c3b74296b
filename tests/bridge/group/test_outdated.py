"""A second laptop of 1.2 or earlier asks for the app."""

import asyncio
import urllib.error
import urllib.request

import pytest

from ftweb import __version__
from ftweb.bridge.group.join import Presenter, ask

pytestmark = pytest.mark.real_clock  # urllib blocks in a thread


def fetch(url, **headers):
    """Ask as 1.2 does. Returns the error as its terminal words it, and the body."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with pytest.raises(urllib.error.HTTPError) as caught:
        opener.open(urllib.request.Request(url, headers=headers), timeout=30)
    with caught.value as error:
        return str(error), error.read().decode()


@pytest.fixture
async def url(bridge):
    first = Presenter(origin=bridge.origin, token=bridge.config.identity.presenter_token)
    return f"{bridge.origin}/ftweb/bundle/{(await ask(first)).bundle}.zip"


async def test_both_terminals_name_the_release(url, caplog):
    for _ in range(3):
        shown, body = await asyncio.to_thread(fetch, url)
        assert shown.startswith("HTTP Error 403: This laptop has ftweb 1.2 or earlier")
        assert shown.endswith(f"Install ftweb {__version__} here")
        assert body.startswith("bad_token: ")
    (warning,) = [one.getMessage() for one in caplog.records if one.levelname == "WARNING"]
    assert "127.0.0.1 seems to have ftweb 1.2 or earlier" in warning
    assert f"Install ftweb {__version__} there" in warning


@pytest.mark.parametrize(
    "header, value", [("Authorization", "Bearer x"), ("Ftweb-Token", "x"), ("User-Agent", "curl")]
)
async def test_other_refusals_blame_no_release(url, caplog, header, value):
    shown, _ = await asyncio.to_thread(fetch, url, **{header: value})
    assert shown == "HTTP Error 403: Forbidden"
    assert "1.2 or earlier" not in caplog.text
