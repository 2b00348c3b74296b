"""Every file is kept by two browsers and the bridge, without help from the app.

The test app only shares and downloads: it names no files to keep and asks for none.
"""

from __future__ import annotations

import asyncio
import shutil
from pathlib import Path

import pytest

from tests.e2e.classroom import APPS, Classroom, Tab, until
from tests.e2e.files import content, digest, file_id_of, saved, saving_to, status_of
from tests.e2e.scenes import scene

pytestmark = pytest.mark.release(part="files")

SIZE = 5_000_000


async def share(tab: Tab, path: Path) -> None:
    """Choose a file, and wait until the tab's state lists it."""
    await tab.get("choose").set_input_files(path)
    await tab.page.wait_for_function("() => globalThis.state?.files.length === 1", polling=50)


async def kept_by(made: Classroom, file_id: str, wanted: int, timeout: float = 60) -> None:
    """Wait until the bridge and ``wanted`` browsers have the whole file."""

    async def has_copies() -> bool:
        status = await status_of(made, file_id)
        return status.get("complete") is True and status["browsers"] == wanted

    await until(has_copies, timeout, 0.25)


async def holds(tab: Tab, path: Path) -> bool:
    """Whether the tab's browser has the whole file."""
    held = await tab.evaluate("held()")
    return await asyncio.to_thread(digest, path) in held


@scene(APPS / "shelf", phones=2, fresh=True, spoils=True)
async def test_a_file_survives_losing_its_sharer_and_the_bridges_disk(
    classroom: Classroom, tmp_path: Path
) -> None:
    path = await asyncio.to_thread(content, tmp_path, "slides.pdf", SIZE, 31)
    one, two = classroom.phone_tabs
    third = classroom.presenter
    await share(one, path)
    file_id = await file_id_of(classroom)
    await kept_by(classroom, file_id, 2)
    assert await holds(two, path), "the phone, for the laptop may be lost with its bridge"
    assert not await holds(third, path), "one more, not all"

    await classroom.kill_browser(one)
    classroom.bridge.kill()
    await asyncio.to_thread(shutil.rmtree, classroom.bridge.data / "files")
    await classroom.bridge.start()
    await kept_by(classroom, file_id, 1)

    folder = await saving_to(third, tmp_path / "third")
    await third.evaluate("fetchFirst()")
    got = await saved(folder, path.name, SIZE)
    assert await asyncio.to_thread(digest, got) == await asyncio.to_thread(digest, path)
