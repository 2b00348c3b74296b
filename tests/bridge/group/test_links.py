"""Which bridges may link, and what the others are told: directly, and over NATS."""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import secrets
from collections.abc import AsyncIterator
from typing import Any

import pytest

from ftweb import __version__
from ftweb.bridge import BridgeConfig
from ftweb.bridge.group.links import DialedLink, greet
from ftweb.bridge.group.nats_links import visit
from ftweb.bridge.group.tls import TlsContexts, TlsWire
from ftweb.bridge.nats.address import parse
from ftweb.errors import ConnectError
from ftweb.limits import FRAME_BYTES
from ftweb.protocol import codec, frames
from ftweb.relay.wire import Prepared
from tests.bridge.conftest import Bridge

type Opened = tuple[frames.LinkWelcome, TlsWire]


@pytest.fixture
def config(config: BridgeConfig, nats: str) -> BridgeConfig:
    return dataclasses.replace(config, nats=nats)


@contextlib.asynccontextmanager
async def dial(at: Bridge, token: str = "", **changes: Any) -> AsyncIterator[Opened]:
    fields: dict[str, Any] = {
        "version": frames.PROTOCOL_VERSION,
        "bridge": secrets.token_hex(16),
        "start": 1,
        "guid": at.config.guid,
    }
    own = at.config.identity.presenter_token
    contexts, hello = TlsContexts(token or own), frames.LinkHello(**fields | changes)
    if at.config.nats:
        async with visit(parse(at.config.nats), own, "link", prefer=at.origin) as stream:
            wire = TlsWire(stream, stream.receive, contexts.client)
            yield await greet(wire, hello, "on NATS"), wire
    else:
        async with DialedLink(at.origin, contexts, hello) as dialed:
            yield dialed.welcome, dialed.wire


async def test_bridges_of_the_server_and_newcomers_are_welcome(bridge: Bridge) -> None:
    for guid in (bridge.config.guid, ""):
        async with dial(bridge, guid=guid) as (welcome, _):
            assert welcome.bridge == bridge.config.bridge_id
            assert welcome.join_token == bridge.config.identity.join_token


async def refusal(dialed: contextlib.AbstractAsyncContextManager[Opened]) -> tuple[str, str]:
    with pytest.raises(ConnectError) as refused:
        async with dialed:
            pass
    return refused.value.code, refused.value.message


async def test_refused_bridges_are_told_why(bridge: Bridge) -> None:
    code, message = await refusal(dial(bridge, token="another" * 3))
    assert (code, "Copy the command" in message) == ("bad_token", True)
    async with dial(bridge) as (own, _):
        pass
    code, message = await refusal(dial(bridge, bridge=own.bridge, start=own.start + 1))
    assert (code, "a new id" in message) == ("copied_bridge", True)
    code, message = await refusal(dial(bridge, bridge=own.bridge, start=own.start))
    assert (code, "--data" in message) == ("same_bridge", True)
    code, message = await refusal(dial(bridge, guid="e" * 32))
    assert (code, "another server" in message) == ("other_server", True)
    await bridge.end()
    code, message = await refusal(dial(bridge))
    assert (code, "No bridge answers" in message) == ("connect_failed", True)


async def test_another_version_is_told_what_to_install_and_so_is_the_terminal(bridge, caplog):
    caplog.set_level("INFO")
    for fields in ({"version": frames.PROTOCOL_VERSION - 1}, {"version": 99, "guid": ["a list"]}):
        code, message = await refusal(dial(bridge, **fields))
        assert code == "version_mismatch"
        assert f"Install ftweb {__version__} here" in message
        assert message.endswith(f"This machine has ftweb {__version__}.")
    assert caplog.text.count(f"Install ftweb {__version__} there") == 1
    assert "here, or" not in caplog.text.replace("there, or", "")


async def test_frames_up_to_the_limit_pass_and_larger_ones_end_the_link(bridge: Bridge) -> None:
    async with dial(bridge) as (_, wire):

        def ping(n: int, size: int) -> None:
            text = codec.encode(frames.Ping(n=n))
            wire.write(Prepared(text + " " * (size - len(text))))

        async def wait[F](kind: type[F]) -> F:
            while not isinstance(frame := codec.decode(await wire.read()), kind):
                pass
            return frame

        for n, size in enumerate((0, 16_380, 16_384, 100_000, FRAME_BYTES), 1):
            ping(n, size)
            assert (await wait(frames.Pong)).n == n
        ping(9, FRAME_BYTES + 1)
        assert (await wait(frames.Error)).code == "too_large"


def test_every_release_makes_the_same_certificate() -> None:
    """Otherwise laptops with different releases of ftweb, or of the library, could not link."""
    certificate = TlsContexts("A presenter's token").certificate
    assert hashlib.sha256(certificate.encode()).hexdigest() == (
        "7f151b9a206bf65d69399373b069e0123fb59a3d137a32578a8d1fbe955a47c9"
    )
