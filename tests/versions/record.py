"""Records what a version of ftweb sends and saves, for the tests of later versions.

    PYTHONPATH=CHECKOUT python tests/versions/record.py tests/versions/NAME

The ftweb in CHECKOUT runs two bridges, a host and a client. ``NAME/data`` is the first bridge's
data directory, with a count of 7. ``NAME/wire.json`` has the last frame of each type.
"""

from __future__ import annotations

import asyncio
import contextlib
import json
import shutil
import sys
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from unittest.mock import patch

from websockets.asyncio.client import connect
from websockets.exceptions import ConnectionClosed

from ftweb.bridge import BridgeConfig
from ftweb.protocol import codec, frames
from tests.bridge.conftest import QUICK, Bridge, eventually, make_server


def configure(work: Path) -> BridgeConfig:
    (work / "app" / "pages").mkdir(parents=True)
    (work / "app" / "app.py").touch()
    (work / "app" / "pages" / "index.html").touch()
    (work / "dist").mkdir()
    (work / "dist" / "client.js").touch()
    (work / "dist" / "manifest.json").write_text('{"build": "recorded"}')
    return BridgeConfig.create(
        name="tests",
        app_dir=work / "app",
        data_dir=work / "data",
        runtime_dir=work / "dist",
        initial_state=make_server().initial_state,
        host="127.0.0.1",
        port=0,
        mdns=False,
        settings=QUICK,
    )


async def answers(url: str, *messages: bytes) -> list[str | bytes]:
    """What a bridge says to these messages before it closes the socket."""
    came = []
    async with connect(url, proxy=None) as socket:
        for message in messages:
            await socket.send(message)
        with contextlib.suppress(ConnectionClosed):
            while True:
                came.append(await socket.recv())
    return came


async def play(first: Bridge) -> dict[str, Any]:
    await first.start()
    await (await first.tab()).hosts()
    await (await first.join()).request({"add": 3})
    await first.stop()
    await first.start()  # now 3 is in a snapshot, and 4 will be in the log
    tab = await first.tab()
    await tab.hosts()
    second = first.another("second")
    await second.start()
    await eventually(lambda: len(tab.replica.node.configuration.members) == 3)
    client = await first.join()
    await client.request({"add": 4})
    await client.wait(frames.Change)
    wire: dict[str, Any] = {"port": first.port}
    if frames.PROTOCOL_VERSION > 1:
        try:
            from ftweb.bridge.group.tls import TlsContexts
        except ImportError:  # a checkout of 1.0
            from ftweb.bridge.group.sealed import Seal as TlsContexts

        wire["certificate"] = TlsContexts(first.config.identity.presenter_token).certificate
        wire["next_request"] = codec.encode(client.signed(2, {"add": 1}))
    else:
        wire["to_tls"] = await answers(first.socket_url.replace("socket", "link"), b"\x16\3\1")
        wire["to_silence"] = await answers(first.socket_url)
    await second.stop()
    await first.stop()
    return wire


def main(target: Path) -> None:
    with TemporaryDirectory() as work, patch.object(codec, "decode", wraps=codec.decode) as decode:
        config = configure(Path(work))
        wire = asyncio.run(play(Bridge(config)))
        # Tests must not dial the port that the second bridge happened to have.
        ignore = shutil.ignore_patterns("bridges.json", "copies")
        shutil.copytree(config.data_dir, target / "data", ignore=ignore)
    texts = [call.args[0] for call in decode.call_args_list if isinstance(call.args[0], str)]
    wire["frames"] = {json.loads(text)["type"]: text for text in texts}
    (target / "wire.json").write_text(json.dumps(wire, indent=1, sort_keys=True) + "\n")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
