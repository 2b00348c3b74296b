"""Works out how many clients this machine has room for, by memory and the limit of open files."""

from __future__ import annotations

import contextlib
import os
import sys
from typing import Final

from ftweb.limits import CONNECTION_BYTES, CONNECTIONS, HTTP_CONCURRENCY, HTTP_IDLE

OTHER_FILES: Final = HTTP_CONCURRENCY + HTTP_IDLE + 2_000
"""File descriptors reserved for connections that have not joined, for links and for the disk."""


def raise_client_capacity() -> int:
    """Raise the limit of open files, which is often 1,024, and return how many clients may join."""
    if sys.platform == "win32":
        return CONNECTIONS
    import resource

    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    wanted = OTHER_FILES + max(CONNECTIONS, memory // CONNECTION_BYTES)
    limits = resource.getrlimit(resource.RLIMIT_NOFILE)
    files, most = (wanted if one == resource.RLIM_INFINITY else min(one, wanted) for one in limits)
    # In two steps, since macOS may refuse less than the hard limit that it reports.
    for step in (min(OTHER_FILES + CONNECTIONS, most), most):
        if step > files:
            with contextlib.suppress(OSError, ValueError):
                resource.setrlimit(resource.RLIMIT_NOFILE, (step, limits[1]))
                files = step
    return max(CONNECTIONS, files - OTHER_FILES)
