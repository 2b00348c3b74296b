"""The frames of HTTP between a bridge and a tab: binary, many to a message.

They have their own WebSocket (``/ftweb/http``), so that a download never blocks consensus. The
bridge begins with a ``challenge``, and the tab answers with its :class:`HttpHello`, both as text;
all other messages are binary::

    message = frame, frame, …
    frame   = kind (1 byte), flags (1), stream (4), length of the payload (4), payload

==========  =============  =========================================================================
kind        who → whom     what for
==========  =============  =========================================================================
OPEN        bridge → tab   a request or WebSocket begins: :class:`OpenStream`
HEAD        tab → bridge   status and headers of the response: :class:`Head`
ACCEPT      tab → bridge   the WebSocket is accepted: :class:`Accept`
DATA        both           a piece of a body, or of a WebSocket message; END: the last one
CREDIT      both           the receiver has consumed n bytes, so n more may follow
CLOSE       both           the WebSocket ends, with a code: :class:`Close`
RESET       both           this stream ends here, unfinished: :class:`Reset`
WITHHELD    tab → bridge   a request that the log omits, also after its stream: :class:`Withheld`
OUTPUT      tab → bridge   a line that the app has printed or logged, in UTF-8, on stream 0
==========  =============  =========================================================================

- Only a bridge opens streams; their numbers rise and are never used twice on one socket.
- Only the payload bytes of DATA count against the receiver's credit. Each side begins with the
  other's window: what the OPEN grants for the response, :data:`ftweb.limits.HTTP_UPLOAD_WINDOW`
  for the request; none for a request that waits to be asked (``Expect: 100-continue``), until a
  CREDIT.
- A stream is over when both sides have sent END, or either CLOSE or RESET. Frames for a stream
  that is over, or was never opened, are dropped, since the two sides do not end at the same time.
- ``refused`` in a RESET means that the app never saw the request, so it may go elsewhere.
"""

from __future__ import annotations

import struct
from collections.abc import Iterator
from enum import IntEnum
from typing import Annotated, Any, Final, Literal

import msgspec

from ftweb.errors import FrameError
from ftweb.limits import HTTP_FRAME_BYTES, ID_CHARS
from ftweb.protocol.frames import Id, RequestId
from ftweb.protocol.types import OwnProof

_HEADER: Final = struct.Struct(">BBII")
_START: Final = struct.Struct(">BBI")
"""A header without its length."""
_COUNT: Final = struct.Struct(">I")

END: Final = 1
"""On DATA: the last piece of a body or WebSocket message. On OPEN: there is no body."""
TEXT: Final = 2
"""On a WebSocket's DATA: the message is text (UTF-8)."""

PIECE_BYTES: Final = HTTP_FRAME_BYTES // 2
"""The largest DATA payload, and the size of a full batch: half a bridge's message limit."""


class Kind(IntEnum):
    OPEN = 1
    HEAD = 2
    ACCEPT = 3
    DATA = 4
    CREDIT = 5
    CLOSE = 6
    RESET = 7
    WITHHELD = 8
    OUTPUT = 9


type Headers = list[tuple[bytes, bytes]]

type Repeat = Literal["unanswered", "resumed"]
"""How far a request had come when its host was lost. ``resumed``: its response had begun."""

REPEAT_HEADER: Final = b"ftweb-repeat"
"""A bridge adds this as a request's last header, with a :type:`Repeat`. Clients cannot send it."""


class HttpHello(msgspec.Struct, frozen=True, kw_only=True):
    """The tab's first message, as JSON text. It names and authenticates the node."""

    node_id: Id
    proof: OwnProof
    """Made for this socket by the client whose main socket the node uses."""
    token: Annotated[str, msgspec.Meta(max_length=ID_CHARS)]
    """The join token, or a ticket."""


class _PackedPayload(msgspec.Struct, frozen=True, kw_only=True, array_like=True):
    """Base of the payloads that are not plain bytes: msgpack, fields in order."""


class OpenStream(_PackedPayload, frozen=True):
    """A request as the bridge's HTTP server understood it: the fields of an ASGI scope."""

    kind: Literal["http", "websocket"]
    http_version: str
    scheme: str
    method: str
    path: str
    raw_path: bytes
    query_string: bytes
    headers: Headers
    client: tuple[str, int] | None
    server: tuple[str, int | None] | None
    subprotocols: list[str]
    window: int
    """Bytes of the response that may be sent before the first CREDIT."""
    asks: bool
    """The client waits for ``100 Continue``, which the first CREDIT triggers."""


class Head(_PackedPayload, frozen=True):
    """The start of a response."""

    status: int
    headers: Headers


class Accept(_PackedPayload, frozen=True):
    """The tab accepts a WebSocket."""

    subprotocol: str | None
    headers: Headers


class Close(_PackedPayload, frozen=True):
    """The end of a WebSocket. Before ACCEPT, it refuses the handshake."""

    code: int
    reason: str


class Reset(_PackedPayload, frozen=True):
    """The end of a stream that is not finished."""

    why: Literal["refused", "failed", "gone"]
    """refused: never started; failed: the app aborted; gone: the client disconnected."""


class Withheld(_PackedPayload, frozen=True):
    """A request for the bridge's own journal (:mod:`ftweb.bridge.http.journal`)."""

    id: RequestId
    request: dict[str, Any]
    """Only its method and path, if it is too large to run again. Or ``{"piece": TEXT}``: the next
    piece of what it wrote to databases and files."""
    repeat: bool = False
    """It was answered from the log, so the first request with its key has precedence."""


class Frame(msgspec.Struct, frozen=True, gc=False):
    """A received frame."""

    kind: int
    flags: int
    stream: int
    payload: bytes


_ENCODER: Final = msgspec.msgpack.Encoder()


def encode(kind: int, stream: int, payload: bytes | memoryview = b"", flags: int = 0) -> bytes:
    return b"".join((encode_header(kind, stream, len(payload), flags), payload))


def encode_header(kind: int, stream: int, length: int, flags: int = 0) -> bytes:
    return _HEADER.pack(kind, flags, stream, length)


def encode_part(kind: Kind, stream: int, part: _PackedPayload, flags: int = 0) -> bytes:
    """One frame whose payload is a struct of this module."""
    return encode(kind, stream, _ENCODER.encode(part), flags)


def encode_credit(stream: int, count: int) -> bytes:
    return encode(Kind.CREDIT, stream, _COUNT.pack(count))


def split(message: bytes) -> Iterator[Frame]:
    """The frames of one message. Adjacent pieces of one body come as one frame, copied once.

    Raises:
        FrameError: it does not consist of whole frames.
    """
    view, position, size = memoryview(message), 0, len(message)
    pieces: list[memoryview] = []
    while position < size:
        start = position + _HEADER.size
        if start > size:
            raise FrameError("A message of HTTP frames ends within a frame.")
        kind, flags, stream, length = _HEADER.unpack_from(message, position)
        position = start + length
        if position > size:
            raise FrameError("A message of HTTP frames ends within a frame.")
        pieces.append(view[start:position])
        unfinished = kind == Kind.DATA and not flags & END
        if not (unfinished and message.startswith(_START.pack(kind, flags, stream), position)):
            yield Frame(kind, flags, stream, b"".join(pieces))
            pieces.clear()


def decode_part[P: _PackedPayload](frame: Frame, kind: type[P]) -> P:
    """The struct that a frame carries.

    Raises:
        FrameError: it carries something else.
    """
    try:
        return msgspec.msgpack.decode(frame.payload, type=kind)
    except (msgspec.MsgspecError, UnicodeError, RecursionError) as error:
        raise FrameError(f"An HTTP frame is not a valid {kind.__name__}: {error}") from None


def decode_credit(frame: Frame) -> int:
    """The count of a CREDIT frame.

    Raises:
        FrameError: it has none.
    """
    if len(frame.payload) != _COUNT.size:
        raise FrameError("A CREDIT frame has no count.")
    count: int = _COUNT.unpack(frame.payload)[0]
    return count


def encode_hello(hello: HttpHello) -> str:
    return msgspec.json.encode(hello).decode()


def decode_hello(text: str) -> HttpHello:
    """Parse a tab's first message.

    Raises:
        FrameError: it is not a valid hello.
    """
    try:
        return msgspec.json.decode(text, type=HttpHello)
    except (msgspec.MsgspecError, UnicodeError, RecursionError) as error:
        raise FrameError(f"The first message is no hello: {error}") from None
