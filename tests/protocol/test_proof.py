"""Proofs of who sent something. Pages make identical ones (``tests/vectors/proofs.json``).

To renew the vectors: ``python tests/protocol/test_proof.py``.
"""

from __future__ import annotations

import base64
import contextlib
import json
import tracemalloc
from pathlib import Path
from typing import Any

import pytest
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey
from hypothesis import given
from hypothesis import strategies as st

from ftweb.errors import FrameError
from ftweb.limits import PROOF_CHARS
from ftweb.protocol.frames import Source
from ftweb.protocol.proof import Prover, Verifier, canonical

FILE = Path(__file__).parents[1] / "vectors" / "proofs.json"
GUID = "f" * 32
TOKEN = "presenter-token"
DEVICE = "0123456789abcdef" * 2
PAGE = "a" * 32
NONCE = "5" * 32
HERE = ("socket", "laptop:1", NONCE)
VERIFIER = Verifier(guid=GUID, presenter_token=TOKEN)
PHONE = Prover(device_key=DEVICE, page=PAGE)
PRESENTER = Prover(device_key=DEVICE, page=PAGE, presenter_token=TOKEN)

PAYLOADS: tuple[Any, ...] = (
    None,
    {"poll": "1", "choice": "B"},
    {"b": [True, {}, []], "a": 'Grüße "𝄞" \\ \u2028\t\u0007', "": -1},
    {"\ue000": 1, "𝄞": 2, "10": 3, "9": 4},
    [0.5, 1e21, 1e-7, 123456789012345680000, 5e-324, 1e300, 1.0, -0.0, 9007199254740993],
)


def vectors() -> list[dict[str, Any]]:
    """The expected contents of the vectors file."""
    made: list[dict[str, Any]] = []
    for token in ("", TOKEN):
        prover = Prover(device_key=DEVICE, page=PAGE, presenter_token=token)
        common = {"device_key": DEVICE, "page": PAGE, "presenter_token": token}
        address = "192.0.2.7:8765"
        for endpoint in ("socket", "http"):
            proof = prover.hello(endpoint, address, NONCE)
            hello = {"endpoint": endpoint, "origin": f"http://{address}", "nonce": NONCE}
            made.append({**common, **hello, "proof": proof})
        for payload in PAYLOADS:
            asked = {"session": 7, "serial": 3, "payload": payload}
            proof = prover.request(guid=GUID, session=7, serial=3, payload=payload)
            made.append({**common, "guid": GUID, **asked, "proof": proof})
    return made


def refusal(proof: str, **changed: Any) -> str:
    """The code with which a request is refused; empty if it is not."""
    said = {"session": 7, "serial": 3, "payload": {"choice": "B"}, **changed}
    try:
        VERIFIER.request(proof, **said)
    except FrameError as error:
        return error.code
    return ""


def test_the_shared_vectors_are_up_to_date() -> None:
    assert json.loads(FILE.read_text(encoding="utf-8")) == vectors(), "see above"


def test_a_proof_says_who_sent_it() -> None:
    one = PHONE.request(guid=GUID, session=7, serial=3, payload={"choice": "B"})
    source = VERIFIER.request(one, session=7, serial=3, payload={"choice": "B"})
    other = Prover(device_key=DEVICE).hello(*HERE)
    assert VERIFIER.hello(other, *HERE).device_id == source.device_id
    assert VERIFIER.hello(other, *HERE).client_id != source.client_id
    assert not source.presenter
    shown = VERIFIER.hello(PRESENTER.hello(*HERE), *HERE)
    assert shown == Source(client_id=source.client_id, device_id=source.device_id, presenter=True)
    assert len(PRESENTER.hello(*HERE)) == PROOF_CHARS


def test_a_proof_is_good_for_one_request_only() -> None:
    proof = PHONE.request(guid=GUID, session=7, serial=3, payload={"choice": "B"})
    assert refusal(proof) == ""
    for changed in ({"session": 8}, {"serial": 4}, {"payload": {"choice": "A"}}):
        assert refusal(proof, **changed) == "bad_proof"
    elsewhere = PHONE.request(guid="0" * 32, session=7, serial=3, payload={"choice": "B"})
    assert refusal(elsewhere) == "bad_proof"


def test_forged_proofs_are_refused() -> None:
    said: dict[str, Any] = {"guid": GUID, "session": 7, "serial": 3, "payload": {"choice": "B"}}
    guessed = Prover(device_key=DEVICE, page=PAGE, presenter_token="a guess").request(**said)
    assert refusal(guessed) == "bad_token"
    for nonsense in ("", "AAAA", "ü", "A" * 150, "A" * PROOF_CHARS, PHONE.hello(*HERE)[:-1]):
        assert refusal(nonsense) == "bad_proof"


_P = 2**255 - 19
_OF_ORDER_EIGHT = 2707385501144840649318225287225658788936804267575313519463743609750303402022
WEAK_KEYS = frozenset({0, 1, _P - 1, _P, _P + 1, _OF_ORDER_EIGHT, _P - _OF_ORDER_EIGHT})
"""Public keys for which anybody can sign, as numbers without the sign bit: points whose order is at
most eight. RFC 8032 lets a verifier take them, and OpenSSL does."""


@pytest.mark.parametrize("weak", sorted(WEAK_KEYS))
def test_no_device_has_a_key_for_which_anybody_can_sign(weak: int) -> None:
    """OpenSSL accepts one fixed signature for about every eighth request, or more."""
    public = weak.to_bytes(32, "little")
    head, signature = public + bytes.fromhex(PAGE), (1).to_bytes(64, "little")
    proof = base64.urlsafe_b64encode(head + signature).decode()
    taken = 0
    for serial in range(100):
        said = head + canonical(("request", GUID, 7, serial, None))
        with contextlib.suppress(InvalidSignature):
            Ed25519PublicKey.from_public_bytes(public).verify(signature, said)
            taken += 1
        assert refusal(proof, serial=serial, payload=None) == "bad_proof"
    assert taken > 0


@pytest.mark.parametrize(
    "there", [("http", *HERE[1:]), ("socket", "192.0.2.66:8765", NONCE), (*HERE[:2], "6" * 32)]
)
def test_a_hello_is_good_for_one_socket_only(there: tuple[str, str, str]) -> None:
    with pytest.raises(FrameError, match="something else"):
        VERIFIER.hello(PRESENTER.hello(*HERE), *there)


json_values = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats(allow_nan=False) | st.text(),
    lambda inner: st.lists(inner) | st.dictionaries(st.text(), inner),
)


@given(json_values)
def test_the_canonical_form_survives_a_json_round_trip(value: Any) -> None:
    try:
        written = canonical(value)
    except ValueError:
        return  # a number that JSON cannot represent
    assert canonical(json.loads(json.dumps(value))) == written
    assert canonical(json.loads(written)) == written


def test_cached_proofs_take_little_memory() -> None:
    verifier = Verifier(guid=GUID, presenter_token=TOKEN)
    tracemalloc.start()
    for serial in range(1000):
        proof = PHONE.request(guid=GUID, session=1, serial=serial, payload="A")
        verifier.request(proof, session=1, serial=serial, payload="A")
    held, _ = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    assert held < 1000 * 300


if __name__ == "__main__":
    lines = ",\n".join(f"  {json.dumps(vector)}" for vector in vectors())
    FILE.write_text(f"[\n{lines}\n]\n", encoding="utf-8")
