"""The replicated tables of what is scheduled, who is here, and who is in which group.

They are part of every snapshot, and all replicas change them alike, in log order. A *run* is a call
that no client asked for: of a job, of ``on_join`` or of ``on_leave``. It takes effect only if these
tables allow it, so it needs no signature, and cannot happen twice.

Runs are not replayed when two epochs meet. The surviving epoch has its own tables, and a replayed
request schedules its jobs again, under the same ids.
"""

from __future__ import annotations

import bisect
import hashlib
from collections.abc import Iterable
from operator import attrgetter
from typing import Any, Final

import msgspec

from ftweb.app.commands import Job, Run, Setup
from ftweb.app.machine.groups import Groups
from ftweb.app.state import payload
from ftweb.limits import JOB_PAUSE_SECONDS, JOBS, JOBS_CHARS, PRESENT
from ftweb.protocol.frames import Count, Id, Source, Topics
from ftweb.raft.types import Json

GIVEN_UP: Final = frozenset({"handler_timeout", "not_repeatable", "needs_presenter"})
"""Errors that a host logs in place of the handler's result."""

_TIMER: Final = "every-"
_DUE: Final = attrgetter("due")


def job_id(origin: object) -> str:
    """Return a job's id, which depends only on the request or run that has scheduled it."""
    return hashlib.sha256(repr(origin).encode()).hexdigest()[:20]


def weight(job: Job) -> int:
    """Return a job's length as JSON."""
    return payload.weight(msgspec.to_builtins(job))


class _SavedAgenda(msgspec.Struct, kw_only=True, omit_defaults=True):
    jobs: list[Job]
    present: list[Source]
    leave_after: Count
    groups: dict[Id, list[Id]] = {}
    topics: Topics = {}


class Agenda:
    """The scheduled jobs, the present devices and the groups. Change it only in log order.

    Attributes:
        present: by device id, in order of arrival, each with the page that came first.
        leave_after: how many milliseconds a device may be away; 0 if the app has no presence.
        topics: of live values. The mapping is replaced, never modified.
    """

    def __init__(self) -> None:
        self._jobs: dict[str, Job] = {}
        self._order: list[Job] = []
        """By time; jobs of the same time in the order in which they were scheduled."""
        self._chars = 0
        self.present: dict[str, Source] = {}
        self.leave_after = 0
        self.groups = Groups()
        self.topics: Topics = {}

    def __bool__(self) -> bool:
        return bool(self._jobs or self.groups or self.leave_after or self.topics)

    # --- reading ------------------------------------------------------------------------------

    @property
    def first(self) -> Job | None:
        """The job that runs next."""
        return self._order[0] if self._order else None

    @property
    def jobs(self) -> list[Job]:
        """All jobs, with the timers, in order."""
        return list(self._order)

    @property
    def scheduled(self) -> list[Job]:
        """The jobs of ``server.after``, in order."""
        return [job for job in self._order if not job.every]

    def is_scheduled(self, key: str) -> bool:
        """Whether ``server.after`` gave this id to a job that has yet to run."""
        return key in self._jobs and not self._jobs[key].every

    def has_room(self, count: int, chars: int) -> bool:
        """Return whether ``count`` more jobs fit, with a total :func:`weight` of ``chars``."""
        return len(self._jobs) + count <= JOBS and self._chars + chars <= JOBS_CHARS

    def admits(self, device_id: str) -> bool:
        """Whether this device has yet to join, and can."""
        return bool(self.leave_after) and (
            device_id not in self.present and len(self.present) < PRESENT
        )

    def allows(self, run: Run, at: int) -> bool:
        """Whether a run may happen now."""
        if run.kind == "job":
            return self.first is not None and self.first.id == run.key and self.first.due <= at
        if run.kind == "join":
            return self.admits(run.key) and bool(run.client_id)
        return run.key in self.present

    def is_set_up(self, setup: Setup) -> bool:
        timers = {job.name: job.every for job in self._order if job.every}
        own = timers, self.leave_after, self.topics
        return own == (setup.timers, setup.leave_after, setup.topics)

    # --- in log order -------------------------------------------------------------------------

    def set_up(self, setup: Setup) -> None:
        """Adopt an app's timers, presence and topics. An unchanged timer keeps its due time."""
        for job in list(self._order):
            if job.every and job.every != setup.timers.get(job.name):
                self._remove(job)
        for name, every in setup.timers.items():
            self._add(Job(id=_TIMER + job_id(name), name=name, due=setup.at + every, every=every))
        self.leave_after, self.topics = setup.leave_after, setup.topics
        if not setup.leave_after:
            self.present = {}

    def schedule(self, scheduled: Iterable[Job], cancelled: Iterable[str]) -> None:
        """Apply what one request or run has asked for. What does not fit is left out."""
        for key in cancelled:
            if self.is_scheduled(key):
                self._remove(self._jobs[key])
        for job in scheduled:
            if not job.every and not job.id.startswith(_TIMER) and self.has_room(1, weight(job)):
                self._add(job)

    def begin(self, run: Run, at: int) -> Job | Source:
        """Update the tables for a run, before its function is called, which sees the result.

        Returns:
            The job, or who comes or goes.
        """
        if run.kind == "leave":
            return self.present.pop(run.key)
        if run.kind == "join":
            source = Source(client_id=run.client_id, device_id=run.key, presenter=run.presenter)
            return self.present.setdefault(run.key, source)
        job = self._jobs[run.key]
        self._remove(job)
        if job.every:
            missed = job.due + job.every <= at
            self._add(msgspec.structs.replace(job, due=(at if missed else job.due) + job.every))
        return job

    def end(self, run: Run, at: int) -> None:
        """Apply a run's result.

        A timer whose run was given up gets a pause. Otherwise it would end one host after another.
        """
        self.schedule(run.scheduled, run.cancelled)
        self.groups.apply(run.regrouped)
        timer = self._jobs.get(run.key)
        if timer is not None and run.error is not None and run.error.ftweb_code in GIVEN_UP:
            self._remove(timer)
            due = max(timer.due, at + int(1000 * JOB_PAUSE_SECONDS))
            self._add(msgspec.structs.replace(timer, due=due))

    def put_back(self, milliseconds: int) -> None:
        """Move all jobs earlier after the clock was put back, so each has the same time left."""
        self._replace_jobs(
            [
                msgspec.structs.replace(job, due=max(0, job.due - milliseconds))
                for job in self._order
            ]
        )

    def _add(self, job: Job) -> None:
        if job.id not in self._jobs and job.due <= payload.SAFE_INTEGER:
            self._jobs[job.id] = job
            bisect.insort(self._order, job, key=_DUE)
            self._chars += weight(job)

    def _remove(self, job: Job) -> None:
        del self._jobs[job.id]
        start = bisect.bisect_left(self._order, job.due, key=_DUE)
        del self._order[self._order.index(job, start)]
        self._chars -= weight(job)

    def _replace_jobs(self, jobs: list[Job]) -> None:
        self._jobs, self._order, self._chars = {}, [], 0
        for job in jobs:
            self._add(job)

    # --- snapshots ----------------------------------------------------------------------------

    def copy(self) -> Agenda:
        other = Agenda()
        other._jobs, other._order, other._chars = dict(self._jobs), list(self._order), self._chars
        other.present, other.leave_after = dict(self.present), self.leave_after
        other.groups = Groups(self.groups.to_json())
        other.topics = self.topics
        return other

    def to_json(self) -> Json:
        present = list(self.present.values())
        return msgspec.to_builtins(
            _SavedAgenda(
                jobs=self._order,
                present=present,
                groups=self.groups.to_json(),
                leave_after=self.leave_after,
                topics=self.topics,
            )
        )

    def load(self, data: Any) -> None:
        """Load the output of :meth:`to_json`.

        Raises:
            msgspec.ValidationError: it is malformed.
        """
        saved = msgspec.convert(data, _SavedAgenda)
        self._replace_jobs(saved.jobs)
        self.groups = Groups(saved.groups)
        self.present = {source.device_id: source for source in saved.present}
        self.leave_after, self.topics = saved.leave_after, saved.topics
