"""Describes the *native lock*: the file which says that only native hosts can run an app.

A check with ``--native`` writes it, and it travels in the bundle. So every bridge knows not to
invite tabs, and later commands know not to check the app as for one. It has the form of a
``requirements.txt``. If tabs cannot have all of the app's packages, it pins them for any system.
"""

from __future__ import annotations

import re
from typing import Final, NamedTuple

NATIVE_LOCK: Final = "ftweb-native.txt"
"""Its name in a bundle."""

SAVED_NATIVE_LOCK: Final = ".ftweb/native.lock"
"""Its path in the project."""


class NativeLock(NamedTuple):
    """The content of that file.

    Attributes:
        reason: why tabs cannot run the app, as one line; empty if there is no such file.
        pins: the rest of the file; empty if the packages are those that tabs have.
    """

    reason: str = ""
    pins: str = ""

    @classmethod
    def parse(cls, content: bytes) -> NativeLock:
        first, _, pins = content.decode(errors="replace").partition("\n")
        return cls(first.removeprefix("#").strip(), pins)

    def encode(self) -> bytes:
        reason = re.sub(r"\s+", " ", self.reason)
        return f"# {reason}\n{self.pins}".encode()
