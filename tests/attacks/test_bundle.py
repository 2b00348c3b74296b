"""Somebody who has not joined, or may not host, asks for the app's bundle."""

from __future__ import annotations

from dataclasses import replace

import httpx
import pytest

from ftweb.bridge.base.config import load_identity, save_identity
from ftweb.bridge.group.join import Presenter, ask, join
from ftweb.errors import StorageError
from ftweb.protocol import frames
from tests.bridge.conftest import Bridge
from tests.bridge.test_door import (
    inside,
    order,
    teacher,  # noqa: F401 - a fixture
    token_of,
)

pytestmark = pytest.mark.usefixtures("teacher")


async def download(bridge: Bridge, shown: str | None, **headers: str) -> httpx.Response:
    presenter = await bridge.join(bridge.prover(presenter=True))
    if shown is not None:
        headers["authorization"] = f"Bearer {shown}"
    return await bridge.get(
        f"/ftweb/bundle/{presenter.of(frames.Welcome)[0].bundle}.zip", **headers
    )


async def test_the_bundle_needs_the_join_token(bridge: Bridge) -> None:
    for shown in (None, "wrong-token-of-some-length", "0.0.0"):
        refused = await download(bridge, shown)
        assert (refused.status_code, refused.text[:10]) == (403, "bad_token:")
        assert refused.headers["cache-control"] == "no-store"
    allowed = await download(bridge, bridge.config.identity.join_token)
    assert allowed.content.startswith(b"PK")
    assert allowed.headers["cache-control"].startswith("private,")
    cached = await download(bridge, None, if_none_match=allowed.headers["etag"])
    assert cached.status_code == 403


async def test_a_proxys_password_leaves_room_for_the_token(bridge: Bridge) -> None:
    for token, status in ((bridge.config.identity.join_token, 200), ("wrong", 403)):
        answer = await download(bridge, None, authorization="Basic dTpw", ftweb_token=token)
        assert answer.status_code == status


async def test_a_new_code_shuts_out_the_old_token_but_no_standby(bridge: Bridge) -> None:
    presenter, ada = await bridge.join(bridge.prover(presenter=True)), await inside(bridge)
    await order(presenter, "code")
    assert (await download(bridge, bridge.config.identity.join_token)).status_code == 403
    assert (await download(bridge, token_of(presenter))).status_code == 200
    await order(presenter, "lock")
    assert (await download(bridge, token_of(presenter))).text.startswith("door_locked:")
    assert (await download(bridge, ada.ticket)).status_code == 200
    await order(presenter, "end")
    assert (await download(bridge, ada.ticket)).text.startswith("class_ended:")


async def test_only_a_presenters_proof_for_this_address_stands_in_for_a_token(
    bridge: Bridge,
) -> None:
    host = f"127.0.0.1:{bridge.port}"
    presenter, phone = bridge.prover(presenter=True), bridge.prover()
    assert (await download(bridge, presenter.hello("http", host, "bundle"))).status_code == 200
    for proof in (
        phone.hello("http", host, "bundle"),
        presenter.hello("http", "localhost:1", "bundle"),
        presenter.hello("http", host, "0" * 32),  # overheard on a socket
    ):
        assert (await download(bridge, proof)).status_code == 403


async def test_where_hosting_is_restricted_only_a_device_that_is_let_in_gets_it(
    bridge: Bridge,
) -> None:
    presenter = await bridge.join(bridge.prover(presenter=True))
    await order(presenter, "restrict")
    ada, bob = await bridge.join(), await bridge.join()
    adas, bobs = (one.of(frames.Welcome)[0] for one in (ada, bob))
    host = f"127.0.0.1:{bridge.port}"
    of_ada = f"{ada.prover.hello('http', host, 'bundle')} {adas.ticket}"
    of_bob = f"{bob.prover.hello('http', host, 'bundle')} {bobs.ticket}"

    async def decide(*, trusted: bool) -> None:
        request = {"ftweb": "trust", "device_id": adas.device_id, "trusted": trusted}
        assert (await presenter.request(request)).error is None

    async def is_refused(shown: str) -> bool:
        answer = await download(bridge, shown)
        return answer.status_code == 403 and answer.text.startswith("not_trusted:")

    await ada.request({"ftweb": "offer", "device_id": adas.device_id})
    for shown in (bridge.config.identity.join_token, adas.ticket, of_ada):
        assert await is_refused(shown)
    await decide(trusted=True)
    assert (await download(bridge, of_ada)).content.startswith(b"PK")
    for shown in (of_bob, adas.ticket):
        assert await is_refused(shown)
    await decide(trusted=False)
    assert await is_refused(of_ada)


async def test_a_second_laptop_gets_the_bundle_through_a_locked_door(bridge: Bridge) -> None:
    presenter = await bridge.join(bridge.prover(presenter=True))
    for name in ("end", "code", "lock", "restrict"):
        await order(presenter, name)
    first = Presenter(origin=bridge.origin, token=bridge.config.identity.presenter_token)
    data_dir = bridge.config.data_dir.with_name("second")
    bundle = await join(first, await ask(first), data_dir)
    assert "index.html" in bundle.pages
    assert load_identity(data_dir) == bridge.config.identity


async def test_a_second_laptop_is_told_that_the_token_was_replaced(bridge: Bridge) -> None:
    identity, data_dir = bridge.config.identity, bridge.config.data_dir.with_name("second")
    save_identity(data_dir, old := replace(identity, presenter_token="x" * 22))
    first = Presenter(origin=bridge.origin, token=identity.presenter_token)
    with pytest.raises(StorageError, match=r"may have been replaced.*move that directory away"):
        await join(first, await ask(first), data_dir)
    assert load_identity(data_dir) == old


async def test_only_the_servers_own_pages_may_send_a_token(bridge: Bridge) -> None:
    async with httpx.AsyncClient(trust_env=False) as client:
        own, foreign = [
            await client.options(f"{bridge.origin}/ftweb/bundle/0.zip", headers={"origin": origin})
            for origin in (f"http://localhost:{bridge.port}", "http://example.org")
        ]
    assert own.status_code == 204
    assert own.headers["access-control-allow-headers"] == "authorization, ftweb-token"
    assert own.headers["access-control-allow-origin"] == f"http://localhost:{bridge.port}"
    assert foreign.status_code == 403
