"""Who gets the reply that the log keeps for an ``Idempotency-Key``, and whose request runs."""

import base64
import hashlib
import itertools
import json

import httpx
import pytest
from starlette.responses import JSONResponse

from ftweb.app import Host, Machine, commands, init_server
from ftweb.testing.routes import Routes
from tests.disk.sides import UNTIMED

RANDOM = "7b0c1e52-93d4-4f6a-8c21-5e9d0a4b7f13"


class Shop:
    """Numbers its orders. Each request meets a new host, which has nothing but a snapshot."""

    def __init__(self):
        self.server = init_server("shop")
        self.server.mount(self._order, kind="asgi")
        self.machine = Machine()
        self._apply(commands.genesis(guid="g", name="shop", bundle="b", state={"n": 0}, at=0))
        self.cookies = []
        """What the next responses set."""
        self._ports = itertools.count(1024)

    async def _order(self, scope, receive, send):
        if scope["type"] == "http":
            with self.server.change() as state:
                state["n"] += 1
            response = JSONResponse(self.server.get_state()["n"])
            response.raw_headers += [(b"set-cookie", one.encode()) for one in self.cookies]
            await response(scope, receive, send)

    def _apply(self, command):
        return self.machine.apply(self.machine.applied_index + 1, commands.to_json(command))

    async def order(self, headers=(), *, key="order-1", query="", address="192.0.2.1", port=None):
        """Return the order's number, or the status of a refusal."""
        snapshot, self.machine = self.machine.snapshot(), Machine()
        self.machine.restore(snapshot)
        host = Host(self.server, self.machine, clock=lambda: 0)

        def apply(command):
            effects = self._apply(command)
            host.applied(self.machine.applied_index, command)
            return effects

        routes = Routes(self.server, host, self.machine, apply, UNTIMED)
        client, serve = (address, next(self._ports) if port is None else port), routes._serve
        routes._serve = lambda scope, *rest: serve({**scope, "client": client}, *rest)
        sent = {"idempotency-key": key, **dict(headers)}
        request = httpx.Request("POST", f"http://shop/orders?{query}", headers=sent, content="tea")
        request.extensions["timeout"] = {"read": 20}
        response = await routes.answer(request)
        response.read()
        if response.status_code == 200:
            return response.json()
        assert "set-cookie" not in response.headers
        return response.status_code

    def store_as_earlier_release(self, key, headers):
        """Put order 0 into the sessions, in the form of ftweb 1.2 and 1.3."""
        named, body = (
            hashlib.sha256(data).hexdigest()[:32]
            for data in (b"POST\0/orders\0" + key.encode(), base64.b64encode(b"tea"))
        )
        response = {"status": 200, "headers": headers, "body": base64.b64encode(b"0").decode()}
        client_id, index = f"http-key-{named}", self.machine.applied_index + 1
        self._apply(commands.Open(at=0, client_id=client_id))
        result = commands.Request(
            at=0,
            client_id=client_id,
            session=index,
            serial=1,
            acknowledged=0,
            reply={"request": body, "response": response},
        )
        self._apply(result)


@pytest.fixture
def shop():
    return Shop()


CREDENTIALS = [
    {"headers": {"cookie": "theme=dark; sessionid=%s"}},
    {"headers": {"authorization": "Bearer %s"}},
    {"headers": {"authorization": "Basic %s"}},
    {"headers": {"x-api-key": "%s"}},
    {"headers": {"x-forwarded-user": "%s"}},
    {"query": "api_key=%s"},
]


def fill(pattern, name):
    return json.loads(json.dumps(pattern) % name)


@pytest.mark.parametrize("pattern", CREDENTIALS, ids=str)
@pytest.mark.parametrize("cookies", [[], ["seen=1"]])
async def test_each_visitor_gets_the_reply_to_their_own_request(shop, pattern, cookies):
    shop.cookies = cookies
    visitors = [fill(pattern, "of-ada"), fill(pattern, "of-ben")]
    assert [await shop.order(**one) for one in [*visitors, {}]] == [1, 2, 3]
    assert [await shop.order(**one, address="192.0.2.9") for one in visitors] == [1, 2]
    assert "of-ada" not in shop.machine.snapshot()


@pytest.mark.parametrize("pattern", CREDENTIALS, ids=str)
async def test_a_random_key_runs_once_even_if_the_credentials_were_renewed(shop, pattern):
    visitors = [fill(pattern, "old"), fill(pattern, "new"), {}, fill(pattern, "old")]
    assert [await shop.order(**one, key=RANDOM) for one in visitors] == [1, 409, 409, 1]


@pytest.mark.parametrize("key", ["order-1", RANDOM])
@pytest.mark.parametrize(
    "pattern",
    [{"headers": {"x-shop": "%s"}}, {"headers": {"cookie": "who=%s"}}, {"query": "as=%s"}],
    ids=str,
)
async def test_a_value_of_unknown_meaning_neither_opens_the_reply_nor_runs_again(
    shop, pattern, key
):
    visitors = [fill(pattern, "ada"), fill(pattern, "ben"), {}, fill(pattern, "ada")]
    assert [await shop.order(**one, key=key) for one in visitors] == [1, 409, 409, 1]


async def test_a_repeat_may_take_another_way(shop):
    names = [
        "host",
        "origin",
        "referer",
        "accept",
        "traceparent",
        "x-request-id",
        "x-retry-count",
        "x-csrftoken",
    ]
    for text, cookies in (("1", "a=1; session=ada"), ("2", "session=ada;a=1")):
        assert await shop.order({**dict.fromkeys(names, text), "cookie": cookies}) == 1


@pytest.mark.parametrize("key", ["order-1", RANDOM])
@pytest.mark.parametrize("before", [{}, {"cookie": "session=old"}])
async def test_a_repeat_may_have_the_cookies_that_its_reply_has_set(shop, before, key):
    shop.cookies = ["session=new; Path=/", "seen=1"]
    assert await shop.order(before, key=key) == 1
    assert await shop.order({"cookie": "seen=1; session=new"}, key=key, address="192.0.2.9") == 1
    assert await shop.order({"cookie": "session=new"}, key=key) == 409
    shop.cookies = []
    for cookies in ("seen=1", "seen=1; session=ben"):
        assert await shop.order({"cookie": cookies}, key=key) != 1


async def test_a_lost_reply_brings_its_new_cookie_to_the_old_one_alone(shop):
    shop.cookies = ["session=new"]
    ada = {"cookie": "session=old"}
    assert [await shop.order(one) for one in (ada, ada, {})] == [1, 1, 2]


@pytest.mark.parametrize("deleted", ['session=""', "session=deleted; Max-Age=0"])
async def test_after_a_logout_the_repeat_is_like_a_stranger(shop, deleted):
    shop.cookies = [deleted]
    assert await shop.order({"cookie": "session=ada"}) == 1
    assert await shop.order() == 409
    assert await shop.order({"cookie": deleted.partition(";")[0]}) != 1


async def test_visitors_with_nothing_are_told_apart_by_address_and_program(shop):
    assert [await shop.order(), await shop.order()] == [1, 1]
    assert await shop.order(address="192.0.2.9") == 409
    assert await shop.order({"user-agent": "another"}) == 409
    for address in ("192.0.2.1", "192.0.2.9"):
        assert await shop.order(key=RANDOM, address=address) == 2


async def test_a_new_login_goes_to_nobody_who_only_shares_the_address(shop):
    shop.cookies = ["session=new"]
    assert [await shop.order(port=port) for port in (80, 81, 80)] == [1, 409, 1]
    assert [await shop.order(key="by a proxy", port=0) for _ in range(2)] == [2, 409]
    assert [await shop.order(key=RANDOM) for _ in range(2)] == [3, 3]


@pytest.mark.parametrize("key", [RANDOM, "order-1"])
@pytest.mark.parametrize("cookie", ["", "session=ada"])
async def test_a_key_of_an_earlier_release_does_not_run_again(shop, key, cookie):
    shop.store_as_earlier_release(key, [["set-cookie", cookie]] if cookie else [])
    visitors = {}, {"cookie": "session=ada"}
    assert [await shop.order(one, key=key) for one in visitors] == [409, 409]
    assert shop.machine.state == {"n": 0}
