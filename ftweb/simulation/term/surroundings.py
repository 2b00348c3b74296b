"""Gives the code of a data directory a virtual clock, seeded ids and a fast disk.

That code uses ``time`` and ``secrets`` directly, so those names are replaced in its modules while a
term runs. No real bridge may run in the same process meanwhile.
"""

from __future__ import annotations

import os
import random
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from types import SimpleNamespace
from typing import Final
from unittest.mock import patch

from ftweb.simulation.world.world import EPOCH_MS, World

_MEMORY: Final = "/dev/shm"
"""Linux keeps this folder in memory, where SQLite's flushes cost nothing."""


@contextmanager
def surroundings(world: World, seed: int) -> Iterator[Path]:
    """Yields a temporary folder for the laptops."""
    stand_ins = {"time": _time(world), "secrets": _secrets(seed), "seal_alike": _seal}
    parent = _MEMORY if os.access(_MEMORY, os.W_OK) else None
    with ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory(prefix="ftweb-term-", dir=parent))
        stack.enter_context(patch.object(tempfile, "tempdir", folder))
        stack.enter_context(patch.object(os, "fsync", lambda descriptor: None))
        for path, module in list(sys.modules.items()):
            if path.startswith("ftweb.bridge."):
                for name in stand_ins.keys() & vars(module).keys():
                    stack.enter_context(patch.object(module, name, stand_ins[name]))
        yield Path(folder)


def _time(world: World) -> SimpleNamespace:
    def now() -> float:
        return (world.running.wall() if world.running else EPOCH_MS) / 1000

    virtual = {
        "time": now,
        "time_ns": lambda: int(now() * 1e9),
        "monotonic": lambda: (world.now + world.skipped) / 1000,
        "strftime": lambda form, at=None: time.strftime(form, at or time.localtime(now())),
    }
    return SimpleNamespace(**vars(time) | virtual)


def _secrets(seed: int) -> SimpleNamespace:
    """Each length has its own generator, so that one more temporary file changes no id."""
    draws: dict[int, random.Random] = {}

    def token(size: int) -> str:
        if size not in draws:
            draws[size] = random.Random(f"tokens {seed} {size}")
        return draws[size].randbytes(size).hex()

    salts = random.Random(f"salts {seed}")
    return SimpleNamespace(token_hex=token, token_urlsafe=token, randbelow=salts.randrange)


def _seal(value: bytes, to: str) -> str:
    """Leaves the value readable for the checks."""
    return f"{to}\n{value.decode()}"
