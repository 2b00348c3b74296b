"""A client's WebSocket under CPython."""

from __future__ import annotations

import asyncio
from types import TracebackType

from websockets.asyncio.client import ClientConnection, connect
from websockets.exceptions import ConnectionClosed, InvalidHandshake, InvalidURI

from ftweb.errors import ConnectError, FrameError, FtwebError
from ftweb.limits import STREAM_BYTES
from ftweb.protocol import codec
from ftweb.protocol.frames import Challenge, Frame
from ftweb.timing import DIAL_MS

OPEN_SECONDS = DIAL_MS / 1000
"""How long to wait for a bridge to accept the socket, and then for its first frame."""


class SocketClosedError(FtwebError):
    """The socket is gone.

    Args:
        message: the reason.
        close_code: the WebSocket close code, or 1006 if there was no close frame.
    """

    code = "closed"

    def __init__(self, message: str, *, close_code: int = 1006, code: str | None = None) -> None:
        super().__init__(message, code=code)
        self.close_code = close_code


class ClientSocket:
    """A socket to a bridge. It may break at any moment, and lose the last frames sent.

    Use as ``async with ClientSocket(url) as socket``. Frames are sent in order by one task, so
    :meth:`send` never blocks.

    Args:
        url: ``ws://host:port/ftweb/socket``.

    Attributes:
        challenge: the bridge's first frame.
        nonce: from that frame; the hello answers it.

    Raises (on entering):
        ConnectError: ``connect_failed``: no bridge answers at that URL.
    """

    challenge: Challenge

    def __init__(self, url: str) -> None:
        self._url = url
        self.nonce = ""
        self._socket: ClientConnection | None = None
        self._outgoing: asyncio.Queue[str] = asyncio.Queue()
        self._writer: asyncio.Task[None] | None = None

    async def __aenter__(self) -> ClientSocket:
        try:
            self._socket = await connect(
                self._url,
                max_size=STREAM_BYTES,
                open_timeout=OPEN_SECONDS,
                close_timeout=1.0,
                compression=None,  # frames are small; deflate costs more than it saves on a LAN
                proxy=None,  # the environment's proxy settings are not meant for the LAN
                ping_interval=None,  # the protocol has its own, which a frozen peer cannot answer
            )
            async with asyncio.timeout(OPEN_SECONDS):
                first = await self.receive()
            if not isinstance(first, Challenge):
                raise FrameError("it does not speak our protocol")
            self.challenge, self.nonce = first, first.nonce
        except (
            OSError,  # and TimeoutError
            InvalidHandshake,
            InvalidURI,
            SocketClosedError,
            FrameError,
        ) as error:
            if self._socket is not None and isinstance(error, TimeoutError | FrameError):
                raise ConnectError(
                    f"The server at {self._url} did not greet us as a bridge does. It may be"
                    " overloaded, or of another version: use the same release of ftweb on both"
                    " sides."
                ) from error
            raise ConnectError(
                f"No ftweb bridge answers at {self._url} ({error}). Is `ftweb run` still running,"
                " and is this device on the same network?"
            ) from error
        finally:
            if not self.nonce:
                await self.close()
        self._writer = asyncio.create_task(self._write(self._socket))
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        await self.close()

    async def _write(self, socket: ClientConnection) -> None:
        try:
            while True:
                await socket.send(await self._outgoing.get())
        except ConnectionClosed:
            pass  # the reader reports it

    def send(self, frame: Frame) -> None:
        """Queue a frame. A dead socket drops it silently; :meth:`receive` reports the failure."""
        self._outgoing.put_nowait(codec.encode(frame))

    async def receive(self) -> Frame:
        """The next frame.

        Raises:
            SocketClosedError: the socket is gone; every later call raises it too.
            FrameError: the peer sent an invalid frame; the caller should close.
        """
        if self._socket is None:
            raise SocketClosedError("The socket was not opened.")
        try:
            data = await self._socket.recv()
        except ConnectionClosed as error:
            close = error.rcvd
            raise SocketClosedError(
                f"The bridge closed the connection: {close.reason or close.code}."
                if close
                else "The connection broke.",
                close_code=close.code if close else 1006,
            ) from None
        if isinstance(data, bytes):
            raise FrameError("The bridge sent a binary frame; the protocol has only text.")
        return codec.decode(data, limit=STREAM_BYTES)

    async def close(self) -> None:
        """Close the socket. Safe to call again."""
        if self._writer is not None:
            self._writer.cancel()
            self._writer = None
        if self._socket is not None:
            await self._socket.close()
