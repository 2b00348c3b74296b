"""Converts the ``requirements.lock`` that ftweb 1.3 or earlier has written for an app's tabs."""

from __future__ import annotations

import re


def upgrade_lock(lock: str) -> str:
    """Return a lock's text in today's form, or "" if its versions must be chosen again.

    A version of Pyodide's that "stands for" another one could overrule what other packages need.
    """
    if re.search(r"(?m)^# Pyodide's (\S+) stands for (?!\1$)", lock):
        return ""
    return re.sub(r"(?m)^(# Pyodide's \S+) stands for ", r"\1 replaces ", lock)
