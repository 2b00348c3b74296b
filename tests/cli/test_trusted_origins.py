"""Posts from the other sites that an app's owner names."""

import httpx
import pytest
from starlette.responses import PlainTextResponse

from ftweb.bridge.access.security import AllowedHosts, SecurityMiddleware
from ftweb.bridge.access.trusted_origins import (
    TRUSTED_ORIGINS,
    parse_trusted_origins,
    read_trusted_origins,
)
from ftweb.bridge.base.bundle import make_bundle
from ftweb.errors import AppLoadError
from tests.cli.conftest import SECONDS
from tests.cli.test_native import Site, until

PAY = "https://pay.example.org"

SHOP = """
def app(environ, start_response):
    start_response("200 OK", [])
    return [environ["HTTP_ORIGIN"].encode()]
"""


def test_a_named_origin_posts_to_the_app_on_every_machine(ftweb):
    (ftweb.home / "shop.py").write_text(SHOP)
    refused = ftweb("check", "shop:app", "--env", f"{TRUSTED_ORIGINS}=pay.example.org")
    assert (refused.returncode, "which is no origin" in refused.stderr) == (1, True)
    first = Site(ftweb, "run", "shop:app", "--env", f"{TRUSTED_ORIGINS}={PAY}")
    second = Site(ftweb, "bridge", first.info["presenter_url"], "--data", "second")
    until(first.has_standby)
    for site in (first, second):
        with httpx.Client(base_url=site.url, timeout=SECONDS, verify=False) as client:
            assert client.post("/paid", headers={"Origin": PAY}).text == PAY
            other = client.post("/paid", headers={"Origin": "https://example.org"})
            assert (other.status_code, TRUSTED_ORIGINS in other.text) == (403, True)
            for path in ("/ftweb/backup", "/%66tweb/join"):
                assert client.post(path, headers={"Origin": PAY}).text.startswith("bad_origin")


@pytest.mark.parametrize(
    "kind, path, origins, status",
    [
        ("http", "/paid", [PAY], 200),
        ("http", "/paid", [f"{PAY}.example.net"], 403),
        ("http", "/paid", [f"{PAY}:8443"], 403),
        ("http", "/paid", ["http://pay.example.org"], 403),
        ("http", "/paid", ["null"], 403),
        ("http", "/paid", [PAY, "https://example.net"], 403),
        ("http", "/healthz", [PAY], 403),
        ("http", "/ftweb/backup", [PAY], 403),
        ("http", "/ftweb/files/a", [PAY], 403),
        ("websocket", "/ftweb/socket", [PAY], 403),
        ("websocket", "/chat", [PAY], 403),
    ],
)
async def test_a_named_origin_gets_no_socket_and_none_of_the_bridges_routes(
    kind, path, origins, status
):
    hosts, sent = AllowedHosts(port=80, trusted_origins=frozenset({PAY.encode()})), []
    headers = [(b"host", b"localhost"), *((b"origin", one.encode()) for one in origins)]
    scope = {"type": kind, "method": "POST", "path": path, "headers": headers}
    scope |= {"raw_path": path.encode(), "query_string": b""}

    async def send(message):
        sent.append(message)

    await SecurityMiddleware(PlainTextResponse("in"), hosts)(scope, None, send)
    assert sent[0]["status"] == status


def test_an_app_py_takes_the_variable_of_its_machine(make_app, monkeypatch):
    monkeypatch.setenv(TRUSTED_ORIGINS, "https://Pay.Example.org:443/, http://a.example:81 null")
    found = read_trusted_origins(make_bundle(make_app("")))
    assert found == {PAY.encode(), b"http://a.example:81", b"null"}


@pytest.mark.parametrize(
    "given", ["*", "https://*.example.org", f"{PAY}/return", "ftp://a.example"]
)
def test_what_is_no_origin_is_refused(given):
    with pytest.raises(AppLoadError, match="which is no origin"):
        parse_trusted_origins({TRUSTED_ORIGINS: given})
