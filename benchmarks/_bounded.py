"""Keeps one failing scene from ending an experiment."""

from __future__ import annotations

import asyncio
import time
import traceback
from collections.abc import Awaitable

from _common import say


async def attempt(name: str, scene: Awaitable[None], problems: list[str], seconds: float) -> bool:
    """Run a scene within a time limit. If it fails, add that to ``problems`` and return False."""
    began = time.monotonic()
    try:
        await asyncio.wait_for(scene, seconds)
    except Exception as error:
        traceback.print_exc()
        problems.append(f"{name}: {error!r}")
        return False
    say(f"{name}: {time.monotonic() - began:.0f} s")
    return True
