"""Sharing files by drag and drop in Firefox and WebKitGTK, and saving one in Firefox."""

from __future__ import annotations

import asyncio
import base64
import hashlib
import random
from pathlib import Path

import pytest

from tests.e2e.classroom import Classroom, Tab
from tests.e2e.files import FILES, content, digest, saved, saving_to, share
from tests.e2e.scenes import OTHER_ENGINES, scene
from tests.lan.firefox import FirefoxDevice
from tests.lan.playwright_browsers import PlaywrightDevice

pytestmark = [scene(FILES, phones=1, others=OTHER_ENGINES), pytest.mark.release(part="engines")]

SIZE = 3_000_000

DROP = """([name, data]) => {
    const bytes = Uint8Array.from(atob(data), one => one.charCodeAt(0));
    const dropped = new DataTransfer();
    dropped.items.add(new File([bytes], name, { type: "video/mp4" }));
    const event = type => new DragEvent(type, { bubbles: true, dataTransfer: dropped });
    for (const type of ["dragenter", "dragover", "drop"]) document.dispatchEvent(event(type));
}"""

ROW = """[...document.querySelectorAll("[data-testid=file]")]
    .find(row => row.querySelector(".name").textContent === x)"""


async def _drop(tab: Tab, name: str, seed: int) -> str:
    """Drop a file on a page, as with a mouse. Return the SHA-256 of its content."""
    data = random.Random(seed).randbytes(SIZE)
    await tab.evaluate(DROP, [name, base64.b64encode(data).decode()])
    return hashlib.sha256(data).hexdigest()


async def _says(tab: Tab, name: str, part: str, words: str) -> None:
    """Wait until part of a file's row contains these words."""
    await tab.handle.wait_for_function(
        f"([x, part, words]) => {ROW}?.querySelector(part).textContent.includes(words)",
        arg=[name, part, words],
        timeout=60_000,
        polling=50,
    )


async def _get(tab: Tab, name: str) -> None:
    """Download the file, or save the copy that the page already keeps for others."""
    key = await tab.evaluate(f"x => {ROW}.dataset.key", name)
    await tab.handle.click(f'[data-key="{key}"] [data-testid="get"]')


@pytest.mark.parametrize("engine", ["firefox", "webkit"])
async def test_a_dropped_file_reaches_another_browser(
    classroom: Classroom, tmp_path: Path, engine: str
) -> None:
    name = f"from {engine}.mp4"
    right = await _drop(classroom.tabs[engine], name, 1)
    (phone,) = classroom.phone_tabs
    folder = await saving_to(phone, tmp_path / "phone")
    await _says(phone, name, ".facts", "on the laptop")
    await _get(phone, name)
    assert await asyncio.to_thread(digest, await saved(folder, name, SIZE)) == right


async def test_firefox_saves_what_chromium_shared(classroom: Classroom, tmp_path: Path) -> None:
    path = await asyncio.to_thread(content, tmp_path, "for firefox.mp4", SIZE, 2)
    (phone,) = classroom.phone_tabs
    firefox = classroom.tabs["firefox"]
    assert isinstance(firefox.holder, FirefoxDevice | PlaywrightDevice)
    await share(phone, path)
    await _says(firefox, path.name, ".facts", "on the laptop")
    await _get(firefox, path.name)
    await _says(firefox, path.name, ".state", "Saved")
    got = await saved(firefox.holder.downloads, path.name, SIZE)
    assert await asyncio.to_thread(digest, got) == await asyncio.to_thread(digest, path)
