"""Protects the links between bridges: TLS 1.3 inside their WebSocket or NATS stream.

- Both sides show the same certificate, whose key is derived from the presenter token, and accept
  no other. So nobody can be either end without knowing the token. Somebody in the middle can read
  nothing, and the link ends if they change, repeat, drop or reorder anything.
- The bridge that was asked proves itself first, so an impostor at its address learns nothing.
- TLS protects a stream of bytes, not the messages that carry it. So the length of each frame is
  sent before it, inside TLS.
- The certificate never expires, since laptops without internet may have wrong clocks.
"""

from __future__ import annotations

import contextlib
import math
import secrets
import ssl
import tempfile
from collections.abc import Awaitable, Callable
from datetime import datetime
from functools import partial
from pathlib import Path
from typing import Final, Protocol

from cryptography import x509
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import (
    BestAvailableEncryption,
    Encoding,
    PrivateFormat,
)

from ftweb.errors import FrameError
from ftweb.limits import FRAME_BYTES
from ftweb.protocol.keys import key_pair
from ftweb.relay.wire import Prepared, Wire

TLS_MESSAGE_BYTES: Final = FRAME_BYTES + 1024
"""Largest message: a frame with its length, and 22 bytes of TLS for every 16 KiB."""

HANDSHAKE_MESSAGES: Final = 4
"""Messages that the other side may send before it has proved itself. TLS needs two or three; more
would only let a stranger keep us busy."""

_LENGTH_BYTES: Final = 4


class TlsContexts:
    """The TLS certificate and contexts derived from a presenter token."""

    def __init__(self, presenter_token: str) -> None:
        key = key_pair("link", presenter_token)
        self.certificate = _certify(key)
        # The ssl module reads keys only from files, so encrypt it with a throwaway password.
        password = secrets.token_bytes(32)
        encrypted = key.private_bytes(
            Encoding.PEM, PrivateFormat.PKCS8, BestAvailableEncryption(password)
        )
        with tempfile.TemporaryDirectory(prefix="ftweb-") as folder:
            path = Path(folder) / "link.pem"
            path.write_bytes(encrypted + self.certificate.encode())
            self.client = self._context(ssl.PROTOCOL_TLS_CLIENT, path, password)
            self.server = self._context(ssl.PROTOCOL_TLS_SERVER, path, password)
        self.server.num_tickets = 0  # no resumption: every link does a full handshake

    def _context(self, protocol: ssl._SSLMethod, path: Path, password: bytes) -> ssl.SSLContext:
        context = ssl.SSLContext(protocol)
        context.minimum_version = ssl.TLSVersion.TLSv1_3
        context.check_hostname = False
        context.verify_mode = ssl.CERT_REQUIRED
        context.load_cert_chain(path, password=password)
        context.load_verify_locations(cadata=self.certificate)
        return context


def _certify(key: Ed25519PrivateKey) -> str:
    """A self-signed certificate. Every bridge must produce exactly the same bytes."""
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "ftweb")])
    certificate = (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(1)
        .not_valid_before(datetime(1970, 1, 1))  # noqa: DTZ001 - taken for UTC
        .not_valid_after(datetime(9999, 12, 31))  # noqa: DTZ001
        .sign(key, None)
    )
    return certificate.public_bytes(Encoding.PEM).decode()


_UNPROVEN: Final = frozenset({"CERTIFICATE_VERIFY_FAILED", "PEER_DID_NOT_RETURN_A_CERTIFICATE"})
"""OpenSSL's error reasons for a peer that does not know the presenter token."""


class LinkEndedError(Exception):
    """The other side has ended the link, or the network has."""


class LinkSocket(Protocol):
    """What carries a link below TLS: a WebSocket, or a stream over NATS."""

    @property
    def backlog(self) -> int: ...

    @property
    def closing(self) -> bool: ...

    def write_binary(self, data: bytes) -> None: ...

    def close(self, code: int, reason: str = "") -> None: ...


class TlsWire(Wire):
    """One end of a link. ``receive`` returns the socket's next message, or None at its end."""

    def __init__(
        self,
        socket: LinkSocket,
        receive: Callable[[], Awaitable[bytes | str | None]],
        context: ssl.SSLContext,
    ) -> None:
        self._socket = socket
        self._receive = receive
        self._incoming, self._outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        self._tls = context.wrap_bio(
            self._incoming,
            self._outgoing,
            server_side=context.protocol is ssl.PROTOCOL_TLS_SERVER,
        )

    @property
    def backlog(self) -> int:
        return self._socket.backlog

    @property
    def closing(self) -> bool:
        return self._socket.closing

    def write(self, prepared: Prepared) -> None:
        text = prepared.text.encode()
        data = memoryview(len(text).to_bytes(_LENGTH_BYTES) + text)
        with contextlib.suppress(ssl.SSLError):  # not proven yet, or broken: say nothing
            while data:
                data = data[self._tls.write(data) :]
        self._flush()

    def close(self, code: int, reason: str = "") -> None:
        self._socket.close(code, reason)

    async def handshake(self) -> None:
        """Have both sides prove that they know the presenter token.

        Raises:
            FrameError: ``bad_token``: the peer does not know it; ``bad_frame``: it sent no TLS.
            LinkEndedError: the link has ended.
        """
        await self._do(self._tls.do_handshake, most=HANDSHAKE_MESSAGES)

    async def read(self) -> str:
        """The next frame's text.

        Raises:
            FrameError: the frame is too large, is not UTF-8, or was tampered with.
            LinkEndedError: the link has ended.
        """
        length = int.from_bytes(await self._read(_LENGTH_BYTES))
        if length > FRAME_BYTES:
            raise FrameError(f"A frame may have {FRAME_BYTES} bytes at most.", code="too_large")
        try:
            return str(await self._read(length), "utf-8")
        except UnicodeDecodeError:
            raise FrameError("The frame is not UTF-8.") from None

    async def _read(self, count: int) -> bytearray:
        found = bytearray()
        while missing := count - len(found):
            piece = await self._do(partial(self._tls.read, missing))
            if not piece:
                raise LinkEndedError
            found += piece
        return found

    async def _do[T](self, step: Callable[[], T], *, most: float = math.inf) -> T:
        """Run a TLS operation, feeding it up to ``most`` messages."""
        while True:
            try:
                return step()
            except ssl.SSLWantReadError:
                pass
            except ssl.SSLError as error:
                raise _failure(error) from None
            finally:
                self._flush()
            message = await self._receive() if most > 0 else b""
            most -= 1
            if message is None:
                raise LinkEndedError
            if isinstance(message, str) or not message:
                raise FrameError("A link carries TLS in binary messages, and nothing else.")
            self._incoming.write(message)

    def _flush(self) -> None:
        if self._outgoing.pending:
            self._socket.write_binary(self._outgoing.read())


def _failure(error: ssl.SSLError) -> FrameError | LinkEndedError:
    """Why TLS has ended a link."""
    reason = error.reason or ""
    if reason in _UNPROVEN:
        return FrameError(
            "The bridge there does not know this presenter token: it belongs to another"
            " server, or the token was mistyped. Copy the command that the first bridge"
            " printed.",
            code="bad_token",
        )
    if "_ALERT_" in reason:
        return LinkEndedError(reason)  # the peer has given up
    return FrameError(f"What came over a link is not what a bridge of this server sent ({reason}).")
