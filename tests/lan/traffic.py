"""Captures a host's incoming TCP traffic, to test that certain data never reaches it."""

from __future__ import annotations

import socket
import threading
from collections import defaultdict
from types import TracebackType
from typing import Self

from tests.lan.lan import Host


class Traffic:
    """A context manager that records the TCP payloads that a host receives.

    Segments are joined in order of arrival, since our LAN does not reorder them.
    """

    def __init__(self, host: Host) -> None:
        self._streams: defaultdict[bytes, bytearray] = defaultdict(bytearray)
        self._packets = host.new_socket(socket.SOCK_RAW, socket.IPPROTO_TCP)
        self._packets.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 2**24)
        self._packets.settimeout(0.1)
        self._thread = threading.Thread(target=self._listen)
        self._open = True

    def had(self, text: str) -> bool:
        """Whether the host has received a text."""
        return any(text.encode() in stream for stream in list(self._streams.values()))

    def count(self, text: str) -> int:
        """How often the host has received a text."""
        return sum(stream.count(text.encode()) for stream in list(self._streams.values()))

    def _listen(self) -> None:
        while self._open:
            try:
                packet = self._packets.recv(2**17)
            except TimeoutError:
                continue
            segment = packet[(packet[0] & 15) * 4 :]  # after IP's header (RFC 791, section 3.1)
            content = segment[(segment[12] >> 4) * 4 :]  # after TCP's (RFC 9293, section 3.1)
            self._streams[packet[12:16] + segment[:4]] += content

    def __enter__(self) -> Self:
        self._thread.start()
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self._open = False
        self._thread.join()
        self._packets.close()
