"""A page's real runtime, in virtual time. Events go in one by one, and effects come out.

It has a thread of its own, which is charged for each event and each effect. An event's
effects come out together, when its work is done.
"""

from __future__ import annotations

import re
from collections import deque
from collections.abc import Callable
from typing import Any, Final, Protocol

import msgspec

from ftweb.simulation.browser import engine
from ftweb.simulation.checks.invariants import Violation
from ftweb.simulation.world.processor import EVENT, FETCH, PACKET, PACKET_KILOBYTE, Processor
from ftweb.simulation.world.world import Process

_BETWEEN_EFFECTS: Final = "\x1e"
_BETWEEN_FIELDS: Final = "\x1f"
_NO_PROOF_YET: Final = re.compile(r"<the proof of (\d+) (\d+)>")


class Handle(Protocol):
    """A socket, a data channel or a worker."""

    def send(self, text: str) -> None: ...

    def close(self) -> None: ...


def _price(kind: str, handle: str, text: str) -> float:
    """Return what the network's part in an event or an effect costs a laptop, in milliseconds."""
    if kind in ("fetch", "dial"):
        return FETCH
    if kind in ("message", "send") and not handle.startswith(("spawn", "read")):
        return PACKET + PACKET_KILOBYTE * len(text) / 1000
    return 0.0


class NetWorker:
    """``on_effect`` gets kind, id and text of each effect that is not for a handle or a timer."""

    def __init__(
        self, process: Process, on_effect: Callable[[str, str, str], None], slowness: float = 0.0
    ) -> None:
        self.process = process
        self.processor = Processor(process, slowness)
        self.handles: dict[str, Handle] = {}
        self._on_effect = on_effect
        self._step = engine.open_page(process.world.random.randrange(1, 2**31))
        self._effects: deque[str] = deque()
        self._alarms = 0
        self.proofs: dict[tuple[int, int], str] = {}
        """By session and serial. ``on_effect`` adds one when it is asked to ``sign``. A host's own
        requests may wait among its guests', and leave several at a time."""

    def post(self, **message: Any) -> None:
        """Post one of the page's messages (``PageToNet``)."""
        kind = "start" if message["kind"] == "start" else "post"
        self.event(kind, "", msgspec.json.encode(message).decode())

    def event(self, kind: str, handle: str, text: str = "") -> None:
        self.processor.deliver(self._run, kind, handle, text)

    def look(self, what: str) -> Any:
        """The page's ``state`` or ``status``. This changes nothing."""
        return msgspec.json.decode(self._step("look", what, "", 0, 0).split(_BETWEEN_FIELDS)[2])

    def _run(self, kind: str, handle: str, text: str) -> None:
        processor = self.processor
        done = self._step(kind, handle, text, processor.monotonic(), self.process.wall())
        effects = done.split(_BETWEEN_EFFECTS) if done else []
        if processor.slowness:
            processor.charge(_price(kind, handle, text))
            for effect in effects:
                processor.charge(EVENT + _price(*effect.split(_BETWEEN_FIELDS, 2)))
        processor.post(self._carry_out, effects)

    def _carry_out(self, new: list[str]) -> None:
        process, effects = self.process, self._effects
        effects += new  # shared, since an effect may cause an event
        while effects:
            kind, handle, text = effects.popleft().split(_BETWEEN_FIELDS, 2)
            if kind == "send":
                if (found := self.handles.get(handle)) is not None:
                    found.send(_NO_PROOF_YET.sub(self._find_proof, text))
            elif kind == "alarm":
                self._alarms += 1
                process.world.at(float(text) + process.lag, self._ring, self._alarms)
            elif kind == "close":
                self.close(handle)
            elif kind == "error":
                raise Violation("no exception", f"{process.name}: {text}")
            else:
                self._on_effect(kind, handle, text)

    def _find_proof(self, gap: re.Match[str]) -> str:
        return self.proofs[int(gap[1]), int(gap[2])]

    def close(self, handle: str) -> None:
        if (found := self.handles.pop(handle, None)) is not None:
            found.close()

    def _ring(self, number: int) -> None:
        if number == self._alarms:
            self.event("alarm", "")
