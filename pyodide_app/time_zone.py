"""Gives a tab the ``time.tzset()`` that Pyodide lacks (``static/src/tab/time-zone.ts``).

Without it, local time would be that of whichever device hosts.
"""

from __future__ import annotations

import importlib
import importlib.util
import logging
import os
import time

_log = logging.getLogger(__name__)


def use_zone(name: str) -> None:
    """Install ``time.tzset()``, and begin in this zone. An empty name leaves the device's own."""
    vars(time)["tzset"] = _apply_tz_variable
    if name:
        os.environ["TZ"] = name
        _apply_tz_variable()


def _apply_tz_variable() -> None:
    name = os.environ.get("TZ", "").removeprefix(":") or "UTC"
    zones = importlib.import_module("ftweb_zone")  # a script, so not in the snapshot
    if not zones.use(name):
        _log.error("Tabs know no time zone %r, and use UTC. Give one such as Europe/Berlin.", name)
        zones.use("UTC")
    read_zone()


def read_zone() -> None:
    """Update the variables of :mod:`time`, which reads the zone only when the module is made."""
    assert time.__spec__.loader is not None
    fresh = importlib.util.module_from_spec(time.__spec__)
    time.__spec__.loader.exec_module(fresh)
    for name in ("altzone", "daylight", "timezone", "tzname"):
        setattr(time, name, getattr(fresh, name))
