"""Finds the laptop's time zone, which the app's Python has in whichever tab hosts."""

from __future__ import annotations

import warnings

import tzlocal


def find_time_zone() -> str:
    """Return a name such as ``Europe/Berlin``; empty if the system's settings give none."""
    try:
        with warnings.catch_warnings(action="ignore"):
            return tzlocal.get_localzone_name() or ""
    except LookupError, OSError, ValueError:
        return ""
