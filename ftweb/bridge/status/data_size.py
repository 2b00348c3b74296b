"""Warns in the terminal as an app's databases and folders approach their limits.

Every bridge looks at its own replica, so each machine warns, and does so again at its start.
"""

from __future__ import annotations

import asyncio
import logging
from collections import Counter
from typing import Final

from ftweb.app.disk.image import DiskImage
from ftweb.limits import DISK_BYTES, DISK_FILES
from ftweb.replica.replica import Replica

_log = logging.getLogger(__name__)

LOOK_SECONDS: Final = 1.0

THRESHOLDS: Final = (50, 75, 90)
"""Percent of a limit. Half is early, but then only four of a phone's photos are left."""

SHRINKAGE: Final = 10
"""So many percent below a threshold the data must shrink before it is reported again."""

NAMED: Final = 3


class SizeWarnings:
    """Makes one warning for each threshold that the data passes."""

    def __init__(self) -> None:
        self._told = 0

    async def run(self, replica: Replica) -> None:
        """Log the warnings that are due, until cancelled."""
        while True:
            if warning := self.check_disk(replica.machine.disk):
                _log.warning("%s", warning)
            await asyncio.sleep(LOOK_SECONDS)

    def check_disk(self, disk: DiskImage) -> str | None:
        """Return a warning if the data has passed a further threshold."""
        if not disk.files:
            return None  # a replica that joins another history is empty for a moment
        of_bytes, of_files = 100 * disk.size // DISK_BYTES, 100 * len(disk.files) // DISK_FILES
        percent = max(of_bytes, of_files)
        self._told = min(self._told, _find_threshold(percent + SHRINKAGE))
        if _find_threshold(percent) <= self._told:
            return None
        self._told = _find_threshold(percent)
        used = _describe_bytes(disk) if of_bytes >= of_files else _describe_files(disk)
        return (
            f"The app's data is at {percent} % of its limit: {used}. At the limit, whatever adds "
            "to it is refused. Delete files in the app, or keep them outside ftweb. To shrink a "
            "database, stop the app, and delete rows and VACUUM with `ftweb database run`."
        )


def _find_threshold(percent: int) -> int:
    return max((one for one in THRESHOLDS if one <= percent), default=0)


def _describe_bytes(disk: DiskImage) -> str:
    sizes: Counter[str] = Counter()
    for name, file in disk.files.items():
        sizes[_find_owner(name, disk)] += len(file.data)
    largest = (f"{name!r} has {size / 2**20:.1f} MiB" for name, size in sizes.most_common(NAMED))
    return f"{disk.size / 2**20:.1f} of {DISK_BYTES >> 20} MiB ({', '.join(largest)})"


def _describe_files(disk: DiskImage) -> str:
    counts = Counter(_find_owner(name, disk) for name in disk.files)
    largest = (f"{name!r} has {count}" for name, count in counts.most_common(NAMED))
    return f"{len(disk.files)} of {DISK_FILES} files ({', '.join(largest)})"


def _find_owner(name: str, disk: DiskImage) -> str:
    """Return a database's own name, and for any other file its outermost folder."""
    return name if name in disk.databases else "".join(name.partition("/")[:2])
