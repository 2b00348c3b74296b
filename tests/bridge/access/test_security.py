"""Host, Origin, tokens, ids: the checks themselves. Over real sockets: test_server.py."""

from __future__ import annotations

import socket
from types import SimpleNamespace

import httpx
import pytest
from starlette.responses import PlainTextResponse

from ftweb.bridge.access import security
from ftweb.bridge.access.gate import Gate
from ftweb.bridge.access.security import (
    AllowedHosts,
    SecurityMiddleware,
    authenticate_hello,
)
from ftweb.bridge.base.config import Identity
from ftweb.errors import FrameError
from ftweb.protocol.frames import Source
from ftweb.protocol.proof import Prover, Verifier

PORT = 8765
IDENTITY = Identity(guid="0" * 32, join_token="join-join-join-join", presenter_token="pre" * 6)
VERIFIER = Verifier(guid=IDENTITY.guid, presenter_token=IDENTITY.presenter_token)
KEY = "5" * 32


class Machine:
    """A machine whose addresses the test sets."""

    def __init__(self) -> None:
        self.ips: list[str] = []
        self.reads = 0

    def read(self) -> list[SimpleNamespace]:
        self.reads += 1
        return [SimpleNamespace(ip=ip) for ip in self.ips]

    def hosts(self, *ips: str, port: int = PORT) -> AllowedHosts:
        self.ips = list(ips)
        return AllowedHosts(port=port, names=["classroom-vote.local"])


@pytest.fixture
def machine(monkeypatch: pytest.MonkeyPatch) -> Machine:
    made = Machine()
    monkeypatch.setattr(security, "machine_addresses", made.read)
    return made


@pytest.mark.parametrize(
    "host",
    [
        "localhost:8765",
        "LocalHost:8765",
        "127.0.0.1:8765",
        "192.0.2.7:8765",
        "[2001:db8::7]:8765",
        "[2001:DB8:0::7]:8765",
        "classroom-vote.local:8765",
        f"{socket.gethostname().partition('.')[0]}.local:8765",
    ],
)
def test_its_own_addresses_and_names_are_allowed(machine: Machine, host: str) -> None:
    hosts = machine.hosts("127.0.0.1", "192.0.2.7", "2001:db8::7")
    assert hosts.allows_host(host.encode())
    assert hosts.allows_origin(b"http://" + host.encode())


@pytest.mark.parametrize(
    "host",
    [
        "",
        "evil.example:8765",
        "localhost",
        "localhost:80",
        "localhost:8765:8765",
        "localhost:",
        "localhost:8765 ",
        " localhost:8765",
        "localhost:08765x",
        "localhost:٨٧٦٥",
        "localhost.evil.example:8765",
        "localhost:8765@evil.example",
        "evil@localhost:8765",
        "192.0.2.8:8765",
        "192.0.2.007:8765",
        "3221226119:8765",
        "0xc0000207:8765",
        "192.0.2.7.:8765",
        "[::ffff:192.0.2.9]:8765",
        "[2001:db8::7%eth0]:8765",
        "[2001:db8::7:8765",
        "[]:8765",
        "[[::1]]:8765",
        "[::1]8765",
        "2001:db8::7:8765",
        "http://localhost:8765",
        "localhost:8765/",
        "localhost:8765,localhost:8765",
        "\x00localhost:8765",
        "localhost\x00.evil:8765",
        "a" * 300 + ":8765",
        "localhost:99999",
        "localhost:-8765",
        "..local:8765",
        ":8765",
    ],
)
def test_everything_else_is_refused_and_nothing_raises(machine: Machine, host: str) -> None:
    hosts = machine.hosts("127.0.0.1", "192.0.2.7", "2001:db8::7")
    assert not hosts.allows_host(host.encode())
    assert not hosts.allows_origin(b"http://" + host.encode())


def test_bytes_that_are_not_text_are_refused(machine: Machine) -> None:
    hosts = machine.hosts("127.0.0.1")
    for value in (b"\xff\xfe:8765", b"localhost\xc3\xa9:8765", None, bytes(range(256))):
        assert not hosts.allows_host(value)


@pytest.mark.parametrize(
    "origin",
    [
        b"null",
        b"",
        b"localhost:8765",
        b"https://localhost:8765",
        b"HTTP://localhost:8765",
        b"http://localhost:8765/",
        b"http://evil.example",
        b"http://192.0.2.9:8765",
        b"http://localhost:9999",
        b"file://localhost:8765",
        b"http://http://localhost:8765",
    ],
)
def test_foreign_origins_are_refused(machine: Machine, origin: bytes) -> None:
    assert not machine.hosts("127.0.0.1", "192.0.2.7").allows_origin(origin)


@pytest.mark.parametrize(
    "host, origin, status",
    [
        ("localhost:5173", "http://localhost:5173", 200),
        ("localhost:8765", "http://localhost:8765", 200),
        ("localhost:8765", "http://localhost:5173", 403),
        ("localhost:5173", "http://localhost:3000", 403),
        ("localhost:5173", "null", 403),
        ("evil.example:5173", "http://evil.example:5173", 421),
    ],
)
async def test_behind_a_proxy_the_origin_must_match_the_host(
    host: str, origin: str, status: int
) -> None:
    hosts = AllowedHosts(port=PORT, fronted=True)
    transport = httpx.ASGITransport(SecurityMiddleware(PlainTextResponse("in"), hosts))
    async with httpx.AsyncClient(
        verify=False, transport=transport, base_url="http://localhost"
    ) as client:
        answer = await client.post("/", headers={"host": host, "origin": origin})
    assert answer.status_code == status


def test_port_80_may_be_left_out(machine: Machine) -> None:
    hosts = machine.hosts("192.0.2.7", port=80)
    assert hosts.allows_host(b"192.0.2.7")
    assert hosts.allows_host(b"192.0.2.7:80")
    assert not hosts.allows_host(b"192.0.2.7:8765")


def test_an_address_that_the_machine_got_later_is_allowed(machine: Machine) -> None:
    hosts = machine.hosts("127.0.0.1")
    assert not hosts.allows_host(b"192.0.2.50:8765")
    machine.ips.append("192.0.2.50")
    hosts.set_addresses(machine.read())
    assert hosts.allows_host(b"192.0.2.50:8765")


def test_unknown_hosts_do_not_make_it_read_the_interfaces(machine: Machine) -> None:
    hosts = machine.hosts("127.0.0.1")
    for last in range(250):
        hosts.allows_host(f"198.51.100.{last}:8765".encode())
    assert machine.reads == 1


def test_a_name_published_over_mdns_becomes_allowed(machine: Machine) -> None:
    hosts = machine.hosts("127.0.0.1")
    assert not hosts.allows_host(b"classroom-vote-2.local:8765")
    hosts.add_name("Classroom-Vote-2.local.")
    assert hosts.allows_host(b"classroom-vote-2.local:8765")


def test_the_machine_recognises_its_own_addresses(machine: Machine) -> None:
    hosts = machine.hosts("192.0.2.7", "fe80::1%eth0")
    for own in ("127.0.0.1", "127.8.8.8", "::1", "192.0.2.7", "::ffff:192.0.2.7", "fe80::1"):
        assert hosts.owns_ip(own), own
    for other in ("192.0.2.8", "", "localhost", "10.0.0.1"):
        assert not hosts.owns_ip(other), other


def join(prover: Prover, token: str = "", **said: str) -> Source:
    """Say hello to ``localhost:8765``. ``said`` overrides what the proof signs."""
    scope = {"headers": [(b"origin", b"http://localhost:8765"), (b"host", b"LocalHost:8765")]}
    here = {"endpoint": "socket", "address": "localhost:8765", "nonce": "1" * 32}
    return authenticate_hello(
        scope,
        endpoint=here["endpoint"],
        nonce=here["nonce"],
        proof=prover.hello(**{**here, **said}),
        shown=[token],
        gate=Gate(IDENTITY),
        verifier=VERIFIER,
    )[0]


def test_a_hello_identifies_the_device_and_the_presenter() -> None:
    phone, presenter = Prover(device_key=KEY), Prover(device_key=KEY, presenter_token="pre" * 6)
    joined = join(phone, IDENTITY.join_token)
    assert not joined.presenter
    shown = join(presenter)
    assert (shown.device_id, shown.presenter) == (joined.device_id, True)


@pytest.mark.parametrize("token", ["", "x", "join-join-join-joi", "pre" * 6, "\ud800", "ä" * 22])
def test_a_wrong_join_token_is_refused(token: str) -> None:
    with pytest.raises(FrameError) as caught:
        join(Prover(device_key=KEY), token)
    assert caught.value.code == "bad_token"


@pytest.mark.parametrize(
    "said", [{"address": "192.0.2.9:8765"}, {"endpoint": "http"}, {"nonce": "2" * 32}], ids=str
)
def test_a_hello_for_another_socket_is_refused(said: dict[str, str]) -> None:
    with pytest.raises(FrameError) as caught:
        join(Prover(device_key=KEY), IDENTITY.join_token, **said)
    assert caught.value.code == "bad_proof"


async def ask_app(method: str, sent: dict[str, str], given: dict[str, str]) -> httpx.Response:
    """Send a request to an app that responds with the ``given`` headers."""
    app = SecurityMiddleware(PlainTextResponse("in", headers=given), AllowedHosts(port=PORT))
    async with httpx.AsyncClient(transport=httpx.ASGITransport(app)) as client:
        return await client.request(method, f"http://localhost:{PORT}/", headers=sent)


@pytest.mark.parametrize(
    "name, value",
    [
        ("Referrer-Policy", "no-referrer"),
        ("Cross-Origin-Resource-Policy", "cross-origin"),
        ("X-Content-Type-Options", "nosniff"),
    ],
)
async def test_a_header_that_the_app_sets_replaces_the_bridges(name: str, value: str) -> None:
    usual = (await ask_app("GET", {}, {})).headers
    answer = await ask_app("GET", {}, {name: value})
    assert sorted(answer.headers.multi_items()) == sorted({**usual, name.lower(): value}.items())


@pytest.mark.parametrize("policy", ["no-referrer", "origin, No-Referrer"])
async def test_a_page_without_referrers_can_still_post_its_forms(policy: str) -> None:
    given, page = {"Referrer-Policy": policy}, {"Accept": "text/html,*/*"}
    over_plain_http = await ask_app("GET", page, given)
    assert over_plain_http.headers["referrer-policy"] == "same-origin"
    secure = await ask_app("GET", {**page, "Sec-Fetch-Site": "none"}, given)
    assert secure.headers["referrer-policy"] == policy
    for site, status in (("same-origin", 200), ("same-site", 403), ("cross-site", 403), ("", 403)):
        answer = await ask_app("POST", {"Origin": "null", "Sec-Fetch-Site": site}, given)
        assert answer.status_code == status
