"""Files on the LAN: shared by one phone, fetched by others, while their holders die."""

from __future__ import annotations

import asyncio
import contextlib
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from playwright.async_api import Locator, expect

from tests.e2e.accessibility import PROJECTOR, check_page
from tests.e2e.classroom import Classroom, Tab, until
from tests.e2e.files import (
    FILES,
    LARGE,
    content,
    digest,
    file_id_of,
    past,
    saved,
    saving_to,
    share,
    shared,
    status_of,
)
from tests.e2e.scenes import scene

pytestmark = [scene(FILES, phones=2), pytest.mark.usefixtures("no_files")]


async def press(tab: Tab, target: Locator, key: str = "Enter") -> None:
    """Reach a control with the Tab key, and press it."""
    await target.wait_for()
    for _ in range(30):
        # 2: the target comes before what has the focus.
        place = await target.evaluate("one => document.activeElement.compareDocumentPosition(one)")
        if place == 0:
            await tab.page.keyboard.press(key)
            return
        await tab.page.keyboard.press("Shift+Tab" if place & 2 else "Tab")
    pytest.fail(f"The keyboard does not reach {target}.")


async def test_the_code_leads_to_the_laptops_other_network_too(classroom: Classroom) -> None:
    classroom.lan.demand_hosts()
    presenter, laptop = classroom.presenter, classroom.bridge.host
    laptop.run("ip", "addr", "add", "198.51.100.9/24", "dev", "eth0")
    try:
        await presenter.get("join-other").click()
        await expect(presenter.get("join-url")).to_contain_text("http://198.51.100.9:")
    finally:
        laptop.run("ip", "addr", "del", "198.51.100.9/24", "dev", "eth0")


async def test_everybody_sees_it_at_once_and_gets_the_right_bytes(
    classroom: Classroom, tmp_path: Path
) -> None:
    path = await asyncio.to_thread(content, tmp_path, "Übung – “1”.pdf", 3_000_000, 1)
    one, two = classroom.phone_tabs
    folder = await saving_to(two, tmp_path / "two")
    notes, picture = tmp_path / "ملخص الدرس.txt", tmp_path / "photo.png"
    await classroom.presenter.get("join-qr").screenshot(path=picture)
    notes.write_text("مرحبا <b>!</b>\n" * 80, "utf-8")
    await check_page(one.page, "files-empty")
    await press(one, one.page.get_by_label("Share as"), "A")
    await one.page.keyboard.type("da")
    async with one.page.expect_file_chooser() as chooser:
        await press(one, one.get("choose"), "Space")
    await (await chooser.value).set_files([path, notes])
    await share(classroom.presenter, picture)
    for each, who in ((path, "Ada"), (notes, "Ada"), (picture, "Presenter")):
        await shared(two, each.name)
        sharer = two.get("file").filter(has_text=each.name).locator(".sharer")
        await expect(sharer).to_have_text(re.compile(rf"^{who} · .*\d:\d\d"))

    for each, shown in ((notes, "pre:has-text('<b>!</b>')"), (picture, "img")):
        await press(two, two.page.get_by_label(f"Preview: {each.name}"))
        await two.page.get_by_role("dialog").locator(shown).wait_for()
        await check_page(two.page, f"files-preview{each.suffix}")
        await two.page.keyboard.press("Escape")

    await press(two, two.page.get_by_role("button", name="Download all"))
    for each in (path, notes, picture):
        got = await saved(folder, each.name, each.stat().st_size)
        assert await asyncio.to_thread(digest, got) == await asyncio.to_thread(digest, each)
    row = two.get("file").filter(has_text=path.name)
    await row.locator(".facts", has_text="2 devices").wait_for(timeout=30_000)
    await check_page(one.page, "files-phone")
    await check_page(classroom.presenter.page, "files-presenter", PROJECTOR)


@pytest.mark.release(part="files")
async def test_reading_uploading_and_downloading_can_be_cancelled(
    classroom: Classroom, tmp_path: Path
) -> None:
    huge = tmp_path / "lecture.mov"
    with huge.open("wb") as file:
        file.truncate(2_000_000_000)  # sparse
    one, two = classroom.phone_tabs
    await one.get("choose").set_input_files(huge)
    await one.page.get_by_text(re.compile(r"Reading, [\d.]+ MB of 2.0 GB")).wait_for()
    await one.get("pause").press("Enter")
    await one.page.locator('[data-testid="resume"]:focus').wait_for()
    await check_page(one.page, "files-reading")
    await press(one, one.get("cancel"))
    await one.get("unlisted").wait_for(state="detached")

    path = await asyncio.to_thread(content, tmp_path, "wrong.raw", 32 << 20, 14)
    one.device.host.slow_down(4_000)
    try:
        await share(one, path)
        await one.get("file").get_by_test_id("pause").click()
    finally:
        one.device.host.slow_down(0)
    await two.get("get").click()
    await two.get("cancel").click()
    await two.page.locator(".state", has_text="Cancelled").wait_for()
    await two.get("get").click()
    await one.get("cancel").click()
    await two.page.locator("#problem", has_text="wrong.raw was deleted").wait_for()
    await check_page(two.page, "files-problem")
    for tab in classroom.tabs.values():
        await tab.get("file").wait_for(state="detached")


@pytest.mark.release(part="files")
async def test_a_download_outlives_its_bridge_a_pause_and_a_removal(
    classroom: Classroom, tmp_path: Path
) -> None:
    path = await asyncio.to_thread(content, tmp_path, "lecture.mp4", LARGE, 2)
    one, two = classroom.phone_tabs
    folder = await saving_to(two, tmp_path / "two")
    await share(one, path)
    await shared(two, path.name)
    await two.get("get").click()
    await past(two, 0.05)
    classroom.bridge.kill()
    await two.page.locator(".state", has_text="Waiting").wait_for(timeout=20_000)
    await classroom.bridge.start()
    await past(two, 0.3)
    await two.get("pause").click()
    await two.page.locator(".state", has_text="Paused").wait_for()
    await press(one, one.get("remove"))
    await two.page.locator(".state", has_text="Removed by the sharer").wait_for()
    await check_page(one.page, "files-removed")
    await two.get("resume").click()
    await past(two, 0.5)
    classroom.bridge.kill()
    await classroom.bridge.start()
    got = await saved(folder, path.name, LARGE)
    assert await asyncio.to_thread(digest, got) == await asyncio.to_thread(digest, path)
    await two.get("file").wait_for(state="detached")
    await one.page.keyboard.press("Enter")  # the focus has moved to Undo
    await shared(two, path.name)


@scene(FILES, phones=2, spoils=True)
async def test_downloads_survive_the_tab_that_shared_the_file(
    classroom: Classroom, tmp_path: Path
) -> None:
    """That tab also hosts. It is killed while a page and curl are downloading."""
    path = await asyncio.to_thread(content, tmp_path, "lecture.mp4", LARGE, 7)
    _, two = classroom.phone_tabs
    folder = await saving_to(two, tmp_path / "two")
    await share(classroom.presenter, path)
    await shared(two, path.name)
    target = tmp_path / "got"
    file_id = await file_id_of(classroom)
    url = f"http://{classroom.bridge.host.address}:{classroom.bridge.port}/ftweb/files/{file_id}"
    curl = ["curl", "-sS", "--noproxy", "*", "--limit-rate", "40M", "-o", str(target), url]
    running = classroom.lan.host("latecomer").popen(*curl)
    await two.get("get").click()
    await past(two, 0.05)
    await classroom.kill_browser(classroom.presenter)
    got = await saved(folder, path.name, LARGE)
    right = await asyncio.to_thread(digest, path)
    assert await asyncio.to_thread(digest, got) == right
    assert await asyncio.to_thread(running.wait, 60) == 0
    assert await asyncio.to_thread(digest, target) == right
    await two.until("s.hostId && s.state === 'connected'")


NAMES = {
    "empty.txt": b"",
    "ملخص الدرس.pdf": b"right to left",
    "🎓👩‍🏫 Notizen.md": b"emoji, joined by joiners",
    "..\\up.txt": b"tries to leave its folder",
    " spaces .tar.gz": b"trimmed",
    "x" * 240 + ".txt": b"long",
    "same-1.txt": b"the same content",
    "same-2.txt": b"the same content",
}
"""Awkward but legal file names, with their content."""

CLEAN = {
    "..\\up.txt": ".._up.txt",
    " spaces .tar.gz": "spaces .tar.gz",
    "x" * 240 + ".txt": "x" * 196 + ".txt",
}


async def test_names_and_contents_of_all_kinds(classroom: Classroom, tmp_path: Path) -> None:
    (tmp_path / "more").mkdir()
    paths = [tmp_path / name for name in NAMES] + [tmp_path / "more" / "same-1.txt"]
    for path, data in zip(paths, [*NAMES.values(), b"the same name"], strict=True):
        path.write_bytes(data)
    one, two = classroom.phone_tabs
    await one.get("choose").set_input_files(paths)
    shown = two.page.locator(".name")
    await two.page.wait_for_function(
        "n => document.querySelectorAll('.name').length === n", arg=len(paths)
    )
    wanted = sorted([CLEAN.get(name, name) for name in NAMES] + ["same-1.txt"])
    assert sorted(await shown.all_text_contents()) == wanted
    folder = await saving_to(two, tmp_path / "two")
    for row in await two.page.get_by_test_id("file").all():
        await row.locator(".facts", has_text="on the laptop").wait_for(timeout=60_000)
        await row.get_by_test_id("get").click()
        await row.locator(".state", has_text="Saved").wait_for(timeout=30_000)
    # DevTools lets a download overwrite one of the same name: either may have been the last.
    rest = [data for name, data in NAMES.items() if name != "same-1.txt"]
    either = [sorted([*rest, last]) for last in (NAMES["same-1.txt"], b"the same name")]

    def contents() -> list[bytes]:
        found = []
        for one in folder.iterdir():
            with contextlib.suppress(FileNotFoundError):  # just being renamed
                found.append(one.read_bytes())
        return sorted(found)

    async def all_there() -> bool:
        return await asyncio.to_thread(contents) in either

    await until(all_there)
    assert not (folder.parent / "up.txt").exists()


@pytest.mark.release(part="files")
async def test_a_sharer_who_left_halfway_can_resume_the_upload(
    classroom: Classroom, tmp_path: Path
) -> None:
    """Others wait meanwhile; only what is missing is sent, and there is one file in the list."""
    path = await asyncio.to_thread(content, tmp_path, "photo.raw", 8 << 20, 13)
    one, two = classroom.phone_tabs
    folder = await saving_to(two, tmp_path / "two")
    one.device.host.slow_down(4_000)
    try:
        await share(one, path)
        await two.get("get").click()
        await past(two, 0.1)
        await classroom.kill_browser(one)
    finally:
        one.device.host.slow_down(0)
    await two.page.locator(".state", has_text="Waiting").wait_for(timeout=20_000)
    await two.until("s.hostId && s.state === 'connected'")
    one = await classroom.open(one.holder)
    await one.page.locator(".name", has_text=path.name).wait_for()
    await two.page.locator(".state", has_text="The sharer has left").wait_for()
    await check_page(two.page, "files-stopped")
    await share(one, path)
    got = await saved(folder, path.name, 8 << 20)
    assert await asyncio.to_thread(digest, got) == await asyncio.to_thread(digest, path)
    await shared(one, path.name)
    assert await one.get("file").count() == 1


@pytest.mark.release(part="files")
async def test_curl_resumes_after_the_bridge_is_killed(
    classroom: Classroom, tmp_path: Path
) -> None:
    path = await asyncio.to_thread(content, tmp_path, "handout.zip", LARGE, 3)
    one, two = classroom.phone_tabs
    await share(one, path)
    await shared(two, path.name)
    file_id = await file_id_of(classroom)
    target = tmp_path / "got.zip"
    host = classroom.lan.host("latecomer")
    url = f"http://{classroom.bridge.host.address}:{classroom.bridge.port}/ftweb/files/{file_id}"
    curl = ["curl", "-sS", "--noproxy", "*", "-C", "-", "-o", str(target), url]
    first = host.popen(*curl, "--limit-rate", "60M", stderr=subprocess.DEVNULL)

    async def begun() -> bool:
        return target.exists() and target.stat().st_size > LARGE // 20

    await until(begun, pause=0.01)
    classroom.bridge.kill()
    assert await asyncio.to_thread(first.wait, 10) == 18, "a partial file, as curl says"
    had = target.stat().st_size
    assert 0 < had < LARGE
    await classroom.bridge.start()
    await asyncio.to_thread(host.run, *curl)
    assert target.stat().st_size == LARGE
    assert await asyncio.to_thread(digest, target) == await asyncio.to_thread(digest, path)


@pytest.mark.release(part="files")
async def test_tabs_give_a_bridge_back_what_it_lost(classroom: Classroom, tmp_path: Path) -> None:
    path = await asyncio.to_thread(content, tmp_path, "slides.pdf", 5_000_000, 4)
    one, two = classroom.phone_tabs
    await share(one, path)
    await shared(two, path.name)
    await two.page.locator(".facts", has_text="2 devices").wait_for(timeout=60_000)
    file_id = await file_id_of(classroom)
    classroom.bridge.kill()
    await asyncio.to_thread(shutil.rmtree, classroom.bridge.data / "files")
    await classroom.bridge.start()

    async def back() -> bool:
        status = await status_of(classroom, file_id)
        return bool(status.get("complete"))

    await until(back, 60)


@pytest.mark.release(part="files")
async def test_replacing_a_file_restarts_its_download_with_a_notice(
    classroom: Classroom, tmp_path: Path
) -> None:
    (tmp_path / "new").mkdir()
    old = await asyncio.to_thread(content, tmp_path, "plan.bin", LARGE, 5)
    new = await asyncio.to_thread(content, tmp_path / "new", "plan.bin", 2_000_000, 6)
    one, two = classroom.phone_tabs
    folder = await saving_to(two, tmp_path / "two")
    await share(one, old)
    await shared(two, old.name)
    await two.get("get").click()
    await past(two, 0.05)
    await two.get("pause").click()
    async with one.page.expect_file_chooser() as chooser:
        await one.get("replace").click()
    await (await chooser.value).set_files(new)
    await two.page.locator(".state", has_text="replaced").wait_for(timeout=30_000)
    got = await saved(folder, new.name, 2_000_000)
    assert await asyncio.to_thread(digest, got) == await asyncio.to_thread(digest, new)


@pytest.mark.release(part="files")
async def test_a_new_version_that_cannot_be_stored_is_not_shown_as_saved(
    classroom: Classroom, tmp_path: Path
) -> None:
    (tmp_path / "new").mkdir()
    old = await asyncio.to_thread(content, tmp_path, "notes.bin", 100_000, 7)
    new = await asyncio.to_thread(content, tmp_path / "new", "notes.bin", 100_000, 8)
    one, two = classroom.phone_tabs
    await share(one, old)
    await shared(two, old.name)
    (worker,) = [worker for worker in two.page.workers if "files-worker" in worker.url]
    await worker.evaluate("""() => { fetch = (_, { signal }) => new Promise((_, reject) => {
            signal.throwIfAborted();
            signal.onabort = () => reject(signal.reason);
        }); }""")
    await two.get("get").click()
    await two.get("pause").wait_for()
    await worker.evaluate(
        "() => { IDBObjectStore.prototype.put = () => { throw new Error('No room.'); }; }"
    )
    async with one.page.expect_file_chooser() as chooser:
        await one.get("replace").click()
    await (await chooser.value).set_files(new)
    await two.page.locator(".state", has_text="No room.").wait_for()
    await two.page.reload()  # discards the patched worker
