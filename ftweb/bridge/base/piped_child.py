"""Talks to a child (:mod:`.app_process`) that answers one message after another, on its pipes.

A message is its length and its bytes. An answer that is a JSON string says why the child has ended.
"""

from __future__ import annotations

import logging
import os
import signal
import subprocess
import tempfile
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import IO, Final

import msgspec

from ftweb.bridge.base.app_process import make_child_command, make_child_environment
from ftweb.errors import FtwebError

_LENGTH_BYTES: Final = 4


class PipedChild:
    """The parent's end. Always :meth:`close` it.

    Args:
        main: what the child calls, with a folder for temporary files.
        variables: added to the child's environment.
        flags: for Windows' ``CreateProcess``.

    Raises:
        OSError: the child cannot be started.
    """

    def __init__(
        self, main: Callable[[str], None], variables: Mapping[str, str] = {}, flags: int = 0
    ) -> None:
        self._folder = tempfile.TemporaryDirectory(prefix="ftweb-", ignore_cleanup_errors=True)
        self._child = subprocess.Popen(
            make_child_command(main.__module__, main.__name__, self._folder.name),
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,  # the app may print, and quote the data
            env=make_child_environment(Path(self._folder.name)) | dict(variables),
            creationflags=flags,
        )

    def exchange[A](self, messages: list[bytes], kind: type[A]) -> A:
        """Send messages, and wait for one answer. Raises ``FtwebError`` if the child fails."""
        assert self._child.stdin is not None
        assert self._child.stdout is not None
        with suppress(OSError):  # it may have said why it has ended
            for message in messages:
                _write(self._child.stdin, message)
        if (answer := _read(self._child.stdout)) is None:
            raise FtwebError(f"Its process has ended with status {self._child.wait()}.")
        if answer.startswith(b'"'):
            raise FtwebError(msgspec.json.decode(answer, type=str))
        return msgspec.json.decode(answer, type=kind)

    def kill(self) -> None:
        """End the child, and with it an exchange in another thread."""
        self._child.kill()

    def close(self) -> None:
        """End the child, and delete its files."""
        self.kill()
        with suppress(OSError, ValueError):
            self._child.communicate()
        self._folder.cleanup()


def serve_parent(answer: Callable[[Iterator[bytes]], Iterator[bytes]]) -> None:
    """Be the child: turn the parent's messages into answers, until the parent ends."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # a bridge has a last job after Ctrl-C
    logging.disable()  # handlers that have failed will fail again
    source, sink = os.fdopen(os.dup(0), "rb"), os.fdopen(os.dup(1), "wb")
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(2, 1)
    try:
        for message in answer(iter(lambda: _read(source), None)):
            _write(sink, message)
    except Exception as error:
        with suppress(OSError):
            _write(sink, msgspec.json.encode(f"{type(error).__name__}: {error}"))


def _write(pipe: IO[bytes], message: bytes) -> None:
    pipe.write(len(message).to_bytes(_LENGTH_BYTES) + message)
    pipe.flush()


def _read(pipe: IO[bytes]) -> bytes | None:
    """Return the next message, or None if the other side has ended."""
    length = int.from_bytes(pipe.read(_LENGTH_BYTES))
    message = pipe.read(length)
    return message if 0 < len(message) == length else None
