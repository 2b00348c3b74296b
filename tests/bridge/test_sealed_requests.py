"""A bridge opens the requests that a browser has stored encrypted."""

import base64
import json
from pathlib import Path

import pytest

from ftweb.bridge.base.sealed_requests import RequestOpener
from ftweb.client.presenter_keys import derive_cipher
from ftweb.client.sealing import KeyPair
from ftweb.protocol import frames

VECTOR = json.loads((Path(__file__).parents[1] / "vectors" / "kept.json").read_text("utf-8"))
TOKEN = VECTOR["presenter_token"]
LEFT = frames.FinalPosition(node="kept", epoch=1, term=1, index=9)


def seal_requests(*texts: bytes) -> frames.Kept:
    cipher, nonce = derive_cipher(VECTOR["key"], KeyPair("presenter", TOKEN)), bytes(12)
    items = [base64.b64encode(nonce + cipher.encrypt(nonce, text, None)).decode() for text in texts]
    return frames.Kept(receipt="r", left=LEFT, items=items, key=VECTOR["key"])


def test_what_a_page_has_encrypted_opens():
    frame = frames.Kept(receipt="r", left=LEFT, items=[VECTOR["box"]], key=VECTOR["key"])
    assert RequestOpener(TOKEN).open_frame(frame).items == VECTOR["items"]


@pytest.mark.parametrize("token", [TOKEN, f"{'b' * 32}.{TOKEN}"], ids=["same", "replaced"])
def test_they_open_in_order(token):
    opened = RequestOpener(token).open_frame(seal_requests(b"[1, 2]", b"[3]"))
    assert opened == frames.Kept(receipt="r", left=LEFT, items=[1, 2, 3])


def test_another_token_opens_nothing_and_says_so_once(caplog):
    opener = RequestOpener("b" * 32)
    for _ in range(2):
        assert opener.open_frame(seal_requests(b"[1]")).items == []
    assert caplog.text.count("left out") == 1
