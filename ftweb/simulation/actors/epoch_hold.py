"""Which history a tab holds on to, as browsers decide it in ``static/src/peers/epoch-hold.ts``.

Both follow ``tests/vectors/apart.json``:

- A member stays in its history for ``hold`` seconds after it last saw its group work without a
  bridge, whatever a bridge says. Leaving would lose acknowledged requests.
- A bridge that has begun another history has ``meet`` seconds to join the tab's. Until then the tab
  ignores frames about the bridge's history. If the bridge does not join, the tab follows it.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Literal, Protocol

from ftweb.protocol import frames


class ReplicaView(Protocol):
    """The properties of the tab's replica that these rules need."""

    @property
    def epoch(self) -> int: ...

    @property
    def member(self) -> bool:
        """It votes, or is about to."""

    @property
    def lives_on(self) -> bool:
        """It leads, and a quorum follows."""


class EpochHold:
    """Keeps a tab in its history. ``time`` returns monotonic seconds."""

    def __init__(
        self, time: Callable[[], float], node: ReplicaView, *, hold: float, meet: float
    ) -> None:
        self._time = time
        self._node = node
        self._hold = hold
        self._meet = meet
        self._seen = (0, float("-inf"))
        """The epoch in which the group last worked without a bridge, and when."""
        self._meeting: tuple[float, frames.Status | None] | None = None
        """When a bridge first reported another history, and its latest status."""

    def goes_on(self) -> None:
        """Record that the group is working without a bridge."""
        self._seen = self._node.epoch, self._time()

    @property
    def holds(self) -> bool:
        """Whether the tab stays in its history."""
        epoch, at = self._seen
        lately = self._time() - at < self._hold
        return self._node.member and self._node.epoch == epoch > 0 and lately

    def is_foreign(self, frame: frames.Frame) -> bool:
        """Whether to ignore a frame. Called until the tab accepts the bridge's status."""
        if not (self.holds and self._node.lives_on):
            self.over()
            return False
        if not isinstance(frame, frames.Status | frames.State | frames.Change):
            told = frames.Session | frames.Reply | frames.Outcome | frames.Message
            return self._meeting is not None and isinstance(frame, told)
        if frame.epoch in (0, self._node.epoch):
            self.over()
            return False
        since, status = self._meeting or (self._time(), None)
        self._meeting = since, frame if isinstance(frame, frames.Status) else status
        return True

    def way_to(self, epoch: int) -> Literal["stay", "enter", "renew"]:
        """How to follow a bridge to ``epoch``. Going back to an earlier one takes a new node."""
        own = self._node.epoch
        if 0 in (epoch, own) or epoch == own:
            return "stay"
        return "enter" if epoch > own else "renew"

    @property
    def meets(self) -> bool:
        """Whether the bridge reports another history."""
        return self._meeting is not None

    @property
    def ignored(self) -> frames.Status | None:
        """That bridge's latest status."""
        return self._meeting[1] if self._meeting else None

    def over(self) -> None:
        """End the meeting: the bridge has joined our history, or the tab has left it."""
        self._meeting = None

    def gives_up(self) -> frames.Status | None:
        """If the bridge has not joined in time, give in and return its latest status."""
        since, status = self._meeting or (self._time(), None)
        if status is None or self._time() - since < self._meet:
            return None
        self.over()
        self._seen = (0, float("-inf"))
        return status
