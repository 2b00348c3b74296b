"""Keeps the HTTP requests that the log withholds, with their credentials, for a replay.

- In a provisional epoch the host sends each to its own bridge, ahead of the response. It is on disk
  before the response is passed on.
- With it come the bytes that it wrote to databases and files, in pieces.
- A request leaves the journal only for the host that replays it (:mod:`ftweb.rejoin.withheld`).
- A full journal or disk refuses no request. A merge then tells the presenter what it lacks.
"""

from __future__ import annotations

import logging
from contextlib import suppress
from pathlib import Path
from typing import Any, Final

import msgspec

from ftweb.app.state import payload
from ftweb.bridge.base.disk import make_storage_error
from ftweb.bridge.base.durable import flush_file, flush_names
from ftweb.bridge.base.private import FILE_MODE
from ftweb.errors import FrameError, LimitError
from ftweb.flyweb.wire import Withheld
from ftweb.rejoin.withheld import PIECES, name_of

_log = logging.getLogger(__name__)

JOURNAL_FILE: Final = "http-journal.jsonl"

REQUESTS_BYTES: Final = 16 * 1024 * 1024
"""Some 15,000 forms from browsers. Beyond it only methods and paths are kept."""

JOURNAL_BYTES: Final = 20 * 1024 * 1024

WRITES_BYTES: Final = 48 * 1024 * 1024
"""Room for the pieces, beside that: a full disk in base64, and half as much again."""

type _Id = tuple[str, int, int]


class HttpJournal:
    """The withheld requests, in memory and in a file.

    Attributes:
        requests: the requests by client id, session and serial. The dict is changed in place.
    """

    def __init__(self, data_dir: Path) -> None:
        self._path = data_dir / JOURNAL_FILE
        self.requests: dict[_Id, dict[str, Any]] = {}
        self._unsaved: list[bytes] = []
        self._size = self._writes_size = 0
        self._has_warned = False
        try:
            self._load()
        except FileNotFoundError:
            pass
        except OSError as error:
            self._warn(make_storage_error(data_dir, error).message)

    @property
    def exists(self) -> bool:
        return self._size > 0

    def add(self, sent: Withheld) -> None:
        """Take a request; :meth:`save` must follow.

        Raises:
            FrameError: it is not JSON, or too large.
        """
        try:
            payload.check(sent.request)
        except TypeError, ValueError, LimitError:
            raise FrameError("A withheld request is not JSON, or too large.") from None
        key = sent.id.client_id, sent.id.session, sent.id.serial
        if "piece" in sent.request:
            self._add_piece(key, sent.request)
            return
        if sent.repeat and key in self.requests:
            return
        request = {part: value for part, value in sent.request.items() if part != PIECES}
        if self._size >= REQUESTS_BYTES:
            self._warn("The journal is full.")
            request = name_of(request)
        line = b"\n" + msgspec.json.encode((key, request))  # a crash may have cut the last one
        if self._size + len(line) > JOURNAL_BYTES:
            return
        self._size += len(line)
        self.requests[key] = request
        self._unsaved.append(line)

    def _add_piece(self, key: _Id, part: dict[str, Any]) -> None:
        line = b"\n" + msgspec.json.encode((key, part))
        if self._writes_size + len(line) > WRITES_BYTES:
            self._warn("The journal has no room for more of what they wrote.")
        elif self._attach_piece(key, part, len(line)):
            self._unsaved.append(line)

    def _attach_piece(self, key: _Id, part: dict[str, Any], size: int) -> bool:
        """Attach a piece of written data to its request. Return False if it fits none."""
        if key not in self.requests or not isinstance(part["piece"], str):
            return False
        self.requests[key].setdefault(PIECES, []).append(part["piece"])
        self._writes_size += size
        return True

    def save(self) -> None:
        if not self._unsaved:
            return
        lines, self._unsaved = self._unsaved, []
        try:
            self._path.touch(FILE_MODE)
            with self._path.open("ab") as file:
                file.writelines(lines)
                is_new = file.tell() == sum(map(len, lines))
                flush_file(file)
            if is_new:
                flush_names(self._path.parent)
        except OSError as error:
            self._warn(make_storage_error(self._path.parent, error).message)

    def delete(self) -> None:
        """Forget all requests. If the file is in use, the next call deletes it."""
        self.requests.clear()
        self._unsaved.clear()
        with suppress(OSError):
            self._path.unlink(missing_ok=True)
            self._size, self._writes_size, self._has_warned = 0, 0, False

    def _load(self) -> None:
        with self._path.open("rb") as file:
            saved = file.read(JOURNAL_BYTES + WRITES_BYTES)
        for line in saved.splitlines():
            with suppress(ValueError, RecursionError):
                key, request = msgspec.json.decode(line, type=tuple[_Id, dict[str, Any]])
                if "piece" in request:
                    self._attach_piece(key, request, len(line) + 1)
                else:
                    self.requests[key] = request
        self._size = len(saved) - self._writes_size

    def _warn(self, why: str) -> None:
        if not self._has_warned:
            self._has_warned = True
            _log.warning("Some HTTP requests may not run again if missing devices return. %s", why)
