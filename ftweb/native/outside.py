"""Keeps a dry run (:mod:`ftweb.flyweb.dry_runs`) from reaching other servers and programs.

Audit events announce a new connection or process. They do not announce the use of one that is
already there, nor a connection by Windows' event loop, so those functions are wrapped. A compiled
library with sockets of its own, such as libpq, is out of reach.
"""

from __future__ import annotations

import errno
import socket
import sys
from collections.abc import Callable
from contextlib import suppress
from functools import wraps
from importlib import import_module
from typing import Any, Final

REFUSED: Final = (
    "This work was due while another machine hosted, so it is only a dry run here: its writes are "
    "undone, and it cannot reach other servers or programs"
)

_EVENTS: Final = frozenset(
    {"socket.connect", "socket.sendto", "socket.sendmsg", "subprocess.Popen", "os.system"}
    | {"os.exec", "os.fork", "os.forkpty", "os.posix_spawn", "os.spawn", "os.startfile"}
    | {"_posixsubprocess.fork_exec", "_winapi.CreateProcess"}
)

_METHODS: Final = {
    ("socket", "socket"): ("send", "sendall", "sendfile"),
    ("ssl", "SSLSocket"): ("send", "sendall", "sendfile", "write"),
    ("asyncio.windows_events", "IocpProactor"): ("connect", "send", "sendfile", "sendto"),
    ("concurrent.futures.process", "ProcessPoolExecutor"): ("submit",),
    ("multiprocessing.connection", "_ConnectionBase"): ("send", "send_bytes"),
    ("multiprocessing.pool", "Pool"): ("_check_running",),
    ("multiprocessing.queues", "Queue"): ("put",),
}

_INSIDE_CALLERS: Final = frozenset({"_write_to_self", "_fallback_socketpair"})
"""An event loop wakes itself through a pair of sockets, which Windows has to connect."""


def shut_out_dry_runs(is_dry: Callable[[], bool], bridge: tuple[str, int]) -> None:
    """Have calls to the outside raise ``OSError`` whenever ``is_dry()``. It cannot be undone.

    ``bridge`` is the address to which ftweb's own sockets are connected.
    """

    def refuse(arguments: tuple[Any, ...]) -> None:
        is_inside = sys._getframe(2).f_code.co_name in _INSIDE_CALLERS
        if not (is_inside or any(_find_peer(one) == bridge for one in arguments[:2])):
            raise OSError(errno.ENETUNREACH, REFUSED)

    def check_event(event: str, arguments: tuple[Any, ...]) -> None:
        if event in _EVENTS and is_dry():
            refuse(arguments)

    def wrap(method: Callable[..., Any]) -> Callable[..., Any]:
        @wraps(method)
        def check_and_call(*arguments: Any, **options: Any) -> Any:
            if is_dry():
                refuse(arguments)
            return method(*arguments, **options)

        return check_and_call

    sys.addaudithook(check_event)
    for (module, name), methods in _METHODS.items():
        with suppress(ImportError):  # it is for another system
            owner = getattr(import_module(module), name)
            for method in methods:
                setattr(owner, method, wrap(getattr(owner, method)))


def _find_peer(value: object) -> object:
    with suppress(OSError):
        return value.getpeername() if isinstance(value, socket.socket) else None
    return None
