"""Carries notices to presenters and other bridges, and the presenters' answers back.

:mod:`ftweb.bridge.notices.service` writes the notices, and acts on the answers.
"""

from __future__ import annotations

from collections import deque
from dataclasses import dataclass, field
from typing import Final

from ftweb.protocol import frames

NOTICES: Final = 16
"""How many are passed on or shown at a time. The next appear as these are dismissed."""

PIECES: Final = 256
"""How many pieces of states may wait while the app describes others. The largest state has 43."""


@dataclass(slots=True)
class Board:
    """The notices that a relay shows to presenters and shares with other bridges."""

    own: list[frames.Notice] = field(default_factory=list)
    """What the other bridges are told."""
    shown: list[frames.Notice] = field(default_factory=list)
    """What presenters are told."""
    answers: deque[frames.Answer] = field(default_factory=lambda: deque(maxlen=NOTICES))
    comparison: frames.Comparison = field(default_factory=frames.Comparison)
    """What the other bridges are told by :mod:`ftweb.bridge.notices.comparing`."""
    pieces: deque[frames.LinkDescribe] = field(default_factory=lambda: deque(maxlen=PIECES))
