"""``server.move`` and ``server.archive``, from the handler to every replica."""

import pytest

from ftweb.app import commands, init_server
from ftweb.app.machine import archive
from ftweb.app.state import patch, payload
from ftweb.errors import FrameError
from ftweb.limits import CHANGE_BYTES, JSON_DEPTH, MOVES
from ftweb.protocol.frames import ArchiveFile
from ftweb.testing import play
from tests.app.rig import Rig, forward, server_of
from tests.docs.test_examples import find_block

LARGE = {f"device {number}": "x" * 100 for number in range(CHANGE_BYTES // 100)}
FILE = {"name": "stands for a manifest"}


async def run(steps, state):
    """A rig whose handler has called ``steps(server)``, and the reply."""
    server = init_server("test", state={})
    server.on_receive(lambda message: steps(server))
    rig = Rig(server)
    rig.machine.state = payload.clone(state)
    rig.host = rig.new_host()
    reply = await rig.ask("ada", await rig.open("ada"), 1)
    rig.host.assert_in_step()
    return rig, reply


async def test_a_value_of_any_size_moves_in_a_small_entry():
    rig, reply = await run(lambda server: server.move("/a", "/_b/0"), {"a": LARGE, "_b": [1]})
    assert (reply.error, rig.machine.state) == (None, {"_b": [LARGE, 1]})
    assert payload.size(rig.log[max(rig.log)]) < 300


async def test_moves_mix_with_changes_to_what_the_same_request_has_added():
    def steps(server):
        with server.change() as state:
            state["new"] = {"small": [1], "stays": {}}
        server.move("/a", "/new/stays/a")
        server.move("/new/small", "/small")
        with server.change() as state:
            state["small"].append(2)
            state["new"]["stays"]["a"]["late"] = 3
            state["rest"] = {"long": "y" * 300}

    rig, _ = await run(steps, {"a": LARGE, "rest": {}})
    assert rig.machine.state == {
        "rest": {"long": "y" * 300},
        "new": {"stays": {"a": LARGE | {"late": 3}}},
        "small": [1, 2],
    }


DEEP = {}
for _ in range(JSON_DEPTH - 2):
    DEEP = {"in": DEEP}


@pytest.mark.parametrize(
    "source, target",
    [("/x", "/b"), ("/a", "/a/in"), ("/a", ""), ("", "/b"), ("a", "/b"), ("/a", "/x/y"),
     ("/deep", "/a/in")],
)  # fmt: skip
async def test_a_move_that_does_not_fit_changes_nothing(source, target):
    state = {"a": {"n": 1}, "deep": DEEP}
    rig, reply = await run(lambda server: server.move(source, target), state)
    assert reply.error.code == "bad_change"
    assert payload.encode(rig.machine.state) == payload.encode(state)
    with pytest.raises(FrameError):  # the same from a host that lies
        patch.apply(state, [{"op": "move", "from": source, "path": target}])
    assert payload.encode(rig.machine.state) == payload.encode(state)


async def test_the_number_of_moves_is_limited_for_apps_and_for_hosts():
    def steps(server):
        for _ in range(MOVES + 1):
            server.move("/a", "/a")

    _, reply = await run(steps, {"a": 1})
    assert reply.error.code == "bad_change"
    entry = {"kind": "request", "at": 0, "client_id": "c", "session": 1, "serial": 1}
    moves = [{"op": "move", "from": "/a", "path": "/a"}] * (MOVES + 1)
    with pytest.raises(FrameError, match="moves"):
        commands.parse(entry | {"acknowledged": 0, "change": moves})


@pytest.mark.parametrize(
    "key, source, state",
    [("", "/a", {"a": 1}), (7, "/a", {"a": 1}), ("k", "/x", {"a": 1}), ("k", "/0", [1]),
     ("k", "/a", {"a": 1, "_archive": []}), ("k", "/a", {"a": 1, "_archive": {"k": {}}}),
     ("k", "/_archive/j", {"_archive": {"j": {}}})],
)  # fmt: skip
async def test_a_handler_can_go_on_after_a_value_could_not_be_archived(key, source, state):
    def steps(server):
        with pytest.raises(Exception, match=r"cannot be (archived|moved)"):
            server.archive(key, source)

    rig, reply = await run(steps, state)
    assert (reply.error, rig.machine.state) == (None, state)


async def test_a_value_leaves_only_for_a_file_that_holds_it():
    rig, _ = await run(lambda server: server.archive("a/b", "/a", {"day": 1}), {"a": LARGE})
    assert rig.machine.state == {"_archive": {"a/b": {"about": {"day": 1}, "waiting": LARGE}}}

    def report(value):
        saved = ArchiveFile(key="a/b", digest=payload.digest(value), manifest=FILE, index=3)
        return rig.give(forward("relay", saved=saved))

    assert await report(LARGE | {"a vote": "that a merge has undone"}) is None
    await report(LARGE)
    rig.take_over(by_snapshot=True)  # that entry is lost
    assert archive.list_waiting_values(rig.machine.state) == {"a/b": LARGE}
    assert await report(LARGE) is not None
    assert await report(LARGE) is None
    rig.commit()
    rig.host.assert_in_step()
    assert rig.machine.state == {"_archive": {"a/b": {"about": {"day": 1}, "file": FILE}}}


@pytest.mark.parametrize("own", [[1], {"k": 1}, {"k": {"waiting": 1}}])
def test_an_apps_own_member_of_that_name_is_left_alone(own):
    assert (
        archive.list_waiting_values(
            Rig(server_of(lambda message: None, {"_archive": own})).machine.state
        )
        == {}
    )


OWN = {"_archive": {"monday": {"about": "Office hours", "waiting": ["Ada"]}}}


def test_an_app_that_never_archives_keeps_items_that_look_like_the_archives():
    def handler(message):
        server.commit_change([{"op": "move", "from": "/a", "path": "/_archive/monday/waiting"}])

    server = server_of(handler, OWN | {"a": ["Ada"]})
    with play(server) as room:
        room.join("ada").send({})
        assert (room.state, room.archived) == (OWN, {})


@pytest.mark.parametrize("version", [1, 2])
@pytest.mark.parametrize("used", [False, True])
async def test_a_snapshot_says_whether_the_app_archives(used, version):
    rig, _ = await run(lambda server: used and server.archive("k", "/a"), OWN | {"a": 1})
    rig.machine.version = version
    assert bool(rig.machine.copy().to_archive()) == used


def test_the_example_in_the_docs(tmp_path):
    (tmp_path / "app.py").write_text(find_block("apps/files.md", "server.archive("))
    with play(tmp_path) as room:
        ada = room.join("ada")
        ada.send({"type": "answer", "text": "Paris"})
        room.join("teacher", presenter=True).send({"type": "finish", "day": "Monday"})
        assert room.archived == {"Monday": {ada.device_id: "Paris"}}
        assert (ada.state, list(room.state["_archive"]["Monday"])) == (
            {"answers": {}},
            ["about", "file"],
        )
