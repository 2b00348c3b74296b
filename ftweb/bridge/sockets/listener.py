"""The listening socket, and accepting its connections.

asyncio's own server is not used. On Windows it closes the listening socket for good when one client
resets its connection before it is accepted (CPython issue 93821).
"""

from __future__ import annotations

import asyncio
import contextlib
import errno
import itertools
import logging
import os
import socket
import sys
from collections.abc import AsyncIterator, Iterator
from typing import Any, Final

from ftweb.errors import FtwebError
from ftweb.limits import HELLO_SECONDS, UNSENT_BYTES
from ftweb.mdns.addresses import EVERYWHERE

_log = logging.getLogger(__name__)

_PEER_GONE: Final = frozenset((59, 64, 121, 1236, 10052, 10053, 10054, 10057))
"""Windows' codes for a connection that the other side has reset or given up. The last one, "not
connected", comes from asking for the peer's address if the reset came just after the accept."""

_TLS_HANDSHAKE: Final = b"\x16"
"""The first byte from a TLS client. No HTTP method begins with it."""

PROBE_SECONDS: Final = 0.2
"""A program on this machine accepts at once. Windows takes two seconds to say that none does."""

PAUSE_SECONDS: Final = 0.1
"""How long to wait when the system has no socket or memory left."""


@contextlib.contextmanager
def listen(host: str, port: int) -> Iterator[socket.socket]:
    """Take the port early, so that a conflict is reported before anything starts.

    Raises:
        FtwebError: ``port_in_use`` or ``cannot_listen``.
    """
    with _bound(host, port) as listener:
        with _explain_errors(host, port):
            listener.listen(2048)
        listener.setblocking(False)
        yield listener


@contextlib.contextmanager
def _bound(host: str, port: int) -> Iterator[socket.socket]:
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    # asyncio disables Nagle's algorithm only if the socket names IPPROTO_TCP, and accepted sockets
    # inherit that from the listener. With Nagle on, small frames wait 40 ms a hop for a delayed
    # acknowledgement.
    with socket.socket(family, socket.SOCK_STREAM, socket.IPPROTO_TCP) as listener:
        if os.name != "nt":  # there it would let us take a port in use
            listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        if host == "::":  # Windows would leave out IPv4
            listener.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
        _limit_unsent(listener)
        with _explain_errors(host, port):
            listener.bind((host, port))
        yield listener


def _limit_unsent(listener: socket.socket) -> None:
    """Keep the kernel from hiding a slow reader's backlog. Accepted sockets inherit the limit."""
    # Portable builds of Python, such as conda's, lack the constant. Its value is in linux/tcp.h.
    option = getattr(socket, "TCP_NOTSENT_LOWAT", 25 if sys.platform == "linux" else None)
    if option is not None:
        with contextlib.suppress(OSError):  # the kernel may lack it too
            listener.setsockopt(socket.IPPROTO_TCP, option, UNSENT_BYTES)


@contextlib.contextmanager
def _explain_errors(host: str, port: int) -> Iterator[None]:
    """Turn an ``OSError`` of binding or listening into an error that says what to do."""
    try:
        yield
    except OSError as error:
        if error.errno == errno.EADDRINUSE:
            raise FtwebError(
                f"Another program listens on port {port}. Stop it, or choose another with --port.",
                code="port_in_use",
            ) from error
        raise FtwebError(
            f"Cannot listen on {host or 'all addresses'}, port {port}: "
            f"{error.strerror or error}. Choose another with --host or --port.",
            code="cannot_listen",
        ) from error


def is_free(host: str, port: int) -> bool:
    """Whether a bridge could have this port for itself.

    Raises:
        FtwebError: ``cannot_listen``.
    """
    try:
        with _bound(host, port):  # listening would make a firewall ask the user
            pass
    except FtwebError as error:
        if error.code != "port_in_use":
            raise
        return False
    # macOS and Windows let one program bind all addresses and another bind loopback, which then
    # gets the presenter's page.
    try:
        socket.create_connection(
            ("127.0.0.1" if host in EVERYWHERE else host, port), PROBE_SECONDS
        ).close()
    except OSError:
        return True
    return False


async def accept_connections(listener: socket.socket) -> AsyncIterator[socket.socket]:
    """Yield each new connection, whatever goes wrong with another."""
    failing = False
    for count in itertools.count(1):
        try:
            connection = await _accept(listener)
        except OSError as error:
            if not is_peer_gone(error):
                if not failing:
                    _log.warning("New connections have to wait: %s.", error.strerror or error)
                failing = True
                await asyncio.sleep(PAUSE_SECONDS)
        else:
            failing = False
            yield connection
        if count % 100 == 0:
            await asyncio.sleep(0)  # accepting a waiting connection does not yield


async def _accept(listener: socket.socket) -> socket.socket:
    """Wait for a connection, and only then take it.

    ``sock_accept`` takes it in a callback. If the task is cancelled in that turn of the loop or the
    next, nobody closes the connection, and asyncio may print a traceback.
    """
    loop = asyncio.get_running_loop()
    if not isinstance(loop, asyncio.SelectorEventLoop):  # Windows' loop has no add_reader
        return (await loop.sock_accept(listener))[0]
    while True:
        with contextlib.suppress(BlockingIOError):
            connection, _ = listener.accept()
            connection.setblocking(False)
            return connection
        readable = asyncio.Event()
        loop.add_reader(listener, readable.set)
        try:
            await readable.wait()
        finally:
            loop.remove_reader(listener)


async def speaks_tls(connection: socket.socket) -> bool:
    """Look at a connection's first byte without taking it.

    Raises:
        OSError: it was reset, or has said nothing in time.
    """
    pause = 0.001
    connection.setblocking(False)
    async with asyncio.timeout(HELLO_SECONDS):
        while True:
            with contextlib.suppress(BlockingIOError):
                return connection.recv(1, socket.MSG_PEEK) == _TLS_HANDSHAKE
            await asyncio.sleep(pause)  # Windows' event loop cannot wait for a readable socket
            pause = min(2 * pause, PAUSE_SECONDS)


def is_peer_gone(error: object) -> bool:
    return isinstance(error, ConnectionError) or getattr(error, "winerror", 0) in _PEER_GONE


def report_unless_reset(loop: asyncio.AbstractEventLoop, context: dict[str, Any]) -> None:
    """An event loop's exception handler. Windows' loop prints a traceback for each reset."""
    if not is_peer_gone(context.get("exception")):
        loop.default_exception_handler(context)
