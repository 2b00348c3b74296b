"""Records a release's data directory with a snapshot, a log and two sessions.

    PYTHONPATH=CHECKOUT python tests/versions/record.py tests/versions/NAME

The ftweb in CHECKOUT runs two bridges, a host and two clients. ``NAME/data`` is the first bridge's
data directory, with a count of 7.
"""

from __future__ import annotations

import asyncio
import shutil
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from ftweb.bridge import BridgeConfig
from ftweb.protocol import frames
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


async def play(first: Bridge) -> None:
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
    await second.stop()
    await first.stop()


def main(target: Path) -> None:
    with TemporaryDirectory() as work:
        config = configure(Path(work))
        asyncio.run(play(Bridge(config)))
        # Tests must not dial the port that the second bridge happened to have.
        ignore = shutil.ignore_patterns("bridges.json", "copies")
        shutil.copytree(config.data_dir, target / "data", ignore=ignore)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
