"""Tells the presenter if phones are missing since this laptop's address or port has changed.

The address and the number of devices are saved in a file, since a new port takes a restart.
"""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path
from typing import Final
from urllib.parse import urlsplit

import msgspec

from ftweb.app.api.phrases import Phrase
from ftweb.bridge.base.private import write_private
from ftweb.limits import SETTLE_SECONDS
from ftweb.mdns.addresses import is_loopback, is_public

AUDIENCE_FILE: Final = "audience.json"

PEAK_SECONDS: Final = 60.0
"""How long a count of devices stands before a lower one replaces it. A laptop that is cut off loses
its phones one by one.
"""

FOLLOW_SECONDS: Final = 3.0
"""How long to wait with the notice. Phones that find the laptop by its name need none."""

SHOWN_SECONDS: Final = 600.0
"""How long after a move the notice is shown. Whoever is still missing by then has left."""


class Audience(msgspec.Struct, frozen=True):
    """How many devices were connected at an origin, and when, in seconds since 1970."""

    origin: str = ""
    devices: int = 0
    at: float = 0.0


def _describe_move(before: Audience, now: Audience) -> Phrase:
    sentences: list[Phrase | str] = [
        Phrase(
            "This laptop's address has changed, and {n} of {n} devices have not found it.",
            before.devices - now.devices,
            before.devices,
        )
    ]
    old, new = (urlsplit(one.origin).hostname or "" for one in (before, now))
    is_private = not (is_public(new) or is_loopback(new))
    if is_public(old) and now.origin.startswith("http:") and is_private:
        sentences += [
            Phrase("Chrome does not let pages follow from a public address to a private one."),
            Phrase("Have students scan the QR code again, and leave their old pages open."),
        ]
    else:
        sentences += [
            Phrase("Keep their pages open, and type this as the laptop's address on one of them:"),
            urlsplit(now.origin).netloc,
        ]
    return Phrase.join(" ", sentences)


class MoveWatch:
    """Compares the number of devices with that from before the address changed."""

    def __init__(self, data_dir: Path) -> None:
        self._path = data_dir / AUDIENCE_FILE
        self._last = Audience()
        self._moved_at: float | None = None
        self._goodbyes = 0
        with suppress(OSError, ValueError):
            self._last = msgspec.json.decode(self._path.read_bytes(), type=Audience)

    def update(self, now: Audience, *, goodbyes: int = 0, has_ended: bool = False) -> Phrase | None:
        """Record the present audience, and return the notice's words if one is needed.

        ``goodbyes`` is the running count of devices that left on purpose. They are not missed.
        Nor is anybody if the class ``has_ended``.
        """
        left, self._goodbyes = goodbyes - self._goodbyes, goodbyes
        if has_ended:
            if self._last.devices:
                self.dismiss()
            return None
        if left and now.origin == self._last.origin:
            expected = max(now.devices, self._last.devices - left)
            self._save(Audience(now.origin, expected, self._last.at))
        last, age = self._last, abs(now.at - self._last.at)
        if now.origin != last.origin and now.devices < last.devices and age < SETTLE_SECONDS:
            self._moved_at = self._moved_at or now.at
            if now.at - self._moved_at < FOLLOW_SECONDS:
                return None
            if now.at - self._moved_at < SHOWN_SECONDS:
                return _describe_move(last, now)
        self._moved_at = None
        is_news = now.devices > last.devices or (now.devices and age > PEAK_SECONDS)
        if is_news or (last.devices and now.origin != last.origin):
            self._save(now)
        return None

    def dismiss(self) -> None:
        """End the notice, by forgetting the earlier audience."""
        self._save(Audience())

    def _save(self, audience: Audience) -> None:
        self._last = audience
        with suppress(OSError):  # it is only a hint
            write_private(self._path, msgspec.json.encode(audience))
