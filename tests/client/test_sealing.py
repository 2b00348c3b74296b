"""Sealed values: who can open them, and that Python and pages agree."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import msgspec
import pytest

from ftweb.client import connect, sealing
from ftweb.errors import RequestError

Bridge = Any  # the fixture of conftest.py

VECTORS = json.loads(
    (Path(__file__).parent.parent / "vectors" / "sealed.json").read_text(encoding="utf-8")
)
PAIRS = {
    "presenter": sealing.KeyPair("presenter", VECTORS["presenter_token"]),
    "device": sealing.KeyPair("device", VECTORS["device_key"]),
}


def test_keys_come_from_the_secrets_as_in_pages() -> None:
    assert {whose: pair.public for whose, pair in PAIRS.items()} == VECTORS["keys"]
    assert sealing.device_of(VECTORS["keys"]["device"]) == VECTORS["device_id"]


def test_only_the_addressee_opens_a_value_sealed_in_either_language() -> None:
    assert {each["by"] for each in VECTORS["sealed"]} == {"python", "typescript"}
    for each in VECTORS["sealed"]:
        addressee = PAIRS[each["to"]]
        assert sealing.open_sealed(each["sealed"], PAIRS.values()) == each["value"]
        others = [pair for pair in PAIRS.values() if pair is not addressee]
        with pytest.raises(RequestError, match="somebody else"):
            sealing.open_sealed(each["sealed"], others)


@pytest.mark.parametrize("sealed", [*VECTORS["bad"], None, 7, {}])
def test_a_malformed_seal_is_refused(sealed: Any) -> None:
    with pytest.raises(RequestError) as caught:
        sealing.open_sealed(sealed, PAIRS.values())
    assert caught.value.code == "bad_seal"


def test_a_deeply_nested_sealed_value_is_refused() -> None:
    sealed = sealing.seal(b"[" * 50_000, VECTORS["keys"]["device"])
    with pytest.raises(RequestError) as caught:
        sealing.open_sealed(sealed, PAIRS.values())
    assert caught.value.code == "bad_seal"


@pytest.mark.parametrize("key", [*VECTORS["keys_that_are_none"], 7])
def test_an_invalid_sealing_key_is_refused(key: Any) -> None:
    with pytest.raises(RequestError) as caught:
        sealing.seal(b"1", key)
    assert caught.value.code == "bad_sealing_key"


def test_the_length_does_not_reveal_the_answer() -> None:
    key = VECTORS["keys"]["device"]
    answers: list[Any] = [{"right": [0]}, {"right": [0, 2, 3]}, {"right": []}]
    sealed = [sealing.seal(msgspec.json.encode(answer), key) for answer in answers]
    assert len({len(each) for each in sealed}) == 1


def test_a_key_is_checked_against_the_device_id() -> None:
    device_id, keys = VECTORS["device_id"], VECTORS["keys"]
    assert sealing.key_of(device_id, keys["device"]) == keys["device"]
    for key in (keys["presenter"], *VECTORS["keys_that_are_none"], None):
        with pytest.raises(RequestError) as caught:
            sealing.key_of(device_id, key)
        assert caught.value.code == "bad_sealing_key"


async def test_a_script_seals_for_presenters_and_for_a_device(bridge: Bridge) -> None:
    async with (
        connect(bridge.url, device_key="ab" * 16) as phone,
        connect(bridge.url, device_key="cd" * 16) as friend,
        connect(bridge.url, presenter_token="presenter-token") as presenter,
    ):
        sealed = phone.seal({"name": "Zoë"})
        assert presenter.open(sealed) == {"name": "Zoë"}
        for other in (phone, friend):
            with pytest.raises(RequestError, match="somebody else"):
                other.open(sealed)
        whose = {"device_id": friend.device_id, "key": friend.sealing_key}
        assert friend.open(phone.seal("psst", **whose)) == "psst"
        for wrong in ({"key": phone.sealing_key}, {"device_id": phone.device_id}, {"key": ""}):
            with pytest.raises(RequestError, match="not the addressee's"):
                phone.seal("psst", **{**whose, **wrong})
        with pytest.raises(TypeError, match="JSON"):
            phone.seal(object())
    async with connect(bridge.url, device_key="cd" * 16) as again:
        assert again.open(phone.seal([1], **whose)) == [1]
