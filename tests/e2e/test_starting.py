"""Python starts from its snapshot in every browser, and a device downloads it once, in 8 MB."""

from __future__ import annotations

import asyncio

from tests.e2e.classroom import VOTING, Bridge, Classroom, Tab
from tests.e2e.scenes import LEDGER, OTHER_ENGINES, scene
from tests.e2e.weight import STANDBY_LIMIT, fetch, watch
from tests.lan.browsers import PHONE, Device
from tests.lan.traffic import Traffic

ONLY_RESTORED = """
import sys, time
assert sys.platform != "emscripten" or "pyodide_app.snapshot" in sys.modules, "a normal boot"
time.sleep(0.001)  # switches stacks in browsers that can
"a".encode("cp850")  # a module that the memory lacks
"""
"""With this in the app, a tab gets ready only if its Python came from the snapshot."""

THREE_ENGINES = {"code": ONLY_RESTORED, "phones": 0, "others": OTHER_ENGINES}


@scene(LEDGER, **THREE_ENGINES)
async def test_every_browser_starts_from_the_snapshot(classroom: Classroom) -> None:
    for tab in classroom.tabs.values():
        assert (await tab.status())["ready"]
        assert await tab.send({"type": "vote", "n": 1}) == {"accepted": True}


@scene(LEDGER, phones=0, spoils=True)
async def test_tabs_that_open_together_download_each_file_once(classroom: Classroom) -> None:
    classroom.lan.demand_hosts()
    phone = Device(classroom.lan.host("phone"), "phone", PHONE)
    await phone.start(classroom.playwright)
    try:
        with Traffic(classroom.bridge.host) as traffic:
            pages = await asyncio.gather(*(phone.open(classroom.bridge.join_url) for _ in range(2)))
            for page in pages:
                await Tab(phone, page).until("s.ready", 60)
    finally:
        await phone.stop()
    once = ("/ftweb/bundle/", ".asm.mjs ", ".asm.wasm.zst ", "/snapshot.bin.zst ", "/zstd.wasm ")
    assert {name: traffic.count(name) for name in once} == dict.fromkeys(once, 1)
    assert not traffic.had(".whl ")
    assert not traffic.had(".asm.wasm ")


@scene(LEDGER, phones=0)
async def test_a_standby_of_the_voting_app_downloads_at_most_8_mb(classroom: Classroom) -> None:
    classroom.lan.demand_hosts()
    bridge = Bridge(classroom.lan.host("other"), VOTING, options=["--no-mdns"])
    phone = Device(classroom.lan.host("standby"), "standby", PHONE)
    try:
        await asyncio.gather(bridge.start(), phone.start(classroom.playwright))
        seen = watch(phone)
        await Tab(phone, await phone.open(bridge.join_url)).until("s.hosting", 60)
        token = bridge.info["join_token"]
        files = [await asyncio.to_thread(fetch, phone.host, url, token) for url in seen]
    finally:
        await asyncio.gather(phone.stop(), bridge.stop())
    assert any(file["path"].endswith("/snapshot.bin.zst") for file in files)  # a worker's request
    assert sum(file["bytes"] for file in files) <= STANDBY_LIMIT, files
