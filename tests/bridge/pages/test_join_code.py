"""The join code stands for the token, and cannot be guessed."""

from __future__ import annotations

from types import SimpleNamespace

import httpx
import pytest
from starlette.applications import Starlette
from starlette.routing import Route

from ftweb.bridge.access.gate import Gate
from ftweb.bridge.pages.join_code import JoinCodes
from ftweb.limits import JOIN_CODE_FIRST, JOIN_CODE_GUESSES, JOIN_CODE_SECONDS
from ftweb.protocol.tokens import CODE_ALPHABET, CODE_LENGTH, code_of
from tests.bridge.access.test_security import IDENTITY
from tests.bridge.conftest import Bridge


async def _try(bridge: Bridge, code: str | bytes, **headers: str) -> httpx.Response:
    async with httpx.AsyncClient(verify=False, trust_env=False) as client:
        return await client.post(f"{bridge.origin}/ftweb/join", content=code, headers=headers)


def test_the_code_depends_only_on_the_token() -> None:
    code = code_of(IDENTITY.join_token)
    assert len(code) == CODE_LENGTH
    assert set(code) <= set(CODE_ALPHABET)
    assert code_of("another-join-token") != code


async def test_the_code_is_exchanged_for_the_token_however_it_is_typed(bridge: Bridge) -> None:
    assert bridge.started is not None
    code = bridge.started.join_code
    for typed in (code, code.lower(), f" {code[:3]} - {code[3:]} "):
        answer = await _try(bridge, typed)
        assert answer.json() == {"token": bridge.started.join_token}
        assert answer.headers["cache-control"] == "no-store"


async def test_a_wrong_code_is_refused(bridge: Bridge) -> None:
    for typed in (b"", b"WRONG1", b"\xff\xfe", b"A" * 100_000):
        answer = await _try(bridge, typed)
        assert (answer.status_code, answer.json()["code"]) == (403, "wrong_code")
    assert bridge.started is not None
    elsewhere = await _try(bridge, bridge.started.join_code, origin="http://evil.example")
    assert elsewhere.status_code == 403


class Guessers:
    """Submits codes from any address, on a clock that the test sets."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.time = 0.0
        clock = SimpleNamespace(monotonic=lambda: self.time)
        monkeypatch.setattr("ftweb.bridge.pages.join_code.time", clock)
        codes = JoinCodes(Gate(IDENTITY))
        self._app = Starlette(routes=[Route("/", codes.answer, methods=["POST"])])

    async def guess(self, code: str, address: str = "192.0.2.1") -> httpx.Response:
        transport = httpx.ASGITransport(self._app, client=(address, 1))
        async with httpx.AsyncClient(
            verify=False, transport=transport, base_url="http://bridge"
        ) as client:
            return await client.post("/", content=code)

    async def wrong(self, address: str, times: int) -> list[int]:
        """Submit wrong codes and return the statuses."""
        return [(await self.guess("WRONG1", address)).status_code for _ in range(times)]


RIGHT = code_of(IDENTITY.join_token)
AT_ONCE = JOIN_CODE_FIRST + JOIN_CODE_GUESSES


async def test_guesses_from_one_address_are_rate_limited(monkeypatch: pytest.MonkeyPatch) -> None:
    guessers = Guessers(monkeypatch)
    assert await guessers.wrong("192.0.2.1", AT_ONCE + 1) == [403] * AT_ONCE + [429]
    refused = await guessers.guess(RIGHT)
    assert (refused.status_code, refused.json()["code"]) == (429, "too_many_guesses")
    assert float(refused.headers["retry-after"]) == JOIN_CODE_SECONDS
    guessers.time += JOIN_CODE_SECONDS
    assert (await guessers.guess(RIGHT)).status_code == 200
    assert await guessers.wrong("192.0.2.1", 2) == [403, 429]


async def test_the_overall_limit_on_guesses_locks_out_no_new_address(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    guessers = Guessers(monkeypatch)
    many = [f"198.51.100.{n}" for n in range(20)]
    answers = [await guessers.wrong(address, AT_ONCE) for address in many]
    let_through = sum(answer.count(403) for answer in answers)
    assert let_through == 20 * JOIN_CODE_FIRST + 10 * JOIN_CODE_GUESSES
    assert await guessers.wrong("192.0.2.1", JOIN_CODE_FIRST - 1) == [403] * (JOIN_CODE_FIRST - 1)
    assert (await guessers.guess(RIGHT)).status_code == 200


async def test_a_whole_school_behind_one_address_joins_at_once(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    guessers = Guessers(monkeypatch)
    for _ in range(3 * AT_ONCE):
        assert (await guessers.guess(RIGHT)).status_code == 200


async def test_untracked_addresses_get_no_free_guesses(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr("ftweb.bridge.pages.join_code.BUCKETS_KEPT", 20)
    guessers = Guessers(monkeypatch)
    many = [f"198.51.100.{n}" for n in range(200)]
    let_through = [status for each in many for status in await guessers.wrong(each, 8)].count(403)
    assert let_through == 20 * JOIN_CODE_FIRST + 10 * JOIN_CODE_GUESSES
