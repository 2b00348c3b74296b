"""Measures a browser's memory as the kernel counts it, and searches that memory.

``VmHWM`` is a process's peak resident size, and writing 5 to its ``clear_refs`` resets it
(proc(5)). Unlike sampling, this misses no peak.
"""

from __future__ import annotations

import contextlib
import mmap
import re
from collections import defaultdict
from collections.abc import Callable, Iterator
from pathlib import Path

import psutil  # type: ignore[import-untyped]  # it ships no type hints

_KIND = re.compile(r"--(?:utility-sub-)?type=([\w.-]+)")

_AT_ONCE = 2**18
"""Bytes of memory that are read at once."""

_PRESENT_OR_SWAPPED = 0b11 << 62
"""These bits of a page's entry in ``pagemap``."""

type Peaks = dict[str, float]
"""Peak size in MB of the largest process of each kind."""


def begin(pid: int) -> Peaks:
    """Reset the peaks of a browser's processes, and return their current sizes."""
    for process in _processes(pid):
        Path(f"/proc/{process}/clear_refs").write_text("5")
    return _largest(pid, "VmRSS")


def peaks(pid: int) -> Peaks:
    """Return the peaks since :func:`begin`, or since its start for a newer process."""
    return _largest(pid, "VmHWM")


def growing(pid: int) -> Callable[[], Peaks]:
    """Return a function that reports the peak growth from now on. New processes count in full.

    Each process is compared with itself, because a browser starts and stops them at will.
    """
    begin(pid)
    before = _sizes(pid, "VmRSS")

    def grown() -> Peaks:
        found: Peaks = defaultdict(float)
        for process, (kind, size) in _sizes(pid, "VmHWM").items():
            had = before[process][1] if process in before else 0.0
            found[kind] = max(found[kind], size - had)
        return dict(found)

    return grown


def holds(pid: int, text: str) -> bool:
    """Whether a text is anywhere in the writable memory of a browser's processes.

    This covers pages, workers and Python. Strings may use one or two bytes per character.
    """
    return any(_holds(process, text) for process in _processes(pid))


def _holds(process: int, text: str) -> bool:
    wanted = (text.encode("ascii"), text.encode("utf-16-le"))
    with (
        contextlib.suppress(FileNotFoundError, ProcessLookupError),  # it has exited
        Path(f"/proc/{process}/mem").open("rb", buffering=0) as memory,
    ):
        for begin, end in _list_used_memory(process):
            with contextlib.suppress(OSError):  # the region was unmapped
                memory.seek(begin)
                seen = memory.read(min(_AT_ONCE + len(wanted[1]), end - begin))
                if any(each in seen for each in wanted):
                    return True
    return False


def _list_used_memory(process: int) -> Iterator[tuple[int, int]]:
    """Yield where each writable piece begins, and where its region ends.

    Most of a browser's anonymous memory has never been touched, so it holds only zeros.
    """
    maps = Path(f"/proc/{process}/maps").read_text().splitlines()
    with Path(f"/proc/{process}/pagemap").open("rb", buffering=0) as pagemap:
        for place, rights, _, _, inode, *_ in (line.split() for line in maps):
            first, end = (int(each, 16) for each in place.split("-"))
            for begin in range(first, end, _AT_ONCE) if rights.startswith("rw") else ():
                pagemap.seek(begin // mmap.PAGESIZE * 8)
                pages = memoryview(pagemap.read(_AT_ONCE // mmap.PAGESIZE * 8)).cast("Q")
                if inode != "0" or any(page & _PRESENT_OR_SWAPPED for page in pages):
                    yield begin, end


def _processes(pid: int) -> list[int]:
    root = psutil.Process(pid)
    return [root.pid, *(child.pid for child in root.children(recursive=True))]


def _largest(pid: int, key: str) -> Peaks:
    found: Peaks = defaultdict(float)
    for kind, size in _sizes(pid, key).values():
        found[kind] = max(found[kind], size)
    return dict(found)


def _sizes(pid: int, key: str) -> dict[int, tuple[str, float]]:
    """Kind and size of each process."""
    found = {}
    for process in _processes(pid):
        try:
            command = Path(f"/proc/{process}/cmdline").read_bytes().decode()
            status = Path(f"/proc/{process}/status").read_text()
        except OSError:
            continue  # it has exited
        size = [line.split()[1] for line in status.splitlines() if line.startswith(f"{key}:")]
        if size:
            kind = named[1] if (named := _KIND.search(command)) else "browser"
            found[process] = kind, int(size[0]) * 1024 / 1e6  # the kernel's "kB" are KiB
    return found
