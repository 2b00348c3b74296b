"""Bridges seal an archived value into the same file."""

from ftweb.client.sealing import KeyPair, open_sealed, seal_alike


def test_the_library_opens_it_and_every_bridge_gets_the_same():
    sealed = seal_alike(b'{"a":1}', "token")
    assert open_sealed(sealed, [KeyPair("presenter", "token")]) == {"a": 1}
    assert sealed == seal_alike(b'{"a":1}', "token")


def test_no_one_time_key_serves_two_values_or_two_servers():
    keys = {seal_alike(value, token)[:64] for value in (b"1", b"2") for token in "ab"}
    assert len(keys) == 4
