"""A tab that looks for its bridge over HTTP, as a page does."""

import secrets

import httpx
import msgspec

from ftweb.client.presenter_keys import TokenKeys
from ftweb.protocol import frames
from ftweb.protocol.tokens import fingerprint
from ftweb.protocol.whereabouts import KEY_CHARS, PROOF_PATH, VOUCHER_PATH, AddressProof, is_genuine
from ftweb.rejoin.tab_copy import write_copy
from tests.bridge.conftest import Tab, make_server


async def phone_at(bridge, server=None, **who) -> Tab:
    hello, prover = bridge.hello(client="page"), bridge.prover(**who)
    keys = TokenKeys(bridge.config.identity.presenter_token) if who.get("presenter") else None
    tab = Tab(bridge.socket_url, hello, prover, server or make_server(), keys)
    bridge._clients.append(tab)
    await tab.open()
    return tab


def copy_of(tab) -> str:
    return write_copy(tab.replica._storage.load(), tab.replica.locker.keys)


async def http(method, url, **more) -> httpx.Response:
    async with httpx.AsyncClient(verify=False, trust_env=False) as client:
        return await client.request(method, url, **more)


async def ask(tab, origin, **headers) -> AddressProof | None:
    key, nonce = tab.of(frames.Welcome)[0].sealing_key, secrets.token_hex(16)
    params = {"key": key[:KEY_CHARS], "nonce": nonce}
    answer = await http("GET", origin + PROOF_PATH, params=params, headers=headers)
    if answer.status_code != 200:
        return None
    proof = msgspec.json.decode(answer.content, type=AddressProof)
    assert is_genuine(proof, key=key, nonce=nonce)
    return proof


async def offer(tab, origin, *, copy=None, voucher=None) -> int:
    """Returns the status of the answer."""
    copy = copy_of(tab) if copy is None else copy
    signed = fingerprint(copy, (await ask(tab, origin)).collects)
    params = {
        "voucher": voucher or tab.of(frames.Welcome)[-1].voucher,
        "proof": tab.prover.hello("http", origin.removeprefix("http://"), signed),
    }
    return (await http("POST", origin + VOUCHER_PATH, params=params, content=copy)).status_code
