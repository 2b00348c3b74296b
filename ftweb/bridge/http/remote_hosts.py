"""Lets visitors stay at their bridge while the host is at another one.

The visitor's bridge opens a tunnel (:mod:`.tunnel`), and uses it like a tab's own socket. The
host's bridge passes each stream's frames on, unchanged but for their number. So the app sees the
visitor's cookies, origin and address, and the visitor's bridge retries and resumes as usual.
"""

from __future__ import annotations

import asyncio
import logging
import secrets
from collections.abc import Coroutine
from typing import Any, Final

import msgspec

from ftweb.bridge.http.tabs import LOST, Channel, Channels, TabStream
from ftweb.bridge.http.tunnel import TICK_SECONDS, Tunnel
from ftweb.errors import FrameError
from ftweb.flyweb import wire
from ftweb.flyweb.streams import Sender
from ftweb.flyweb.wire import Kind
from ftweb.protocol import codec, frames
from ftweb.relay.bridge_relay import BridgeRelay

_log = logging.getLogger(__name__)

STREAM_WINDOW: Final = 256 * 1024
"""A tunnel sends in order, so other responses wait behind this much of a download."""


class _RemoteChannel(Channel):
    def open(self, opened: wire.OpenStream, *, ended: bool) -> TabStream:
        window = min(opened.window, STREAM_WINDOW)
        return super().open(msgspec.structs.replace(opened, window=window), ended=ended)


class AllHosts:
    """Finds the host's channel at any bridge (:class:`ftweb.bridge.http.tabs.Hosts`)."""

    def __init__(self, local: Channels, relay: BridgeRelay) -> None:
        self._local = local
        self._relay = relay
        self._remote: dict[str, Channel] = {}
        """By node id."""
        self._tunnels: dict[tuple[str, str], Tunnel] = {}
        """By the other bridge's id and the tunnel's name."""
        self._tasks: set[asyncio.Task[None]] = set()
        relay.on_http = self._receive

    async def host(self, seconds: float) -> Channel | None:
        if (channel := await self._local.host(seconds)) is not None:
            return channel
        node = self._relay.reach.host()
        bridge = self._relay.reach.find_bridge_of(node)
        if node is None or bridge is None:
            return None
        if node not in self._remote or self._remote[node].closed:
            tunnel = self._add_tunnel(bridge.bridge, secrets.token_hex(8), node)
            self._remote[node] = _RemoteChannel(node, tunnel)
            self._start(self._read_responses(tunnel, self._remote[node]))
        return self._remote[node]

    def is_host(self, stream: TabStream) -> bool:
        remote = self._remote.get(self._relay.reach.host() or "")
        return stream.channel is remote or self._local.is_host(stream)

    async def changes(self) -> None:
        await self._local.changes()

    def hosting_changed(self) -> None:
        """Close the channels of nodes that have gone, and wake waiting requests."""
        for node in list(self._remote):
            if self._relay.reach.find_bridge_of(node) is None:
                channel = self._remote.pop(node)
                channel.socket.close(0)
                channel.close()
        self._local.hosting_changed()

    async def run(self) -> None:
        """Watch the tunnels until cancelled."""
        try:
            while True:
                await asyncio.sleep(TICK_SECONDS)
                for key, tunnel in list(self._tunnels.items()):
                    tunnel.tick()
                    if tunnel.is_closed:
                        del self._tunnels[key]
        finally:
            for task in self._tasks:
                task.cancel()

    def _add_tunnel(self, peer: str, name: str, node: str) -> Tunnel:
        links = self._relay.links
        tunnel = self._tunnels[peer, name] = Tunnel(
            bridge=links.bridge,
            name=name,
            node=node,
            send=lambda frame: links.send(peer, codec.encode(frame)),
        )
        return tunnel

    def _start(self, work: Coroutine[Any, Any, None]) -> None:
        task = asyncio.get_running_loop().create_task(work)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    def _receive(self, frame: frames.LinkHttp) -> None:
        tunnel = self._tunnels.get((frame.bridge, frame.tunnel))
        if tunnel is None:
            if frame.closed or not frame.n:
                return
            tunnel = self._add_tunnel(frame.bridge, frame.tunnel, frame.node)
            self._start(_Splice(tunnel, frame.node, self._local).run())
        if not tunnel.is_closed:
            tunnel.receive(frame)  # unless this is its first frame, a new tunnel ends at once

    async def _read_responses(self, tunnel: Tunnel, channel: Channel) -> None:
        try:
            while (message := await tunnel.inbox.get()) is not None:
                channel.on_message(message)
        except FrameError as error:
            _log.warning("Closed a tunnel for HTTP: %s", error)
        finally:
            tunnel.close()
            channel.close()


class _Splice:
    """Connects the streams of a tunnel to the socket of a tab at this bridge."""

    def __init__(self, tunnel: Tunnel, node: str, channels: Channels) -> None:
        self._tunnel = tunnel
        self._node = node
        self._channels = channels
        self._sender = Sender(tunnel.write_binary)
        self._streams: dict[int, tuple[TabStream, asyncio.Task[None]]] = {}

    async def run(self) -> None:
        try:
            while (message := await self._tunnel.inbox.get()) is not None:
                for frame in wire.split(message):
                    self._pass_to_tab(frame)
        except FrameError as error:
            _log.warning("Closed a tunnel for HTTP: %s", error)
        finally:
            self._tunnel.close()
            for number, (stream, _) in list(self._streams.items()):
                stream.cancel()
                self._end_stream(number)

    def _pass_to_tab(self, frame: wire.Frame) -> None:
        if frame.kind == Kind.OPEN:
            self._open_stream(frame)
        if frame.kind == Kind.OPEN or frame.stream not in self._streams:
            return
        stream, _ = self._streams[frame.stream]
        if frame.kind == Kind.CREDIT:
            stream.return_credit(wire.decode_credit(frame))
            return
        stream.channel.sender.send(_renumber(frame, stream.number))
        if frame.kind in (Kind.CLOSE, Kind.RESET):
            self._end_stream(frame.stream)

    def _open_stream(self, frame: wire.Frame) -> None:
        channel = self._channels.find_host_channel()
        if channel is None or channel.closed or channel.node_id != self._node:
            self._sender.send(wire.encode_part(Kind.RESET, frame.stream, wire.Reset(why="refused")))
            return
        opened = wire.decode_part(frame, wire.OpenStream)
        stream = channel.open(opened, ended=bool(frame.flags & wire.END))
        stream.passes_credit_on = True
        passing = self._pass_to_visitor(stream, frame.stream)
        self._streams[frame.stream] = stream, asyncio.get_running_loop().create_task(passing)

    async def _pass_to_visitor(self, stream: TabStream, number: int) -> None:
        has_head = False  # otherwise END closes only one of a WebSocket's messages
        while (frame := await stream.inbox.get()) is not LOST:
            self._sender.send(_renumber(frame, number))
            has_head |= frame.kind == Kind.HEAD
            is_complete = has_head and frame.kind == Kind.DATA and frame.flags & wire.END
            if is_complete or frame.kind in (Kind.CLOSE, Kind.RESET):
                self._end_stream(number)
                return
        await asyncio.sleep(0)  # other streams may have their whole responses
        self._sender.flush()
        self._tunnel.close()

    def _end_stream(self, number: int) -> None:
        stream, passing = self._streams.pop(number)
        stream.end()
        passing.cancel()


def _renumber(frame: wire.Frame, number: int) -> bytes:
    return wire.encode(frame.kind, number, frame.payload, frame.flags)
