"""A large file, shared by one tab and fetched by another, stays out of the memory of both."""

from __future__ import annotations

import asyncio
import contextlib
import random
from collections.abc import Iterator
from pathlib import Path

import pytest

from ftweb.limits import FILE_TAB_BYTES
from tests.e2e.classroom import Classroom, Tab
from tests.e2e.files import FILES, digest, saved, saving_to, share, shared
from tests.e2e.scenes import scene
from tests.lan import memory

pytestmark = pytest.mark.release(part="files")


@scene(FILES, phones=2, fresh=True, spoils=True)
async def test_a_large_file_is_not_held_in_memory(classroom: Classroom, tmp_path: Path) -> None:
    """The file is larger than a tab's memory bound in docs/reference/limits.md."""
    size = 450_000_000
    path = await asyncio.to_thread(large_content, tmp_path, "lecture.mp4", size)
    one, two = classroom.phone_tabs
    folder = await saving_to(two, tmp_path / "two")
    with taking(one) as sharing:
        await share(one, path)
        await shared(two, path.name)
    with taking(two) as fetching:
        await two.get("get").click()
        got = await saved(folder, path.name, size)
    assert await asyncio.to_thread(digest, got) == await asyncio.to_thread(digest, path)
    for added in (sharing, fetching):
        assert 0 < added["renderer"] < FILE_TAB_BYTES / 1e6
        assert added["browser"] < FILE_TAB_BYTES / 1e6


@contextlib.contextmanager
def taking(tab: Tab) -> Iterator[dict[str, float]]:
    """Yield a dict that, after the block, has the browser's peak growth in MB by process type."""
    assert tab.device.process is not None
    grown = memory.growing(tab.device.process.pid)
    added: dict[str, float] = {}
    yield added
    added |= grown()


def large_content(folder: Path, name: str, size: int) -> Path:
    """Write the file in pieces, to save memory."""
    dice = random.Random(size)
    with (folder / name).open("wb") as file:
        for start in range(0, size, 1 << 20):
            file.write(dice.randbytes(min(1 << 20, size - start)))
    return folder / name
