"""Watches a running bridge from a thread: tells the terminal what happens, and keeps the laptop
awake while other devices are connected."""

from __future__ import annotations

import contextlib
import logging
import threading
import time
from typing import Final
from urllib.parse import urlsplit

from ftweb.bridge import BridgeConfig, Started
from ftweb.bridge.status.advice import likely_causes
from ftweb.bridge.status.firewall import read_firewall
from ftweb.cli.network import read_health
from ftweb.cli.serve.narrator import Narrator

_log = logging.getLogger("ftweb.cli")

POLL_SECONDS: Final = 1.0

UNREACHED_SECONDS: Final = 45.0
"""How long the join code is shown before it is strange that nobody has come."""

AWAKE_SECONDS: Final = 15 * 60.0
"""How long the laptop stays awake after the last phone: locked phones close their sockets."""


class Watcher:
    """Polls ``/healthz``, so that nothing here can hold up the bridge."""

    started: Started
    """Where the bridge is now."""

    def __init__(self, config: BridgeConfig) -> None:
        self._config = config
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._run, name="watcher", daemon=True)
        self._unreached_since: float | None = None
        self._advised = False

    def start(self, started: Started) -> None:
        self.started = started
        self._thread.start()

    def stop(self) -> None:
        self._stopped.set()
        if self._thread.is_alive():
            self._thread.join(5 * POLL_SECONDS)

    def _run(self) -> None:
        address = f"{self.started.local_url}#presenter={self.started.presenter_token}"
        command, is_native = f"ftweb continue '{address}'", self._config.native
        narrator = Narrator(now=time.monotonic(), continue_command=command, is_native=is_native)
        host = urlsplit(self.started.local_url).hostname or "localhost"
        # Windows would try ::1 first, and take two seconds to give up.
        host = "127.0.0.1" if host == "localhost" else host
        with contextlib.closing(KeepAwake()) as awake:
            while not self._stopped.is_set():
                if report := read_health(host, self.started.port, 5 * POLL_SECONDS):
                    now = time.monotonic()
                    for line in [*narrator.take(report, now), *self.advice(report["reached"], now)]:
                        _log.info("%s", line)
                    awake.update(report["visitors"], now)
                self._stopped.wait(POLL_SECONDS)

    def advice(self, reached: bool, now: float) -> list[str]:
        """The lines to print about whether other devices get through."""
        if reached or self._config.is_native_site:  # nobody is waiting to join that
            advised, self._advised, self._unreached_since = self._advised, False, None
            return ["Another device has reached this laptop now."] if advised else []
        if self._unreached_since is None:
            self._unreached_since = now
        if self._advised or now - self._unreached_since < UNREACHED_SECONDS:
            return []
        self._advised = True
        causes = likely_causes(self._config, self.started.origins, read_firewall(self.started.port))
        listed = "".join(f"\n  - {cause.text} {cause.command}".rstrip() for cause in causes)
        return [f"No phone has reached this laptop yet. If some are trying:{listed}"]


class KeepAwake:
    """Keeps the laptop and its screen on during a class. Use it from one thread."""

    def __init__(self) -> None:
        self._mode = contextlib.ExitStack()
        self._until: float | None = None

    def update(self, visitors: int, now: float) -> None:
        if visitors:
            if self._until is None:
                self._begin()
            self._until = now + AWAKE_SECONDS
        elif self._until is not None and now > self._until:
            self.close()

    def _begin(self) -> None:
        from wakepy import keep  # only a class needs it

        logging.getLogger("wakepy").setLevel(logging.ERROR)
        if not self._mode.enter_context(keep.presenting(on_fail="pass")).active:
            _log.info("This laptop cannot be kept awake. Turn off its sleep during the class.")

    def close(self) -> None:
        self._until = None
        self._mode.close()
