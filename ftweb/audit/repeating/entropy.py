"""Seeds the random numbers of an app's import, so that trials have the same outcome each time."""

from __future__ import annotations

import os
import random
from collections.abc import Iterator
from contextlib import contextmanager


class TrialEntropy:
    """Replaces this process's ``os.urandom``, on which ``secrets`` and ``uuid4`` draw, for good."""

    def __init__(self) -> None:
        self._read_system = os.urandom
        self._seeded: random.Random | None = None
        vars(os)["urandom"] = vars(random)["_urandom"] = self.urandom

    def urandom(self, size: int, /) -> bytes:
        """Return random bytes. The name is what a finding shows."""
        return self._seeded.randbytes(size) if self._seeded else self._read_system(size)

    @contextmanager
    def seed_block(self, seed: int) -> Iterator[None]:
        """Let a block's bytes, and the draws of the module ``random``, follow from a seed."""
        self._seeded = random.Random(seed)
        random.seed(self.urandom(16))
        try:
            yield
        finally:
            self._seeded = None
            random.seed()
