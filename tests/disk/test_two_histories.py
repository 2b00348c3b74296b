"""Which writes of a history that is given up are merged, and which are set aside."""

import os
import random
import zipfile

import pytest

from ftweb.bridge.backups.set_aside import read_requests, read_set_aside_records
from tests.disk.people import Person, Story
from tests.disk.sides import Sides, make_first_machine, select

STORIES = int(os.environ.get("FTWEB_STORIES", "40"))

TABLES = """
    CREATE TABLE guest (text);
    CREATE TABLE post (id INTEGER PRIMARY KEY, text, likes DEFAULT 0);
    CREATE TABLE reply (id INTEGER PRIMARY KEY, subject, post_id, text);
    CREATE TABLE thread (id INTEGER PRIMARY KEY, above REFERENCES thread, text);
    CREATE TABLE task (id INTEGER PRIMARY KEY AUTOINCREMENT, text, done);
    CREATE TABLE hits (page TEXT PRIMARY KEY, count) WITHOUT ROWID;
    CREATE TABLE login (key TEXT PRIMARY KEY, data);
    CREATE VIRTUAL TABLE search USING fts5(text);
    INSERT INTO post (text) VALUES ('old'), ('older');
    INSERT INTO task (text) VALUES ('wash');
    INSERT INTO user (name) VALUES ('jo');
"""


@pytest.fixture(scope="module")
def first_machine():
    return make_first_machine()


@pytest.fixture
async def sides(tmp_path, first_machine):
    return Sides(tmp_path, first_machine)


async def run_sql(sides, side, *scripts, **query):
    async with sides.make_client(lambda: side) as http:
        for script in scripts:
            assert (await http.post("/sql", content=script, params=query)).status_code == 200


async def write_apart(sides, here, there):
    await run_sql(sides, 0, TABLES)
    await sides.split()
    await run_sql(sides, 0, *here)
    await run_sql(sides, 1, *there)
    await sides.merge()


def count_left_out(sides):
    return sum(case.left_out for case in read_set_aside_records(sides.all[1].data_dir).values())


async def test_nobody_gets_anothers_row_and_no_write_is_lost_in_silence(sides):
    """``FTWEB_STORIES=1000`` tries that many seeds."""
    set_aside = 0
    for seed in range(STORIES):
        sides.reset()
        try:
            await Story(sides, seed).run(splits=3, steps=8)
        except AssertionError as error:
            error.add_note(f"seed {seed}")
            raise
        set_aside += bool(sides.list_told_files())
    assert 0 < set_aside < STORIES


def add(table, text):
    return f"INSERT INTO {table} (text) VALUES ('{text}')"


HIT = "INSERT INTO hits VALUES ('/', 1) ON CONFLICT DO UPDATE SET count = count + 1"
LIKE = "UPDATE post SET likes = likes + 1 WHERE id = 2"
LOG_IN = "INSERT INTO login VALUES (hex(randomblob(16)), 'data')"

MERGED = {
    "a guest book": (
        [add("guest", "a")],
        [add("guest", "b"), add("guest", "c")],
        "SELECT group_concat(text) FROM guest",
        "a,b,c",
    ),
    "other tables": (
        [add("guest", "a")],
        [add("post", "b"), "UPDATE post SET text = 'c' WHERE id = 3"],
        "SELECT group_concat(id || text) FROM post",
        "1old,2older,3c",
    ),
    "other rows": (
        ["UPDATE post SET text = 'a' WHERE id = 1"],
        ["DELETE FROM post WHERE id = 2"],
        "SELECT group_concat(text) FROM post",
        "a",
    ),
    "a counter": ([LIKE], [LIKE, LIKE], "SELECT sum(likes) FROM post", 3),
    "a counter that both begin": ([HIT], [HIT, HIT], "SELECT count FROM hits", 3),
    "one row whose id is never reused": (
        ["UPDATE task SET text = 'dry' WHERE id = 1"],
        ["UPDATE task SET done = '!' WHERE id = 1"],
        "SELECT text || done FROM task",
        "dry!",
    ),
    "a row with a random value, changed again": (
        [add("guest", "a")],
        ["INSERT INTO post (text) VALUES (random())", "DELETE FROM post WHERE id = 3"],
        "SELECT count(*) FROM post",
        2,
    ),
    "random keys": ([LOG_IN], [LOG_IN, add("guest", "b")], "SELECT count(*) FROM login, guest", 2),
    "a search index": (
        [add("search", "a")],
        [add("search", "b"), add("search", "b b")],
        "SELECT count(*) FROM search WHERE search MATCH 'a OR b'",
        3,
    ),
    "a reply to a post that was liked": (
        [LIKE],
        ["INSERT INTO reply (post_id) VALUES (2)"],
        "SELECT likes FROM post JOIN reply ON post_id = post.id",
        1,
    ),
    "replies to an old post beside a new one": (
        [add("post", "a")],
        [add("post", "b"), "INSERT INTO reply (subject, text) VALUES (1, 'c')"],
        "SELECT count(*) FROM post, reply",
        4,
    ),
}


@pytest.mark.parametrize("here,there,query,value", MERGED.values(), ids=MERGED)
async def test_what_cannot_hit_another_row_is_merged(sides, here, there, query, value):
    await write_apart(sides, here, there)
    assert sides[0].select(query) == [(value,)]
    assert not any((sides.all[1].data_dir / "set-aside").iterdir())


REUSE = ["DELETE FROM post WHERE id = 2", add("post", "a")]

SET_ASIDE = {
    "a new row that is deleted": (
        [add("post", "a")],
        [add("post", "b"), "DELETE FROM post WHERE id = 3"],
    ),
    "a new row that is replied to": (
        [add("post", "a")],
        [add("post", "b"), "INSERT INTO reply (subject) VALUES ('3')"],
    ),
    "a new row that its own table refers to": (
        [add("thread", "a")],
        [add("thread", "b"), "INSERT INTO thread (above) VALUES (1)"],
    ),
    "two new rows, of which one gets the id of the other": (
        [add("post", "a")],
        [f"{add('post', 'b')}; {add('post', 'c')}", "DELETE FROM post WHERE id = 4"],
    ),
    "a deletion of an id that was reused": (REUSE, ["DELETE FROM post WHERE id = 2"]),
    "a change of an id that was reused": (REUSE, ["UPDATE post SET text = 'b' WHERE id = 2"]),
    "a count for an id that was reused": (REUSE, [LIKE]),
    "a reply to an id that was reused": (REUSE, ["INSERT INTO reply (post_id) VALUES (2)"]),
    "a note of a user whose id was reused": (
        ["DELETE FROM user", "INSERT INTO user (name) VALUES ('kim')"],
        ["INSERT INTO note (owner, text) VALUES (1, 'of jo')"],
    ),
    "a statement that finds further rows": ([add("post", "a")], ["DELETE FROM post"]),
    "a name that both have taken": (
        ["REPLACE INTO login VALUES ('ada', 'a')"],
        ["REPLACE INTO login VALUES ('ada', 'b')"],
    ),
    "too many rows to tell": (
        [add("guest", "a")],
        [
            "WITH n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n LIMIT 2000)"
            " INSERT INTO guest SELECT i FROM n"
        ],
    ),
}


@pytest.mark.parametrize("here,there", SET_ASIDE.values(), ids=SET_ASIDE)
async def test_from_the_first_doubt_on_the_rest_is_set_aside(sides, here, there):
    await run_sql(sides, 0, TABLES)
    await sides.split()
    await run_sql(sides, 0, *here)
    await run_sql(sides, 1, add("task", "before"), *there, add("task", "after"))
    own, lost = (sides[side].machine.disk.read("site.db")[:] for side in (0, 1))
    await sides.merge()
    assert sides[0].select("SELECT text FROM task") == [("wash",), ("before",)]
    for table in ("guest", "post", "reply", "thread", "login", "note"):
        assert sides[0].select(f"SELECT * FROM {table}") == select(own, f"SELECT * FROM {table}")
    (file,) = sides.list_told_files()
    assert (file.name, file.read_bytes()) == ("site.db", lost)
    assert count_left_out(sides) == len(there) + 1
    assert {one.reason for one in read_requests(file.parents[1])} == {"doubt"}


async def test_a_write_that_finds_nothing_is_told_and_the_rest_is_merged(sides):
    gone = "DELETE FROM post WHERE id = 1"
    await write_apart(sides, [gone], ["UPDATE post SET text = 'b' WHERE id = 1", add("guest", "c")])
    assert sides[0].select("SELECT text FROM guest") == [("c",)]
    (file,) = sides.list_told_files()
    assert select(file.read_bytes(), "SELECT text FROM post WHERE id = 1") == [("b",)]
    assert count_left_out(sides) == 1


async def test_a_repeat_of_a_request_in_doubt_is_refused(sides):
    await run_sql(sides, 0, TABLES)
    await sides.split()
    await run_sql(sides, 0, add("post", "a"))
    request = {"content": "DELETE FROM post", "headers": {"Idempotency-Key": "once"}}
    async with sides.make_client(lambda: 1) as http:
        assert (await http.post("/sql", **request)).status_code == 200
        await sides.merge()
        repeat = await http.post("/sql", **request)
    assert (repeat.status_code, repeat.text.partition(":")[0]) == (409, "set_aside")
    assert sides[0].select("SELECT count(*) FROM post") == [(3,)]


async def upload(sides, side, name, content, mode="wb"):
    async with sides.make_client(lambda: side) as http:
        answer = await http.post(f"/uploads/{name}", content=content, params={"mode": mode})
        assert answer.status_code == 200


async def test_if_one_side_wrote_all_its_bytes_and_logins_survive(sides):
    await run_sql(sides, 0, TABLES, "DELETE FROM user")
    await sides.split()
    ada = Person("ada", sides, side=1)
    await ada.enter("signup")
    await run_sql(sides, 1, LOG_IN)
    await upload(sides, 1, "photo", random.Random(1).randbytes(300_000))
    await sides.restart(1)
    await ada.write("POST", "/notes", "ada:1")
    written = sides[1].machine.disk.copy().files
    await sides.merge()
    assert sides[0].machine.disk.files == written
    assert await ada.list_notes() == {1: "ada:1"}
    assert sides.list_told_files() == []


async def test_uploads_merge_unless_one_would_replace_another(sides):
    await upload(sides, 0, "log", b"0")
    await sides.split()
    for side, letter in enumerate((b"a", b"b")):
        await upload(sides, side, f"own-{side}", letter)
        await upload(sides, side, "log", letter, mode="ab")
        await upload(sides, side, f"large-{side}", letter * 40_000)
        await run_sql(sides, side, f"INSERT INTO note (text) VALUES ('{side}')")
        await upload(sides, side, "photo", letter)
    await sides.merge()
    disk = sides[0].machine.disk
    found = [disk.read(f"uploads/{name}") for name in ("own-0", "own-1", "log", "photo", "large-1")]
    assert found == [b"a", b"b", b"0ab", b"a", b""]
    assert sides[0].select("SELECT text FROM note") == [("0",), ("1",)]
    files, _ = sides.list_told_files()
    with zipfile.ZipFile(files) as archive:
        assert archive.read("uploads/photo") + archive.read("uploads/large-1") == b"b" * 40_001
    assert [one.reason for one in read_requests(files.parents[1])] == ["incomplete", "doubt"]


@pytest.mark.parametrize("here", [[], [add("guest", "a")]], ids=["one side", "both"])
async def test_a_background_task_is_merged_with_its_request(sides, here):
    await run_sql(sides, 0, TABLES)
    await sides.split()
    await run_sql(sides, 0, *here)
    await run_sql(sides, 1, add("post", "b"), later=LIKE)
    await run_sql(sides, 1, "DELETE FROM post WHERE id = 1")
    await sides.merge()
    assert sides[0].select("SELECT text, likes FROM post") == [("older", 1), ("b", 0)]
    assert sides.list_told_files() == []


async def test_a_login_ends_if_its_account_has_got_another_id(sides):
    await (ada := Person("ada", sides)).enter("signup")
    await sides.split()
    await Person("ben", sides).enter("signup")
    await (eve := Person("eve", sides, side=1)).enter("signup")
    eve.side = 0
    assert await eve.list_notes() is None, "on the other side she would be ben"
    await sides.merge()
    assert (await ada.list_notes(), await eve.list_notes()) == ({}, None)
    assert await eve.enter("login")
    assert await eve.list_notes() == {}
    assert sides.list_told_files() == []


async def test_notes_of_earlier_users_merge_although_their_cookies_are_set_anew(sides):
    people = [Person(name, sides, side=side) for side, name in enumerate(("ada", "ben"))]
    for person in people:
        await person.enter("signup")
    await sides.split()
    for number in range(3):
        for person in people:
            await person.write("POST", "/notes?flash", f"{person.name}:{number}")
    await sides.merge()
    for person in people:
        await person.enter("login")
        assert len(await person.list_notes()) == 3


async def test_a_later_account_or_a_random_name_does_not_hold_a_new_row_back(sides):
    await run_sql(sides, 0, TABLES)
    await sides.split()
    await run_sql(sides, 0, add("guest", "a"), add("post", "a"))
    await run_sql(sides, 1, add("post", "b"))
    await upload(sides, 1, "3a71ba4f.jpg", b"b")
    await (ada := Person("ada", sides, side=1)).enter("signup")
    await ada.write("POST", "/notes", "ada:1")
    await sides.merge()
    assert sides[0].select("SELECT count(*) FROM post, note") == [(4,)]
    assert sides.list_told_files() == []


async def test_the_file_has_the_rows_although_another_merge_came_before_the_replay(sides):
    await sides.split()
    for side, name in enumerate(("ada", "ben")):
        await (person := Person(name, sides, side=side)).enter("signup")
        await person.write("POST", "/notes", f"{name}:1")
    await sides[1].give_way(sides[0], is_interrupted=True)
    (file,) = sides.list_told_files()
    assert select(file.read_bytes(), "SELECT text FROM note") == [("ben:1",)]
    assert len(read_set_aside_records(sides.all[1].data_dir)) == 1


async def test_a_login_on_a_side_that_wrote_nothing_survives(sides):
    await (ada := Person("ada", sides, side=1)).enter("signup")
    await sides.split()
    await Person("ben", sides).enter("signup")
    await ada.enter("login")
    await sides.merge()
    assert await ada.list_notes() == {}


async def test_a_cookie_of_an_earlier_release_passes_and_a_damaged_companion_does_not(sides):
    await (ada := Person("ada", sides)).enter("signup")
    ada.http.cookies.clear()
    for companion, notes in (("", {}), ("; ftweb-history.session=\xe4.x", None)):
        answer = await ada.http.get("/notes", headers={b"cookie": f"session=1{companion}".encode()})
        assert answer.status_code == (401 if notes is None else 200)
