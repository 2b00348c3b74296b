"""Collects the changes, messages and jobs of one request or run, while its function runs.

They take effect together, in one log entry, or not at all. Changes are made in the host's head
state at once, so later ``change()`` blocks of the same handler see them. They are undone if the
request fails.

A ``change()`` block that raises is rolled back on its own, so a handler may catch the error and
continue. Messages, jobs and changes of groups from inside it are kept, since they are
not part of the block.
"""

from __future__ import annotations

import math
import random
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from functools import cached_property
from typing import Any, Final, Literal

from ftweb.app.api.messages import Source
from ftweb.app.commands import Job, Outgoing, Regrouping
from ftweb.app.disk.head import DiskHead
from ftweb.app.disk.image import Changes
from ftweb.app.machine import archive
from ftweb.app.machine.agenda import Agenda, job_id, weight
from ftweb.app.state import patch, payload
from ftweb.app.state.diff import diff
from ftweb.app.state.draft import Scope
from ftweb.app.state.private import Places
from ftweb.app.state.recorder import Recorded, Recorder
from ftweb.errors import FtwebError, LimitError
from ftweb.limits import (
    CHANGE_BYTES,
    COMMAND_BYTES,
    ID_CHARS,
    JOBS,
    JOBS_CHARS,
    MEMBERSHIPS,
    OUTBOX_MESSAGES,
    STATE_BYTES,
)
from ftweb.raft.types import Json

SEEDS: Final = 2**53
"""The number of seeds: one for each result of ``random()``. All are safe integers in JSON."""

type Undone = Literal["everything", "all but files", "nothing"]
"""What an undo drops. The files are the app's databases and folders."""


@dataclass(frozen=True, kw_only=True, slots=True)
class Visit:
    """What a route tells the host of its HTTP request, for its footprint
    (:class:`ftweb.protocol.stamps.Footprint`)."""

    request: Json = None
    logins: Sequence[str] = ()
    continues: str = ""


class Transaction:
    """One request in progress.

    Args:
        root: the head state; changed in place.
        request: what the log keeps of the request, to run it again when two epochs meet.
        at: its time stamp in the log, milliseconds since 1970.
        chance: returns a number in [0, 1) for the seed; called only if the handler needs one.
        agenda: the head's; not changed.
        origin: names the request or run, alike in every epoch. Its jobs' ids are made from it.
    """

    def __init__(
        self,
        root: Json,
        request: Json = None,
        *,
        at: int = 0,
        chance: Callable[[], float] = random.random,
        agenda: Agenda | None = None,
        origin: tuple[object, ...] = (),
    ) -> None:
        self.agenda = Agenda() if agenda is None else agenda
        self._origin = origin
        self._scheduled: dict[str, Job] = {}
        self._cancelled: dict[str, None] = {}
        self._jobs_made = self._jobs_chars = 0
        self.regrouped: list[Regrouping] = []
        self._groups: dict[str, dict[str, None]] = {}
        """The members of the groups that it has changed."""
        self._added = 0
        self.recorder = Recorder(root)
        self.bytes_before: float = math.inf
        """An upper bound of the state's size before this transaction."""
        self.request = request
        self.opened: Json = None
        """The message in that request, if it is sealed and could be opened."""
        self.places = Places(root)
        """The private places before it."""
        self.disk: DiskHead | None = None
        """The app's databases and files, while this transaction has them."""
        self.visit = Visit()
        self._writes: tuple[Changes, str] | None = None
        self.at = self.accepted = at
        self.seed: int | None = None
        self._chance = chance
        self.outbox: list[Outgoing] = []
        self._outbox_bytes = 0
        self._open = False

    @property
    def running(self) -> bool:
        return self.recorder.alive

    @property
    def changing(self) -> bool:
        """Whether a ``change()`` block is open, or a SQL transaction that has written."""
        return self._open or (self.disk is not None and self.disk.is_writing)

    @property
    def has_other_effects(self) -> bool:
        """Whether it has done anything but write to databases and files."""
        return bool(self.recorder.operations or self.regrouped or self.outbox or self.jobs)

    @cached_property
    def generator(self) -> random.Random:
        """The handler's random numbers. Sets :attr:`seed`."""
        self.seed = int(self._chance() * SEEDS)
        return random.Random(self.seed)

    @contextmanager
    def change(self) -> Iterator[Any]:
        """One block of changes; yields a draft of the state.

        Raises:
            FtwebError: another block is open.
        """
        scope = self._open_scope("change()")
        mark = self.recorder.mark()
        self._open = True
        try:
            yield scope.root()
        except BaseException:
            if self.running:  # otherwise everything is already undone
                self.recorder.rollback(mark)
            raise
        finally:
            scope.open = False
            self._open = False

    def commit_change(self, operations: Any) -> None:
        """Apply a JSON Patch.

        Raises:
            FtwebError: ``bad_change``; nothing was changed by it.
        """
        scope = self._open_scope("commit_change()")
        try:
            checked = patch.check(operations)
        except (TypeError, ValueError) as error:
            raise FtwebError(str(error), code="bad_change") from error
        try:
            patch.perform(checked, scope)
        finally:
            scope.open = False

    def move(self, source: str, target: str) -> None:
        """Move a value of any size.

        Raises:
            FtwebError: ``bad_change``; nothing was changed by it.
        """
        self._open_scope("move()")
        patch.move(self.recorder, source, target)

    def archive(self, key: Any, source: str, about: Any) -> None:
        """Move a value to the archive.

        Raises:
            FtwebError: ``bad_change``; nothing was changed by it.
            TypeError, ValueError, LimitError: ``about`` is not JSON.
        """
        self._open_scope("archive()")
        root = self.recorder.root
        held = root.get(archive.ARCHIVE, {}) if isinstance(root, dict) else None
        problem = ""
        if not is_id(key):
            problem = f"its key is a line of 1 to {ID_CHARS} characters, not {key!r}"
        elif not isinstance(held, dict):
            problem = f"the state must be an object, and so must its member {archive.ARCHIVE}"
        elif key in held:
            problem = f"the archive has the key {key!r} already"
        elif patch.split_pointer(source)[:1] == [archive.ARCHIVE]:
            problem = "it is in the archive"
        if problem:
            raise FtwebError(f"This value cannot be archived: {problem}.", code="bad_change")
        item = payload.check({"about": about}, what="The archive's item", depth=2)
        self.recorder.freeze()
        mark = self.recorder.mark()
        try:
            with self.change() as state:
                state.setdefault(archive.ARCHIVE, {})[key] = item
            self.move(source, archive.path_of(key, archive.WAITING))
        except FtwebError:
            self.recorder.rollback(mark)
            raise

    def is_state_within(self, size: int) -> bool:
        """Whether the state has at most so many bytes. It is measured only if it may have more."""
        recorder = self.recorder
        bound = self.bytes_before + payload.size(recorder.operations)
        return bound <= size or recorder.measure(recorder.root) <= size

    def commit_state(self, value: Any, *, limit: int = STATE_BYTES) -> None:
        """Replace the whole state by one of at most ``limit`` bytes.

        Raises:
            TypeError, ValueError, LimitError: the value is not JSON, or differs too much.
        """
        self._open_scope("commit_state()")
        copied = payload.check(value, what="The new state", limit=limit)
        if payload.size(copied) > CHANGE_BYTES:  # refuse it here, where the handler can catch that
            length = payload.size(diff(self.recorder.root, copied, ""))
            if length > CHANGE_BYTES:
                raise LimitError(
                    f"The new state differs by {length} bytes; at most {CHANGE_BYTES} may travel."
                )
        self.recorder.replace_root(copied)

    def send(self, to: str | Iterable[str] | None, message: Any) -> None:
        """Add a message to the outbox.

        Args:
            to: the id of a client or a device, or several; None for everybody.
            message: JSON, copied.

        Raises:
            FtwebError: ``bad_reply``: the message is not JSON, too large, or one too many.
        """
        try:
            clients = None if to is None else _check_client_ids(to)
            copied = payload.check(message, what="The message")
        except (TypeError, ValueError, LimitError) as error:
            raise FtwebError(str(error), code="bad_reply") from error
        self._outbox_bytes += payload.size(copied)
        if len(self.outbox) >= OUTBOX_MESSAGES or self._outbox_bytes > COMMAND_BYTES:
            raise FtwebError(
                f"One request may send {OUTBOX_MESSAGES} messages of {COMMAND_BYTES} bytes "
                "altogether. Send one message to several clients, or to everybody.",
                code="bad_reply",
            )
        self.outbox.append(Outgoing(to=clients, payload=copied))

    def schedule(self, name: str, milliseconds: int, arguments: dict[str, Any]) -> str:
        """Schedule a job, and return its id.

        Raises:
            TypeError, ValueError, LimitError: the arguments are not JSON, or too large.
            FtwebError: ``too_many_jobs``.
        """
        copied = payload.check(arguments, what=f"The arguments of job {name}")
        assert isinstance(copied, dict)
        key = ""
        while not key or self.agenda.is_scheduled(key):
            self._jobs_made += 1
            key = job_id((*self._origin, self._jobs_made))
        due = min(self.at + milliseconds, payload.SAFE_INTEGER)  # a host that lied may go up to it
        job = Job(id=key, name=name, due=due, arguments=copied)
        count, chars = len(self._scheduled) - len(self._cancelled), self._jobs_chars + weight(job)
        if not self.agenda.has_room(count + 1, chars):
            raise FtwebError(
                f"At most {JOBS} jobs may be scheduled, with {JOBS_CHARS} characters in all. "
                "Cancel those that are not needed, and keep large values in the state.",
                code="too_many_jobs",
            )
        self._scheduled[key], self._jobs_chars = job, chars
        return key

    def cancel(self, key: str) -> bool:
        """Cancel a job. False if none with this id is scheduled."""
        if (job := self._scheduled.pop(key, None)) is not None:
            self._jobs_chars -= weight(job)
            return True
        if key in self._cancelled or not self.agenda.is_scheduled(key):
            return False
        self._cancelled[key] = None
        return True

    def members(self, group: str) -> Collection[str]:
        return self._groups.get(group, self.agenda.groups.members(group))

    def regroup(self, group: str, device_id: str, *, joins: bool) -> None:
        """Add a device to a group, or remove it. Raises ``TypeError`` or ``LimitError``."""
        if not is_id(device_id):
            raise TypeError(f"{device_id!r} is not a device id; use source.device_id")
        device_id = str.__str__(device_id)
        if joins == (device_id in self.members(group)):
            return
        if joins and len(self.agenda.groups) + self._added >= MEMBERSHIPS:
            raise LimitError(
                f"All groups together may have {MEMBERSHIPS} members. Remove those who have left."
            )
        if group not in self._groups:
            self._groups[group] = dict.fromkeys(self.members(group))
        if joins:
            self._groups[group][device_id] = None
        else:
            del self._groups[group][device_id]
        self._added += 1 if joins else -1
        self.regrouped.append((group, device_id, joins))

    @property
    def jobs(self) -> dict[str, Any]:
        """The command's ``scheduled`` and ``cancelled`` fields; empty if there are no such jobs."""
        if not (self._scheduled or self._cancelled):
            return {}
        return {"scheduled": list(self._scheduled.values()), "cancelled": list(self._cancelled)}

    def finish(self) -> Recorded:
        """Return the handler's changes. Call :meth:`close` or :meth:`abandon` next.

        Raises:
            FtwebError: a change block was left open.
            LimitError: ``too_large``: the change does not fit in a log entry.
        """
        if self._open:
            raise FtwebError("A change() block was left open.", code="handler_failed")
        patch.shorten(self.recorder)
        return self.recorder.finish()

    def writes(self) -> str:
        """Return the handler's changes to databases and files, encoded for the log.

        Raises:
            FtwebError: it is too much, or cannot be replicated.
        """
        if self.disk is not None:
            self.disk.check_for_loss()
        if self.disk is None or not (changes := self.disk.finish()):
            return ""
        if self._writes is None or self._writes[0] is not changes:
            self._writes = changes, self.disk.disk.encode(changes)
        return self._writes[1]

    def close(self) -> None:
        """Accept the changes, and block further access through this transaction."""
        self.recorder.alive = False
        if self.disk is not None:
            self.disk.accept_changes()
            self.disk = None

    def undo(self, what: Undone = "everything") -> None:
        """Drop the changes, messages and jobs. The transaction stays open."""
        if what == "nothing":
            return
        if self.disk is not None and what == "everything":
            self.disk.undo()
        self.recorder.rollback()
        self.outbox.clear()
        self._scheduled.clear()
        self._cancelled.clear()
        self.regrouped.clear()
        self._groups.clear()
        self._outbox_bytes = self._jobs_chars = self._added = 0

    def abandon(self) -> None:
        """Undo everything: the head state is as it was before."""
        if self.disk is not None:
            self.disk.leave()
            self.disk = None
        if self.recorder.alive:
            self.recorder.rollback()
            self.recorder.alive = False
        self.outbox.clear()

    def _open_scope(self, what: str) -> Scope:
        if self._open:
            raise FtwebError(
                f"{what} was called within a change() block: finish the block first.",
                code="handler_failed",
            )
        return Scope(self.recorder)


CURRENT: Final[ContextVar[tuple[object, Transaction] | None]] = ContextVar("CURRENT", default=None)
"""The server whose handler runs in this context, and its transaction. A context variable, not an
attribute: a task that a handler leaves behind must not write into the next request."""

ON_DEMAND: Final[ContextVar[Callable[[bool], Transaction | None] | None]] = ContextVar(
    "ON_DEMAND", default=None
)
"""Gives the HTTP route that runs in this context a transaction. It is told whether it will
write."""


def is_id(value: object) -> bool:
    return isinstance(value, str) and 0 < len(value) <= ID_CHARS and value.isprintable()


def _check_client_ids(to: str | Iterable[str]) -> list[str]:
    clients: list[Any] = [to] if isinstance(to, str | Source) else list(to)
    for client in clients:
        if not is_id(client):
            raise TypeError(f"{client!r} is not a client id; use source.client_id")
    return [str.__str__(client) for client in clients]
