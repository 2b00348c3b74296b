"""Damaged network input is accepted or refused with a documented code, quickly and without a crash.

Hypothesis damages valid samples deterministically and shrinks any failure. ``FTWEB_INPUTS=100000``
tries that many of each kind.
"""

from __future__ import annotations

import asyncio
import os
import re
import socket
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any, Final

import msgspec
import psutil  # type: ignore[import-untyped]  # it ships no types
import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
from zeroconf import (  # type: ignore[attr-defined]  # exported, but not in its __all__
    DNSIncoming,
    DNSOutgoing,
    DNSPointer,
    DNSService,
    DNSText,
)
from zeroconf.asyncio import AsyncServiceInfo

from ftweb.app import Machine, commands
from ftweb.app.state import patch
from ftweb.bridge.access.gate import Admission, Gate
from ftweb.bridge.base.sealed_requests import RequestOpener
from ftweb.bridge.files.keepers import FileReport
from ftweb.epochs import SALTS
from ftweb.errors import CODES, FtwebError
from ftweb.files.manifest import describe, parse_manifest
from ftweb.flyweb import wire
from ftweb.limits import FRAME_BYTES
from ftweb.mdns.browser import _parse_service
from ftweb.mdns.publisher import FLYWEB
from ftweb.mdns.rivals import _Answers
from ftweb.protocol import codec, frames
from ftweb.raft import Configuration, Entry, EntryKind, NodeId
from ftweb.raft.snapshot import build
from ftweb.replica.admission import check_snapshot, read_entries
from tests.bridge.access.test_security import IDENTITY
from tests.bridge.conftest import PATIENCE, Bridge
from tests.bridge.test_sealed_requests import TOKEN, seal_requests
from tests.protocol.test_codec_properties import FRAMES, MESSAGES, framed, of

INPUTS: Final = int(os.environ.get("FTWEB_INPUTS", "1000"))
SECONDS: Final = 1.0
"""Processor time for one input; the largest are read in a hundredth of that."""
MEMORY: Final = 100 * 2**20
DEEP: Final = 12_000
"""A depth at which decoders written in C give up."""

damaging = settings(
    max_examples=INPUTS,
    derandomize=True,
    database=None,
    suppress_health_check=list(HealthCheck),
)

PIECES: Final = [
    *(b"\0", b"\xff", b"\r\n", b" ", b"/", b"..", b"%00", b"-", b",", b":", b'"', b"\\ud800"),
    *(b"null", b"true", b"-1", b"1e999", b"NaN", b"0.5", b"9" * 5000, b'""', b"[]", b"{}"),
    *(b"[" * DEEP, b'{"a":' * DEEP, b"\x91" * DEEP, b"[" * 40 + b"]" * 40, b"a" * 300),
    *(b'"_of"', b'"type"', b"\xc0\x0c", b"\xf0\x9f\x98\x80", b""),
]


@st.composite
def damaged(draw: st.DrawFn, samples: st.SearchStrategy[bytes]) -> bytes:
    """A sample in which a few parts are replaced, cut out or repeated."""
    data = draw(samples)
    for _ in range(draw(st.integers(1, 3))):
        place = st.integers(0, len(data))
        begin = draw(place)
        end = draw(st.just(begin) | st.integers(begin, min(begin + 8, len(data))) | place)
        piece = draw(st.sampled_from(PIECES) | st.binary(max_size=4) | st.just(data[begin:end] * 2))
        data = data[:begin] + piece + data[max(begin, end) :]
    return data


# --- parsers ------------------------------------------------------------------------------------


def request(serial: int) -> dict[str, Any]:
    """A command with a request, a change, a message and a reply."""
    return commands.to_json(
        commands.Request(
            client_id="ada",
            session=2,
            serial=serial,
            acknowledged=0,
            at=serial,
            request={"choice": "B"},
            change=[
                {"op": "add", "path": "/votes/-", "value": {"_of": {"ada": "B"}}},
                {"op": "replace", "path": "/count", "value": serial},
            ],
            outbox=[commands.Outgoing(to=["ada"], payload=[1])],
            reply={"accepted": True},
        )
    )


GENESIS: Final = commands.genesis(
    guid="g", name="n", bundle="b", state={"votes": [], "count": 0}, at=0
)
OPENED: Final = commands.to_json(commands.Open(client_id="ada", at=1))


REMOVAL: Final = {"ftweb": "door", "order": "remove", "at": 1, "device_id": "d" * 32}
ORDER: Final = request(1) | {"request": REMOVAL}
TICKET: Final = Gate(IDENTITY).ticket(Admission(began=0, device_id="d" * 32))


def started() -> Machine:
    machine = Machine()
    machine.apply(1, GENESIS)
    machine.apply(2, OPENED)
    return machine


def read_frame(data: bytes) -> None:
    frame = codec.decode(data)
    if isinstance(frame, frames.Raft):
        codec.decode_message(frame)


def read_entry(data: bytes) -> None:
    """Any entry that passes the check can be applied."""
    entry = Entry(index=3, term=1, kind=EntryKind.COMMAND, data=msgspec.json.decode(data))
    read_entries([entry])
    started().apply(3, entry.data)


def read_snapshot(data: bytes) -> None:
    """A replica keeps working after any snapshot that passes the check."""
    text = data.decode(errors="replace")
    voters = Configuration(voters=(NodeId("a"),))
    snapshot = build(last_index=9, last_term=1, configuration=voters, data=text)
    check_snapshot(snapshot, after=0, epoch=SALTS)
    machine = Machine()
    machine.restore(text)
    machine.apply(10, request(1))
    machine.apply(11, OPENED)
    machine.snapshot()


def read_ticket(data: bytes) -> None:
    """Only the ticket itself lets its device in."""
    shown = data.decode(errors="surrogateescape")
    Gate(IDENTITY).admit([shown], "d" * 32)
    assert shown == TICKET


def read_http(data: bytes) -> None:
    for frame in wire.split(data):
        if frame.kind == wire.Kind.CREDIT:
            wire.decode_credit(frame)
        for part in (wire.OpenStream, wire.Head, wire.Accept, wire.Close, wire.Reset):
            with suppress(FtwebError):
                wire.decode_part(frame, part)
    wire.decode_hello(data.decode(errors="replace"))


def read_manifest(data: bytes) -> None:
    parse_manifest(msgspec.json.decode(data))


def read_stored_requests(data: bytes) -> None:
    FileReport.parse(msgspec.json.decode(data))


def read_sealed_requests(data: bytes) -> None:
    """The damage is in the frame, and then in what it has encrypted."""
    opener = RequestOpener(TOKEN)
    opener.open_frame(seal_requests(data))
    if isinstance(frame := codec.decode(data), frames.Kept):
        opener.open_frame(frame)


def read_patch(data: bytes) -> None:
    patch.apply({"votes": [0, {"a": 1}], "count": 0, "name": "x"}, msgspec.json.decode(data))


def read_packet(data: bytes) -> None:
    _Answers("guid").datagram_received(data, ("192.0.2.1", 5353))
    for record in DNSIncoming(data).answers():
        if isinstance(record, DNSText):
            _parse_service(AsyncServiceInfo(FLYWEB, f"x.{FLYWEB}", port=1, properties=record.text))


def packet() -> bytes:
    name, out = f"x.{FLYWEB}", DNSOutgoing(0x8400)
    text = b"\x09guid=guid\x07epoch=3\x06term=2"
    out.add_answer_at_time(DNSPointer(FLYWEB, 12, 1, 4500, name), 0)
    out.add_answer_at_time(DNSService(name, 33, 1, 120, 0, 0, 80, "laptop.local."), 0)
    out.add_answer_at_time(DNSText(name, 16, 1, 4500, text), 0)
    return out.packets()[0]


def http_frames() -> bytes:
    opened = wire.OpenStream(
        kind="http",
        http_version="1.1",
        scheme="http",
        method="GET",
        path="/",
        raw_path=b"/",
        query_string=b"",
        headers=[(b"host", b"a")],
        client=("127.0.0.1", 1),
        server=None,
        subprotocols=[],
        window=1,
        asks=False,
    )
    reset = wire.encode_part(wire.Kind.RESET, 1, wire.Reset(why="gone"))
    return wire.encode_part(wire.Kind.OPEN, 1, opened) + wire.encode_credit(1, 5) + reset


def encoded(*values: Any) -> st.SearchStrategy[bytes]:
    return st.sampled_from([msgspec.json.encode(value) for value in values])


def snapshots() -> st.SearchStrategy[bytes]:
    machine = started()
    empty = machine.snapshot()
    machine.apply(3, request(1))
    ordered = started()
    ordered.apply(3, ORDER)
    return st.sampled_from([empty, machine.snapshot(), ordered.snapshot()]).map(str.encode)


ALL_FRAMES: Final = st.sampled_from(FRAMES).flatmap(of).map(codec.encode) | st.sampled_from(
    MESSAGES
).flatmap(of).map(lambda message: framed(message, 1))
KEPT: Final = {"browser": "a" * 32, "tab": "b" * 32, "most": 0, "room": 0, "files": ["c" * 64]}
MANIFEST: Final = describe("a.txt", "text/plain", [b"abc"], chunk_bytes=65536).to_dict()

type Case = tuple[Callable[[bytes], None], st.SearchStrategy[bytes]]
CASES: Final[list[Case]] = [
    (read_frame, ALL_FRAMES.map(str.encode)),
    (read_entry, encoded(OPENED, request(1), ORDER)),
    (read_ticket, st.just(TICKET.encode())),
    (read_snapshot, snapshots()),
    (read_http, st.just(http_frames())),
    (read_manifest, encoded(MANIFEST)),
    (read_stored_requests, encoded(KEPT)),
    (read_sealed_requests, encoded(seal_requests(b"[1]"), [{"serial": 1}])),
    (read_patch, encoded(request(1)["change"], [{"op": "add", "path": "/name/-", "value": 1}])),
    (read_packet, st.just(packet())),
]


@pytest.mark.parametrize("read, samples", CASES, ids=[read.__name__ for read, _ in CASES])
def test_damaged_input_crashes_no_parser(
    read: Callable[[bytes], None], samples: st.SearchStrategy[bytes]
) -> None:
    process = psutil.Process()
    grown: list[int] = []  # per input, since Hypothesis itself grows in between

    @damaging
    @given(damaged(samples))
    def check(data: bytes) -> None:
        before, began = process.memory_info().rss, time.thread_time()
        try:
            read(data[:FRAME_BYTES])
        except FtwebError as refused:
            if refused.code not in CODES:
                raise
        except msgspec.DecodeError, UnicodeDecodeError, RecursionError:
            assert read in (read_entry, read_manifest, read_stored_requests, read_patch), (
                "not even JSON"
            )
        assert time.thread_time() - began < SECONDS
        grown.append(process.memory_info().rss - before)

    check()
    assert sum(grown) < MEMORY


# --- a running bridge ---------------------------------------------------------------------------


def ask(port: int, data: bytes, *, patience: float) -> bytes:
    """Send bytes and return the answer. Stop reading after ``patience`` seconds of silence."""
    answer = b""
    with (
        socket.create_connection(("127.0.0.1", port), timeout=patience) as opened,
        suppress(ConnectionError, TimeoutError),
    ):
        opened.sendall(data)
        while not answer.startswith(b"HTTP/1.1 101") and (part := opened.recv(65536)):
            answer += part
    return answer


async def test_damaged_requests_are_answered(
    bridge: Bridge, caplog: pytest.LogCaptureFixture
) -> None:
    address = f"Host: 127.0.0.1:{bridge.port}\r\n"
    host = f"{address}Connection: close\r\n"
    token = f"Authorization: Bearer {bridge.config.identity.join_token}\r\n"
    file, body = f"/ftweb/files/{'0' * 64}", msgspec.json.encode(MANIFEST).decode()
    upgrade = "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
    samples = [
        f"GET / HTTP/1.1\r\n{host}Accept-Encoding: gzip\r\n\r\n",
        f"GET /healthz?a=b HTTP/1.1\r\n{host}Range: bytes=0-1\r\nIf-None-Match: *\r\n\r\n",
        f"GET /ftweb/socket HTTP/1.1\r\n{address}{upgrade}Sec-WebSocket-Key: {'a' * 22}==\r\n\r\n",
        f"PUT {file} HTTP/1.1\r\n{host}{token}Content-Length: {len(body)}\r\n\r\n{body}",
        f"GET /ftweb/files/at/a/0 HTTP/1.1\r\n{host}{token}\r\n",
        f"POST /x HTTP/1.1\r\n{host}Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n",
    ]

    control = samples[2].replace("aa", "a\x01").encode()
    assert b" 400 " in await asyncio.to_thread(ask, bridge.port, control, patience=PATIENCE)

    @damaging
    @given(damaged(st.sampled_from([sample.encode() for sample in samples])))
    def check(data: bytes) -> None:
        answer = ask(bridge.port, data, patience=0.2)
        assert not answer or re.match(rb"HTTP/1.1 (1|2|3|4|503)", answer), answer

    await asyncio.to_thread(check)
    answer = await asyncio.to_thread(ask, bridge.port, samples[0].encode(), patience=PATIENCE)
    assert answer.startswith(b"HTTP/1.1 200")
    assert not [record for record in caplog.records if record.exc_info]
