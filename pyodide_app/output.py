"""Copies what Python prints and logs in a tab, line by line, for the laptop's terminal."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, TextIO

from ftweb.limits import PRINTED_CHARS


class Tee:
    """Stands in for ``sys.stdout`` or ``sys.stderr``.

    Logging handlers keep the stream that they find, so it must be in place before the app's import.

    Attributes:
        on_line: gets each complete line.
    """

    def __init__(self, stream: TextIO) -> None:
        self._stream = stream
        self._rest = ""
        self.on_line: Callable[[str], None] | None = None

    def write(self, text: str) -> int:
        count = self._stream.write(text)
        if self.on_line is not None:
            *lines, rest = (self._rest + text).split("\n")
            self._rest = rest[: PRINTED_CHARS + 1]
            for line in lines:
                self.on_line(line[: PRINTED_CHARS + 1])  # so the bridge sees that it is cut
        return count

    def __getattr__(self, name: str) -> Any:
        return getattr(self._stream, name)
