import ipaddress

import pytest

from ftweb.bridge.base.proxy import PROXIED, Proxy, ProxyReader, parse_public_url

PUBLIC = "https://vote.example.org"


@pytest.mark.parametrize(
    "given, origin",
    [
        ("https://Vote.Example.org/", PUBLIC),
        (" https://vote.example.org:443 ", PUBLIC),
        ("http://192.0.2.7:80", "http://192.0.2.7"),
        ("https://vote.example.org:80", f"{PUBLIC}:80"),
        ("https://[2001:DB8:0::1]:8443", "https://[2001:db8::1]:8443"),
    ],
)
def test_a_public_url_is_written_as_browsers_do(given, origin):
    assert parse_public_url(given) == origin


@pytest.mark.parametrize(
    "given, said",
    [
        ("", "does not begin with"),
        ("vote.example.org", "does not begin with"),
        ("wss://vote.example.org", "does not begin with"),
        (f"{PUBLIC}/class", "below a path"),
        (f"{PUBLIC}/#join=x", "more than a host"),
        ("https://me:secret@vote.example.org", "more than a host"),
        (f"{PUBLIC}:99999", "is not a URL"),
        (f"{PUBLIC}:0", "port 0"),
        ("https://a b.example.org", "not a host name"),
        ("https://*.example.org", "not a host name"),
        ("https://bücher.example", "xn--"),
    ],
)
def test_other_urls_are_refused(given, said):
    with pytest.raises(ValueError, match=said):
        parse_public_url(given)


def marked(peer, *headers, **options):
    scope = {"client": (peer, 1), "scheme": "http"}
    scope["headers"] = [tuple(line.encode().split(b": ", 1)) for line in headers]
    ProxyReader(Proxy(origin=PUBLIC, **options)).mark(scope)
    return PROXIED in scope, scope["client"][0]


@pytest.mark.parametrize(
    "forwarded, visitor",
    [
        (["198.51.100.7"], "198.51.100.7"),
        (["203.0.113.1, 198.51.100.7"], "198.51.100.7"),
        (["127.0.0.1", "198.51.100.7"], "198.51.100.7"),
        (["198.51.100.7, 127.0.0.1"], "198.51.100.7"),
        (["198.51.100.7:4711"], "198.51.100.7"),
        (["::ffff:198.51.100.7"], "198.51.100.7"),
        (["[2001:db8::7]:4711"], "2001:db8::7"),
        (["198.51.100.7, unknown"], "127.0.0.1"),
        (["<b>ä"], "127.0.0.1"),
    ],
)
def test_the_visitor_is_the_last_address_that_no_proxy_has(forwarded, visitor):
    headers = [f"x-forwarded-for: {line}" for line in forwarded]
    assert marked("127.0.0.1", *headers) == (True, visitor)


def test_only_a_trusted_proxy_is_believed(caplog):
    claim = "x-forwarded-for: 198.51.100.7"
    trusted = [ipaddress.ip_network("192.0.2.0/30")]
    assert marked("192.0.2.2", claim, trusted=trusted) == (True, "198.51.100.7")
    assert caplog.text == ""
    assert marked("127.0.0.1", claim, trusted=trusted) == (True, "127.0.0.1")
    assert marked("192.0.2.9", claim) == (True, "192.0.2.9")
    assert "--trusted-proxy 192.0.2.9" in caplog.text


def test_a_proxy_that_adds_no_header_is_recognised_and_reported(caplog):
    assert marked("127.0.0.1", "host: localhost:8765") == (False, "127.0.0.1")
    assert marked("192.0.2.9", f"origin: {PUBLIC}") == (False, "192.0.2.9")
    assert caplog.text == ""
    assert marked("127.0.0.1", "host: VOTE.example.org")[0]
    assert marked("127.0.0.1", "host: localhost:8765", f"origin: {PUBLIC}")[0]
    assert "sends no X-Forwarded-For" in caplog.text


CLAIMS = {
    b"host": b"192.0.2.1:8765",
    b"forwarded": b"host=other.example",
    b"x-forwarded-for": b"198.51.100.7",
    b"x-forwarded-host": b"other.example",
    b"x-forwarded-proto": b"https",
    b"x-forwarded-user": b"ada",
    b"x-real-ip": b"198.51.100.7",
}


@pytest.mark.parametrize("proxy", [None, Proxy(origin=PUBLIC)])
def test_an_app_gets_only_the_claims_of_a_trusted_proxy(proxy):
    def pass_on(peer):
        scope = {"client": (peer, 1), "scheme": "http", "headers": list(CLAIMS.items())}
        ProxyReader(proxy).mark(scope)
        return scope["client"][0], sorted(scope["headers"])

    own = {b"forwarded": b'host="%s"' % (proxy.host if proxy else CLAIMS[b"host"])}
    believed = {name: text for name, text in CLAIMS.items() if name != b"x-forwarded-host"}
    assert pass_on("127.0.0.1") == ("198.51.100.7", sorted((believed | own).items()))
    left = {b"host": CLAIMS[b"host"], b"x-forwarded-for": b"unknown", b"x-real-ip": b"unknown"}
    assert pass_on("192.0.2.9") == ("192.0.2.9", sorted((left | own).items()))
