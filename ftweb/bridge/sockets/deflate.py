"""``permessage-deflate`` (RFC 7692) for the sockets of pages.

Consensus repeats the same keys and ids in every frame. Each direction keeps its window from one
message to the next, which makes them nearly free.

- Only OFFER is accepted, which lets the bridge choose a small window for what it reads. Safari
  offers no such choice, and is reported to drop sockets that mix compressed and plain messages.
- The bridge compresses only where it is asked to, and only short messages. Long ones are batches
  under load, or whole states, and would hold up the event loop.
- A message is inflated when it is its turn, not when it arrives as in the ``websockets`` library:
  one read can hold a thousand messages that inflate to the largest size. :class:`Pace` limits how
  soon that turn comes.
"""

from __future__ import annotations

import asyncio
import functools
import zlib
from collections.abc import Iterable
from typing import Final, override

from websockets.exceptions import PayloadTooBig
from websockets.extensions import Extension
from websockets.frames import Frame, Opcode
from websockets.typing import ExtensionName

from ftweb.limits import (
    BUCKETS_KEPT,
    FRAME_BYTES,
    INFLATED_BYTES_PER_SECOND,
    INFLATED_PRICE,
    SHORT_BYTES,
)

_WINDOW_BITS: Final = 12
"""Of what the bridge reads: 4 kB for each socket."""

OFFER: Final = "permessage-deflate; client_max_window_bits"
ANSWER: Final = f"{OFFER}={_WINDOW_BITS}"

_FLUSHED: Final = b"\x00\x00\xff\xff"
"""Ends every compressed message, so it is not sent."""


def is_offered(headers: Iterable[str]) -> bool:
    """Whether OFFER is among these ``Sec-WebSocket-Extensions`` headers."""
    return any(offer.strip() == OFFER for header in headers for offer in header.split(","))


class Deflated(Frame):
    """The first frame of a message that has yet to be inflated."""


class Pace:
    """Makes the sockets of an address wait for what they have saved by compressing."""

    def __init__(self) -> None:
        self._paid_at: dict[str, float] = {}

    def wait(self, address: str, saved: int, now: float) -> float:
        """Count ``saved`` bytes, and return the seconds to wait. The first FRAME_BYTES are free."""
        if len(self._paid_at) > BUCKETS_KEPT:
            self._paid_at = {known: at for known, at in self._paid_at.items() if at > now}
        paid_at = max(self._paid_at.get(address, now), now) + saved / INFLATED_BYTES_PER_SECOND
        self._paid_at[address] = paid_at
        return max(0.0, paid_at - now - FRAME_BYTES / INFLATED_BYTES_PER_SECOND)


class Deflate(Extension):
    """Both directions of one socket."""

    name = ExtensionName("permessage-deflate")

    def __init__(self, pace: Pace, address: str) -> None:
        self._pace = pace
        self._address = address
        self._inflater = zlib.decompressobj(wbits=-_WINDOW_BITS)
        self.most = SHORT_BYTES
        """The largest size to which a message may inflate. A hello is short."""
        self.hosting = False

    @functools.cached_property
    def _deflater(self) -> zlib._Compress:
        """The compressor, made on first use: it takes 150 kB, and most sockets never need one."""
        return zlib.compressobj(level=1, wbits=-zlib.MAX_WBITS, memLevel=5)

    @override
    def encode(self, frame: Frame) -> Frame:
        if frame.opcode is not Opcode.TEXT:
            return frame
        data = self._deflater.compress(frame.data) + self._deflater.flush(zlib.Z_SYNC_FLUSH)
        return Frame(Opcode.TEXT, data[: -len(_FLUSHED)], rsv1=True)

    @override
    def decode(self, frame: Frame, *, max_size: int | None = None) -> Frame:
        if frame.rsv1 and frame.opcode in (Opcode.TEXT, Opcode.BINARY):
            return Deflated(frame.opcode, frame.data, frame.fin, False, frame.rsv2, frame.rsv3)
        return frame

    async def inflate(self, data: bytes) -> bytes:
        """Inflate the next message.

        Raises:
            zlib.error: it is damaged.
            PayloadTooBig: it has more than :attr:`most` bytes.
        """
        inflated = self._inflater.decompress(data + _FLUSHED, self.most + 1)
        if len(inflated) > self.most:
            raise PayloadTooBig(None, self.most)
        if len(inflated) > max(SHORT_BYTES, len(data)):
            now = asyncio.get_running_loop().time()
            saved = (len(inflated) - len(data)) * (1 if self.hosting else INFLATED_PRICE)
            if seconds := self._pace.wait(self._address, saved, now):
                await asyncio.sleep(seconds)
        return inflated
