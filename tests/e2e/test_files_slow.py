"""Files on the LAN from a phone with a slow link."""

from __future__ import annotations

import asyncio
from pathlib import Path

import pytest

from tests.e2e.classroom import Classroom
from tests.e2e.files import FILES, content, share, shared
from tests.e2e.scenes import scene

pytestmark = pytest.mark.release(part="files")


@scene(FILES, phones=2)
@pytest.mark.usefixtures("no_files")
async def test_a_slow_upload_does_not_time_out(classroom: Classroom, tmp_path: Path) -> None:
    """At 2 Mbit/s each of four chunks takes 16 s, four times the stall timeout."""
    path = await asyncio.to_thread(content, tmp_path, "photo.raw", 4 << 20, 12)
    one, two = classroom.phone_tabs
    one.device.host.slow_down(2_000)
    await share(one, path)
    await shared(two, path.name)
    one.device.host.slow_down(0)
