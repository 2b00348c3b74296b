"""What routes, handlers and jobs can rely on, through a bridge."""

from __future__ import annotations

import asyncio
import json

from websockets.asyncio.client import connect

from ftweb.app.state import payload
from ftweb.flyweb.submitter import Submitter
from ftweb.limits import DISK_BYTES, DISK_CHANGE_BYTES
from ftweb.protocol import frames
from tests.bridge.conftest import eventually
from tests.disk.conftest import ALL, Room, add, rows

SERVES_HTTP = True


async def test_a_request_that_arrives_as_hosting_stops_is_run_again(room, monkeypatch):
    """A host that leaves its epoch closes its database before its status changes."""
    open_sessions, runners = Submitter.open, [room.host.replica.runner]

    async def open_and_stop(submitter, key):
        ticket = await open_sessions(submitter, key)
        if runners:
            runners.pop().stop()
        return ticket

    monkeypatch.setattr(Submitter, "open", open_and_stop)
    await room.do(add("once"), "commit")
    assert rows(room.host.replica.machine.disk).count(["once"]) == 1


async def test_sql_commits_with_the_state_or_not_at_all_and_survives(room: Room) -> None:
    page = await room.bridge.join()
    await room.do(add("post"), "commit", "count")
    await room.do(add("failed"), "commit", "count", ["use", "other"], ALL, "fail", status=409)
    await room.do(add("never committed"))
    await room.do(add("get"), "commit", method="GET")
    steps = [add("handler"), "commit", ["later", [add("job"), "commit"]]]
    assert (await page.request({"type": "steps", "steps": [*steps, "fail"]})).error
    assert not (await page.request({"type": "steps", "steps": steps})).error
    for end, status in (("fail", 500), ("commit", 200)):
        assert (await room.http.post(f"{room.bridge.origin}/late?{end}")).status_code == status
    expected = [["post"], ["get"], ["handler"], ["job"], ["late"]]
    assert await room.do(["use", "other"], ALL) == expected
    room.host.replica.runner.idle_host.assert_in_step()
    await room.replace_host()
    assert await room.do(ALL, "count") == [*expected, 2]
    late = await room.bridge.join()
    await late.wait(frames.State)
    assert late.state() == {"count": 2, "seen": []}, "no page is sent the database"
    await room.bridge.stop()
    await room.bridge.start()
    room.tabs.clear()
    await room.add_tab()
    assert await room.do(ALL, "SELECT count(*) FROM starts") == [*expected, [1]]
    assert not (room.bridge.config.app_dir / "notes.db").exists()


async def test_readers_see_nothing_of_a_request_that_waits_and_fails(room: Room) -> None:
    await room.do(add("a"), add("b"), add("c"), "commit")
    async with connect(f"ws://127.0.0.1:{room.bridge.port}/socket", proxy=None) as socket:
        slow = asyncio.create_task(room.do(["open", ALL], "wait", "rest", method="GET"))
        await eventually(lambda: room.server.waiting == 1)
        await room.do(["use", "notes.db"], "DELETE FROM notes WHERE id > 1", "commit")
        writer = asyncio.create_task(room.do(add("dirty"), "commit", "wait", "fail", status=409))
        await eventually(lambda: room.server.waiting == 2)
        await socket.send(json.dumps([ALL]))
        reader = asyncio.create_task(room.do(ALL, method="GET"))
        runner = room.host.replica.runner
        await eventually(lambda: runner._requests and runner.disk._waiting)
        room.server.go.set()
        await writer
        assert await reader == json.loads(await socket.recv()) == [["a"]]
        assert await slow == [["a"], ["b"], ["c"]], "an open cursor keeps its rows"
        await socket.send(json.dumps([add("socket"), "commit"]))
        assert "not by a WebSocket" in await socket.recv()


async def test_a_reader_is_not_shown_a_row_that_is_lost_with_the_host(room: Room) -> None:
    await room.do(add("kept"), "commit")
    host = room.host
    host.muted = True
    writer = asyncio.create_task(room.do(add("lost"), "commit", status=503))
    await eventually(lambda: host.replica.runner.disk.disk.revision == 2)
    reader = asyncio.create_task(room.do(ALL, method="GET"))
    await eventually(lambda: host.submitter._readers or reader.done())
    await room.replace_host()
    assert await reader == [["kept"]]
    await writer


async def test_a_post_that_has_not_begun_goes_to_the_next_host(room: Room) -> None:
    first = asyncio.create_task(room.do(add("lost"), "commit", "wait", status=503))
    await eventually(lambda: room.server.waiting)
    second = asyncio.create_task(room.do(add("waited"), "commit", ALL))
    await eventually(lambda: room.host.replica.runner._requests)
    room.host.replica.stop()
    await first
    await room.tabs.pop().kill()
    await room.add_tab()
    assert await second == [["waited"]]


async def test_a_lifespan_can_be_cancelled_while_the_files_are_in_use(room: Room) -> None:
    await room.do(ALL)
    disk, lifespan = room.host.replica.runner.disk, room.host.port._service._lifespan
    disk.enter("a request that never ends")
    try:
        lifespan._task.cancel()
        await eventually(lifespan._task.done)
    finally:
        disk.leave()


async def test_reading_logs_nothing_and_an_insert_under_a_kilobyte(room: Room) -> None:
    insert = "INSERT INTO notes (text) VALUES (hex(randomblob(45)))"
    await room.do(*[insert] * 50, "commit")
    node = room.host.replica.node
    before = node.last_index
    for _ in range(50):
        await room.do(ALL, ["use", "other"], ALL, method="GET")
        await room.do(insert, "commit")
    sizes = [payload.size(entry) for entry in node.entries_after(before)]
    assert len(sizes) == 50
    assert max(sizes) <= 1000


async def test_a_folder_is_kept_in_the_same_way(room: Room) -> None:
    await room.do(["mkdir", "uploads/a/empty"], ["write", "uploads/a/é.txt", "one"])
    await room.do(["write", "uploads/gone", ""], ["move", "uploads/a", "uploads/b"])
    spoil = [["write", "uploads/gone", "x"], ["rmtree", "uploads/b"], ["write", "uploads/b", "x"]]
    await room.do(*spoil, ["mkdir", "uploads/c/d"], "fail", status=409)
    assert await room.do(["read", "uploads/gone"], ["remove", "uploads/gone"]) == ["", None]
    assert "too long" in await room.do(["write", "uploads/" + "x" * 300, ""], status=409)
    assert "backslash" in await room.do(["write", "uploads/..\\app.py", ""], status=413)
    expected = [["uploads/b", "uploads/b/empty", "uploads/b/é.txt"], "one"]
    assert await room.do(["list"], ["read", "uploads/b/é.txt"]) == expected
    await room.replace_host()
    assert await room.do(["list"], ["read", "uploads/b/é.txt"]) == expected

    told = await room.do(["mkdir", "media"], ["write", "media/x", ""], status=409)
    assert 'server.folder("media")' in told
    told = await room.do(["use", "more.db"], "CREATE TABLE t (x)", status=409)
    assert 'server.database("more.db")' in told
    assert told == await room.do("ATTACH 'more.db' AS m", "CREATE TABLE m.t (x)", status=409)
    assert "only SQL" in await room.do(["remove", "notes.db"], status=409)


async def test_large_writes_up_to_the_limits_and_no_further(room: Room) -> None:
    blob = "INSERT INTO notes (text) VALUES ({}blob({}))".format
    await room.do(["noise", "uploads/photo", 4 << 20])
    await room.do(["later", [blob("random", 300_000), "commit"]])
    told = await room.do(blob("zero", DISK_CHANGE_BYTES + 1), "commit", "count", status=413)
    assert "may write 6 MiB" in told
    for _ in range(4):
        await room.do(blob("zero", DISK_BYTES // 6), "commit")
    assert "24 MiB" in await room.do(blob("zero", DISK_BYTES // 6), "commit", status=507)
    assert await room.do("SELECT count(*) FROM notes", "count") == [[5], 1]
    before = room.host.replica.machine.disk
    await room.replace_host()
    after = room.host.replica.machine.disk
    assert after.files == before.files
    assert rows(after, "SELECT count(*) FROM notes") == [[5]]
