"""Either token works as ``token=``, and only the join token is ever sent."""

import pytest

import ftweb
from ftweb.protocol import codec, frames
from tests.bridge.conftest import app_dir, bridge, config, hosted, runtime_dir
from tests.client.conftest import NONCE, PRESENTER, ScriptedBridge

__all__ = ["app_dir", "bridge", "config", "hosted", "runtime_dir"]


async def test_the_presenter_token_works_as_token_and_after_join(hosted):
    bridge, _ = hosted
    token = bridge.config.identity.presenter_token
    for arguments in ({"token": token}, {}):
        url = bridge.origin if arguments else f"{bridge.origin}/#join={token}"
        async with ftweb.connect(url, **arguments) as connection:
            assert (await connection.send("who"))["presenter"] is True
            assert connection.open(connection.seal("mine")) == "mine"


@pytest.mark.parametrize("honest", [True, False], ids=["the bridge", "an impostor"])
async def test_the_presenter_token_is_never_sent(honest):
    scripted = ScriptedBridge()
    scripted.refuse = frames.Error(code="bad_token", message="Send the token itself.")
    if not honest:
        scripted.challenge = frames.Challenge(nonce=NONCE, join=NONCE, presenter=NONCE)
    await scripted.start()
    try:
        with pytest.raises(ftweb.ConnectError):
            async with ftweb.connect(f"127.0.0.1:{scripted.port}", token=PRESENTER):
                pass
    finally:
        await scripted.stop()
    assert scripted.heard
    assert not any(PRESENTER in codec.encode(frame) for frame in scripted.heard)


async def test_a_wrong_token_is_refused_as_a_join_token(bridge):
    with pytest.raises(ftweb.ConnectError, match="join token is missing or wrong"):
        async with ftweb.connect(bridge.origin, token="x" * 22):
            pass
