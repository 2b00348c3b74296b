"""A rehearsal's bridge, and the exchange with its pages."""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
import logging
import time
from collections.abc import AsyncIterator, Callable
from typing import Any, Final
from urllib.parse import urlsplit

import ftweb
from ftweb.bridge import BridgeConfig, Started, serve
from ftweb.cli.network import read_health
from ftweb.cli.rehearsal.record import Phone, RehearsalRecord, Trial
from ftweb.cli.serve.watcher import Watcher
from ftweb.cli.signals import treat_sigterm_as_ctrl_c
from ftweb.client.connection import Connection
from ftweb.mdns.addresses import url
from ftweb.protocol.whereabouts import PROOF_PATH, AddressProver

_log = logging.getLogger(__name__)

POLL_SECONDS: Final = 0.2
BRIDGE_SECONDS: Final = 30.0
"""A bridge that has restarted first listens for the phones."""


class StoppedError(Exception):
    """A signal has stopped the bridge."""


class RehearsalRoom:
    """``invite`` is called with each new address at which phones can join.

    Attributes:
        laptop: what the laptop's page says of itself; empty while it is away.
        name_url: what only this bridge answers, under its ``.local`` name; empty without one.
    """

    connection: Connection
    _serving: asyncio.Task[bool]

    def __init__(self, config: BridgeConfig, invite: Callable[[Started], None]) -> None:
        self.config = config
        self.record = RehearsalRecord()
        self.started: Started | None = None
        self.laptop: dict[str, Any] = {}
        self.name_url = ""
        self._invite = invite
        self._watcher = Watcher(config)
        self._host = ""
        self._step = ""
        self._screen: dict[str, Any] = {}

    @contextlib.asynccontextmanager
    async def bridge(self) -> AsyncIterator[None]:
        """Run the bridge, and be a presenter at it."""
        stop, ready = asyncio.Event(), asyncio.Event()

        def on_started(started: Started) -> None:
            if not self.record.begun:
                self._invite(started)
            self.started = self._watcher.started = started
            self.config = dataclasses.replace(self.config, port=started.port)
            host = urlsplit(started.local_url).hostname or ""
            self._host = "127.0.0.1" if host == "localhost" else host  # Windows tries ::1 first
            ready.set()

        running = serve(self.config, on_ready=on_started, on_moved=on_started, stop=stop)
        self._serving = asyncio.create_task(running)
        self._serving.add_done_callback(lambda _: ready.set())
        try:
            await ready.wait()
            self._check_bridge()
            async with ftweb.connect(
                url(self._host, self.config.port),
                presenter_token=self.config.identity.presenter_token,
                open_timeout=BRIDGE_SECONDS,
            ) as self.connection:
                self.connection.on_live("phone", self.record.hear)
                self.connection.on_live("laptop", self._hear_laptop)
                yield
        finally:
            stop.set()
            signalled = await self._serving
            treat_sigterm_as_ctrl_c()  # the bridge has removed its own handlers
            if signalled:
                raise StoppedError
        self.laptop, self._step = {}, ""
        for device in self.record.phones:
            self.record.hear(None, device)

    def _hear_laptop(self, value: dict[str, Any] | None, _: str) -> None:
        self.laptop = value or {}

    def _check_bridge(self) -> None:
        if self._serving.done():
            raise StoppedError

    def begin(self, step: str, text: str = "", **screen: Any) -> None:
        """Begin a step. ``text`` is for the teacher, and ``screen`` for the laptop's page."""
        if text:
            _log.info("%s", text)
        self._step = step
        self._screen = {"step": step, "text": text or self._screen.get("text", ""), **screen}

    @property
    def pressed(self) -> str:
        """The button that the teacher has pressed in this step."""
        return str(self.laptop["pressed"]) if self.laptop.get("step") == self._step else ""

    def all_know(self) -> bool:
        """Whether the phones that are awake have heard of this step."""
        return all(phone.facts.step == self._step for phone in self.record.awake())

    def has_arrived(self, trial: Trial, phone: Phone) -> bool:
        """Whether the laptop has this phone's test answer."""
        state = self.connection.state
        device = next(device for device, one in self.record.phones.items() if one is phone)
        return isinstance(state, dict) and f"{trial} {device}" in state

    async def until(self, holds: Callable[[], object], seconds: float) -> bool:
        """Keep the pages up to date until this holds. False if time or a button ends the wait."""
        end = time.monotonic() + seconds
        while True:
            self._check_bridge()
            self._tell_pages()
            if holds():
                return True
            if self.pressed or time.monotonic() >= end:
                return False
            await asyncio.sleep(POLL_SECONDS)

    def _tell_pages(self) -> None:
        phones = self.record.phones
        if self._step:
            listener = self.record.listener
            cue = {
                "step": self._step,
                "phones": [*phones],
                "nameUrl": self.name_url,
                "listener": listener.number if listener else 0,
            }
            self.connection.live("cue", cue)
            self.connection.live("screen", {"rows": [*map(_row, phones.values())], **self._screen})

    async def look_outside(self) -> None:
        """Learn the bridge's name, and advise as ``ftweb run`` does if nobody gets through."""
        health = await asyncio.to_thread(read_health, self._host, self.config.port, 5.0)
        if name := health.get("local_name"):
            key = AddressProver(self.config.identity.presenter_token).key
            path = f"{PROOF_PATH}?key={key}&nonce={self.config.guid}"
            self.name_url = url(name.rstrip("."), self.config.port, path)
        self.record.reached |= bool(health.get("reached"))
        advise = self._watcher.advice
        for line in await asyncio.to_thread(advise, self.record.reached, time.monotonic()):
            _log.info("%s", line)


def _row(phone: Phone) -> tuple[str, str]:
    doing = {True: "ready", False: "can only answer", None: "loading"}[phone.facts.python]
    return str(phone), doing if phone.awake else "locked or away"
