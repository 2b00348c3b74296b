"""The functions of an app that no client calls: jobs, timers, presence and upgrades.

The author's mistakes are found when a function is decorated, so ``app.py`` fails to import.
"""

from __future__ import annotations

import inspect
import math
from collections.abc import Callable
from typing import Any, Final

from ftweb.app.api.messages import Source
from ftweb.app.commands import Setup
from ftweb.limits import (
    EVERY_SECONDS_LEAST,
    ID_CHARS,
    LEAVE_AFTER_SECONDS,
    LIVE_TOPICS,
    TIMERS,
    WAIT_SECONDS,
)
from ftweb.protocol.frames import Topic
from ftweb.protocol.live import channel_of

type Handler = Callable[..., Any]

_EXAMPLE_SOURCE: Final = Source(client_id="", device_id="")


class Hooks:
    """The jobs, timers, presence functions, upgrades and topics that one server has registered.

    Attributes:
        jobs: by name, those of ``every`` included.
        presence: under ``join`` and ``leave``.
        upgrades: by the version that each leads to.
        topics: of live values, which replicas learn together with the timers.
        describing_module: the name of the module that puts the app's data into words, or "".
    """

    def __init__(self, *, version: int, leave_after: float | None) -> None:
        if type(version) is not int or not 1 <= version < 2**53:
            raise ValueError(f"version is a whole number from 1 up, not {version!r}.")
        self.version = version
        self._leave_after = (
            None if leave_after is None else milliseconds(leave_after, "leave_after", least=1)
        )
        self._timers: dict[str, int] = {}
        self.jobs: dict[str, Handler] = {}
        self.presence: dict[str, Handler] = {}
        self.upgrades: dict[int, Handler] = {}
        self.topics: dict[str, Topic] = {}
        self.describing_module = ""

    @property
    def leave_after(self) -> int:
        """In milliseconds; 0 if the app has no presence."""
        return self._leave_after or (int(1000 * LEAVE_AFTER_SECONDS) if self.presence else 0)

    def setup(self, at: int) -> Setup:
        """Return the ``setup`` command, which tells replicas of the timers, presence and topics."""
        return Setup(
            at=at, timers=dict(self._timers), leave_after=self.leave_after, topics=dict(self.topics)
        )

    def add_topic(self, name: str, topic: Topic) -> None:
        channel_of(name, None)
        if name in self.topics:
            raise ValueError(f"The topic {name!r} is declared already.")
        if len(self.topics) >= LIVE_TOPICS:
            raise ValueError(f"An app may have {LIVE_TOPICS} topics. Groups can share one.")
        self.topics[name] = topic

    def add_job(self, function: Handler) -> str:
        """Register a job, and return the name under which it is saved."""
        name = getattr(function, "__name__", None)
        if not isinstance(name, str):
            raise TypeError(f"A job is a function, not {function!r}.")
        if len(name) > ID_CHARS:
            raise ValueError(f"The name of job {name} is longer than {ID_CHARS} characters.")
        if self.jobs.setdefault(name, function) is not function:
            raise ValueError(f"There is a job named {name} already. Jobs are saved by name.")
        return name

    def add_timer(self, function: Handler, every: int) -> None:
        check_call(function, "@server.every calls it without arguments")
        name = self.add_job(function)
        if name in self._timers:
            raise ValueError(f"{name} has a timer already.")
        if len(self._timers) >= TIMERS:
            raise ValueError(f"An app may have {TIMERS} functions under @server.every.")
        self._timers[name] = every

    def add_presence(self, kind: str, function: Handler) -> None:
        check_call(function, f"@server.on_{kind} calls it with the source", _EXAMPLE_SOURCE)
        if kind in self.presence:
            raise ValueError(f"@server.on_{kind} is on {name_of(self.presence[kind])} already.")
        self.presence[kind] = function

    def add_upgrade(self, version: int, function: Handler) -> None:
        check_call(function, "@server.upgrade calls it with the state", {})
        if inspect.iscoroutinefunction(function):
            raise TypeError(f"The upgrade {name_of(function)} cannot be async.")
        if version in self.upgrades:
            other = name_of(self.upgrades[version])
            raise ValueError(f"{other} upgrades to version {version} already.")
        self.upgrades[version] = function

    def check_step(self, version: object) -> None:
        """Refuse a version that no upgrade can lead to."""
        if type(version) is not int:
            raise TypeError("upgrade() needs the version that it leads to: @server.upgrade(2).")
        if version < 2:
            raise ValueError("The first version is 1, so the first upgrade leads to version 2.")
        if version > self.version:
            raise ValueError(
                f"The app has version {self.version}, so this upgrade would never run. Write "
                f"init_server(…, version={version})."
            )

    def job_name(self, function: object, arguments: dict[str, Any]) -> str:
        """The name of a job that can be called with these arguments.

        Raises:
            TypeError: it is no job, or they do not fit.
        """
        name = getattr(function, "__name__", "")
        if not callable(function) or self.jobs.get(name) is not function:
            raise TypeError(
                f"after() needs a function under @server.job, not {name or function!r}. Write "
                'server.after(30, close, lot="vase").'
            )
        check_call(function, "after() would call it with other arguments", **arguments)
        return str(name)


def every_milliseconds(seconds: Any) -> int:
    if callable(seconds):
        raise TypeError("every() needs a number of seconds: write @server.every(10).")
    return milliseconds(seconds, "The time for every()", least=EVERY_SECONDS_LEAST)


def milliseconds(seconds: Any, what: str, *, least: float = -math.inf) -> int:
    """Validate a number of seconds, and return it in milliseconds: at least 1."""
    if isinstance(seconds, bool) or not isinstance(seconds, int | float):
        raise TypeError(f"{what} is a number of seconds, not {seconds!r}.")
    if not seconds <= WAIT_SECONDS:
        raise ValueError(f"{what} is a number of seconds from now, up to a year, not {seconds!r}.")
    if seconds < least:
        raise ValueError(f"{what} is at least {least:g} s, not {seconds!r}.")
    return math.ceil(max(1, round(1000 * seconds, 3)))


def check_call(function: Any, why: str, /, *given: Any, **named: Any) -> None:
    """Refuse a function that does not take these arguments."""
    if not callable(function):
        raise TypeError(f"{function!r} is no function.")
    signature = inspect.signature(function)
    try:
        signature.bind(*given, **named)
    except TypeError as error:
        raise TypeError(f"{name_of(function)}{signature} does not fit: {why} ({error}).") from None


def name_of(handler: Handler) -> str:
    """A function's name, for error messages."""
    return str(getattr(handler, "__qualname__", None) or type(handler).__qualname__)
