"""The value of ``--nats``."""

from __future__ import annotations

import pytest

from ftweb.bridge.nats.address import parse


def test_urls_are_shown_without_credentials() -> None:
    servers = parse("nats://me:secret%2C@one, tls://secret@[::1]:7/,embedded,embedded:9")
    assert [server.url("here") for server in servers] == [
        "nats://one:4222",
        "tls://[::1]:7",
        "nats://here:4223",
        "nats://here:9",
    ]
    assert (servers[0].user, servers[0].password) == ("me", "secret,")
    assert "secret" not in repr(servers)


@pytest.mark.parametrize(
    "given",
    ["secret", "http://secret@a", "nats://me:secret", "nats://secret/x@a", "nats://secret,x@a"],
)
def test_the_error_does_not_echo_a_malformed_url(given: str) -> None:
    with pytest.raises(ValueError, match="Give nats://") as refused:
        parse(given)
    assert "secret" not in str(refused.value)
