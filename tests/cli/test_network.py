"""The options that say how a bridge is reached."""

import ssl

import httpx
import pytest

from ftweb.bridge.group.join import parse_presenter
from tests.bridge.certificates import make_certificate

HERE = ("--host", "127.0.0.1", "--no-mdns", "--port", "0")
PUBLIC = ("--public-url", "https://vote.example.org")


@pytest.mark.parametrize(
    "options, status, said",
    [
        (("--public-url", "vote.example.org"), 2, "does not begin with https://"),
        (("--trusted-proxy", "192.0.2.1"), 2, "needs --public-url"),
        ((*PUBLIC, "--trusted-proxy", "192.0.2.1, proxy"), 2, "'proxy' is no IP address"),
        (("--keyfile", "key.pem"), 2, "needs --certfile"),
        (("--certfile", "cert.pem"), 1, "cert.pem cannot be read"),
    ],
)
def test_a_wrong_option_gets_one_line(ftweb, app, options, status, said):
    for command in (("run", app), ("bridge",)):
        done = ftweb(*command, *HERE, *options)
        assert (done.returncode, done.stderr.count("\n")) == (status, 1)
        assert said in done.stderr


def test_https_and_a_further_bridge_with_a_public_url(ftweb, app, tmp_path):
    cert, key = make_certificate(tmp_path, "localhost")
    run = ftweb.start("run", app, *HERE, "--json", "--certfile", cert, "--keyfile", key)
    first = ftweb.first_line(run)
    assert first["join_url"].startswith(f"https://localhost:{first['port']}/#join=")
    trust = ssl.create_default_context(cafile=cert)
    assert httpx.get(first["join_url"], verify=trust, trust_env=False).text.endswith("hello")
    as_cmd_passes_it = first["bridge_command"].split()[-1]
    second = ftweb.first_line(ftweb.start("bridge", as_cmd_passes_it, *HERE, *PUBLIC, "--json"))
    assert second["join_url"] == f"{PUBLIC[1]}/#join={first['join_token']}"
    status, _, errors = ftweb.stop(run)
    assert (status, "Traceback" in errors) == (0, False)


@pytest.mark.parametrize("quotes", ["''", '""', "\u2018\u2019", "\u201c\u201d"])
def test_a_bridges_address_may_keep_its_quotes(quotes):
    found = parse_presenter("http://192.0.2.7:8765/#presenter=T-_".join(quotes))
    assert (found.origin, found.token) == ("http://192.0.2.7:8765", "T-_")
