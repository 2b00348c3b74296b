"""Starts a bridge's native host (:mod:`ftweb.native`), and starts it again whenever it has ended.

- A host that had run for a while is started again at once. Otherwise the pause doubles each time.
- The host's output goes to the bridge's standard error, since scripts read its standard output.
  It may quote visitors, so its escape codes are spelt out.
- When the bridge stops, the host first hands over to another machine, and then gets a moment for
  the app's shutdown. If the bridge is killed, the host notices and ends by itself.
"""

from __future__ import annotations

import asyncio
import contextlib
import logging
import os
import secrets
import signal
import sys
import threading
from functools import partial
from typing import Final

import msgspec

from ftweb.app.api.loader import uses_disk
from ftweb.bridge.base.app_process import make_child_command, make_child_environment, show_output
from ftweb.bridge.base.bundle import Bundle
from ftweb.bridge.http.tabs import Channel, Channels
from ftweb.bridge.member import Member
from ftweb.errors import FrameError
from ftweb.native.activity import Activity, ActivityFile
from ftweb.native.folder import HostFolder
from ftweb.native.link import HELLO_BYTES, HostHello, HostLink, HostOrders, MessageKind
from ftweb.native.supervisor import CHECK_SECONDS, Supervisor
from ftweb.relay.identity import welcome
from ftweb.tab import messages

_log = logging.getLogger(__name__)

FIRST_PAUSE_SECONDS: Final = 0.1
LONGEST_PAUSE_SECONDS: Final = 10.0

SOUND_SECONDS: Final = 10.0
"""A host that has run this long has not failed at its start."""

HAND_OVER_SECONDS: Final = 3.0
SHUTDOWN_SECONDS: Final = 2.0

LAST_OUTPUT_SECONDS: Final = 0.5
"""How long to wait for the end of the output, which a program of the app's may keep open."""

_OUTGOING: Final[msgspec.json.Decoder[messages.Outgoing]] = msgspec.json.Decoder(
    messages.Outgoing.__value__
)


async def run_native_host(
    folder: HostFolder, bundle: Bundle, member: Member, channels: Channels
) -> None:
    """Keep a native host running until cancelled."""
    loop, pause = asyncio.get_running_loop(), FIRST_PAUSE_SECONDS
    try:
        while True:
            began = loop.time()
            try:
                await asyncio.to_thread(folder.unpack, bundle.tab_data)
                why = await _HostProcess(folder, member, channels).run()
            except OSError as error:
                why = f"cannot be started: {error}"
            _log.error("The app's process %s. Starting it again.", why)
            if loop.time() - began > SOUND_SECONDS:
                pause = FIRST_PAUSE_SECONDS
            await asyncio.sleep(pause)
            pause = min(2 * pause, LONGEST_PAUSE_SECONDS)
    finally:
        with contextlib.suppress(OSError):  # the next start tries again
            folder.clear()


def _show_output(source: int) -> None:
    # Not sys.stderr, whose lock this thread might hold when Python exits.
    encoding = getattr(sys.stderr, "encoding", None)
    with open(2, "w", encoding=encoding, errors="backslashreplace", closefd=False) as terminal:
        show_output(source, terminal)


class _HostProcess:
    """One run of the child, with its links."""

    def __init__(self, folder: HostFolder, member: Member, channels: Channels) -> None:
        self._folder, self._member, self._channels = folder, member, channels
        self._loop = asyncio.get_running_loop()
        self._secret = secrets.token_hex(16)
        self._links: set[HostLink] = set()
        self._node_link: HostLink | None = None
        self._pid = 0
        self._why: asyncio.Future[str] = self._loop.create_future()
        self._activity = ActivityFile(folder.activity, creates=True)
        self._supervisor = Supervisor(
            process=self,
            relay=member.relay,
            replica=member.replica,
            store=folder,
            loop=self._loop,
            make_id=partial(secrets.token_hex, 16),
            has_disk=uses_disk(folder.app),
        )

    async def run(self) -> str:
        """Run the child, and return why it has ended.

        Raises:
            OSError: it cannot be started.
        """
        async with contextlib.AsyncExitStack() as stack:
            stack.callback(self._activity.close)
            stack.callback(self._supervisor.end, "leaving")
            listener = await self._loop.create_server(self._accept, "127.0.0.1", 0)
            stack.callback(listener.close)
            source, sink = os.pipe()
            showing = threading.Thread(target=_show_output, args=[source], daemon=True)
            showing.start()
            stack.push_async_callback(asyncio.to_thread, showing.join, LAST_OUTPUT_SECONDS)
            try:
                process = await self._spawn(listener.sockets[0].getsockname()[1], sink)
            finally:
                os.close(sink)
            stack.push_async_callback(self._end, process)
            exit_status = asyncio.ensure_future(process.wait())
            exit_status.add_done_callback(lambda _: self.kill(""))
            try:
                why = await asyncio.shield(self._why)
            except asyncio.CancelledError:
                await self._hand_over()
                raise
            self._supervisor.end("crashed")
            if why:
                self._send_kill(process)
                return why
        status = await exit_status
        return f"was ended by signal {-status}" if status < 0 else f"has ended with status {status}"

    async def _hand_over(self) -> None:
        """Wait a moment until the other machines can do without this one."""
        deadline = self._loop.time() + HAND_OVER_SECONDS
        if self._supervisor.is_awaited():
            self._supervisor.retire()
        while self._supervisor.is_awaited() and self._loop.time() < deadline:  # noqa: ASYNC110
            await asyncio.sleep(CHECK_SECONDS)

    async def _spawn(self, port: int, output: int) -> asyncio.subprocess.Process:
        folder, relay, replica = self._folder, self._member.relay, self._member.replica
        process = await asyncio.create_subprocess_exec(
            *make_child_command("ftweb.native.host", "main", venv=folder.venv),
            stdin=asyncio.subprocess.PIPE,
            stdout=output,
            stderr=output,
            env=make_child_environment(folder.scratch, venv=folder.venv),
        )
        greeting = welcome(
            relay.info, self._supervisor.connection, node_id=replica.node_id, time=0, door=None
        )
        orders = HostOrders(
            port=port,
            secret=self._secret,
            folder=str(folder.path),
            welcome=greeting,
            presenter_token=self._member.presenter_token,
        )
        assert process.stdin is not None
        process.stdin.write(msgspec.json.encode(orders))
        process.stdin.close()
        return process

    async def _end(self, process: asyncio.subprocess.Process) -> None:
        """Close the links, which tells the child to end, and kill it if it does not."""
        self._supervisor.end("leaving")
        for link in list(self._links):
            link.close()
        try:
            with contextlib.suppress(TimeoutError):
                await asyncio.wait_for(process.wait(), SHUTDOWN_SECONDS)
        finally:
            self._send_kill(process)
        await process.wait()

    def _send_kill(self, process: asyncio.subprocess.Process) -> None:
        if process.returncode is None:
            with contextlib.suppress(OSError):
                os.kill(self._pid or process.pid, getattr(signal, "SIGKILL", signal.SIGTERM))

    # --- for the supervisor -------------------------------------------------------------------

    def send_frame(self, text: str) -> None:
        if self._node_link is not None:
            self._node_link.send(MessageKind.FRAME, text.encode())

    def post(self, message: messages.Incoming) -> None:
        if self._node_link is not None:
            self._node_link.send(MessageKind.MESSAGE, msgspec.json.encode(message))

    def read_activity(self) -> Activity:
        return self._activity.read()

    def kill(self, why: str) -> None:
        """End the run. Without a reason the process is ending by itself."""
        if not self._why.done():
            self._why.set_result(why)

    # --- the links ----------------------------------------------------------------------------

    def _accept(self) -> HostLink:
        link = HostLink()
        link.limit = HELLO_BYTES
        link.on_message = lambda _, data: self._greet(link, data)
        link.on_close = partial(self._links.discard, link)
        self._links.add(link)
        return link

    def _greet(self, link: HostLink, data: bytes) -> None:
        try:
            hello = msgspec.json.decode(data, type=HostHello)
        except ValueError:
            hello = None
        if hello is None or not secrets.compare_digest(
            hello.secret.encode(), self._secret.encode()
        ):
            link.close()
            return
        link.limit = sys.maxsize
        if hello.purpose == "lifeline":
            self._pid = hello.pid
        elif hello.purpose == "node":
            self._node_link = link
            link.on_message, link.on_close = self._take, partial(self.kill, "")
        elif hello.node_id == self._supervisor.node_id:
            self._serve_http(link, Channel(hello.node_id, link))
        else:
            link.close()  # it tries again once the relay knows its node

    def _take(self, kind: int, data: bytes) -> None:
        try:
            if kind == MessageKind.FRAME:
                self._supervisor.take_frame(data.decode())
            else:
                self._supervisor.take_message(_OUTGOING.decode(data))
        except (FrameError, ValueError) as error:
            self.kill(f"has sent what the bridge cannot read: {error}")

    def _serve_http(self, link: HostLink, channel: Channel) -> None:
        def take(_: int, message: bytes) -> None:
            try:
                self._channels.take_message(channel, message)
            except FrameError as error:
                self.kill(f"has sent what the bridge cannot read: {error}")

        def forget() -> None:
            self._links.discard(link)
            self._channels.remove(channel)

        link.on_message, link.on_close = take, forget
        self._channels.add(channel)
