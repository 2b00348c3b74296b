"""Accounts and rows through splits, choices and restores, with two real bridges."""

import asyncio
import itertools
import json
import os
import random
import shlex
import time

import pytest
from websockets.asyncio.client import connect

from ftweb.bridge.backups.set_aside import read_set_aside_records
from ftweb.bridge.http.tokens import TOKENS_FILE, TokenFilter
from ftweb.rejoin.replay import Replay
from tests.bridge.conftest import eventually
from tests.bridge.laptops import teacher_at
from tests.bridge.notices.test_notices import run, told
from tests.disk.laptops import Laptops
from tests.disk.people import Person, Story
from tests.disk.sides import select

SERVES_HTTP = True

SEEDS = range(int(os.environ.get("FTWEB_STORIES", "1")))


@pytest.fixture
async def laptops(config, monkeypatch):
    made = Laptops(config, monkeypatch)
    try:
        await made.start()
        yield made
    finally:
        await made.stop()


async def sign_up_on_each_side(laptops):
    """Returns a browser and a script for each side. Each writes two notes, and deletes one."""
    people = []
    for side, has_token in ((0, False), (0, True), (1, False), (1, True)):
        name = f"user{len(people)}"
        people.append(person := Person(name, laptops, side=side, has_token=has_token))
        assert await person.enter("signup")
        for number in (1, 2):
            await person.write("POST", "/notes", f"{name}:{number}")
        await person.write("DELETE", f"/notes/{min(await person.list_notes())}")
    return people


async def list_texts(person):
    """What a person sees, which must be the same at both laptops."""
    seen = []
    for person.side in (0, 1):
        notes = await person.list_notes()
        seen.append(notes and list(notes.values()))
    assert seen[0] == seen[1]
    return seen[0]


async def test_after_a_split_nobody_has_anothers_account(laptops, caplog):
    await (early := Person("early", laptops, has_token=True)).enter("signup")
    await early.write("POST", "/notes", "early:1")
    await laptops.split()
    people = await sign_up_on_each_side(laptops)
    await laptops.merge()

    seen = [await list_texts(person) for person in people]
    kept, lost = (people[:2], people[2:]) if seen[0] else (people[2:], people[:2])
    (file,) = laptops.list_told_files()
    saved = [text for (text,) in select(file.read_bytes(), "SELECT text FROM note")]
    assert saved == ["early:1", *(f"{person.name}:2" for person in lost)]
    async with teacher_at(laptops.bridges[0]) as teacher:
        (notice,) = await told(teacher, "database")
    assert "8 changes" in notice.text
    assert str(file) in notice.text
    await eventually(lambda: str(file) in caplog.text)

    for side in (0, 1):
        await laptops.restart(side)
    for person in kept:
        assert await list_texts(person) == [f"{person.name}:2"]
    for person in lost:
        assert await list_texts(person) is None
    assert await list_texts(early) == ["early:1"]
    cookies = {"Cookie": "; ".join(f"{name}={text}" for name, text in lost[0].http.cookies.items())}
    for bridge in laptops.bridges:
        url = f"ws://127.0.0.1:{bridge.port}/greet"
        async with connect(url, additional_headers=cookies, proxy=None) as socket:
            assert json.loads(await socket.recv()) is None


async def test_each_visitor_keeps_their_key_at_both_laptops_and_after_a_restart(laptops):
    people = [Person(f"user{n}", laptops, has_token=n > 1) for n in range(4)]
    for person in people:
        await person.enter("signup")
    order = {"content": "tea", "headers": {"Idempotency-Key": "order-1"}}
    for side in (0, 1):
        for person in people:
            person.side = side
            answer = (await person.http.post("/notes", **order)).json()
            assert (answer["name"], len(answer["notes"])) == (person.name, 1)
        stranger = Person("stranger", laptops, side=side)
        assert (await stranger.http.post("/notes", **order)).status_code == 401
        if side == 0:
            await laptops.restart(0)
    assert select(await laptops.read_database(), "SELECT count(*) FROM note") == [(4,)]


async def test_a_restart_in_the_middle_of_a_merge_loses_nothing(laptops, monkeypatch):
    await laptops.split()
    people = await sign_up_on_each_side(laptops)
    with monkeypatch.context() as patch:
        patch.setattr(Replay, "advance", lambda *_: [])
        laptops.is_split = False
        (loser,) = await eventually(
            lambda: [one for one in laptops.bridges if read_set_aside_records(one.config.data_dir)]
        )
        side = laptops.bridges.index(loser)
        await loser.stop()
    laptops.is_split = True
    await laptops.restart(side)
    await Person("other", laptops, side=1 - side).enter("signup")
    laptops.is_split = False
    await laptops.settle()
    (file,) = laptops.list_told_files()
    saved = [text for (text,) in select(file.read_bytes(), "SELECT text FROM note")]
    assert saved == [f"{person.name}:2" for person in people[2 * side :][:2]]


async def test_no_token_slips_through_while_its_note_is_on_the_way(laptops, monkeypatch):
    await laptops.split()
    people = await sign_up_on_each_side(laptops)
    await asyncio.gather(*(wait_for_token_notes(bridge, 1) for bridge in laptops.bridges))
    with monkeypatch.context() as patch:
        patch.setattr(TokenFilter, "_sync", lambda _: None)
        patch.setattr("ftweb.bridge.http.tokens.HTTP_HOST_SECONDS", 0.2)
        await laptops.merge()
        (file,) = laptops.list_told_files()
        side = file.is_relative_to(laptops.bridges[1].config.data_dir)
        lost = people[2 * side + 1]
        lost.side = 1 - side
        assert (await lost.http.get("/notes")).status_code == 503
    assert await list_texts(lost) is None


async def wait_for_token_notes(bridge, count):
    path = bridge.config.data_dir / TOKENS_FILE
    await eventually(lambda: path.exists() and len(json.loads(path.read_text())) >= count)


async def test_a_token_that_has_visited_the_other_side_ends_with_its_own(laptops):
    await laptops.split()
    people = await sign_up_on_each_side(laptops)
    for person in people[1::2]:
        person.side = 1 - person.side
        await person.http.get("/notes")
    await laptops.merge()
    await laptops.restart(0)
    assert [await list_texts(person) for person in people[1::2]] == [None, None]


@pytest.mark.parametrize("side", [0, 1])
async def test_if_one_side_wrote_everything_survives(laptops, side):
    await laptops.split()
    people = [Person(f"user{n}", laptops, side=side, has_token=bool(n)) for n in (0, 1)]
    for person in people:
        await person.enter("signup")
        await person.write("POST", "/uploads/photo?mode=wb", random.Random(1).randbytes(500_000))
        await person.write("POST", "/notes", f"{person.name}:1")
    await laptops.merge()
    for person in people:
        assert await list_texts(person) == [f"{person.name}:1"]
    assert laptops.list_told_files() == []


async def test_logins_of_the_side_that_is_not_kept_end(laptops, monkeypatch):
    await laptops.split()
    people = await sign_up_on_each_side(laptops)
    real = time.time
    monkeypatch.setattr(time, "time", lambda: real() + 7200)  # too late for a merge
    for side in (0, 1):
        await laptops.restart(side)
    for person in people:
        await person.write("POST", "/notes", f"{person.name}:3")
    laptops.is_split = False
    async with teacher_at(laptops.bridges[0]) as teacher:
        (conflict,) = await told(teacher, "conflict")
        await run(*shlex.split(conflict.choices[0].command)[1:], "--yes")
        (notice,) = await told(teacher, "data")
    await laptops.settle()
    seen = [await list_texts(person) for person in people]
    assert seen == [["user0:2", "user0:3"], ["user1:2", "user1:3"], None, None]
    (file,) = laptops.list_told_files()
    assert select(file.read_bytes(), "SELECT name FROM user") == [("user2",), ("user3",)]
    assert str(file) in notice.text


async def test_a_write_during_a_stall_is_saved_once_or_gets_503(laptops, stall_machine):
    """A machine that stalls for longer than an election timeout loses its host for a moment."""
    await laptops.split()
    person = Person("ada", laptops)
    assert await person.enter("signup")
    statuses = {}
    for turns in itertools.count(step=2):
        write = asyncio.create_task(person.http.post("/notes", content=f"ada:{turns}"))
        for _ in range(turns):
            await asyncio.sleep(0)
        if write.done():
            break
        stall_machine(2)
        statuses[f"ada:{turns}"] = (await write).status_code
        await laptops.settle()
    assert set(statuses.values()) == {200, 503}
    saved = list((await person.list_notes()).values())
    assert len(saved) == len(set(saved))
    assert {text for text, status in statuses.items() if status == 200} <= set(saved)


async def test_logins_that_are_newer_than_a_restored_backup_end(laptops, tmp_path):
    data_dir = laptops.bridges[0].config.data_dir
    await laptops.split()
    await (early := Person("early", laptops)).enter("signup")
    await run("backup", tmp_path / "site.zip", "--data", data_dir)
    late = [Person(f"late{n}", laptops, has_token=bool(n)) for n in (0, 1)]
    for person in late:
        await person.enter("signup")
    await laptops.bridges[0].stop()
    assert late[1].http.headers["authorization"][9:] not in (data_dir / TOKENS_FILE).read_text()
    await run("restore", tmp_path / "site.zip", "--data", data_dir, "--force")
    await laptops.restart(0)
    for name in ("new0", "new1"):
        await Person(name, laptops).enter("signup")
    assert [await person.list_notes() for person in (early, *late)] == [{}, None, None]


@pytest.mark.release(part="variants")
@pytest.mark.parametrize("seed", SEEDS)
async def test_a_story_with_real_bridges(laptops, seed):
    """``FTWEB_STORIES=20`` tries that many seeds."""
    await Story(laptops, seed, tokens=True).run(splits=2, steps=12)
