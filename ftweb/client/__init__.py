"""The Python client: ``async with ftweb.connect(name_or_url) as connection``.

It does for a script what the page runtime does for a phone: connect, send requests exactly once,
receive messages, follow the state, reconnect.

=========================== ==============================================================
module                      concept
=========================== ==============================================================
:mod:`.address`             a URL or name → an address and a token
:mod:`.token`               which of the two tokens a script was given
:mod:`.lookup`              a server's name → its address, by mDNS
:mod:`.search`              a lost bridge → its new, proven address
:mod:`.session`             what to send and when (sans-I/O); the exactly-once rules
:mod:`.events`              the session's events (sans-I/O)
:mod:`.state`               the copy of the app's state (sans-I/O)
:mod:`.status`              the connection's status
:mod:`.connection`          the API for scripts
:mod:`.sealing`             values that only one addressee can read
:mod:`.downloads`           resumable downloads from any bridge
:mod:`.fetch`               a file's chunks over HTTP
:mod:`.socket`              one WebSocket
:mod:`.reconnecting_socket` one socket at a time, reconnects, the ``async with``
=========================== ==============================================================
"""

from __future__ import annotations

# Auditors and native hosts need this package's sealing, but no connection.
__lazy_modules__ = ["ftweb.client.connection", "ftweb.client.downloads", "ftweb.client.events"]

import secrets
from typing import TYPE_CHECKING

from ftweb.client.address import parse_target
from ftweb.client.connection import Connection
from ftweb.client.downloads import download
from ftweb.client.events import Outcome
from ftweb.client.status import ConnectionStatus

if TYPE_CHECKING:
    from ftweb.client.reconnecting_socket import ReconnectingSocket

__all__ = ["Connection", "ConnectionStatus", "Outcome", "connect", "download"]


def connect(
    name_or_url: str,
    *,
    token: str = "",
    presenter_token: str = "",
    device_key: str | None = None,
    open_timeout: float = 10.0,
) -> ReconnectingSocket:
    """Connect to a server: ``async with ftweb.connect(...) as connection``.

    Args:
        name_or_url: what the QR code holds (``http://host:port/#join=TOKEN``), ``ws://…``,
            ``host:port``, or the name of a server on this network.
        token: the join token, unless it is in the URL. The presenter token works here too.
        presenter_token: makes this connection a presenter's.
        device_key: 32 hex digits that identify the device, for example to keep its ballot between
            runs. By default each call is a new device.
        open_timeout: seconds to wait for the bridge's answer.

    Raises:
        ConnectError: from this call, if the address is invalid or there is no token. On entering
            the block: ``server_not_found``, ``connect_failed``, ``bad_token``, ``version_mismatch``
            and so on. The last two also end the block if a reconnect fails with them, and so do
            ``class_ended`` and ``device_removed``.
        ValueError: ``device_key`` is not 32 hex digits.
    """
    # Imported late, since the sans-I/O modules also run where there are no sockets.
    from ftweb.client.reconnecting_socket import ReconnectingSocket

    target = parse_target(name_or_url, token=token, presenter_token=presenter_token)
    if device_key is None:
        device_key = secrets.token_hex(16)
    elif len(device_key) != 32 or set(device_key) - set("0123456789abcdef"):
        raise ValueError("device_key has to be 32 hex digits in lower case.")
    return ReconnectingSocket(target, device_key=device_key, open_timeout=open_timeout)
