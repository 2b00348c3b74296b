"""A simulated Wi-Fi for hosts of the LAN: it delays and drops frames, but keeps their order.

::

    host                       switch
    eth0 ══ veth ══ p2 ~~ this program ~~ w2 ══ veth ══ a2 ── br0

Not every kernel has ``netem``, so this program relays the frames. Rules:

1. One process serves all hosts of a LAN. It sleeps until a frame arrives or is due.
2. No frame overtakes another: a late one holds up those behind it, as on a real link. So a busy
   link is slower: 40 ± 60 ms gives a median of 43 ms at 20 frames a second, and 88 ms at 1000.
3. Loss means loss after link-layer retries, so TCP has to repair it. A frame from the kernel (up to
   64 kB of a stream) is delayed or dropped as a whole.
4. During ``stand_still`` nothing passes in either direction. Held frames then go out in order.

The LAN starts the relay on its switch. Each command is a line of JSON, and is answered with a line.
The relay exits when its standard input closes, so it cannot outlive its parent.
"""

from __future__ import annotations

import contextlib
import json
import random
import select
import socket
import subprocess
import sys
import time
from collections import deque
from collections.abc import Iterator
from typing import Any, TextIO, TypedDict


class Quality(TypedDict):
    """Arguments for :meth:`~tests.lan.lan.Host.wifi`."""

    delay: float
    jitter: float
    loss: float


GOOD: Quality = {"delay": 0.003, "jitter": 0.003, "loss": 0.001}
BUSY: Quality = {"delay": 0.015, "jitter": 0.025, "loss": 0.01}
BAD: Quality = {"delay": 0.040, "jitter": 0.060, "loss": 0.03}

FRAME_BYTES = 1 << 17
"""Larger than any frame, header included."""

BUFFER_BYTES = 1 << 24
"""Each socket's buffer size. The default holds three large frames and drops the rest of a burst."""


class Direction:
    """One direction of one host's link. The caller supplies the time."""

    def __init__(self) -> None:
        self._waiting: deque[tuple[float, bytearray]] = deque()
        self._last = 0.0
        self._still_until = 0.0
        self.change(0, 0, 0, "")

    def change(self, delay: float, jitter: float, loss: float, seed: str) -> None:
        """Apply new settings. Frames already in flight still arrive first."""
        self._delay, self._jitter, self._loss = delay, jitter, loss
        self._chance = random.Random(seed)

    def stand_still(self, until: float) -> None:
        self._still_until = until

    def take(self, frame: bytearray, now: float) -> None:
        """Queue a frame for delivery, or drop it."""
        late = self._delay + self._jitter * self._chance.uniform(-1, 1)
        if self._chance.random() >= self._loss:
            self._last = max(self._last, now + late)
            self._waiting.append((self._last, frame))

    def due(self) -> float | None:
        """When the next frame arrives, if one is on its way."""
        return max(self._waiting[0][0], self._still_until) if self._waiting else None

    def arrived(self, now: float) -> Iterator[bytearray]:
        """The frames that have arrived by now."""
        while (due := self.due()) is not None and due <= now:
            yield self._waiting.popleft()[1]


class Carrier:
    """Relays the frames on all hosts' links."""

    def __init__(self) -> None:
        self._poll = select.epoll()
        self._ways: dict[int, tuple[Direction, socket.socket, socket.socket]] = {}
        """The way, source and target, by the source's file descriptor."""
        self._links: dict[str, tuple[Direction, Direction]] = {}
        self._frame = bytearray(FRAME_BYTES)
        """A reused read buffer. Allocating the maximum size for each small frame is slow."""
        self._busy: dict[Direction, socket.socket] = {}
        """The ways with frames in flight, and their targets. Most links are usually idle."""

    def run(self, commands: TextIO) -> None:
        """Relay frames and execute commands until ``commands`` is closed."""
        self._poll.register(commands, select.EPOLLIN)
        while True:
            for number, _ in self._poll.poll(self._pause()):
                if number != commands.fileno():
                    self._read(number)
                elif line := commands.readline():
                    self._obey(*json.loads(line))
                    print("done", flush=True)
                else:
                    return
            now = time.monotonic()
            for way, target in tuple(self._busy.items()):
                for frame in way.arrived(now):
                    with contextlib.suppress(OSError):  # the cable has been pulled
                        target.send(frame)
                if way.due() is None:
                    del self._busy[way]

    def _pause(self) -> float | None:
        """Seconds until the next frame is due, or None if none is in flight."""
        moments = [due for way in self._busy if (due := way.due()) is not None]
        return max(0.0, min(moments) - time.monotonic()) if moments else None

    def _read(self, number: int) -> None:
        way, source, target = self._ways[number]
        self._busy[way] = target
        now = time.monotonic()
        with contextlib.suppress(OSError):  # no more frames, or the cable has been pulled
            while True:
                size = source.recv_into(self._frame, 0, socket.MSG_DONTWAIT)
                way.take(self._frame[:size], now)

    def _obey(self, near: str, far: str, order: str, *numbers: float) -> None:
        """Execute a command for the link between the interfaces ``near`` and ``far``."""
        if near not in self._links:
            self._links[near] = self._join(near, far)
        for number in self._ways:  # frames sent before the command use the old settings
            self._read(number)
        for name, way in zip(("up", "down"), self._links[near], strict=True):
            if order == "still":
                way.stand_still(time.monotonic() + numbers[0])
            else:
                delay, jitter, loss, seed = numbers
                way.change(delay, jitter, loss, f"{seed} {near} {name}")

    def _join(self, near: str, far: str) -> tuple[Direction, Direction]:
        here, there = _open(near), _open(far)
        up, down = Direction(), Direction()
        for way, source, target in ((up, here, there), (down, there, here)):
            self._ways[source.fileno()] = way, source, target
            self._poll.register(source, select.EPOLLIN)
        return up, down


def _open(device: str) -> socket.socket:
    """Open a raw socket for all frames that arrive on an interface.

    Frames between local hosts have no checksums yet, and may combine many segments. A header before
    each frame (PACKET_VNET_HDR) says so, and is forwarded with it.
    """
    made = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
    packet, vnet_hdr, ignore_outgoing = 263, 15, 23  # linux/if_packet.h; Python has no names
    made.setsockopt(packet, vnet_hdr, 1)
    made.setsockopt(packet, ignore_outgoing, 1)
    for plain, forced in ((socket.SO_RCVBUF, 33), (socket.SO_SNDBUF, 32)):  # SO_…BUFFORCE
        made.setsockopt(socket.SOL_SOCKET, plain, BUFFER_BYTES)
        with contextlib.suppress(PermissionError):  # root of a user namespace has to do without
            made.setsockopt(socket.SOL_SOCKET, forced, BUFFER_BYTES)
    made.bind((device, 3))  # ETH_P_ALL
    return made


class Wifi:
    """Starts and controls the relay process on a LAN's switch."""

    def __init__(self, switch: str) -> None:
        self._process = subprocess.Popen(
            ("ip", "netns", "exec", switch, sys.executable, "-I", __file__),
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            start_new_session=True,
        )

    def tell(self, *words: Any) -> None:
        """Send a command, and wait until it has taken effect."""
        assert self._process.stdin is not None
        assert self._process.stdout is not None
        print(json.dumps(words), file=self._process.stdin, flush=True)
        if not self._process.stdout.readline():
            raise RuntimeError("The program that carries the Wi-Fi's frames has ended.")

    def close(self) -> None:
        self._process.communicate()


if __name__ == "__main__":
    Carrier().run(sys.stdin)
