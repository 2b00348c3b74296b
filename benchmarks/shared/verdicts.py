"""Asks a laptop whether it has checked its lessons."""

from __future__ import annotations

import asyncio
import hashlib
import json
import sys

from tests.e2e.classroom import Bridge

GET = """
import sys, urllib.request as web
request = web.Request(sys.argv[1], headers={"Ftweb-Token": sys.argv[2]})
print(web.build_opener(web.ProxyHandler({})).open(request).read().decode())
"""


async def read_verdicts(bridge: Bridge) -> set[str]:
    """Return the lessons' verdicts, such as "checked" or "pending"."""
    key = hashlib.sha256(f"ftweb verdicts {bridge.info['presenter_token']}".encode()).hexdigest()
    command = sys.executable, "-c", GET, f"http://127.0.0.1:{bridge.port}/ftweb/verdicts", key
    answer = await asyncio.to_thread(bridge.host.run, *command)
    return set(json.loads(answer)["verdicts"].values())
