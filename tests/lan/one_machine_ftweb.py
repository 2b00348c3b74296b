"""The ``ftweb`` command for :class:`tests.lan.one_machine.OneMachine`.

A bridge treats clients from any of its machine's addresses as the laptop's own tabs. Here phones
share the machine, so only loopback counts.
"""

from __future__ import annotations

import ipaddress
from typing import Any
from unittest import mock

from ftweb.bridge import web
from ftweb.bridge.sockets.clients import Sockets
from ftweb.cli import main


class SocketsOfOneMachine(Sockets):
    def __init__(self, **arguments: Any) -> None:
        arguments["hosts"] = mock.Mock(
            wraps=arguments["hosts"],
            is_local=lambda scope: ipaddress.ip_address(scope["client"][0]).is_loopback,
        )
        super().__init__(**arguments)


if __name__ == "__main__":
    with mock.patch.object(web, "Sockets", SocketsOfOneMachine):
        main()
