"""Lets one process at a time run browsers and builds: two starve each other on two cores."""

import contextlib
import fcntl
import os
from collections.abc import Iterator
from pathlib import Path

HELD = "FTWEB_HOLDS_MACHINE"
"""In the environment, so that a test run which a test starts does not wait for its parent."""


@contextlib.contextmanager
def only_class() -> Iterator[None]:
    if HELD in os.environ:
        yield
        return
    with Path(__file__).open() as shared:  # a lock file could belong to another user
        fcntl.flock(shared, fcntl.LOCK_EX)
        os.environ[HELD] = "1"
        try:
            yield
        finally:
            del os.environ[HELD]
