"""Encodes and decodes frames. Nothing from a socket is trusted until it has passed through here.

Rules:

1. A frame is one JSON object in UTF-8, at most the given number of bytes, tagged by ``type``.
   Unknown fields are ignored, and unknown types are refused.
2. Types, lengths and ranges are those of :mod:`ftweb.protocol.frames`. NaN and infinities are not
   JSON.
3. The nesting and the keys of app payloads are limited here, so that no later code (drafts,
   patches, digests) runs out of stack.
4. A ``raft`` frame is decoded in two steps. Relays read the envelope and the addressee reads the
   body. Both must name the same nodes.

Every failure raises :class:`~ftweb.errors.FrameError` or :class:`~ftweb.errors.LimitError` with a
documented code; nothing else escapes.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any, Final

import msgspec

from ftweb.errors import FrameError, LimitError
from ftweb.limits import FRAME_BYTES, JSON_DEPTH, JSON_KEY_CHARS, PAYLOAD_BYTES
from ftweb.protocol import frames
from ftweb.raft import Entry, messages

FORWARD: Final = '{"type":"forward"'
"""How an encoded ``forward`` begins."""
LIVE: Final = '{"type":"live"'

_ENCODER: Final = msgspec.json.Encoder()
_FRAME_DECODER: Final[msgspec.json.Decoder[frames.Frame]] = msgspec.json.Decoder(
    frames.Frame.__value__
)

_KINDS: Final[dict[str, type[Any]]] = {
    "request_vote": messages.RequestVote,
    "request_vote_response": messages.RequestVoteResponse,
    "append_entries": messages.AppendEntries,
    "append_entries_response": messages.AppendEntriesResponse,
    "install_snapshot": messages.InstallSnapshot,
    "install_snapshot_response": messages.InstallSnapshotResponse,
    "timeout_now": messages.TimeoutNow,
    "wake": messages.Wake,
}
_KIND_OF: Final = {cls: kind for kind, cls in _KINDS.items()}
_MESSAGE_DECODERS: Final = {kind: msgspec.json.Decoder(cls) for kind, cls in _KINDS.items()}


class _UnreadEntries(messages.AppendEntries, frozen=True, kw_only=True):
    entries: msgspec.Raw  # type: ignore[assignment]


_UNREAD_DECODER: Final = msgspec.json.Decoder(_UnreadEntries)
_ENTRIES_DECODER: Final = msgspec.json.Decoder(tuple[Entry, ...])


def encode(frame: frames.Frame) -> str:
    """Encode a frame as the text of a WebSocket message. The caller validates app payloads."""
    return _ENCODER.encode(frame).decode()


def join_forwards(texts: Iterable[str]) -> str:
    """Combine encoded ``forward`` frames into one ``forwards`` frame."""
    return f'{{"type":"forwards","requests":[{",".join(texts)}]}}'


def decode(data: str | bytes, *, limit: int = FRAME_BYTES) -> frames.Frame:
    """Decode and check one frame.

    Args:
        data: the text of one WebSocket message.
        limit: the largest number of bytes (of characters, for text) accepted here.

    Raises:
        LimitError: ``too_large`` or ``too_deep``.
        FrameError: ``bad_frame``: invalid JSON, an unknown type, or a missing or invalid field. The
            message names the field.
    """
    if len(data) > limit:
        raise LimitError(
            f"The frame has {len(data)} bytes; at most {limit} are accepted. Send less at once."
        )
    try:
        # Check the UTF-8 here: msgspec skips unknown fields and raw bodies without doing so.
        text = data if isinstance(data, str) else data.decode()
        frame = _FRAME_DECODER.decode(text)
    except msgspec.ValidationError as error:
        raise FrameError(f"The frame is not what the protocol allows: {error}.") from None
    except (msgspec.DecodeError, UnicodeDecodeError, UnicodeEncodeError) as error:
        raise FrameError(f"The frame is not JSON in UTF-8: {error}.") from None
    except RecursionError:
        raise LimitError("The frame is nested too deep.", code="too_deep") from None
    if type(frame) is frames.Request or type(frame) is frames.Forward:
        check_nesting(frame.payload)
    elif type(frame) is frames.Forwards:
        for request in frame.requests:
            check_nesting(request.payload)
    return frame


def check_nesting(value: Any, *, depth: int = JSON_DEPTH) -> None:
    """Refuse a JSON value that is nested too deep or has a key that is too long.

    Raises:
        LimitError: ``too_deep``.
    """
    if isinstance(value, dict):
        if depth == 0:
            raise LimitError(f"The payload is nested deeper than {JSON_DEPTH}.", code="too_deep")
        for key, item in value.items():
            if len(key) > JSON_KEY_CHARS:
                raise LimitError(
                    f"A key of the payload is longer than {JSON_KEY_CHARS} characters.",
                    code="too_deep",
                )
            if isinstance(item, (dict, list)):
                check_nesting(item, depth=depth - 1)
    elif isinstance(value, list):
        if depth == 0:
            raise LimitError(f"The payload is nested deeper than {JSON_DEPTH}.", code="too_deep")
        for item in value:
            if isinstance(item, (dict, list)):
                check_nesting(item, depth=depth - 1)


def check_payload(value: Any) -> int:
    """The size of what :func:`encode_payload` makes of a value."""
    return len(encode_payload(value))


def encode_payload(value: Any, *, limit: int = PAYLOAD_BYTES) -> bytes:
    """Check and encode a value that an app or a script wants to send.

    Raises:
        FrameError: ``bad_reply``: not a JSON value.
        LimitError: ``too_large`` or ``too_deep``.
    """
    try:
        check_nesting(value)
        size = len(data := _ENCODER.encode(value))
    except (TypeError, ValueError, msgspec.EncodeError, RecursionError) as error:
        raise FrameError(f"The value is not JSON: {error}.", code="bad_reply") from None
    if size > limit:
        raise LimitError(f"The value has {size} bytes as JSON; at most {limit} may travel.")
    return data


def encode_message(message: messages.Message, *, epoch: int) -> frames.Raft:
    """Wrap a consensus message in a frame, stamped with the sender's epoch."""
    return frames.Raft(
        epoch=epoch,
        sender=message.sender,
        to=message.to,
        kind=_KIND_OF[type(message)],
        body=msgspec.Raw(_ENCODER.encode(message)),
    )


def decode_entries(text: bytes) -> tuple[Entry, ...]:
    """Decode the entries of an ``append_entries``. Raises like :func:`decode_message`."""
    return _decode_part(_ENTRIES_DECODER, text, "append_entries")


def decode_message(
    frame: frames.Raft, read_entries: Callable[[bytes], tuple[Entry, ...]] = decode_entries
) -> messages.Message:
    """Decode and check the consensus message in a frame.

    Raises:
        FrameError: ``bad_frame``: an unknown kind, a malformed body, other nodes in the body
            than on the envelope, or numbers that no honest node could send.
    """
    decoder = _MESSAGE_DECODERS.get(frame.kind)
    if decoder is None:
        raise FrameError(f"There is no consensus message of kind {frame.kind!r}.")
    message: messages.Message
    if frame.kind == "append_entries":
        fields = msgspec.structs.asdict(_decode_part(_UNREAD_DECODER, frame.body, frame.kind))
        text = bytes(fields["entries"])
        fields["entries"] = () if text == b"[]" else read_entries(text)
        _check_entries(message := messages.AppendEntries(**fields))
    else:
        message = _decode_part(decoder, frame.body, frame.kind)
    if message.sender != frame.sender or message.to != frame.to:
        raise FrameError(f"The {frame.kind} names other nodes than its envelope.")
    if type(message) is messages.InstallSnapshot and (
        message.offset + len(message.data) > message.total
    ):
        raise FrameError("The chunk of a snapshot is longer than what is left of it.")
    return message


def _decode_part[T](decoder: msgspec.json.Decoder[T], text: bytes | msgspec.Raw, kind: str) -> T:
    try:
        return decoder.decode(text)
    except msgspec.MsgspecError as error:
        raise FrameError(f"The {kind} is malformed: {error}.") from None
    except RecursionError:
        raise LimitError(f"The {kind} is nested too deep.", code="too_deep") from None


def _check_entries(message: messages.AppendEntries) -> None:
    """Check that indexes are consecutive and terms never decrease."""
    expected = message.prev_log_index + 1
    least = message.prev_log_term
    for entry in message.entries:
        if entry.index != expected or not least <= entry.term <= message.term:
            raise FrameError("The entries of the append_entries do not follow one another.")
        expected, least = entry.index + 1, entry.term
